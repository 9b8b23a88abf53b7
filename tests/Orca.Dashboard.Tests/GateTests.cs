using System.Net;
using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Dashboard;

/// <summary>Two teams with one target each, and one rule for the dashboard and the runner.</summary>
[Trait("Duration", "Slow")]
public sealed class GateTests : HostedDashboard
{
    private const string Package = "Acme.Shop", OtherSecret = "only-for-search-4711";

    private static readonly ClaimsPrincipal Shopper = UserOf("shop"), Searcher = UserOf("search");

    private RecordingTarget _shop = null!, _search = null!;

    private IOrcaRunner Runner => App.Services.GetRequiredService<IOrcaRunner>();

    private static OrcaRunRequest Request => new(Package) { User = Shopper };

    public override async ValueTask InitializeAsync()
    {
        _shop = await RecordingTarget.StartAsync();
        _search = await RecordingTarget.StartAsync();
        await base.InitializeAsync();
        SignIn("shop");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _shop.DisposeAsync();
        await _search.DisposeAsync();
    }

    [Theory]
    [InlineData("search")]
    [InlineData("shop-for-whom-the-rule-throws")]
    [InlineData("")]
    public async Task EachRouteAndMethod_ForAnotherUser_IsRefused(string name)
    {
        var run = await Runner.StartAsync(Request with { Load = [Load.Pause(hours: 1), Load.Rate(1).For(hours: 1)] }, Ct);
        await run.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        var user = UserOf(name);
        SignIn(name);
        Dictionary<string, string> commands = new()
        {
            ["/load/api/runs"] = $$"""{ "package": "{{Package}}" }""",
            ["/load/api/runs/{run}/stop"] = """{ "reason": "mine now" }""",
            ["/load/api/runs/{run}/load"] = """{ "load": "50/s" }""",
            ["/load/api/runs/{run}/renew"] = "{}",
            ["/load/api/runs/{run}/delete"] = "{}",
        };
        var routes = App.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>()
            .Where(route => route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods is not ["GET"]);

        Assert.Equal(commands.Keys.Append("/load/api/check").Order(), routes.Select(route => route.RoutePattern.RawText).Order());
        foreach (var (route, body) in commands)
        {
            Assert.Equal((route, 403), (route, await StatusOfAsync($"POST {route.Replace("{run}", run.Id)}", body: body)));
        }

        var refusal = (await PostAsync("api/check", new { Package }))["problems"]![0]!;
        Assert.StartsWith("package: The host's rules don't let", $"{refusal["field"]}: {refusal["text"]}");
        Assert.True((await RefuseAsync(Request with { User = user })).IsForbidden);
        Assert.True((await RefuseAsync(Request with { User = null })).IsForbidden);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Runner.StopAsync(run.Id, user, "mine now", Ct));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Runner.ChangeLoadAsync(run.Id, user, "swarm", "50/s", Ct));
        Assert.DoesNotContain("id=\"ask-stop\"", await Client.GetStringAsync($"runs/{run.Id}", Ct));

        SignIn("shop");
        Assert.Contains("id=\"ask-stop\"", await Client.GetStringAsync($"runs/{run.Id}", Ct));
        await PostAsync($"api/runs/{run.Id}/stop", new { Reason = "done" });
        var report = (await run.Completion).Report!;
        Assert.Equal(("shop", "shop"), (report.StartedBy, report.StoppedBy));
        Assert.Empty(report.LoadChanges);
        Assert.Same(run, Assert.Single(Runner.Runs));
        Assert.Empty(_shop.Requests);
    }

    [Fact]
    public async Task Start_OtherTargetOrPackageByAnyWay_IsRefused()
    {
        var plan = (await Runner.DescribeAsync(Request, Ct)).Plan!;
        OrcaRunRequest[] requests =
        [
            Request with { Target = new(_search.Url) },
            Request with { Environment = "search" },
            new(Package) { User = Shopper, Set = { ["target"] = _search.Url } },
            Request with { Plan = plan with { Target = new(_search.Url) } },
            new("Acme.Search") { User = Shopper, Target = new(_shop.Url), Set = { ["package"] = Package } },
        ];
        object[] forms =
        [
            new { Package, Target = _search.Url },
            new { Package, Environment = "search" },
            new { Package, Set = (string[])[$"target={_search.Url}"] },
            new { Package = "Acme.Search", Target = _shop.Url, Set = (string[])[$"package={Package}"] },
        ];

        await Assert.AllAsync(requests, async request => Assert.True((await RefuseAsync(request)).IsForbidden));
        await Assert.AllAsync(forms, form => PostAsync("api/runs", form, HttpStatusCode.Forbidden));
        Assert.Empty(Runner.Runs);
    }

    [Fact]
    public async Task Start_SettingOrPlanThatAddsASecretFileOrRoute_IsRefused()
    {
        var file = Path.Combine(Shop.Folder, "host.pem");
        (string Path, string Value)[] settings =
        [
            ("parameters.pin", """{"secret":"other"}"""),
            ("scenarios.sample.parameters.pin", """{"secret":"other"}"""),
            ("tags.orca-service", "shop"),
            ("http.headers.Authorization", """{"secret":"other"}"""),
            ("http.headers.host", "search.test"),
            ("http.auth", """{"scheme":"basic","user":"a","password":{"secret":"other"}}"""),
            ("http.auth", """{"scheme":"basic","accounts":"users.csv"}"""),
            ("http.auth", $$"""{"scheme":"oauth2","tokenUrl":"{{_search.Url}}","client":"a","clientSecret":"b"}"""),
            ("http.certificate", file),
            ("http.trust", file),
            ("scenarios.sample.http.proxy", _search.Url),
            ("http.resolve", """["shop.test:80:127.0.0.1"]"""),
        ];

        await Assert.AllAsync(settings, async setting =>
        {
            var request = Request with { Set = new Dictionary<string, string> { [setting.Path] = setting.Value } };
            var form = new { Package, Set = (string[])[$"{setting.Path}={setting.Value}"] };
            var layer = Workshop.Good(PlanLayer.FromSettings("test", request.Set.AsReadOnly()));
            var plan = Workshop.Good(PlanFile.Read([new("package", PlanOf(_shop)), layer], new()));

            Assert.StartsWith("A request can't set", (await RefuseAsync(request)).Message);
            Assert.StartsWith("A request can't set", (await RefuseAsync(Request with { Plan = plan })).Message);
            Assert.Equal("set", $"{(await PostAsync("api/runs", form, HttpStatusCode.BadRequest))["problems"]![0]!["field"]}");
        });
        await PostAsync("api/runs", new { Package, Parameters = (string[])["pin']['secret=other"] }, HttpStatusCode.BadRequest);
        Assert.Contains("no environment", (await RefuseAsync(Request with { Environment = "x/../../../host" })).Message);
        var socket = Request with { Set = new Dictionary<string, string> { ["http.unixSocket"] = Path.Combine(Shop.Folder, "s") } };
        Assert.StartsWith("A request can't set http.unixSocket", (await RefuseAsync(socket)).Message);
        Assert.Empty(Runner.Runs);
    }

    [Fact]
    public void HttpKeys_AllOfThem_AreGuardedOrKnownToBeHarmless()
    {
        const string Guarded = "trust headers proxy certificate certificateKey auth unixSocket resolve";
        const string Harmless = "version compression timeout connections expect reactor redirects cookies sourceAddresses "
            + "connectionLifetime discardBodies assets libraries renewLogin tlsResumption otherClients routes";

        Assert.Empty(PlanKeys.Http.Names.Except($"{Guarded} {Harmless}".Split(' ')));
    }

    [Theory]
    [InlineData("shop", 0)]
    [InlineData("shop-admin", 2)]
    public async Task Run_ParameterSendsItsCodeElsewhere_ReachesOnlyWhatTheRuleAdded(string user, int arrived)
    {
        var run = await Runner.StartAsync(new(Package) { User = UserOf(user), Parameters = { ["server"] = _search.Url } }, Ct);

        Assert.Equal((2 - arrived, arrived), ((await run.Completion).Report!.Totals.Failed, _search.Requests.Count));
    }

    [Theory]
    [InlineData("shop", 0)]
    [InlineData("shop-admin", 2)]
    public async Task Run_PlanWithoutATarget_ReachesOnlyWhatTheRuleAdded(string user, int arrived)
    {
        var plan = (await Runner.DescribeAsync(Request, Ct)).Plan! with { Target = null };

        var run = await Runner.StartAsync(new(Package) { User = UserOf(user), Plan = plan, Parameters = { ["server"] = _search.Url } }, Ct);

        Assert.Equal((2 - arrived, arrived), ((await run.Completion).Report!.Totals.Failed, _search.Requests.Count));
    }

    [Fact]
    public async Task Api_StartWithAKeyAndALoad_RunsOnceWithThePackagesThresholdAndSecret()
    {
        var form = new { Package, Key = "build-7", Iterations = 3, Quorum = 1, Tags = (string[])["commit=0123", "startedBy=search"] };

        var answers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PostAsync("api/runs", form, HttpStatusCode.Created)));
        var id = Assert.Single(answers.Select(answer => $"{answer["run"]}").Distinct());
        await Runner.Find(id)!.Completion;

        Assert.Equal(id, $"{(await PostAsync("api/runs", form, HttpStatusCode.Created))["run"]}");
        await PostAsync("api/runs", form with { Iterations = 4 }, HttpStatusCode.UnprocessableEntity);
        var (run, report) = (await GetAsync($"api/runs/{id}"), await GetAsync($"api/runs/{id}/report"));
        Assert.Equal((ExitCode.Failed, "shop", "0123"), ((int)run["exitCode"]!, $"{run["startedBy"]}", $"{report["tags"]!["commit"]}"));
        Assert.Equal(id, $"{Assert.Single((await GetAsync("api/runs?all=true")).AsArray())!["run"]}");
        var progress = await GetAsync($"api/runs/{id}/progress?intervals=1");
        Assert.Equal(report["intervals"]!.AsArray().Count - 1, progress["report"]!["intervals"]!.AsArray().Count);
        Assert.Equal(report["events"]!.AsArray().Count, progress["events"]!.AsArray().Count);
        Assert.Equal(Enumerable.Repeat("GET /own-pin-0815|||", 3), _shop.Requests);
        Assert.True((await RefuseAsync(Request with { User = Searcher, Key = "build-7" })).IsForbidden);
    }

    [Fact]
    public async Task Check_TextInPlaceOfASecret_HasAFieldAndIsNotShown()
    {
        var check = await PostAsync("api/check", new { Package, Parameters = (string[])["pin=typed-by-hand"] });

        Assert.Equal("""[{"name":"pin","isSecret":true}]""", check["parameters"]!.ToJsonString());
        Assert.DoesNotContain("typed-by-hand", check.ToJsonString());
    }

    [Theory]
    [InlineData("/shop/?token=x", "/shop/")]
    [InlineData("/shop/token=x/../../search/", "/")]
    public async Task Plan_ForARule_NeverHasAPathThatOnlyMaskingMade(string path, string shown) =>
        Assert.Equal(shown, (await Runner.DescribeAsync(Request with { Target = new(_shop.Url + path) }, Ct)).Plan!.Target!.AbsolutePath);

    [Fact]
    public async Task Package_ReturnedAsJson_HasItsLoad()
    {
        var package = await Runner.DescribeAsync(Request with { Load = [Load.Rate(7).For(hours: 1)] }, Ct);

        var stage = JsonSerializer.SerializeToNode(package, JsonSerializerOptions.Web)!["plan"]!["scenarios"]![0]!["load"]![0]!;

        Assert.Equal(("rate", "7"), ($"{stage["$type"]}", $"{stage["to"]}"));
    }

    [Fact]
    public void Request_BoundFromJson_HasNoUser() =>
        Assert.Null(JsonSerializer.Deserialize<OrcaRunRequest>("""{ "Package": "a", "User": {} }""")!.User);

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        Shop.Add(TestPackage.WithTest("Acme.Search").File("orca.json", PlanOf(_search)), TestPackage.WithTest(Package, body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
                await user.Http.GetAsync($"{user.Context.Parameters["server"]}/{user.Context.Parameters["pin"]}", ct);
            """).File("orca.json", PlanOf(_shop)).File("orca.search.json", $$"""{ "target": "{{_search.Url}}" }"""));
        builder.Services.AddScoped(_ => new Dictionary<int, string> { [PortOf(_shop)] = "shop", [PortOf(_search)] = "search" });
        builder.AddOrcaRunner(options => (options.Secrets["own"], options.Secrets["other"]) = ("own-pin-0815", OtherSecret))
            .Authorize(AllowAsync)
            .Authorize(request => request.User.IsInRole(request.Plan.Package!.Id["Acme.".Length..].ToLowerInvariant()));
        var app = base.Build(builder);
        app.Use((context, next) =>
        {
            context.User = UserOf($"{context.Request.Headers["X-User"]}");
            return next(context);
        });
        return app;
    }

    private static int PortOf(RecordingTarget target) => new Uri(target.Url).Port;

    private static ClaimsPrincipal UserOf(string name) =>
        new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, name.Split('-')[0])], "test"));

    private static string PlanOf(RecordingTarget target) => $$"""
        { "target": "{{target.Url}}", "interval": "200ms", "parameters": { "pin": { "secret": "own" } }, "thresholds": [ "count < 3" ],
          "scenarios": { "sample": { "load": [ { "iterations": 2, "users": 1, "for": "10m" } ] } } }
        """;

    private async Task<bool> AllowAsync(OrcaAccessRequest request)
    {
        await Task.Yield();
        if (request.User.Identity!.Name == "shop-admin")
        {
            request.OtherTargets.Add(new Uri(_search.Url).Authority);
        }

        return request.User.Identity.Name == "shop-for-whom-the-rule-throws"
            ? throw new TimeoutException("The directory is down.")
            : request.Plan.Target is not { } target
                || request.User.IsInRole(request.Services.GetRequiredService<Dictionary<int, string>>()[target.Port]);
    }

    private void SignIn(string name)
    {
        Client.DefaultRequestHeaders.Remove("X-User");
        Client.DefaultRequestHeaders.Add("X-User", name);
    }

    private Task<OrcaStartException> RefuseAsync(OrcaRunRequest request) =>
        Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(request, Ct));
}
