using System.Collections.Immutable;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Decides whether outages of Redis explain the missing load of a run, and describes them.</summary>
internal sealed class RedisOutages(RunOutcome run)
{
    public const string Advice = "Check Redis and the network. The drones' logs say why it was away.";

    // What a lost drone didn't deliver is told as its loss.
    private readonly List<Outage> _outages = [.. run.Ending.Outages.Where(outage => !run.Lost.Contains(outage.Drone) && outage.Gap.From < run.Ending.RunTime).OrderBy(outage => outage.Away.From)];

    public ImmutableArray<string> Drones => [.. _outages.Select(outage => outage.Drone).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether the outages account for most of what the drones didn't deliver in a scenario.</summary>
    public bool Explain(int scenario)
    {
        var (planned, load) = (run.Planned[scenario], run.Judged.GetLoad(scenario));
        var gaps = _outages.Select(outage => (From: Clamp(outage.Gap.From), To: Clamp(outage.Gap.To))).Where(gap => gap.From < gap.To).ToList();
        return IsMost(gaps.Sum(gap => planned.Arrivals(gap.From, gap.To)), load.Missed + Math.Max(0, load.ArrivalsUnaccounted))
            || IsMost(gaps.Sum(gap => planned.UserTime(gap.From, gap.To).TotalSeconds), (load.UserTimePlanned - load.UserTime).TotalSeconds)
            || (load.IterationsFinished < load.IterationsPlanned && _outages.Exists(outage => outage.Gap.From < planned.Scenario.End && outage.Gap.To > planned.Scenario.StartAfter));

        bool IsMost(double inGaps, double missing) => missing > 0 && 2 * inGaps / Math.Max(1, run.Started.Drones.Length - run.Lost.Length) > missing;

        TimeSpan Clamp(TimeSpan at) => TimeSpan.FromTicks(Math.Min(Math.Max(at.Ticks, run.Plan.WarmUp.Ticks), run.Ending.RunTime.Ticks));
    }

    /// <summary>Returns the start of a sentence, such as <c>Redis was away from 4s to 14s</c>.</summary>
    public string Describe()
    {
        var (times, end) = (0, TimeSpan.MinValue);
        foreach (var (from, to) in _outages.Select(outage => outage.Away))
        {
            times += from > end ? 1 : 0;
            end = to > end ? to : end;
        }

        var whom = Drones.Length < run.Started.Drones.Length - run.Lost.Length ? $" for {Phrases.Names(Drones)}" : "";
        var (first, last) = (Figures.Clock(_outages[0].Away.From), Figures.Clock(end));
        return $"Redis was away{whom} {(times == 1 ? $"from {first} to {last}" : $"{times} times between {first} and {last}")}";
    }
}
