using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orca.Hosting;
using Orca.Hosting.Programs;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

public sealed class ProgramLifecycleTests : IDisposable
{
    private static readonly Stages Twice = Load.Iterations(2, users: 2).For(minutes: 1);

    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("program throws", "teardown-failed")]
    [InlineData("program hangs", "teardown-failed")]
    [InlineData("drone throws", "teardown-failed")]
    [InlineData("drone hangs", "teardown-failed")]
    [InlineData("swarm throws", "teardown-failed")]
    [InlineData("stop throws", "stop-failed")]
    [Trait("Duration", "Slow")]
    public async Task Run_APartFails_TheFirstSentenceSaysSo(string fault, string code)
    {
        var hangs = fault.EndsWith("hangs", StringComparison.Ordinal);

        var result = await Faulty(fault).Plan(plan => plan.Grace(TimeSpan.FromSeconds(hangs ? 0 : 30))).RunAsync(Ct);

        var (sentence, isWarning) = (result.Report!.Sentence, code == "stop-failed");
        Assert.Equal((code, isWarning, isWarning ? 0 : 1), (sentence.Code, sentence.IsWarning, result.ExitCode));
        Assert.Equal(!hangs, sentence.Text.Contains("off by 2", StringComparison.Ordinal));
        Assert.Equal(2, result.Report.Totals.Ok);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_AThresholdAndTheTearDownFail_TheSentenceHasBoth()
    {
        var result = await Faulty("program throws").Threshold("count > 5").RunAsync(Ct);

        Assert.Matches("count.*off by 2", result.Report!.Sentence.ToString());
    }

    [Theory]
    [InlineData("program throws", ExitCode.Failed)]
    [InlineData("drone throws", ExitCode.Invalid)]
    [Trait("Duration", "Slow")]
    public async Task Against_ATearDownFails_DoesNotPass(string fault, int expected)
    {
        var result = await Faulty(fault).Against("http://old.test/", rounds: 1).RunAsync(Ct);

        Assert.Equal(expected, result.ExitCode);
        Assert.Contains("off by 2", Assert.Single(result.Problems).What, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Against_ATearDownFailsInAnInvalidRun_DoesNotBlameTheNewBuild()
    {
        var result = await Create().Scenario<StarvedLoadTest>("visit", Twice).Against("http://old.test/", rounds: 1).RunAsync(Ct);

        Assert.Equal(ExitCode.Invalid, result.ExitCode);
        Assert.Contains("a run of the new build", Assert.Single(result.Problems).What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "setUpTimeout")]
    [InlineData(false, "canceled")]
    public async Task SetUp_NeverEnds_IsAbortedWithAReportAndTornDown(bool hasLimit, string expected)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var tearDowns = 0;

        var result = await Faulty("none").Plan(plan => _ = hasLimit ? plan.SetUpTimeout(TimeSpan.FromMilliseconds(50)) : plan)
            .SetUp(ct => Task.WhenAll(hasLimit ? Task.CompletedTask : stop.CancelAsync(), Task.Delay(Timeout.Infinite, ct)))
            .TearDown(_ => Task.FromResult(tearDowns++))
            .RunAsync(stop.Token);

        Assert.Equal((ExitCode.Aborted, null, 1), (result.ExitCode, result.Report!.StartTime, tearDowns));
        Assert.Contains(expected, result.Report.Sentence.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("swarm setup", "swarm teardown a")]
    [InlineData("setup", "stop a, teardown a, teardown b, swarm teardown a, swarm teardown b")]
    [InlineData("start", "stop a, teardown a, teardown b, swarm teardown a, swarm teardown b")]
    public async Task Run_StoppedBeforeTheLoad_TearsDownWhatWasSetUp(string stopsIn, string expected)
    {
        var (id, once) = ($"{Guid.NewGuid()}", Load.Users(1).For(minutes: 1));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var log = StoppedLoadTest.Runs[id] = new(stopsIn, stop, []);

        var result = await Create().Plan(plan => plan.Parameter("run", id))
            .Scenario<StoppedLoadTest>("a", once).Scenario<StoppedLoadTest>("b", once).RunAsync(stop.Token);

        Assert.Equal((ExitCode.Aborted, expected), (result.ExitCode, string.Join(", ", log.Ends)));
    }

    [Fact]
    public async Task SetUp_WithoutALimit_GoesOnAndTheConsoleSaysSo()
    {
        var (clock, done) = (new FakeTimeProvider(), new TaskCompletionSource());
        await using var console = new StringWriter();
        using var lifecycle = new ProgramLifecycle(new(new() { Name = "slow", Scenarios = [] }, _ => null), null, clock);

        var running = lifecycle.SetUpAsync((_, ct) => done.Task.WaitAsync(ct), console, Ct);
        clock.Advance(TimeSpan.FromHours(1));
        done.SetResult();
        await running;

        Assert.Null(lifecycle.Stop);
        Assert.Contains("waiting for the program's SetUp", console.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "", "count > 0", ExitCode.Failed)]
    [InlineData(true, "", "http.errors < 1%", ExitCode.Failed)]
    [InlineData(true, "", "visit/home http.errors < 60%", ExitCode.Failed)]
    [InlineData(true, "", "http.errors < 60%", ExitCode.Passed)]
    [InlineData(true, "expects", "count > 9", ExitCode.Passed)]
    [InlineData(true, "checks", "count > 9", ExitCode.Failed)]
    [InlineData(false, "", "count > 0", ExitCode.Failed)]
    [InlineData(false, "", "http.errors < 60%", ExitCode.Passed)]
    [Trait("Duration", "Slow")]
    public async Task Once_ARequestIsRejected_FailsUnlessTheTestAllowsIt(bool isOnce, string test, string threshold, int expected)
    {
        var result = await Create().HttpTransport(() => new StatusHandler()).Threshold(threshold)
            .Results(leader => leader.Services.PostConfigure<OrcaOptions>(options => options.Once = isOnce))
            .Scenario("visit", Load.Iterations(1, users: 1).For(minutes: 1), async (user, ct) =>
            {
                await user.StepAsync("home", async (_, token) => await user.Http.GetStringAsync("OK", token));
                user.Expect(test == "expects" ? 410 : 404);
                using var response = await user.Http.GetAsync("Gone", ct);
                _ = test == "checks" && user.Check("is gone", response.StatusCode == HttpStatusCode.Gone);
            })
            .RunAsync(Ct);

        Assert.Equal(expected, result.ExitCode);
    }

    private static Task ActAsync(string part, string? fault, CancellationToken ct) => fault == $"{part} throws"
        ? throw new InvalidOperationException("off by 2")
        : Task.Delay(fault == $"{part} hangs" ? Timeout.Infinite : 0, ct);

    private LoadTest Create() => LoadTest.Create().Target("http://shop.test/")
        .Results(leader => leader.Services.PostConfigure<OrcaOptions>(options => options.Out = _folder.Path));

    private LoadTest Faulty(string fault) => Create().Plan(plan => plan.Parameter("fault", fault)).Scenario<FaultyLoadTest>("visit", Twice)
        .TearDown(ct => ActAsync("program", fault, ct));

    public sealed class FaultyLoadTest : ILoadTest, ISwarmSetup
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;

        public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) => CallAsync("stop", user.Context, ct);

        public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => CallAsync("drone", context, ct);

        public ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct) => default;

        public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => CallAsync("swarm", context, ct);

        private static ValueTask CallAsync(string part, LoadTestContext context, CancellationToken ct) =>
            new(ActAsync(part, context.Parameters["fault"], ct));
    }

    /// <summary>Has no sockets left in a run of the new build.</summary>
    public sealed class StarvedLoadTest : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => ConnectAsync(user.Context);

        public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => ConnectAsync(context);

        private static ValueTask ConnectAsync(LoadTestContext context) =>
            context.Target!.Host == "old.test" ? default : throw new SocketException((int)SocketError.TooManyOpenSockets);
    }

    /// <summary>Stops the run in one part of its second scenario, and waits there.</summary>
    public sealed class StoppedLoadTest : ILoadTest, ISwarmSetup
    {
        internal static ConcurrentDictionary<string, StoppedRun> Runs { get; } = [];

        public async ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct)
        {
            await BeginAsync("swarm setup", context, ct);
            return null;
        }

        public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => BeginAsync("setup", context, ct);

        public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) => BeginAsync("start", user.Context, ct);

        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => EndAsync("iteration", user.Context);

        public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) => EndAsync("stop", user.Context);

        public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => EndAsync("teardown", context);

        public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => EndAsync("swarm teardown", context);

        private static ValueTask BeginAsync(string part, LoadTestContext context, CancellationToken ct) =>
            Runs[context.Parameters["run"]!] is var run && run.StopsIn == part && context.Scenario == "b"
                ? new(Task.WhenAll(run.Stop.CancelAsync(), Task.Delay(Timeout.Infinite, ct)))
                : default;

        private static async ValueTask EndAsync(string part, LoadTestContext context)
        {
            await Task.Yield();
            Runs[context.Parameters["run"]!].Ends.Enqueue($"{part} {context.Scenario}");
        }
    }

    internal sealed record StoppedRun(string StopsIn, CancellationTokenSource Stop, ConcurrentQueue<string> Ends);

    private sealed class StatusHandler : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(Enum.Parse<HttpStatusCode>(request.RequestUri!.Segments[^1])));
    }
}
