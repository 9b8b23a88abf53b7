using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Notes on how a run was made, and on what its tables leave out.</summary>
internal static class RunNotes
{
    private const int MostChanges = 6;
    private const int MostEndpoints = 5;
    private const int FewestSingleEndpoints = 20;

    public static IEnumerable<RunFinding> OnIsolation(RunOutcome run) =>
        IsolationWarning.GetNotes(run.Events).Select(text => new PlainFinding(IsolationWarning.Code, Severity.Note, text));

    public static IEnumerable<RunFinding> OnServices(RunOutcome run) =>
        from happened in run.Events
        where happened.Code == "test-services"
        select new PlainFinding("test-services", Severity.Note, happened.Text);

    public static IEnumerable<RunFinding> OnSharedTarget(RunOutcome run)
    {
        var others = run.Events.Where(happened => happened.Code == "target-shared").ToList();
        if (others is [var first, ..])
        {
            var more = others.Count > 1 ? $" The events name {Figures.Count(others.Count - 1, "further run")}." : "";
            yield return new PlainFinding("target-shared", Severity.Note, first.Text + more);
        }
    }

    public static IEnumerable<RunFinding> OnReplacements(RunOutcome run)
    {
        foreach (var refusal in run.Events.Where(happened => happened.Code == "no-spares"))
        {
            yield return new PlainFinding("no-spares", Severity.Note, refusal.Text);
        }

        if (run.Members.Count(member => member.Standing?.Replaces is not null) is > 0 and var count)
        {
            var text = $"{Figures.Count(count, "drone")} joined during the load, to replace {(count == 1 ? "another" : "others")}.";
            yield return new PlainFinding("drones-replaced", Severity.Note, text);
        }
    }

    public static IEnumerable<RunFinding> OnReporting(RunOutcome run)
    {
        if (run.ReportingFellBehind)
        {
            var text = $"Orca's reporting couldn't keep up, so {Figures.Count(run.Series.Missing, "interval")} were merged into "
                + "longer ones, or lack a drone. The totals are exact. Set a longer interval, or give Orca more CPU time.";
            yield return new PlainFinding("reporting-behind", Severity.Note, text);
        }
    }

    public static IEnumerable<RunFinding> OnChangedLoad(RunOutcome run)
    {
        var shown = run.Changes.Take(MostChanges).Select(
            change => $"{(run.Plan.Scenarios.Length > 1 ? $"{change.Scenario} " : "")}{change.Load} from {Figures.Clock(change.From)}");
        var more = run.Changes.Length > MostChanges ? $", and {run.Changes.Length - MostChanges} more" : "";
        var text = $"The load was changed by hand: {string.Join(", ", shown)}{more}. All metrics and thresholds cover the changed load.";
        return run.Changes.IsEmpty ? [] : [new PlainFinding("load-changed", Severity.Note, text)];
    }

    public static IEnumerable<RunFinding> OfDrones(RunOutcome run) =>
        from note in run.Judged.Swarm.Notes.OrderBy(note => note.Key, StringComparer.Ordinal)
        where note.Value.Sample is not null
        let drones = DroneWork.NamesOf(run.Drones.Where(drone => drone.HasNote(note.Key)))
        let isOfSome = !run.Started.IsLocal && drones.Length > 0 && drones.Length < run.Drones.Count
        let text = isOfSome ? $"On {Phrases.Names(drones)}: {note.Value.Sample}" : note.Value.Sample!
        select new PlainFinding("drone-note", Severity.Note, text)
        {
            Subject = note.Key,
            Drones = isOfSome ? drones : [],
        };

    public static IEnumerable<RunFinding> OnScenarios(RunOutcome run) => run.Plan.Scenarios.SelectMany(
        (scenario, index) => OnScenario(run, index).Select(note => note with { Scenario = scenario.Name }));

    public static IEnumerable<RunFinding> OnUnreadBodies(RunOutcome run)
    {
        var unread = run.Judged.Swarm.Endpoints.Select(endpoint => (Name: endpoint.Key, Count: endpoint.Value.Http.Unread))
            .Where(one => one.Count > 0).OrderByDescending(one => one.Count).ThenBy(one => one.Name, StringComparer.Ordinal).ToList();
        if (unread.Count == 0)
        {
            yield break;
        }

        var shown = unread.Take(MostEndpoints).Select(one => $"{Figures.Count(one.Count, "response")} of {one.Name}");
        var more = unread.Count > MostEndpoints ? $", and those of {Figures.Count(unread.Count - MostEndpoints, "other endpoint")}" : "";
        var text = $"The test didn't read the whole body of {string.Join(", ", shown)}{more}. "
            + "Their times end at the headers, and a body that broke off later counts as good.";
        yield return new PlainFinding("bodies-unread", Severity.Note, text) { Subject = unread[0].Name };
    }

    private static string AdviseOnEndpoints(TestKind kind) => kind switch
    {
        TestKind.Url => "If redirects lead to paths with data, read the row of the step, or add --set http.redirects=false.",
        TestKind.HttpFile => "If its paths contain data, write out the rest of each path, as in /articles/{{slug}}.",
        _ => "If its paths contain data, name the endpoints with user.NameNextRequest.",
    };

    private static IEnumerable<PlainFinding> OnScenario(RunOutcome run, int scenario)
    {
        const string Rest = $"and the rest is counted as '{NameTable.OtherName}'.";
        var (name, work, warmUp) = (run.Plan.Scenarios[scenario].Name, run.Totals.Measured[scenario], run.Totals.WarmUp[scenario]);
        var ofDrones = run.Members.Select(member => member.Newest is { } last ? run.Totals.FindScenario(last, scenario) : null).ToList();
        if (work.Finished > 0 && !work.Requests.Any(http => http.Failed > 0)
            && FailedRequests.Among([.. warmUp.Requests], warmUp) is { } failed)
        {
            yield return new("warm-up-failures", Severity.Note, $"During the warm-up of '{name}', {failed.Describe()}");
        }

        if (work.CarriedFailed + work.InterruptedFailed is > 0 and var untimed)
        {
            yield return new("untimed-failures", Severity.Note,
                $"In '{name}', {Figures.Count(untimed, "failed iteration")} began in the warm-up or didn't finish. "
                + "The verdict counts them, but the tables don't.");
        }

        if (work.Endpoints.Count > EndpointTable.Cap || work.Endpoints.ContainsKey(NameTable.OtherName))
        {
            yield return new("too-many-endpoints", Severity.Note, $"'{name}' requested more than {EndpointTable.Cap} endpoints, {Rest} "
                + AdviseOnEndpoints(run.Plan.Kind));
        }
        else if (work.Endpoints.Values.Count(endpoint => endpoint.Http.Requests == 1) is >= FewestSingleEndpoints and var single
            && work.Finished >= FewestSingleEndpoints && 2 * single >= work.Finished)
        {
            yield return new("endpoints-vary", Severity.Note,
                $"{Figures.Count(single)} endpoints of '{name}' got only one request each. {AdviseOnEndpoints(run.Plan.Kind)}");
        }

        if (work.Streams.ContainsKey(NameTable.OtherName))
        {
            yield return new("too-many-streams", Severity.Note,
                $"'{name}' had more than {EndpointTable.Cap} names of streams and kinds of message, {Rest}");
        }

        if (work.Deliveries.GetValueOrDefault(NameTable.OtherName) is { Sent: > 0 } or { Received: > 0 })
        {
            yield return new("too-many-channels", Severity.Note, $"'{name}' used more than {EndpointTable.Cap} channels, {Rest}");
        }

        if (ofDrones.Exists(drone => drone?.NamesOverCap > 0))
        {
            yield return new("too-many-names", Severity.Note,
                $"'{name}' used more than {Figures.Count(NameTable.Cap)} names of steps, checks, metrics, or error kinds, {Rest} "
                + "Use fixed names, without data.");
        }
    }
}
