using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Facts;

/// <summary>Finds out whether a run can say anything about its target.</summary>
internal static class UnseenTarget
{
    /// <summary>Returns where the first request went, if none went to the target. Otherwise null.</summary>
    public static string? FindOtherHost(RunOutcome run) =>
        run.Plan.Target is { Scheme: "http" or "https" } && run.Judged.Swarm is { ReachedTarget: 0, OtherHost: { } other } ? other : null;

    /// <summary>Returns whether no request went to a target that was given for this run, or those that went elsewhere failed.</summary>
    public static bool WasMissed(RunOutcome run)
    {
        // A client that Orca doesn't watch may have reached it.
        if (run.Ending.IsProvisional || run.Plan.Target is not { Scheme: "http" or "https" } || run.Judged.Swarm.ReachedTarget > 0
            || run.Plan.Scenarios.Any(scenario => scenario.Http.OtherClients == OtherClientMode.Ignore))
        {
            return false;
        }

        if (FindOtherHost(run) is null)
        {
            // A generator that ran out of something may not have got that far.
            return run.Plan.HasGivenTarget && run.Judged.Swarm is { Passed: > 0, Unwatched: 0 } && run.MachineLimits.Count == 0;
        }

        var elsewhere = run.Failed.SelectMany(work => work.FindOthersWithoutLimit()).ToList();
        return run.Plan.HasGivenTarget || run.Plan.Tags.ContainsKey(RunPlan.ServiceTag)
            || elsewhere.Sum(http => http.Failed) > FailedWork.DefaultLimit * elsewhere.Sum(http => http.Requests);
    }

    /// <summary>Returns whether no request of the run got a response, and the test has expected that of each.</summary>
    public static bool WasSilent(RunOutcome run) => !run.Ending.IsProvisional && run.Judged.Swarm.Requests.ToList() is var requests
        && requests.Exists(http => http.Broken > http.Cut) && requests.TrueForAll(http => http.Broken == http.Requests && http.Failed == 0);

    /// <summary>Returns the scenarios whose iterations showed no request, while Orca couldn't watch other clients.</summary>
    public static IEnumerable<string> FindUnwatched(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        where work is { Unwatched: > 0, Finished: > 0, Listening: null }
        where work.Requests.Sum(http => http.Requests) == CountIn(work, StepMeasurement.StartUser) + CountIn(work, StepMeasurement.StopUser)
        select scenario.Item.Name;

    private static long CountIn(ScenarioMeasurement work, string step) => work.RequestsWithin(step).Sum(http => http.Requests);
}
