using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>The endpoints that a baseline lacks: it answers all their requests with 404 or 405, and the new build doesn't.</summary>
/// <remarks>A baseline with a fallback page answers them with 200, so they aren't recognized.</remarks>
internal sealed class NewEndpoints
{
    private readonly ILookup<string, string> _byScenario;
    private readonly int _all;

    public NewEndpoints(RunReport[] baseline, RunReport[] candidate)
    {
        var (before, after) = (ReadRequests(baseline), ReadRequests(candidate));
        _byScenario = before.Where(endpoint => endpoint.All(IsUnknown) && !after[endpoint.Key].All(IsUnknown))
            .ToLookup(endpoint => endpoint.Key.Scenario, endpoint => endpoint.Key.Name);
        _all = after.Count;
        Unreached =
        [
            .. from endpoint in after
               where _byScenario.Contains(endpoint.Key.Scenario) && !before.Contains(endpoint.Key)
               select (endpoint.Key.Scenario, endpoint.Key.Name),
        ];
    }

    /// <summary>Gets the endpoints that the baseline got no request for, in the scenarios that have a new one.</summary>
    public IReadOnlyList<(string Scenario, string Name)> Unreached { get; }

    /// <summary>Says what a comparison has left out. If the baseline stopped early, that is the headline of a pass.</summary>
    public RunComparison Explain(RunComparison comparison)
    {
        var added = _byScenario.SelectMany(names => names).ToList();
        if (added is [])
        {
            return comparison;
        }

        var note = $"The baseline answers {Phrases.List(added)} only with 404 or 405, so Orca treats that as new.";
        comparison = comparison with { Notes = [note, .. comparison.Notes] };
        if (Unreached is [] || comparison.Finding == Finding.NotComparable)
        {
            return comparison;
        }

        var reach = $"Orca compared {_all - added.Count - Unreached.Count} of {_all} endpoints: "
            + $"the baseline stopped at {Phrases.List(_byScenario[Unreached[0].Scenario])}, which it lacks.";
        comparison = comparison with { UnreachedEndpoints = [.. Unreached.Select(endpoint => endpoint.Name)] };
        var missed = $"The baseline never reached {Phrases.List(comparison.UnreachedEndpoints)}, so a regression there would pass.";
        return comparison.ExitCode == ExitCode.Passed
            ? (comparison with { Sentence = $"{reach} For the compared ones: {comparison.Sentence}" }).Warn(missed)
            : comparison.Warn(reach, missed);
    }

    /// <summary>Returns a run of the baseline without these endpoints, and without the failures and sums that they are part of.</summary>
    public RunReport RemoveFrom(RunReport run)
    {
        var remaining = run.Scenarios
            .SelectMany(scenario => scenario.Measured.Endpoints.Where(endpoint => !IsNew(scenario.Name, endpoint.Name))).ToList();

        // A baseline on which nothing works stays broken.
        if (_byScenario.Count == 0 || remaining.TrueForAll(endpoint => endpoint.Http.Failed == endpoint.Http.Requests))
        {
            return run;
        }

        var isHealthy = run.Verdict is Verdict.Passed or Verdict.Failed && remaining.TrueForAll(endpoint => endpoint.Http.Failed == 0);
        return run with
        {
            Verdict = isHealthy ? Verdict.Passed : run.Verdict,
            Sentence = isHealthy ? run.Sentence with { IsWarning = false } : run.Sentence,
            Scenarios = [.. run.Scenarios.Select(scenario => _byScenario.Contains(scenario.Name) ? RemoveFrom(scenario) : scenario)],
            Work = run.Work is { } work
                ? work with { Allocated = null, Endpoints = work.Endpoints.RemoveAll(endpoint => IsNew(endpoint.Scenario, endpoint.Name)) }
                : null,
        };
    }

    private static ILookup<Subject, HttpStatistics> ReadRequests(RunReport[] runs) => (
        from scenario in runs.SelectMany(run => run.Scenarios)
        from endpoint in scenario.Measured.Endpoints
        select (Subject: new Subject(Subject.EndpointKind, scenario.Name, endpoint.Name), endpoint.Http))
        .ToLookup(read => read.Subject, read => read.Http);

    private static bool IsUnknown(HttpStatusCount status) => status.Status is 404 or 405;

    private static bool IsUnknown(HttpStatistics http) => !http.Statuses.IsEmpty && http.Statuses.All(IsUnknown);

    private bool IsNew(string scenario, string endpoint) => _byScenario[scenario].Contains(endpoint);

    private ScenarioReport RemoveFrom(ScenarioReport scenario) => scenario with
    {
        Measured = scenario.Measured with
        {
            Failed = 0,
            Errors = [],
            Response = null,
            Active = null,
            Checks = scenario.Measured.Checks.RemoveAll(check => check.Passed == 0),
            Steps = scenario.Measured.Steps.RemoveAll(step => step.Http?.Statuses.Any(IsUnknown) == true),
            Endpoints = scenario.Measured.Endpoints.RemoveAll(endpoint => IsNew(scenario.Name, endpoint.Name)),
        },
    };
}
