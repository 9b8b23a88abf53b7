using System.Security.Claims;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Logging.Abstractions;
using Orca;
using Orca.Hosting;
using Orca.Plans;
using Orca.Results;

namespace WebHost.Tests;

public sealed class ServiceTests
{
    private static readonly ClaimsPrincipal Ada = Teams.CreateUser("ada", "shop");
    private static readonly Teams TwoTeams = new(
        new Dictionary<string, Team>
        {
            ["shop"] = new("a", "https://shop.test", Packages: "Acme.Shop.", Nightly: "Acme.Shop.LoadTests"),
            ["search"] = new("b", "https://search.test"),
        },
        new("https://load.test"));

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Acme.Shop.LoadTests", "https://shop.test/cart", true)]
    [InlineData("Acme.Shop.LoadTests", "https://search.test/", false)]
    [InlineData("Acme.Shop.LoadTests", "https://shop.test.search.test/", false)]
    [InlineData("Acme.Search.LoadTests", "https://shop.test/", false)]
    public void Allow_PackageAndTarget_MustBothBeTheTeams(string package, string target, bool isAllowed)
    {
        var plan = new RunPlan { Name = "any", Scenarios = [], Package = new(package, "1.0.0"), Target = new(target) };

        Assert.Equal(isAllowed, TwoTeams.Allow(new(Ada, OrcaAction.Start, plan)));
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(10, false)]
    [InlineData(0, false)]
    public void Allow_TenUsers_NeedAPaceWithinTheRate(int milliseconds, bool isAllowed)
    {
        Scenario users = new() { Name = "buy", Test = "buy", Load = [Load.Users(10).For(minutes: 1)] };
        var plan = PlanFor("https://shop.test/") with { Scenarios = [users with { Pace = TimeSpan.FromMilliseconds(milliseconds) }] };

        Assert.Equal(isAllowed, TwoTeams.Allow(new(Ada, OrcaAction.Start, plan)));
    }

    [Theory]
    [InlineData("shop", true)]
    [InlineData("search", false)]
    public void Allow_DeletingARunOfAFormerTarget_GoesByItsTeam(string team, bool isAllowed) =>
        Assert.Equal(isAllowed, TwoTeams.Allow(new(Ada, OrcaAction.Delete, PlanFor("https://old.test/")) { Team = team }));

    [Fact]
    public async Task Start_RunnerIsFull_Answers503()
    {
        var runner = new FakeRunner { Refusal = new(new Problem("The runner is full.")) { IsTransient = true } };

        var response = await RunEndpoints.StartAsync(runner, TwoTeams, Ada, rate: 5, Ct);

        Assert.Equal(503, Assert.IsType<ProblemHttpResult>(response).StatusCode);
        Assert.Same(Ada, Assert.Single(runner.Requests).User);
    }

    [Fact]
    public async Task Wait_RunFailed_AnswersWithItsExitCode()
    {
        var response = await RunEndpoints.WaitAsync(new FakeRunner(), Ada, "run-1", Ct);

        Assert.Equal(new(ExitCode.Failed, "Too slow.", "/load/runs/run-1"), Assert.IsType<Ok<RunResponse>>(response).Value);
    }

    [Fact]
    public async Task Nightly_AskedAgain_HasOneKeyForEachNight()
    {
        var runner = new FakeRunner();
        using var nightly = new NightlyRun(runner, TwoTeams, TimeProvider.System, NullLogger<NightlyRun>.Instance);

        foreach (var hours in (double[])[1, 2, 2.5, 3, 26])
        {
            await nightly.StartDueAsync(DateTimeOffset.UnixEpoch.AddHours(hours), Ct);
        }

        string[] keys = ["nightly-shop-1970-01-01", "nightly-shop-1970-01-01", "nightly-shop-1970-01-02"];
        Assert.Equal(keys, runner.Requests.Select(request => request.Key));
    }

    private static RunPlan PlanFor(string target) =>
        new() { Name = "any", Scenarios = [], Package = new("Acme.Shop.LoadTests", "1.0.0"), Target = new(target) };

    private sealed class FakeRunner : IOrcaRunner
    {
        private static readonly RunReport Report =
            new() { RunId = "run-1", Verdict = Verdict.Failed, ExitCode = ExitCode.Failed, Sentence = new("Too slow.") };

        public List<OrcaRunRequest> Requests { get; } = [];

        public OrcaStartException? Refusal { get; init; }

        public IReadOnlyList<OrcaRun> Runs { get; } = [new("run-1", new LoadTestResult(ExitCode.Failed, Report, []))];

        public OrcaRun? Find(string id) => Runs.FirstOrDefault(run => run.Id == id);

        public Task<OrcaRun?> FindForAsync(ClaimsPrincipal user, string id, CancellationToken cancellationToken = default) =>
            Task.FromResult(Find(id));

        public Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default)
        {
            Requests.Add(request);
            return Refusal is null ? Task.FromResult(Runs[0]) : throw Refusal;
        }
    }
}
