using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests;

/// <summary>Runs the load test of the sample app host as its users do.</summary>
public sealed class OrcaRunTests
{
    // With these, a slow or busy machine makes the run neither invalid nor failed.
    internal const string AnySpeed = """limits={"lateness":"30s","notStarted":1,"delivered":0}""";
    internal const string EasyThresholds = """thresholds=["browse p99 < 30s","browse http.errors < 1%"]""";

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(typeof(OrcaAspireExtensions).Assembly));

    [Fact]
    public async Task RunOrcaAsync_ThresholdHolds_ShowsVerdictAndReport()
    {
        await using var app = await StartAsync("--set", EasyThresholds, "--set", AnySpeed);
        Assert.Equal(KnownResourceStates.NotStarted, Find(app).State?.Text);

        var result = await app.RunOrcaAsync("load", Ct);

        Assert.Equal(Verdict.Passed, result.Report!.Verdict);
        Assert.True(result.Report.Scenarios[0].Measured.Ok > 0);
        Assert.Equal("Passed", Find(app).State?.Text);
        Assert.Contains(KnownResourceCommands.StartCommand, EnabledCommands(app));
        Assert.DoesNotContain(KnownResourceCommands.StopCommand, EnabledCommands(app));
        using var http = new HttpClient();
        Assert.Contains("browse p99", await http.GetStringAsync(new Uri(Assert.Single(Find(app).Urls).Url), Ct));
    }

    [Fact]
    public async Task RunOrcaAsync_ThresholdBroken_ThrowsWithThreshold()
    {
        await using var app = await StartAsync("--set", "thresholds=[\"browse p99 < 0.01ms\"]", "--set", AnySpeed);

        var failure = await Assert.ThrowsAsync<LoadTestFailedException>(() => app.RunOrcaAsync("load", Ct));

        Assert.Matches(@"^browse p99 was .* must be less than 10 µs", failure.Message);
        Assert.Equal("Failed", Find(app).State?.Text);
    }

    [Fact]
    public async Task RunOrcaAsync_BadInput_ThrowsWithProblemEachTime()
    {
        await using var app = await StartAsync("--sat", "x=1");

        var first = await Assert.ThrowsAsync<LoadTestFailedException>(() => app.RunOrcaAsync("load", Ct));
        var second = await Assert.ThrowsAsync<LoadTestFailedException>(() => app.RunOrcaAsync("load", Ct));

        Assert.Contains("Unknown option '--sat'", first.Message);
        Assert.Contains("Unknown option '--sat'", second.Message);
    }

    [Fact]
    public async Task WithDiagnosis_ProjectBehindTheProxy_WatchesItsProcess()
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(Ct);
        builder.CreateResourceBuilder<ProjectResource>("load").WithDiagnosis()
            .WithArgs("--set", "thresholds=[]", "--set", AnySpeed);
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct);

        var diagnosis = (await app.RunOrcaAsync("load", Ct)).Report!.Diagnosis!;

        Assert.StartsWith("Shop: metrics", Assert.Single(diagnosis.Watched));
        Assert.Equal("GET /products", Assert.Single(diagnosis.Endpoints).Endpoint);
        Assert.Contains(Find(app).Properties, property => property.Value is IEnumerable<string> args
            && args.SkipWhile(word => word != "--diagnose-process").ElementAtOrDefault(1)?.Contains("://") == true);
    }

    private static async Task<DistributedApplication> StartAsync(params string[] arguments)
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(Ct);
        builder.CreateResourceBuilder<ProjectResource>("load").WithArgs(arguments);
        var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct);
        return app;
    }

    private static CustomResourceSnapshot Find(DistributedApplication app) =>
        app.ResourceNotifications.TryGetCurrentState("load", out var state) ? state.Snapshot : throw new InvalidOperationException("The app has no resource 'load'.");

    private static IEnumerable<string> EnabledCommands(DistributedApplication app) =>
        Find(app).Commands.Where(command => command.State == ResourceCommandState.Enabled).Select(command => command.Name);
}
