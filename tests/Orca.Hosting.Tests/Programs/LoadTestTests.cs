using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

/// <summary>Load tests written in code, run in this process.</summary>
[CollectionDefinition(DisableParallelization = true)] // Other tests set the exit code of this process.
[Collection(typeof(LoadTestTests))]
public sealed class LoadTestTests
{
    private static readonly Stages TenIterations = Load.Iterations(10, users: 2).For(minutes: 1);

    // This machine may be busy; that isn't what these tests are about.
    private static readonly ValidityLimits WideLimits = new() { Lateness = TimeSpan.FromSeconds(30), NotStarted = 1, Delivered = 0 };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task RunAsync_InsideATest_ReturnsTheReportWithoutOutput()
    {
        await using var server = new LoopbackServer();
        using var folder = new TempFolder();
        var exitCode = Environment.ExitCode;

        var result = await LoadTest.Create()
            .Target(server.Address.ToString())
            .Scenario("browse", TenIterations, async (user, ct) => await user.Http.GetStringAsync("/", ct))
            .Threshold("browse errors < 1%")
            .Plan(plan => plan.Limits(WideLimits))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        Assert.Same(result, result.EnsurePassed());
        Assert.Equal(nameof(RunAsync_InsideATest_ReturnsTheReportWithoutOutput), result.Report!.Name);
        Assert.Equal(10, result.Report.Totals.Ok);
        Assert.Equal((exitCode, ""), (Environment.ExitCode, TestContext.Current.TestOutputHelper!.Output));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_UsersLogInBeforeTheLoad_ReportAndThresholdsHaveIt(int warmUp)
    {
        await using var server = new LoopbackServer();
        using var folder = new TempFolder();

        var result = await LoadTest.Create()
            .Target(server.Address.ToString())
            .Scenario(
                "admin",
                Load.Users(5).For(seconds: 2),
                async (user, _) => await user.StepAsync("login", ct => user.Http.GetStringAsync("/", ct)),
                (user, _, _) => user.ThinkAsync(TimeSpan.FromMilliseconds(50)))
            .Threshold("admin/login p95 < 1m")
            .Plan(plan => plan.Limits(WideLimits).WarmUp(TimeSpan.FromMilliseconds(warmUp)))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        var scenario = result.EnsurePassed().Report!.Scenarios[0];
        Assert.Equal([("(start user)", 5L), ("login", 5)], (scenario.WarmUp ?? scenario.Measured).Steps.Select(step => (step.Name, step.Ok)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_OneIteration_HasATranscriptInOrder(bool isVerbose)
    {
        await using var server = new LoopbackServer();
        using var folder = new TempFolder();
        using var text = new StringWriter { NewLine = "\n" };
        var result = await LoadTest.Create()
            .Target(server.Address.ToString())
            .Scenario("order", Load.Iterations(1, users: 1).For(minutes: 1), async (user, _) =>
            {
                user.Http.DefaultRequestHeaders.Authorization = new("Bearer", "S3cretT0ken");
                await user.StepAsync("list", ct => user.Http.GetStringAsync("/?page=2", ct));
                user.Check("listed", true);
                await user.StepAsync("form", ct => user.Http.GetStringAsync("/", ct));
            })
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        await new OnceSink(text, new(false), isVerbose).EndAsync(result.Report!, Ct);

        Assert.Matches(@"^✓ order .*\n  list .*\n    GET \S+/\?page=2 → 200 .*\n( {6}.*\n)*  ✓ listed\n  form .*\n    GET \S+/ → 200 ", text.ToString());
        Assert.Equal(isVerbose, text.ToString().Contains("> Authorization: ", StringComparison.Ordinal));
        Assert.DoesNotContain("S3cretT0ken", text.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "The basket is empty")]
    [InlineData(true, "HttpRequestException.ConnectionError")]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_OneIterationFailsInNestedSteps_TranscriptShowsTheErrorOnce(bool isRequest, string error)
    {
        using var folder = new TempFolder();
        using var text = new StringWriter();
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var result = await LoadTest.Create()
            .Target($"http://127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}")
            .Scenario("order", Load.Iterations(1, users: 1).For(minutes: 1), async (user, _) =>
                await user.StepAsync("buy", async _ => await user.StepAsync("pay", ct =>
                    isRequest ? user.Http.GetStringAsync("/", ct) : throw new InvalidOperationException("The basket is empty."))))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        await new OnceSink(text, new(false)).EndAsync(result.Report!, Ct);

        Assert.True(text.ToString().Split(error).Length == 2, text.ToString());
        Assert.Matches(@"  pay .*  failed", text.ToString());
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_OneIterationWithALongStepName_TranscriptKeepsItsEnd()
    {
        using var folder = new TempFolder();
        using var text = new StringWriter();
        var result = await LoadTest.Create()
            .Scenario("order", Load.Iterations(1, users: 1).For(minutes: 1), async (user, _) =>
                await user.StepAsync("Read the archived orders of a customer, page 2", _ => Task.CompletedTask))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        await new OnceSink(text, new(false)).EndAsync(result.Report!, Ct);

        Assert.Contains("  Read the archiv…stomer, page 2 ", text.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EnsurePassed_FailedThreshold_ThrowsWithTheThreshold()
    {
        using var folder = new TempFolder();

        var result = await LoadTest.Create("nightly")
            .Scenario("browse", TenIterations, (_, _) => ValueTask.CompletedTask)
            .Threshold("browse count > 10")
            .Plan(plan => plan.Limits(WideLimits))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        var thrown = Assert.Throws<LoadTestFailedException>(result.EnsurePassed);
        Assert.StartsWith("browse count was 10. It must be more than 10.", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Scenario_UserState_IsDisposedWithTheUser()
    {
        using var folder = new TempFolder();
        var (created, disposed) = (0, 0);

        var result = await LoadTest.Create()
            .Scenario(
                "talk",
                TenIterations,
                (_, _) =>
                {
                    Interlocked.Increment(ref created);
                    return Task.FromResult(new Connection(() => Interlocked.Increment(ref disposed)));
                },
                (_, connection, _) => connection.SendAsync())
            .Plan(plan => plan.Limits(WideLimits))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        result.EnsurePassed();
        Assert.Equal((2, 2), (created, disposed));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Scenario_TestClass_RunsTheTest()
    {
        await using var server = new LoopbackServer();
        using var folder = new TempFolder();

        var result = await LoadTest.Create()
            .Target(server.Address.ToString())
            .Scenario<VisitLoadTest>("visit", TenIterations)
            .Plan(plan => plan.Parameter("greeting", "Hello"))
            .Plan(plan => plan.Limits(WideLimits))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        Assert.Equal(10, result.EnsurePassed().Report!.Totals.Ok);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_ProgramWithConfiguredConsole_KeepsIt()
    {
        using var folder = new TempFolder();
        var (exitCode, console) = (Environment.ExitCode, ConsoleOutput.Progress);
        Environment.SetEnvironmentVariable("Orca__Console", "None");
        try
        {
            await LoadTest.Create(["--out", folder.Path])
                .Scenario("browse", TenIterations, (_, _) => ValueTask.CompletedTask)
                .Results(leader => leader.Services.PostConfigure<OrcaOptions>(options => console = options.Console))
                .RunAsync(Ct);
        }
        finally
        {
            Environment.SetEnvironmentVariable("Orca__Console", null);
            Environment.ExitCode = exitCode;
        }

        Assert.Equal(ConsoleOutput.None, console);
    }

    [Fact]
    public async Task RunAsync_InvalidPlan_ReturnsItsProblems()
    {
        var result = await LoadTest.Create().Target("nowhere").Scenario("browse", TenIterations, (_, _) => ValueTask.CompletedTask).RunAsync(Ct);

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        Assert.Contains("'nowhere'", Assert.Single(result.Problems).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task SetUp_RunsOnceBeforeTheLoad()
    {
        using var folder = new TempFolder();
        var events = new ConcurrentQueue<string>();

        var result = await LoadTest.Create()
            .SetUp(async ct =>
            {
                await Task.Delay(20, ct);
                events.Enqueue("set up");
            })
            .Scenario("browse", Load.Iterations(3, users: 1).For(minutes: 1), (_, _) =>
            {
                events.Enqueue("iteration");
                return ValueTask.CompletedTask;
            })
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        result.EnsurePassed();
        Assert.Equal(["set up", "iteration", "iteration", "iteration"], events);
    }

    [Fact]
    public async Task SetUp_Throws_AbortsTheRun()
    {
        var iterations = 0;

        var result = await LoadTest.Create()
            .SetUp(_ => throw new InvalidOperationException("no database"))
            .Scenario("browse", TenIterations, (_, _) => new ValueTask(Task.FromResult(iterations++)))
            .RunAsync(Ct);

        Assert.Equal((ExitCode.Aborted, 0), (result.ExitCode, iterations));
        Assert.Contains("the setup threw InvalidOperationException: no database", Assert.Single(result.Problems).ToString(), StringComparison.Ordinal);
        Assert.Contains("no database", result.Report!.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Scenario_LambdaOfAnyTaskType_Compiles()
    {
        await using var server = new LoopbackServer();
        using var folder = new TempFolder();

        var result = await LoadTest.Create()
            .Target(server.Address.ToString())
            .Scenario("task", TenIterations, (user, ct) => user.Http.GetStringAsync("/", ct))
            .Scenario("value-task", TenIterations, (user, ct) => user.StepAsync("home", ct => user.Http.GetStringAsync("/", ct)))
            .Scenario("await", TenIterations, async (user, ct) => await user.StepAsync("home", ct => user.Http.GetStringAsync("/", ct)))
            .Results(ReportsIn(folder))
            .RunAsync(Ct);

        Assert.Equal(30, result.EnsurePassed().Report!.Totals.Ok);
        Assert.Equal(10, result.Step("await/home").Ok);
        Assert.Contains("'value-task/home', 'await/home'", Assert.Throws<KeyNotFoundException>(() => result.Step("home")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Main")]
    [InlineData("<Main>$")]
    public void Create_InAProgramWithoutItsArguments_Throws(string caller) =>
        Assert.Contains("LoadTest.Create(args)", Assert.Throws<InvalidOperationException>(() => LoadTest.Create(caller)).Message, StringComparison.Ordinal);

    private static Action<OrcaLeaderBuilder> ReportsIn(TempFolder folder) =>
        leader => leader.Services.Configure<OrcaOptions>(options => options.Out = folder.Path);

    private sealed class Connection(Action disposed) : IDisposable
    {
        public ValueTask SendAsync() => ValueTask.CompletedTask;

        public void Dispose() => disposed();
    }
}
