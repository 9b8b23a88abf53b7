using System.Diagnostics;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results.Diagnosing;

/// <summary>Compares the traced and the slowest requests of a report with the log of a simulated target.</summary>
public sealed class TracesTests
{
    private static readonly TraceSettings Linked = new() { Link = "https://me:s3cret-word@jaeger.example/trace/{id}" };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Run_FiftyRequestsASecond_TracesAllAndGivesEachToSinksOnce(int drones)
    {
        var run = Create(rate: 25, seconds: 8, drones);

        var report = run.Run(run.Plan with { Traces = new() });

        // .NET's parser is the witness for the format.
        var contexts = run.Target.Traced.ConvertAll(request => ActivityContext.Parse(request.Header, null));
        var traces = run.Closed.Concat(report.Intervals.Skip(run.Closed.Count)).SelectMany(interval => interval.Detail!.Traces);
        Assert.Equal((400, 400, 400L), (run.Target.Log.Count, contexts.DistinctBy(context => context.TraceId).Count(), report.TracesSent));
        Assert.All(contexts, context => Assert.Equal(ActivityTraceFlags.Recorded, context.TraceFlags));
        Assert.Equal(
            run.Target.Traced.Select(request => $"shop GET {request.Path} 200 {request.Header}").Order(StringComparer.Ordinal),
            traces.Select(one => $"{one.Scenario} {one.Endpoint} {one.Status} 00-{one.TraceId}-{one.SpanId}-01")
                .Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Run_MoreRequests_TracesFiftyASecondEvenlyAmongEndpoints(int drones)
    {
        var run = Create(rate: 200, seconds: 8, drones);

        var report = run.Run(run.Plan with { Traces = new() });

        // The last requests are sent in a ninth second.
        Assert.Equal(run.Target.Traced.Count, report.TracesSent);
        Assert.InRange(run.Target.Traced.Count, 8 * 50, (9 * 50) + 13);
        Assert.InRange(run.Target.Traced.Count(request => request.Path == "/list") / (double)run.Target.Traced.Count, 0.43, 0.57);
    }

    [Theory]
    [InlineData(0.01, 1)]
    [InlineData(4.5, 1)]
    [InlineData(4.5, 3)]
    public void Run_RequestsWait_SinksLearnItBeforeTheyEnd(double latency, int drones)
    {
        var run = Create(rate: 5, seconds: 8, drones, latency);

        run.Run(run.Plan with { Traces = new() });

        Assert.InRange(run.Closed.Max(interval => interval.Detail!.LongestWait).TotalSeconds, latency - 0.5, latency + 0.1);
        Assert.InRange(run.Closed[2].Detail!.LongestWait.TotalSeconds, Math.Min(3, latency) - 0.5, 3.1);
    }

    [Fact]
    public void Run_WithoutTraces_SendsNoHeader()
    {
        var run = Create(rate: 5, seconds: 2, drones: 1);

        Assert.Null(run.Run().TracesSent);
        Assert.Empty(run.Target.Traced);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Run_SeveralDrones_KeepsTheFiveSlowestOfTheTargetsLog(int drones)
    {
        var run = Create(rate: 20, seconds: 6, drones);

        var report = run.Run(run.Plan with { Traces = Linked });

        Assert.True(RunReportJson.Read(RunReportJson.Write(report)).TryGet(out var stored, out _));
        Assert.Equal(2, stored.Scenarios[0].Measured.Endpoints.Length);
        Assert.DoesNotContain("s3cret-word", RunReportJson.Write(report), StringComparison.Ordinal);
        foreach (var endpoint in stored.Scenarios[0].Measured.Endpoints)
        {
            var logged = run.Target.Log.Zip(run.Target.Traced).Where(line => endpoint.Name == $"GET {line.First.Path}")
                .OrderByDescending(line => line.First.Answered - line.First.Arrived).Take(5).ToList();
            Assert.Equal(logged.Select(line => line.First.Path + line.First.Query), endpoint.Slowest.Select(request => request.Address));
            var pairs = logged.Zip(endpoint.Slowest, (line, request) => (Served: line.First, Id: line.Second.Header[3..35], request));
            Assert.All(pairs, pair =>
            {
                Assert.Equal(pair.Served.Arrived, pair.request.At.TotalSeconds, 0.001);
                Assert.Equal(1000 * (pair.Served.Answered!.Value - pair.Served.Arrived), pair.request.Time, 0.01);
                Assert.Equal((200, $"https://***@jaeger.example/trace/{pair.Id}"), (pair.request.Status, pair.request.TraceLink));
            });
        }
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("""{ "link": "https://jaeger.example/trace/{id}" }""", true)]
    [InlineData("""{ "link": "https://jaeger.example/trace/" }""", false)]
    [InlineData("""{ "link": "javascript:alert('{id}')" }""", false)]
    [InlineData("""{ "link": "/trace/{id}" }""", false)]
    [InlineData("""{ "lnik": "https://jaeger.example/trace/{id}" }""", false)]
    public void Read_Traces_TakesOnlyWebLinksAndKeepsTheFingerprint(string traces, bool isValid)
    {
        const string Scenarios = """ "scenarios": { "shop": { "load": [ { "users": 1, "for": "1s" } ] } }""";

        var outcome = PlanFile.Read([new("orca.json", $$"""{ {{Scenarios}}, "traces": {{traces}} }""")], new());

        Assert.Equal(isValid, outcome.TryGet(out var plan, out _));
        if (plan is not null)
        {
            Assert.True(PlanFile.Read([new("again", PlanFile.Write(plan))], new()).TryGet(out var again, out _));
            Assert.NotNull(again.Traces);
            Assert.Equal(plan.Traces, again.Traces);
            Assert.DoesNotContain("traces", PlanFile.Write(plan with { Traces = null }), StringComparison.Ordinal);
            Assert.Equal(Fingerprint(plan with { Traces = null }), Fingerprint(plan));
        }

        static string Fingerprint(RunPlan plan) => PlanFingerprint.Of(System.Text.Json.JsonElement.Parse(PlanFile.Write(plan)));
    }

    private static OracleRun Create(int rate, int seconds, int drones, double latency = 0.01)
    {
        var script = new Script(
            "shop", [new RateStage(rate, rate, TimeSpan.FromSeconds(seconds))],
            [new Get("/list", Handling.Ensure), new Get("/pay", Handling.Ensure)]);
        var fed = script with { Feed = new(IsUnique: true, 5_000) };
        return new(new([fed], new() { Latency = latency, Jitter = 0.02 }) { Drones = drones });
    }
}
