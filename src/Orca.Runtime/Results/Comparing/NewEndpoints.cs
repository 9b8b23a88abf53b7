using Orca.Results.Text;

namespace Orca.Results.Comparing;

/// <summary>The endpoints that a baseline lacks: it answers all their requests with 404 or 405, and the new build doesn't.</summary>
internal sealed class NewEndpoints
{
    private readonly ILookup<string, string> _byScenario;

    public NewEndpoints(RunReport[] baseline, RunReport[] candidate)
    {
        var (before, after) = (ReadRequests(baseline), ReadRequests(candidate));
        _byScenario = before.Where(endpoint => endpoint.All(IsUnknown) && !after[endpoint.Key].All(IsUnknown))
            .ToLookup(endpoint => endpoint.Key.Scenario, endpoint => endpoint.Key.Name);
    }

    public IEnumerable<string> Notes => _byScenario.Select(names =>
        $"The baseline answers {Phrases.List(names)} only with 404 or 405, so Orca treats that as new, and compares the other endpoints.");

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
