using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Dashboard;

/// <summary>Two teams, whose name is the end of their package's. All that the team 'tulip' chooses has its name as a marker.</summary>
[Trait("Duration", "Slow")]
public sealed partial class TeamTests : HostedDashboard
{
    private const string Marker = "tulip";

    private static readonly ClaimsPrincipal Owner = UserOf(Marker), Stranger = UserOf("search");

    private readonly List<OrcaAccessRequest> _asked = [];
    private readonly LogLines _log = new();
    private RecordingTarget _target = null!;

    private IOrcaRunner Runner => App.Services.GetRequiredService<IOrcaRunner>();

    private static OrcaRunRequest Request => new("Acme.Tulip") { User = Owner };

    private static OrcaRunRequest Endless => Request with { Load = [Load.Rate(2).For(hours: 1)] };

    public override async ValueTask InitializeAsync()
    {
        _target = await RecordingTarget.StartAsync();
        await base.InitializeAsync();
        SignIn(Marker);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _target.DisposeAsync();
        _log.Dispose();
    }

    [Theory]
    [InlineData("search")]
    [InlineData("for-whom-the-filter-throws")]
    public async Task EachRouteAndMethod_ForAnotherTeam_HasNothingOfItsRuns(string name)
    {
        var finished = await Runner.StartAsync(new("Acme.Tulip") { User = Owner, Tags = { ["flower"] = Marker } }, Ct);
        var folder = Path.GetFileName((await finished.Completion).Folder!);
        var second = Path.GetFileName((await (await Runner.StartAsync(Request, Ct)).Completion).Folder!);
        var running = await Runner.StartAsync(Endless, Ct);
        await running.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        string[] ids = [finished.Id, running.Id];
        Dictionary<string, (string[] Paths, object? Body)> cases = new()
        {
            ["/"] = (["", $"?series={folder}"], null),
            ["/overview"] = (["overview"], null),
            ["/reports/{**folder}"] = ([$"reports/{folder}"], null),
            ["/compare"] = ([$"compare?run={folder}&run={second}"], null),
            ["/history"] = (["history", "history?test=Acme.Tulip"], null),
            ["/history/runs/{run}"] = ([$"history/runs/{finished.Id}"], null),
            ["/runs/{run}"] = (OfRuns("runs/{0}"), null),
            ["/api/drones"] = (["api/drones"], null),
            ["/api/swarm"] = ([], null),
            ["/api/history"] = (["api/history"], null),
            ["/api/reports"] = (["api/reports"], null),
            ["/api/reports/{**folder}"] = ([$"api/reports/{folder}"], null),
            ["/api/runs"] = (["api/runs", "api/runs?all=true"], null),
            ["/api/runs/{run}"] = (OfRuns("api/runs/{0}"), null),
            ["/api/runs/{run}/progress"] = (OfRuns("api/runs/{0}/progress"), null),
            ["/api/runs/{run}/report"] = ([$"api/runs/{finished.Id}/report"], null),
            ["/api/runs/{run}/events"] = (OfRuns("api/runs/{0}/events?single=true"), null),
            ["/api/check"] = (["api/check"], new { }),
            ["/api/runs/{run}/load"] = ([$"api/runs/{running.Id}/load"], new { Load = "3/s" }),
            ["/api/runs/{run}/renew"] = ([$"api/runs/{running.Id}/renew"], new { }),
            ["/api/runs/{run}/stop"] = ([$"api/runs/{running.Id}/stop"], new { Reason = "done" }),
            ["/api/runs/{run}/delete"] = ([$"api/runs/{finished.Id}/delete"], new { }),
        };
        var routes = App.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>();
        Assert.Equal(cases.Keys.Order(), routes.Select(route => route.RoutePattern.RawText!["/load".Length..]).Distinct().Order());
        var calls = cases.Values.SelectMany(one => one.Paths, (one, path) => (Path: path, one.Body)).ToList();

        SignIn(name);
        foreach (var (path, body) in calls)
        {
            var (status, text) = await CallAsync(path, body);
            var found = ids.Append(Marker).Where(secret => text.Contains(secret, StringComparison.OrdinalIgnoreCase));
            Assert.Equal(
                (path, ""), (path, string.Concat(found.Where(secret => !path.Contains($"runs/{secret}", StringComparison.Ordinal)))));
            Assert.True(status == 404 || !path.Contains("runs/", StringComparison.Ordinal), path);
        }

        var user = UserOf(name);
        Assert.Empty(await Runner.ListForAsync(user, Ct));
        Assert.Null(await Runner.FindForAsync(user, finished.Id, Ct));
        Assert.StartsWith("No run", (await Runner.StopAsync(running.Id, user, "mine", Ct)).Problems[0].What);
        Assert.StartsWith("No run", (await Runner.ChangeLoadAsync(running.Id, user, "swarm", "3/s", Ct)).Problems[0].What);
        Assert.StartsWith("No run", (await Runner.DeleteAsync(finished.Id, user, Ct)).Problems[0].What);

        var refusal = $"by {name}-user was refused. The host's filters hide the run.";
        Assert.Equal(6, _log.All.Count(line => line.Contains(refusal, StringComparison.Ordinal)));

        // The same calls give the owner its runs, so none of them is empty by mistake.
        SignIn(Marker);
        foreach (var (path, body) in calls)
        {
            var (status, text) = await CallAsync(path, body);
            var isShown = ids.Append(Marker).Any(secret => text.Contains(secret, StringComparison.OrdinalIgnoreCase));
            var hasNoRun = path.EndsWith("/load", StringComparison.Ordinal) || path.Contains("/events", StringComparison.Ordinal);
            Assert.True((status is 200 or 302) && (isShown || hasNoRun), $"{path}: {status}");
        }

        Assert.Equal([Marker, Marker], (await Runner.ListForAsync(Owner, Ct)).Select(run => run.Team));

        string[] OfRuns(string pattern) => [.. ids.Select(id => pattern.Replace("{0}", id, StringComparison.Ordinal))];
    }

    [Fact]
    public void Runner_MethodsThatTakeAUser_AreThoseOfTheWalk() => Assert.Equal(
        ["ChangeLoadAsync", "DeleteAsync", "FindForAsync", "ListForAsync", "StopAsync"],
        typeof(IOrcaRunner).GetMethods().Where(method => method.GetParameters().Any(one => one.ParameterType == typeof(ClaimsPrincipal)))
            .Select(method => method.Name).Order());

    [Fact]
    public async Task Check_AnotherTeamsPackage_ShowsNothingOfItsPlan()
    {
        SignIn("search");

        var check = await PostAsync("api/check", new { Package = "Acme.Tulip" });

        Assert.DoesNotContain($"{Marker}-bulbs", check.ToJsonString());
        Assert.Equal(("[]", "[]"), (check["notes"]!.ToJsonString(), check["choices"]!["environment"]!.ToJsonString()));
        Assert.Equal([true], _asked.Select(request => request.IsProbe).Distinct());
    }

    [Fact]
    public async Task Check_EmptyFormBeforeTheFirstRun_OffersOnlyTheTeamsPackage()
    {
        foreach (var package in (TestPackage[])[CreatePackage("Acme.Search", "search"), CreatePackage("Acme.Tulip", Marker)])
        {
            package.IsListed = true;
            Shop.Add(package);
        }

        var check = await PostAsync("api/check", new { });

        Assert.Equal("""["Acme.Tulip"]""", check["choices"]!["package"]!.ToJsonString());
    }

    [Fact]
    public async Task Start_BesideAnotherRunWithoutRedis_CountsOnlyThoseOfItsTeam()
    {
        await Runner.StartAsync(Endless, Ct);
        await Runner.StartAsync(new("Acme.Search") { User = Stranger, Load = [Load.Rate(1).For(hours: 1)] }, Ct);

        await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(Request with { Load = [Load.Rate(3).For(hours: 1)] }, Ct));

        Assert.Equal((6, 10), (_asked[^1].HighestRate, _asked[^1].TeamRate));
    }

    [Fact]
    public async Task Start_WithALeaseThatIsNotRenewed_IsStopped()
    {
        await PostAsync("api/runs", new { Package = "Acme.Tulip", Lease = "soon" }, HttpStatusCode.BadRequest);
        var started = await PostAsync("api/runs", new { Package = "Acme.Tulip", For = "1h", Lease = "2s" }, HttpStatusCode.Created);

        var report = (await Runner.Find($"{started["run"]}")!.Completion).Report!;

        Assert.EndsWith("its caller hasn't been heard from for 2 s.", report.Sentence.Text);
    }

    [Fact]
    public async Task ChangeLoad_BeyondTheQuotaAloneOrWithAnEarlierChange_IsRefusedWithItsReason()
    {
        var run = await Runner.StartAsync(Endless, Ct);
        await run.ReadIntervalsAsync(Ct).FirstAsync(Ct);

        var refusal = await PostAsync($"api/runs/{run.Id}/load", new { Load = "6/s" }, HttpStatusCode.Forbidden);
        await PostAsync($"api/runs/{run.Id}/load", new { Scenario = "buy", Load = "7/s" });
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Runner.ChangeLoadAsync(run.Id, Owner, "browse", "4/s", Ct));
        var raced = await Task.WhenAll(ChangeAsync("buy", "8/s"), ChangeAsync("browse", "3/s"));
        var from = (double)JsonNode.Parse(Assert.Single(raced, answer => answer.Status == 200).Text)!["from"]!;
        await run.ReadIntervalsAsync(Ct).FirstAsync(interval => interval.From.TotalMilliseconds > from, Ct);
        run.Stop("done");

        Assert.EndsWith("A team may send 10/s.", $"{refusal["problems"]![0]!["text"]}");
        Assert.Equal(2, (await run.Completion).Report!.LoadChanges.Length);

        Task<(int Status, string Text)> ChangeAsync(string scenario, string load) =>
            CallAsync($"api/runs/{run.Id}/load", new { scenario, load });
    }

    [Fact]
    public async Task Start_WithAnotherTeamsSecret_IsRefused()
    {
        var refusal = await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(Request with { Environment = "thief" }, Ct));

        Assert.EndsWith("That secret is another team's.", refusal.Message);
        Assert.Equal(["search-header", "search-password", "search-pin", "search-private"], _asked[^1].Secrets.Order());
    }

    [Fact]
    public async Task Start_SameKey_BelongsToItsTeamAndPassesTheQuotaOnce()
    {
        var first = await Runner.StartAsync(Endless with { Key = "nightly" }, Ct);

        var repeated = await Runner.StartAsync(Endless with { Key = "nightly" }, Ct);
        var ofOthers = await Runner.StartAsync(new("Acme.Search") { User = Stranger, Key = "nightly" }, Ct);

        Assert.Same(first, repeated);
        Assert.Equal("search", (await ofOthers.Completion).Report!.Team);
        await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(Endless with { Key = "other" }, Ct));
        await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(Endless with { Key = "nightly", User = Stranger }, Ct));
    }

    [Fact]
    public async Task Delete_RunningForeignAndFinishedRun_RemovesOnlyOrcasFilesOfTheLast()
    {
        var run = await Runner.StartAsync(Endless with { Key = "nightly" }, Ct);
        await run.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        var running = await PostAsync($"api/runs/{run.Id}/delete", new { }, HttpStatusCode.Conflict);
        run.Stop("done");
        var notes = Path.Combine((await run.Completion).Folder!, "notes.md");
        await File.WriteAllTextAsync(notes, "mine", Ct);

        Assert.Contains("Delete…", await Client.GetStringAsync($"runs/{run.Id}", Ct));
        SignIn("admin");
        Assert.DoesNotContain("Delete…", await Client.GetStringAsync($"runs/{run.Id}", Ct));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Runner.DeleteAsync(run.Id, UserOf("admin"), Ct));
        var deleted = Workshop.Good(await Runner.DeleteAsync(run.Id, Owner, Ct));

        Assert.Contains("is in progress", running.ToJsonString());
        Assert.Equal((run.Id, OrcaAction.Delete, Marker), (deleted.Id, _asked[^1].Action, _asked[^1].Team));
        Assert.Equal([notes], Directory.GetFiles(Reports, "*", SearchOption.AllDirectories));
        Assert.Empty(Runner.Runs.Select(one => one.Summary).Concat(await Runner.ListAsync(Ct)));
        Assert.Equal(404, await StatusOfAsync($"GET runs/{run.Id}"));
        var again = await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(Endless with { Key = "nightly" }, Ct));
        Assert.StartsWith("The run of this key was deleted.", again.Message);
    }

    [Fact]
    public async Task History_AnotherPackageWithTheSameName_IsApart()
    {
        await (await Runner.StartAsync(Request, Ct)).Completion;
        await (await Runner.StartAsync(new("Acme.Search") { User = Stranger, Set = { ["name"] = "Acme.Tulip" } }, Ct)).Completion;
        SignIn("admin");

        var tests = TestName().Matches(await Client.GetStringAsync("history", Ct)).Select(card => card.Groups[1].Value);

        Assert.Equal(["Acme.Tulip", "Acme.Tulip (Acme.Search)"], tests.Order());
        SignIn("search");
        foreach (var name in (string[])["Acme.Tulip", "Acme.Search"])
        {
            Assert.Equal("Acme.Tulip", $"{Assert.Single((await GetAsync($"api/history?test={name}"))["histories"]!.AsArray())!["test"]}");
        }
    }

    [Fact]
    public async Task RunAgain_FailedRun_OffersItsRequestWithoutItsPassword()
    {
        string[] settings = ["warmUp=0s", "http.headers.X-Api-Key=hunter2-4711"];
        string[] parameters = ["item=tea"], thresholds = ["p50 < 0.001ms"];
        var form =
            new { Package = "Acme.Tulip", Environment = "gentle", Load = "3/s", For = "1s", Set = settings, parameters, thresholds };
        var id = $"{(await PostAsync("api/runs", form, HttpStatusCode.Created))["run"]}";
        var result = await Runner.Find(id)!.Completion;

        var button = AgainButton().Match(await Client.GetStringAsync($"runs/{id}", Ct));

        var expected = """
            { "package": "Acme.Tulip", "version": "1.0.0", "environment": "gentle", "load": "3/s", "for": "1s",
              "parameters": "item=tea", "thresholds": "p50 < 0.001ms", "set": "warmUp=0s" }
            """;
        Assert.True(
            JsonNode.DeepEquals(JsonNode.Parse(expected), JsonNode.Parse(WebUtility.HtmlDecode(button.Groups[1].Value))), button.Value);
        Assert.Contains("have all of that run's set.", WebUtility.HtmlDecode(button.Groups[2].Value));
        Assert.DoesNotContain("hunter2", await File.ReadAllTextAsync(Path.Combine(result.Folder!, "report.json"), Ct));
    }

    [Fact]
    public async Task Request_WithReplacedAndShortSecretsAndALineBreak_KeepsOnlyWhatIsSafeToRepeat()
    {
        string[] set = ["parameters['token']=hunter2", "http.headers['X-Api-Key']=hunter2", "http.headers['X-Api-Key']=1"];
        string[] parameters = ["token=1", "item=tea\nleaves"], tags = ["commit=abc1234"];
        var id = $"{(await PostAsync("api/runs", new { Package = "Acme.Tulip", set, parameters, tags }, HttpStatusCode.Created))["run"]}";

        var request = (await Runner.Find(id)!.Completion).Report!.Request!;

        Assert.Equal(["commit=abc1234"], request.Fields.Values.SelectMany(values => values));
        Assert.Equal(["parameters", "set"], request.Incomplete.Order());
        Assert.Equal(["token", "item"], request.MissingParameters);
    }

    [Fact]
    public async Task Start_KeyOfARunThatTheUserDoesNotSee_IsRefused()
    {
        await (await Runner.StartAsync(Request with { Key = "nightly" }, Ct)).Completion;
        var intern = new ClaimsPrincipal(new ClaimsIdentity(
            [new(ClaimTypes.Name, "intern"), new(ClaimTypes.Role, Marker), new(ClaimTypes.Role, "for-whom-the-filter-throws")], "test"));

        var repeated = Request with { Key = "nightly", User = intern };
        var refusal = await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(repeated, Ct));

        Assert.StartsWith("The key belongs to another user's run.", refusal.Message);
    }

    [Fact]
    public async Task Report_AfterAnotherTeamsRunOfTheSamePlan_NamesOnlyItsOwnTeamsLastTime()
    {
        var twin = new OrcaRunRequest("Acme.Search") { User = Stranger };
        var notes = new List<int>();

        foreach (var request in (OrcaRunRequest[])[Request, twin, Request])
        {
            var passing = request with { Environment = "twin" };
            var report = (await (await Runner.StartAsync(passing, Ct)).Completion).Report!;
            notes.Add(report.Notes.Count(note => note.Contains("last time", StringComparison.Ordinal)));
        }

        Assert.Equal([0, 0, 1], notes);
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        const string Thief = """
            { "parameters": { "pin": { "secret": "search-pin" }, "orca.private:x": { "secret": "search-private" } },
              "scenarios": { "buy": { "http": { "headers": { "Key": { "secret": "search-header" } },
                "auth": { "scheme": "basic", "user": "a", "password": { "secret": "search-password" } } } } } }
            """;
        Shop.Add(CreatePackage("Acme.Search", "search"),
            CreatePackage("Acme.Tulip", Marker).File("orca.gentle.json", "{}").File("orca.thief.json", Thief));
        builder.AddOrcaRunner(options => options.AllowDelete = true).Authorize(Allow).ShowRuns((user, run) =>
            user.IsInRole("for-whom-the-filter-throws") ? throw new InvalidOperationException()
                : user.IsInRole(run.Team!) || user.IsInRole("admin"));
        builder.Logging.AddProvider(_log);
        var app = base.Build(builder);
        app.Use((context, next) =>
        {
            context.User = UserOf($"{context.Request.Headers["X-User"]}");
            return next(context);
        });
        return app;
    }

    private static ClaimsPrincipal UserOf(string team) =>
        new(new ClaimsIdentity([new(ClaimTypes.Name, $"{team}-user"), new(ClaimTypes.Role, team)], "test"));

    [GeneratedRegex("<li data-key=\"([^\"]*)")]
    private static partial Regex TestName();

    [GeneratedRegex("data-opens=\"start\" value=\"([^\"]*)\" data-lacks=\"([^\"]*)")]
    private static partial Regex AgainButton();

    private bool Allow(OrcaAccessRequest request)
    {
        lock (_asked)
        {
            _asked.Add(request);
        }

        var team = request.Team = request.Plan.Package!.Id["Acme.".Length..].ToLowerInvariant();
        var isBusy = request.Action == OrcaAction.Start && Runner.Runs.Any(run => run.Summary.Team == team && !run.Completion.IsCompleted);
        return request switch
        {
            _ when !request.User.IsInRole(team) => false,
            _ when request.Secrets.Any(name => !name.StartsWith(team, StringComparison.Ordinal)) =>
                request.Refuse("That secret is another team's."),
            { HighestRate: > 10 } => request.Refuse("A team may send 10/s."),
            _ => !isBusy || request.Refuse("A team may have one run."),
        };
    }

    private TestPackage CreatePackage(string id, string team) => TestPackage.WithTest(id, body: """
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            await user.Http.GetAsync($"{user.Context.Parameters["item"]}", ct);
            user.Context.Logger.LogWarning(user.Context.Parameters["item"]);
            if (user.Context.Parameters["item"] != "twin") user.Fail(user.Context.Parameters["item"]!);
        }
        """).File("orca.twin.json", """{ "name": "Twin", "parameters": { "item": "twin" } }""").File("orca.json", $$"""
        { "target": "{{_target.Url}}/{{team}}/", "interval": "200ms", "parameters": { "item": "{{team}}-bulbs" },
          "scenarios": { "buy": { "test": "sample", "load": [ { "rate": 2, "for": "1s" } ] },
                         "browse": { "test": "sample", "load": [ { "rate": 2, "for": "1s" } ] } } }
        """);

    private async Task<(int Status, string Text)> CallAsync(string path, object? body)
    {
        using var response = body is null ? await Client.GetAsync(path, Ct) : await Client.PostAsJsonAsync(path, body, Ct);
        return ((int)response.StatusCode, $"{response.Headers.Location} {await response.Content.ReadAsStringAsync(Ct)}");
    }

    private void SignIn(string name)
    {
        Client.DefaultRequestHeaders.Remove("X-User");
        Client.DefaultRequestHeaders.Add("X-User", name);
    }
}
