using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Creates runs whose target's work was counted.</summary>
internal static class CountedRuns
{
    /// <summary>Creates an endpoint of the step <c>list</c>, with the queries of each counted request.</summary>
    public static EndpointWork Endpoint(string name, int[] queries, long? requests = null) => new()
    {
        Scenario = "shop",
        Name = name,
        Requests = requests ?? queries.Length,
        Counted = queries.Length,
        Queries = Count(queries) with { Items = [new("SELECT a", queries.Average()) { Method = "Orders.Load (Orders.cs:18)" }] },
        Calls = Count(new int[queries.Length]),
        Exceptions = Count(new int[queries.Length]),
        Steps = [new("list", queries.Length, queries.Sum(), 0, 0)],
    };

    /// <summary>Creates an endpoint that steps share, with the queries of each one's requests.</summary>
    public static EndpointWork SharedEndpoint(string name, int[][] steps) => Endpoint(name, [.. steps.SelectMany(step => step)]) with
    {
        Steps =
        [
            .. steps.Select((queries, index) => new StepWork($"step {index}", queries.Length, queries.Sum(), 0, 0)
            {
                Counts = ImmutableSortedDictionary<string, WorkCount>.Empty.Add("queries", Count(queries)),
            }),
        ],
    };

    /// <summary>Creates the work of 20 requests to <c>GET /orders</c>.</summary>
    public static TargetWork Orders(int queries) => new()
    {
        Endpoints = [Endpoint("GET /orders", [.. Enumerable.Repeat(queries, 20)])],
        Allocated = 66_500,
        OptimizedMethods = 1000,
        UsesDatabase = true,
    };

    public static RunReport Run(TargetWork? work, params string[] thresholds)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("shop", 20, 1)) with { Thresholds = Thresholds.Parse(thresholds) });
        var drone = new Recorder(3, ["shop"]);
        var (recorder, step) = (drone[0], drone[0].StepOf("list"));
        for (var i = 0; i < 20; i++)
        {
            foreach (var endpoint in (work ?? Orders(0)).Endpoints)
            {
                var request = new RequestMeasurement(step, recorder.Endpoints.NumberOf(endpoint.Name));
                recorder.Request(MeasuredPart.Measured, request with { Status = 200, FirstByte = 1_000_000, Total = 1_000_000 });
            }

            recorder.Step(MeasuredPart.Measured, step, 5_000_000, null, default);
            recorder.Started(MeasuredPart.Measured);
            recorder.Iteration(MeasuredPart.Measured, 5_000_000, 5_000_000, null, default);
        }

        var empty = run.Drones[0].Cut(1, final: true);
        run.Ledger.Add(drone.Cut(empty.Header, empty.Health));
        return run.Complete(1, ending => ending with { Work = work }) with { RunId = $"{Guid.NewGuid()}" };
    }

    public static WorkCount Count(int[] counts) => new()
    {
        Mean = counts.Average(),
        Spread = counts.CountBy(count => count).ToImmutableSortedDictionary(pair => pair.Key, pair => (long)pair.Value),
    };
}
