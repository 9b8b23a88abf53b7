using System.Net;
using Orca.Analysis.Comparing;
using Orca.Hosting;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

/// <summary>Runs that say nothing about their target. The transport answers every host, and never the path /hang.</summary>
public sealed class UnseenTargetTests
{
    private const string Target = "http://shop.test/";

    [Theory]
    [InlineData(true, "http://shop.test/", ExitCode.Passed, "passed")]
    [InlineData(true, "http://stale.test/", ExitCode.Invalid, "target-unused")]
    [InlineData(true, null, ExitCode.Invalid, "target-unused")]
    [InlineData(false, "http://stale.test/", ExitCode.Passed, "target-unused")]
    [InlineData(false, null, ExitCode.Passed, "passed")]
    public async Task Run_TargetGetsNoRequest_IsInvalidIfItWasGiven(bool isGiven, string? address, int exitCode, string code)
    {
        var result = await RunAsync(
            isGiven ? Target : null, (user, ct) => address is null ? Task.CompletedTask : user.Http.GetAsync(address, ct));

        Assert.Equal((exitCode, code), (result.ExitCode, result.Report!.Sentence.Code));
    }

    [Fact]
    public async Task Run_GivenTargetAndClientsAreIgnored_Passes()
    {
        var result = await RunAsync(Target, (_, _) => Task.CompletedTask, new() { OtherClients = OtherClientMode.Ignore });

        Assert.Equal(ExitCode.Passed, result.ExitCode);
    }

    [Theory]
    [InlineData(false, ExitCode.Invalid, "target-silent")]
    [InlineData(true, ExitCode.Passed, "passed")]
    public async Task Run_ExpectedTimeouts_PassOnlyBesideAResponse(bool isAnswered, int exitCode, string code)
    {
        var result = await RunAsync(null, async (user, ct) =>
        {
            user.Expect("timeout");
            await Task.WhenAny(user.Http.GetAsync("/hang", ct));
            await (isAnswered ? user.Http.GetAsync("/", ct) : Task.CompletedTask);
        });

        Assert.Equal((exitCode, code), (result.ExitCode, result.Report!.Sentence.Code));
    }

    [Theory]
    [InlineData("http://new.test/stock", true)]
    [InlineData("http://login.test/token", false)]
    public async Task Compare_BothSidesCallOneHost_HasNoResultIfThatIsATarget(string address, bool isRefused)
    {
        var baseline = await RunAsync("http://old.test/", VisitAsync);
        var candidate = await RunAsync("http://new.test/", VisitAsync);

        var obstacle = Comparability.FindObstacle([baseline.Report!], [candidate.Report!]);

        Assert.Equal(isRefused, obstacle is not null);
        Assert.Equal(isRefused, obstacle?.Contains("sent GET new.test/stock to the other side's target", StringComparison.Ordinal) == true);

        Task VisitAsync(VirtualUser user, CancellationToken ct) =>
            Task.WhenAll(user.Http.GetAsync("/", ct), user.Http.GetAsync(address, ct));
    }

    private static async Task<LoadTestResult> RunAsync(
        string? given, Func<VirtualUser, CancellationToken, Task> visit, HttpSettings? http = null)
    {
        using var folder = new TempFolder();
        string[] target = given is null ? [] : ["--target", given];
        return await LoadTest.Create(["--out", folder.Path, "--quiet", .. target]).Target(Target).HttpTransport(() => new Transport())
            .Plan(plan => plan.Http(http ?? new()).Interval(TimeSpan.FromMilliseconds(200)))
            .Scenario("visit", Load.Iterations(2, users: 1).For(minutes: 1), visit)
            .RunAsync(TestContext.Current.CancellationToken);
    }

    private sealed class Transport : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == "/hang"
                ? Task.FromException<HttpResponseMessage>(new TaskCanceledException())
                : Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK));
    }
}
