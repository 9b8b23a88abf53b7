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
        foreach (var scenario in run.Scenarios)
        {
            var (name, work) = (scenario.Name, scenario.Measured);
            all[new(ScenarioKind, name, name)] = new(work.Response, Failures.Of(scenario));
            foreach (var step in work.Steps.Where(step => step.Service is not null))
            {
                all[new(StepKind, name, step.Name)] = new(step.Service, Failures.Of(step));
            }

            foreach (var endpoint in work.Endpoints)
            {
                all[new(EndpointKind, name, endpoint.Name)] = new(endpoint.Times, Failures.Of(endpoint));
            }
        }

        return all;
    }

    /// <summary>Gets the times in an interval, or null. Intervals have none for endpoints.</summary>
    public TimeStatistics? TimesIn(RunInterval interval)
    {
        var scenario = interval.Scenarios.FirstOrDefault(figures => figures.Name == Scenario);
        return Kind == ScenarioKind ? scenario?.Response : scenario?.Steps.FirstOrDefault(step => Kind == StepKind && step.Name == Name)?.Service;
    }
}

/// <summary>What one run measured of a subject.</summary>
internal sealed record Reading(TimeStatistics? Times, Failures Failures)
{
    public static Reading None { get; } = new(null, Failures.None);
}

/// <summary>A percentile, the share of times above it, and how many samples it needs.</summary>
internal sealed record Percentile(string Name, double Above, int FewestSamples, Func<TimeStatistics, double> Of)
{
    public static readonly Percentile Median = new("p50", 0.5, 1, times => times.P50);
    public static readonly Percentile[] All =
        [Median, new("p95", 0.05, 200, times => times.P95), new("p99", 0.01, 1000, times => times.P99)];

    public double LogOf(TimeStatistics times) => Math.Log(Math.Clamp(Of(times), Tail.ShortestTime, Tail.LongestTime));
}
