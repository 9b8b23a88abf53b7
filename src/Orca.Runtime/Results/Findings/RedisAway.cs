using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Decides whether outages of Redis explain the missing load of a run, and describes them.</summary>
internal sealed record RedisAway(RunOutcome Run, List<Outage> Outages)
    : SwarmFault("redis-away", InvalidCause.Medium, CheckRedis,
        [.. Outages.Select(outage => outage.Drone).Distinct().Order(StringComparer.Ordinal)])
{
    private static readonly Advice CheckRedis = new("check-redis", "Check Redis and the network. The drones' logs say why it was away.");

    // What a lost drone didn't deliver is told as its loss.
    public static RedisAway Of(RunOutcome run) => new(run, [.. run.Ending.Outages
        .Where(outage => !run.Lost.Contains(outage.Drone) && outage.Gap.From < run.Ending.RunTime).OrderBy(outage => outage.Away.From)]);

    /// <summary>Whether the outages account for most of what the drones didn't deliver in a scenario.</summary>
    public bool AccountsFor(int scenario)
    {
        var (planned, load) = (Run.Planned[scenario], Run.Judged.GetLoad(scenario));
        var gaps = Outages.Select(outage => (From: Clamp(outage.Gap.From), To: Clamp(outage.Gap.To)))
            .Where(gap => gap.From < gap.To).ToList();
        return IsMost(gaps.Sum(gap => planned.Arrivals(gap.From, gap.To)), load.Missed + Math.Max(0, load.ArrivalsUnaccounted))
            || IsMost(gaps.Sum(gap => planned.UserTime(gap.From, gap.To).TotalSeconds), (load.UserTimePlanned - load.UserTime).TotalSeconds)
            || (load.IterationsFinished < load.IterationsPlanned
                && Outages.Exists(outage => outage.Gap.From < planned.Scenario.End && outage.Gap.To > planned.Scenario.StartAfter));

        bool IsMost(double inGaps, double missing) =>
            missing > 0 && 2 * inGaps / Math.Max(1, Run.Started.Drones.Length - Run.Lost.Length) > missing;

        TimeSpan Clamp(TimeSpan at) => TimeSpan.FromTicks(Math.Min(Math.Max(at.Ticks, Run.Plan.WarmUp.Ticks), Run.Ending.RunTime.Ticks));
    }

    /// <summary>Returns the start of a sentence, such as <c>Redis was away from 4s to 14s</c>.</summary>
    public override string Describe()
    {
        var (times, end) = (0, TimeSpan.MinValue);
        foreach (var (from, to) in Outages.Select(outage => outage.Away))
        {
            times += from > end ? 1 : 0;
            end = to > end ? to : end;
        }

        var whom = Drones.Length < Run.Started.Drones.Length - Run.Lost.Length ? $" for {Phrases.Names(Drones)}" : "";
        var (first, last) = (Figures.Clock(Outages[0].Away.From), Figures.Clock(end));
        return $"Redis was away{whom} {(times == 1 ? $"from {first} to {last}" : $"{times} times between {first} and {last}")}";
    }
}
