using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>Says how much of a scenario's times was the drones' own delay.</summary>
internal static class DelayNotes
{
    /// <summary>The share of a p99 from which on the report mentions that it was the drones' own delay.</summary>
    private const double NotableDelay = 0.2;

    /// <summary>The fewest samples for a p99 that is worth a note: ten of them are above it.</summary>
    private const int FewestSamples = 1000;

    public static IEnumerable<RunFinding> OnOwnDelay(RunOutcome run)
    {
        var delays = run.Judged.Delays;
        foreach (var (index, work) in run.Totals.Measured.Index().Where(one => one.Item.Finished > 0 && !delays.KeptUp(one.Item)))
        {
            var (name, measured) = (run.Plan.Scenarios[index].Name, delays.Measure(work));
            var (delay, p99) = (Math.Min(measured.Own, measured.Judged - FindTargetsPart(work)), measured.Judged);
            var limits = run.Thresholds.Where((_, i) => run.Plan.Thresholds[i].IsAbout(name)).ToList();
            var canMatter = limits.Count == 0
                || limits.Exists(limit => limit.Unit == "ms" ? delay >= ThresholdResult.NotableShare * limit.Limit : limit.Unit == "/s");
            if (delay >= NotableDelay * p99 && (measured.IsSaturated || delays.CountSamples(work) >= FewestSamples))
            {
                yield return new OwnDelay(delay, p99, Thinks: work.Thinking is not null, run.Planned[index].HasUsers, canMatter)
                {
                    Scenario = name,
                    Because = LateDrones.Of(run),
                };
            }
        }
    }

    /// <summary>Returns the milliseconds that the target took at least in each iteration, if the kernel's clock has timed all.</summary>
    private static double FindTargetsPart(ScenarioMeasurement work) =>
        work.Endpoints.Values.Select(endpoint => endpoint.Http).ToList() is [_, ..] all
        && work.Requests.Sum(http => http.ByKernel) >= work.Finished && all.TrueForAll(http => http.Failed == 0)
            ? all.Min(http => TimeStatistics.Milliseconds(http.Total.Min))
            : 0;
}

/// <summary>The drones' part of a p99. A run that passed leaves it out, unless it can matter to a threshold.</summary>
internal sealed record OwnDelay(double Delay, double P99, bool Thinks, bool LowersRate, bool CanMatter)
    : RunFinding("own-delay", Severity.Note)
{
    public override (string, double?)[] Values => [("delay", Delay), ("p99", P99)];

    public override string Describe() => Join(
        $"Up to {Figures.Time(Delay)} of the {(Thinks ? "active.p99" : "p99")} of '{Scenario}' ({Figures.Time(P99)})",
        "was the drones' own delay.",
        LowersRate ? "It also lowered the rate." : null,
        Because is LateDrones { IsTold: false } late ? $"{late.Why} {late.Advice}" : null)!;
}
