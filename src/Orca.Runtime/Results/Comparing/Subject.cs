using Orca.Results.Statistics;

namespace Orca.Results.Comparing;

/// <summary>A scenario, a step, or an endpoint, which a comparison looks up in each run.</summary>
internal sealed record Subject(string Kind, string Scenario, string Name)
{
    public const string ScenarioKind = "scenario";
    public const string StepKind = "step";
    public const string EndpointKind = "endpoint";

    /// <summary>Reads all subjects that occurred in a run.</summary>
    public static OrderedDictionary<Subject, Reading> ReadAll(RunReport run)
    {
        OrderedDictionary<Subject, Reading> all = [];
        foreach (var (name, work) in run.Scenarios.Select(scenario => (scenario.Name, scenario.Measured)))
        {
            all[new(ScenarioKind, name, name)] = new(work.Response, FailuresOf(work));
            foreach (var step in work.Steps.Where(step => step.Service is not null))
            {
                all[new(StepKind, name, step.Name)] = new(step.Service, Worst(new(step.Failed, step.Ok + step.Failed), FailuresOf(step.Http)));
            }

            foreach (var endpoint in work.Endpoints)
            {
                all[new(EndpointKind, name, endpoint.Name)] = new(endpoint.Times, FailuresOf(endpoint.Http));
            }
        }

        return all;
    }

    /// <summary>Gets the failures of iterations, requests, or checks, whichever share is highest. An arrival that found no free user has failed too.</summary>
    public static FailureShare FailuresOf(WorkStatistics work) => Worst(
        new(work.Failed + work.Dropped + work.Interrupted, work.Finished + work.Dropped + work.Interrupted),
        FailedRequestsOf(work),
        FailureShare.Sum(work.Checks.Select(check => new FailureShare(check.Failed, check.Passed + check.Failed))));

    public static FailureShare FailedRequestsOf(WorkStatistics work) => FailureShare.Sum(work.Steps.Select(step => FailuresOf(step.Http)));

    /// <summary>Gets the times in an interval, or null. Intervals have none for endpoints.</summary>
    public TimeStatistics? TimesIn(RunInterval interval)
    {
        var scenario = interval.Scenarios.FirstOrDefault(figures => figures.Name == Scenario);
        return Kind == ScenarioKind ? scenario?.Response : scenario?.Steps.FirstOrDefault(step => Kind == StepKind && step.Name == Name)?.Service;
    }

    private static FailureShare FailuresOf(HttpStatistics? http) => new(http?.Failed ?? 0, http?.Requests ?? 0);

    private static FailureShare Worst(params FailureShare[] shares) => shares.MaxBy(share => share.Share);
}

/// <summary>What one run measured of a subject.</summary>
internal sealed record Reading(TimeStatistics? Times, FailureShare Failures);

/// <summary>A percentile, and how many samples each run needs for it.</summary>
internal sealed record Percentile(string Name, int FewestSamples, Func<TimeStatistics, double> Of)
{
    public static readonly Percentile[] All = [new("p50", 1, times => times.P50), new("p95", 200, times => times.P95), new("p99", 1000, times => times.P99)];

    // Histograms hold times from 1 ns to 1 h.
    public double LogOf(TimeStatistics times) => Math.Log(Math.Clamp(Of(times), 1e-6, 3.6e6));
}
