using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Orca.Analysis.Capacity;
using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Execution;
using Orca.Tests.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of laws 5 and 28 with their right values, which are the same for each kind of client.</summary>
public sealed class ClientExampleTests
{
    private static readonly LoadStage Twenty = Load.Rate(10).For(seconds: 2);

    // An SDK returns errors as values.
    private static readonly Get Stock = new("/stock", Handling.Catch);

    public static TheoryData<ClientKind> Kinds { get; } = [.. ScriptedClient.Kinds];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Sdk_AllRequestsGet401_FailsItsStepsAndIterations(ClientKind kind)
    {
        var run = Shop(kind, new() { Failing = "*", Status = 401 }, Step(Stock)) with { Limits = [new("shop", "call", "errors", "< 1%")] };

        var report = Run(run);

        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(report));
        Assert.Equal((false, "HTTP 401"), (report.Thresholds[0].Passed, Assert.Single(report.Totals.Errors).Kind));
    }

    [Fact]
    public void Sdk_CallsLoopbackByAnotherName_ReachesTheTarget()
    {
        var report = Run(Shop(ClientKind.Own, new() { Failing = "*" }, Step(Stock)) with { IsOnLoopback = true });

        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(report));
        Assert.Equal("GET /stock", report.Scenarios[0].Measured.Endpoints[0].Name);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Sdk_TargetClosesEveryOtherConnection_FailsThoseIterations(ClientKind kind)
    {
        var report = Run(Shop(kind, new() { Failing = "*", FailsEvery = 2, Breaks = Break.BeforeHeaders }, Step(Stock)));

        Assert.Equal((Verdict.Failed, 10, 10, 10), CountFailures(report));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Sdk_SecondCallToAnAddressTimesOut_FailsUnlessExpected(ClientKind kind)
    {
        var both = Step(Stock, Stock with { Deadline = 0.3 });

        var report = Run(Shop(kind, new() { Hangs = true }, both));
        var expected = Run(Shop(kind, new() { Hangs = true }, new Allow("timeout"), both));

        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(report));
        Assert.Equal((Verdict.Passed, 0, 0, 0), CountFailures(expected));
        var http = expected.Scenarios[0].Measured.Endpoints[0].Http;
        Assert.Equal((40, 160), (http.Requests, Math.Round(http.Total!.Mean)));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Sdk_AllBodiesBreakOff_FailsOrIsInvalidIfExpected(ClientKind kind) => Assert.All((bool[])[false, true], isChunked =>
    {
        TargetKind broken = new() { Failing = "*", Breaks = Break.InBody, IsChunked = isChunked };

        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(Run(Shop(kind, broken, Step(Stock)))));
        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(Run(Shop(kind, broken, new Allow("timeout"), Step(Stock)))));

        // Nothing fails, but the target has never given a whole response.
        Assert.Equal((Verdict.Invalid, 0, 0, 0), CountFailures(Run(Shop(kind, broken, new Allow("no-response"), Step(Stock)))));
    });

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Sdk_BodiesTakeTwoSeconds_BreaksALimitOnTheEndpoint(ClientKind kind)
    {
        var report = Run(Shop(kind, new() { BodyTime = 2 }, Stock) with { Limits = [new("shop", "GET /stock", "p50", "< 1s")] });

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal(2020, report.Thresholds[0].Value ?? 0, 20.0);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Download_OutlivesItsIteration_LeavesTheThinkTimeOfTheNext(ClientKind kind)
    {
        Script script = new("shop", [Load.Users(1).For(seconds: 10)], [new Think(2, 2), Stock, new Get("/export", Handling.Forget)]);
        TargetKind target = new() { Latency = 0.1, BodyTime = 0.5, IsChunked = true };

        var work = Run(new([script], target) { Client = kind }).Scenarios[0].Measured;

        Assert.Equal(600, work.Active!.Max, 1.0);
    }

    [Fact]
    public async Task Download_IsBetweenReadsWhenItsIterationEnds_LeavesTheThinkTimeOfTheNext()
    {
        var clock = new FakeTimeProvider();
        using var target = new SimulatedTarget(new() { Latency = 0.1, BodyTime = 0.5, IsChunked = true }, clock);
        var test = new FakeLoadTest
        {
            SetUp = (context, _) =>
            {
                context.UseHttpTransport(target);
                return default;
            },
            Run = async (user, ct) =>
            {
                await user.ThinkAsync(TimeSpan.FromSeconds(2));
                _ = ReadLaterAsync(await user.Http.GetStreamAsync("/export", ct));
            },
        };
        var load = Load.Users(1).For(seconds: 10);
        await using var engine = await new DrivenEngine(test, new Setting { Clock = clock }, load).StartedAsync();

        engine.Advance(12);

        Assert.InRange(engine.Measured.Active().Max / 1e6, 90, 120);

        async Task ReadLaterAsync(Stream body)
        {
            await Task.Delay(TimeSpan.FromSeconds(0.1), clock);
            await body.CopyToAsync(Stream.Null);
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Requests_NobodyAwaitsThemAndTheTargetNeverAnswers_AreTimeoutsThatFailAfterwards(ClientKind kind)
    {
        var run = Shop(kind, new() { FrozenFrom = 0 }, Step(new Get("/stock", Handling.Forget)), new Think(0.1, 0.1));

        var report = Run(run with { Timeout = 3, Limits = [new("shop", "call", "errors", "< 1%")] });

        var work = report.Scenarios[0].Measured;
        Assert.Equal((Verdict.Failed, 20, 20, 20), CountFailures(report));
        Assert.Equal((0, 100, "TimeoutException"), (work.Ok, report.Thresholds[0].Value, work.Endpoints[0].Http.Errors[0].Kind));
        Assert.Equal(20, work.ResponseOk!.Count);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Users_GetAnswersUntilTheGracePeriodEnds_AreNotStuck(ClientKind kind)
    {
        var run = Shop(kind, new() { Latency = 0.1 }, new Repeat(1_000) { Parts = [Stock] }) with { Grace = 3 };

        var report = Run(run.With(script => script with { Load = [Load.Users(2).For(seconds: 3)] }));

        Assert.Equal((0, 2), (report.Totals.Stuck, report.Totals.Interrupted));
        Assert.DoesNotContain("stuck-users", report.Reasons.Concat(report.Remarks).Select(finding => finding.Code));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Drone_IsBusy_LeavesALimitOnTheEndpointUndecided(ClientKind kind)
    {
        Limit[] limits = [new("work", "GET /item", "p95", "< 150ms")];

        var report = new CpuRun(new(Pacing.FlatOut, Demand: 0.4) { Client = kind, InRequest = 1, Seconds = 10, Limits = limits }).Report;

        Assert.InRange(report.Thresholds[0].Value ?? 0, 150, 1e6);
        Assert.Equal((Verdict.Invalid, true), (report.Verdict, report.Thresholds[0].Undecided));
    }

    [Theory]
    [InlineData(1, null, Verdict.Failed)]
    [InlineData(2, "< 60%", Verdict.Passed)]
    [InlineData(200, null, Verdict.Passed)]
    public void BackgroundSender_ItsRequestsGet500_FailsTheRunAboveOnePercent(int failsEvery, string? limit, Verdict verdict)
    {
        // The first message is the only one that the sender's own iteration awaits.
        TargetKind target = new() { Failing = "*", FailsEvery = failsEvery, FailsFrom = 0.01 };
        Case shop = new([new("shop", [Load.Rate(20).For(seconds: 10)], [])], target)
        {
            Limits = limit is null ? [] : [new("shop", null, "http.errors", limit)],
        };
        var run = BackgroundSender.Create(shop);

        var report = run.Run();

        var http = report.Scenarios[0].Measured.Endpoints.Single().Http;
        Assert.Equal((verdict, 0), (report.Verdict, report.Totals.Failed));
        Assert.Equal((200, run.Target.Log.Count(line => line.Status == 500)), (http.Requests, http.Failed));
    }

    [Theory]
    [InlineData("/orders", Verdict.Failed)]
    [InlineData("/events", Verdict.Passed)]
    public void OwnClient_OneEndpointRejectsAll_FailsRunsComparisonsAndSearchesIfThatIsTheTargets(string rejected, Verdict verdict)
    {
        var run = CallTwoHosts(new() { Failing = rejected, Status = 403 });
        var rules = Workshop.Good(TrialRules.Create(run.Plan, name: null, until: null));

        var report = run.Run();

        var work = report.Scenarios[0].Measured;
        Assert.Equal(("GET /orders", "GET telemetry.test/events"), (work.Endpoints.Single().Name, work.OtherClients!.Value.Single().Name));
        Assert.Equal((verdict, verdict), (report.Verdict, rules.Judge(new(default, 10), report).Verdict));
        Assert.Equal(verdict == Verdict.Failed, Failures.Of(report.Scenarios[0]).Worst.IsMost);
        Assert.Equal(verdict == Verdict.Passed, report.Remarks.Any(remark => remark.Code == "other-clients-failed"));
    }

    [Fact]
    public void OwnClient_AllRequestsGet500_NamesTheirEndpointAndHidesTheirKeys()
    {
        var report = CallTwoHosts(new() { Failing = "*" }).Run();

        Assert.Equal("GET /orders returned 500 for all 20 requests.", report.Sentence.Text);
        Assert.DoesNotContain("s3cr3t", JsonSerializer.Serialize(report, ReportJsonContext.Default.RunReport));
    }

    [Fact]
    public void OwnClient_IgnoresTheTargetOfOneSide_LeavesAComparisonWithoutAnswer()
    {
        var run = CallTwoHosts(new());

        var comparison = ComparisonJudge.Compare([run.Run(run.Plan)], [run.Run(run.Plan with { Target = new("http://new.test/") })]);

        Assert.Contains("No measured request went to the target new.test.", comparison.Sentence);
        Assert.Equal(ExitCode.Invalid, comparison.ExitCode);
    }

    private static OracleRun CallTwoHosts(TargetKind target)
    {
        OracleRun? run = null;
        return run = new(Shop(ClientKind.Own, target)) { Mask = new([]), Tests = (_, _) => Create(OtherClient.Of(run!.Target)) };

        static FakeLoadTest Create(HttpClient client)
        {
            client.DefaultRequestHeaders.Add("X-Api-Key", "s3cr3t-key");
            return new()
            {
                Run = async (_, ct) =>
                {
                    await client.GetAsync("/orders?sig=s3cr3t-signature", ct);
                    await client.GetAsync("http://telemetry.test/events", ct);
                },
            };
        }
    }

    private static (Verdict Verdict, long Iterations, long Steps, long Requests) CountFailures(RunReport report)
    {
        var work = report.Scenarios[0].Measured;
        return (report.Verdict, work.Failed, work.Steps.Sum(step => step.Failed), work.Endpoints.Sum(endpoint => endpoint.Http.Failed));
    }

    private static InStep Step(params Act[] acts) => new("call") { Parts = [.. acts] };

    private static Case Shop(ClientKind kind, TargetKind target, params Act[] acts) =>
        new([new("shop", [Twenty], [.. acts])], target) { Client = kind };

    private static RunReport Run(Case run) => new OracleRun(run).Run();
}
