using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rule about the time in which users dispose their scopes. No iteration includes it, but the user is busy.</summary>
internal static class DisposalRules
{
    public static readonly Advice SpeedUp =
        new("speed-up-disposal", "Make Dispose faster, or do its work in a step, which Orca measures.");

    /// <summary>Warns if a number of users sent less than half of the load that they otherwise would.</summary>
    public static IEnumerable<RunFinding> ScopesShouldCloseQuickly(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        where run.Planned[scenario.Index].HasUsers && 2 * work.DisposalTicks > work.UserTicks && IsSlow(work)
        let text = $"{Describe(work)} of '{scenario.Item.Name}', so its users sent less load."
        select new PlainFinding("disposal-slow", Severity.Warning, text) { Scenario = scenario.Item.Name, Advice = SpeedUp };

    /// <summary>Returns whether the disposals took longer than the iterations.</summary>
    public static bool IsSlow(ScenarioMeasurement work) =>
        work.Finished > 0 && GetMean(work).TotalNanoseconds > work.ServiceOk.Plus(work.ServiceFailed).Mean;

    public static string Describe(ScenarioMeasurement work) =>
        $"Disposing user.Services took {Figures.Time(GetMean(work).TotalMilliseconds)} per iteration";

    private static TimeSpan GetMean(ScenarioMeasurement work) => TimeSpan.FromTicks(work.DisposalTicks / work.Finished);
}
