using Orca.Plans;

namespace Orca.Results.Text;

/// <summary>What all outputs say about iterations, in the same words.</summary>
internal static class WorkText
{
    public const string WithoutThinking = "without think time";

    /// <summary>The name of a table's row with the active times.</summary>
    public const string ActiveRow = "(active)";

    public const string ActiveNote =
        $"{ActiveRow} is the time of an iteration {WithoutThinking}. A threshold on it looks like 'active.p95 < 1s'.";

    /// <summary>Returns the words that follow a figure, with a leading space, if it comes from active times.</summary>
    public static string Qualify(TimeStatistics? active) => active is null ? "" : $" {WithoutThinking}";

    /// <summary>Says how long a plan is, such as <c>30s</c>, or <c>4 iterations</c> if it ends when those are done.</summary>
    public static string SayLength(RunPlan plan) =>
        plan.Iterations is { } count ? Figures.Count(count, "iteration") : Figures.Clock(plan.ExpectedDuration);

    /// <summary>Words the load of a stage, such as <c>10 to 30/s</c>.</summary>
    public static string SayLoad(LoadStage stage, string between = "to") => stage switch
    {
        RateStage { Unit: var unit } rate => $"{Range(Count(rate.From, unit), Count(rate.To, unit), between)}/{unit ?? "s"}",
        UsersStage(var from, var to, _) when from == to => Figures.Count(to, "user"),
        UsersStage(var from, var to, _) => $"{Figures.Count(from)} {between} {Figures.Count(to, "user")}",
        IterationsStage block => Figures.Count(block.Iterations, "iteration"),
        _ => "pause",
    };

    /// <summary>Returns the words that follow the time of a load, if it has a warm-up.</summary>
    public static string SayWarmUp(TimeSpan warmUp) => warmUp > TimeSpan.Zero ? $", of which {Figures.Clock(warmUp)} warm-up" : "";

    /// <summary>Returns whether a drone that the report counts as lost has left in order, because someone stopped it.</summary>
    public static bool WasStopped(RunReport report, DroneReport drone) =>
        drone is { Lost: true, Finished: true } && report.Events.Any(happened => happened.IsStopOf(drone.Id));

    /// <summary>Lists the planned work that a scenario lacks, such as <c>15 dropped</c>.</summary>
    public static IEnumerable<string> ListMissing(RunReport report, ScenarioCompleteness load)
    {
        // A stopped drone has reported all that it did.
        var isKnown = report.Drones.Any(drone => drone.Lost)
            && report.Drones.All(drone => drone.Lost ? WasStopped(report, drone) : drone.Finished);
        var unreported = isKnown ? "not started" : "unknown";
        (long Count, string What)[] parts =
            [(load.Dropped, "dropped"), (load.Missed, "missed"), (load.ArrivalsUnaccounted, unreported), (load.Interrupted, "interrupted")];
        return parts.Where(part => part.Count > 0).Select(part => $"{Figures.Count(part.Count)} {part.What}");
    }

    /// <summary>Lists the trouble that the count of failed iterations leaves out, such as <c>12% stuck</c>.</summary>
    public static IEnumerable<string> ListUncounted(WorkStatistics work)
    {
        if (work.FailedAfterWarmUp > 0)
        {
            yield return $"{Figures.Count(work.FailedAfterWarmUp)} began in the warm-up and failed after it";
        }

        if (work.Stuck > 0)
        {
            yield return $"{Figures.Percent(work.Stuck)} stuck";
        }
    }

    public static string Format(this MetricStatistics metric, double? value) =>
        value is { } known ? Figures.InUnit(known, metric.Unit ?? "") : "–";

    private static string Count(decimal rate, string? unit) => Figures.Number((double)RateUnit.Count(rate, unit));

    private static string Range(string from, string to, string between) => from == to ? to : $"{from} {between} {to}";
}
