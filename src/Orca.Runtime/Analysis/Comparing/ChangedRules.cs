using System.Text.Json;
using Orca.Measurement;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Finds out whether what Orca 3.0 does differently matters to a stored run from before, and a later one.</summary>
internal sealed class ChangedRules(RunReport earlier, RunReport later)
{
    // Fewer handshakes than this share of the requests are beyond the p99.
    private const double FewHandshakes = 0.01;

    /// <summary>Gets the keys whose default has changed without an effect on these runs.</summary>
    public IEnumerable<string> IdleKeys
    {
        get
        {
            if (!OftenShakesHands(earlier) && !OftenShakesHands(later))
            {
                yield return "tlsResumption";
            }

            if (!earlier.Remarks.Any(remark => remark.Code == "library-skipped"))
            {
                yield return "libraries";
            }
        }
    }

    /// <summary>Returns null unless only one of the runs is from before 3.0.</summary>
    public static ChangedRules? Between(RunReport one, RunReport other) =>
        (RunSetup.IsBefore3(one.Setup), RunSetup.IsBefore3(other.Setup)) switch
        {
            (true, false) => new(one, other),
            (false, true) => new(other, one),
            _ => null,
        };

    /// <summary>Says why the runs can't be compared, or returns null.</summary>
    public string? FindObstacle()
    {
        var what = earlier switch
        {
            _ when Work(earlier).Any(work => work.OtherClients?.Any(row => !row.OnlyShown) == true) =>
                "timed the requests of other clients only to their headers",
            _ when RequestText.OfSteps(earlier).Sum(http => http.Failed) > earlier.Totals.Failed =>
                "let iterations pass with failed requests",
            _ when RequestText.OfSteps(later).Any(http => http.Failures.Any(error => error.Kind == HttpMeasurement.GraphQl)) =>
                "didn't count GraphQL errors as failed requests",
            _ when earlier.Scenarios.Any(StartsUsersForArrivals) => "let a few of the started users do all the work",
            _ => null,
        };
        return what is null ? null : $"Run {earlier.RunId} is from before Orca 3.0, and {what}. Run it again with this version.";
    }

    private static IEnumerable<WorkStatistics> Work(RunReport run) => run.Scenarios.Select(scenario => scenario.Measured);

    private static bool OftenShakesHands(RunReport run) =>
        Work(run).Sum(work => work.Connections?.Tls?.Count ?? 0) > FewHandshakes * RequestText.OfSteps(run).Sum(http => http.Requests);

    private bool StartsUsersForArrivals(ScenarioReport scenario) =>
        scenario.Measured.Steps.Concat(scenario.WarmUp?.Steps ?? []).Any(step => step.Name == StepMeasurement.StartUser)
        && earlier.Plan.Member("scenarios").Member(scenario.Name).Member("load") is { ValueKind: JsonValueKind.Array } load
        && load.EnumerateArray().Any(stage => stage.Member("rate").ValueKind != JsonValueKind.Undefined);
}
