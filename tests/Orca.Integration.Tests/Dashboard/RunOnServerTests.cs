using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Orca.Results;
using Orca.TestKit.Servers;

namespace Orca.Tests.Dashboard;

/// <summary><c>orca run --server</c> with a real dashboard. The witness is the log of nginx.</summary>
public sealed class RunOnServerTests : DashboardSetting
{
    private const string Token = "0123456789abcdef";
    private const int Interrupt = 2;

    private readonly string _address = $"http://127.0.0.1:{Ports.Free()}";

    [Fact]
    public async Task Run_WithOptionsOfThePlan_HasTheirResultAndItsFiles()
    {
        Publish("""
            "visit": { "load": [ { "rate": 1, "for": "5m" } ] }, "other": { "test": "visit", "load": [ { "rate": 1, "for": "5m" } ] }
            """);
        await Start("dashboard", "--listen", _address, "--token", Token).GetAddressAsync();

        await using var client = Run("--scenario", "visit", "--users", "2", "-n", "7", "--threshold", "count > 7", "-t", $"{Target}shop/");

        await AssertExitsAsync(client, ExitCode.Failed);
        var report = ReadOnlyReport("of-build");
        Assert.Equal((7, 7), (report.Totals.Ok, (await Nginx.StopAsync()).Length));
        Assert.Equal(("abc", $"{Target}shop/"), (report.Tags["commit"], $"{report.Target}"));
        var folder = Assert.Single(Directory.GetDirectories(Path.Combine(Shop.Folder, "of-build")));
        Assert.Superset(
            new HashSet<string?> { "report.html", "summary.md", "junit.xml", "intervals.csv" },
            Directory.GetFiles(folder).Select(Path.GetFileName).ToHashSet());
    }

    [Fact]
    public async Task Run_ServerIsReplacedAndThenCtrlC_StopsTheRunAndHasItsReport()
    {
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """);
        string[] dashboard = ["dashboard", "--redis", await StartSwarmAsync(), "--listen", _address, "--token", Token];
        var first = Start(dashboard);
        await first.GetAddressAsync();
        await using var client = Run();

        await UntilAsync(client, "drop+miss");
        await first.KillAsync();
        Start(dashboard);
        await UntilAsync(client, "takes over the run");
        Signals.Send(client.Id, Interrupt);

        await AssertExitsAsync(client, ExitCode.Interrupted);
        var report = ReadOnlyReport("of-build");
        Assert.Equal((Verdict.Aborted, (await Nginx.StopAsync()).LongLength), (report.Verdict, report.Totals.Ok));
    }

    [Fact]
    public async Task Run_CommandGetsSigterm_AbortsTheRunAsALocalOneDoes()
    {
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """);
        await Start(["dashboard", "--redis", await StartSwarmAsync(), "--listen", _address, "--token", Token]).GetAddressAsync();
        await using var client = Run();

        await UntilAsync(client, "drop+miss");
        Signals.Send(client.Id, Signals.Terminate);

        await AssertExitsAsync(client, ExitCode.Aborted);
    }

    [Fact]
    public async Task RunsLoadStopAndHistory_WithOnlyTheToken_UseTheServer()
    {
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """);
        await Start("dashboard", "--listen", _address, "--token", Token).GetAddressAsync();
        await using var client = Run();
        await UntilAsync(client, "drop+miss");

        var run = JsonNode.Parse(await CallAsync(ExitCode.Passed, "runs", "--json"))!.AsArray().Single()!;
        Assert.Contains("runs with 7/s", await CallAsync(ExitCode.Passed, "load", $"{run["run"]}", "visit", "7/s"));
        await CallAsync(ExitCode.Passed, "stop", $"{run["run"]}", "--reason", "enough");
        await AssertExitsAsync(client, ExitCode.Aborted);

        Assert.Equal(("running", Package), ($"{run["phase"]}", $"{run["name"]}"));
        Assert.Contains("enough", ReadOnlyReport("of-build").Sentence.Text);
        Assert.Matches($"{run["run"]} +aborted", await CallAsync(ExitCode.Passed, "runs"));
        Assert.Contains("can't be compared: aborted", await CallAsync(ExitCode.Invalid, "history", Package, "--check"));
        Assert.Contains($"Did you mean '{Package}'?", await CallAsync(ExitCode.BadInput, "history", "Acme.Shoq"));
        Assert.Contains("is in progress", await CallAsync(ExitCode.BadInput, "stop", $"{run["run"]}"));
        Assert.Contains("Use only one of them.", await CallAsync(ExitCode.BadInput, "runs", "--redis", "localhost:1"));
    }

    [Fact]
    public async Task Run_TakenByADashboardWithoutHandOverRuns_GoesBackToItsService()
    {
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """, """ "leaderTimeout": "40s", """);
        var redis = await StartSwarmAsync();
        var passing = Start("dashboard", "--redis", redis, "--listen", "http://127.0.0.1:0", "--out", "passing");
        await using var service = StartService(redis, "first");
        await Task.WhenAll(passing.GetAddressAsync(), service.GetAddressAsync());
        await using var client = Run();
        await UntilAsync(client, "drop+miss");

        Signals.Send(service.Id, Signals.Terminate);
        await UntilLeadsAsync("passing");
        await using var deployed = StartService(redis, "deployed");
        await deployed.GetAddressAsync();
        Signals.Send(passing.Id, Signals.Terminate);
        await UntilLeadsAsync("deployed");
        Signals.Send(client.Id, Interrupt);

        await AssertExitsAsync(client, ExitCode.Interrupted);
        Assert.Equal((await Nginx.StopAsync()).LongLength, ReadOnlyReport("of-build").Totals.Ok);
    }

    [Theory]
    [InlineData("""{ "package": "Acme.Tests" }""")]
    [InlineData("""{ "package": "Acme.Tests", "key": "nightly" }""")]
    public async Task Start_RedisIsAway_AsksToRepeat(string request)
    {
        var ct = TestContext.Current.CancellationToken;
        await using var redis = await RedisServer.StartAsync();
        await Start(["dashboard", "--redis", redis.Endpoint, "--listen", _address, "--token", Token]).GetAddressAsync();
        await redis.KillAsync();
        using var http = new HttpClient { BaseAddress = new(_address), DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
        using var swarm = await http.GetAsync("api/swarm", ct);

        using var body = new StringContent(request, Encoding.UTF8, "application/json");
        using var response = await http.PostAsync("api/runs", body, ct);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable), (swarm.StatusCode, response.StatusCode));
        Assert.NotNull(response.Headers.RetryAfter);
    }

    [Fact]
    public async Task StopAndLoad_RedisIsAway_AskToRepeat()
    {
        var ct = TestContext.Current.CancellationToken;
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """, """ "joinTimeout": "9m", """);
        await using var redis = await RedisServer.StartAsync();
        await Start(["dashboard", "--redis", redis.Endpoint, "--listen", _address, "--token", Token]).GetAddressAsync();
        using var http = new HttpClient { BaseAddress = new(_address), DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
        using var started = await http.PostAsJsonAsync("api/runs", new { Package }, ct);
        var run = JsonNode.Parse(await started.Content.ReadAsStringAsync(ct))!["run"];
        await redis.KillAsync();

        using var stop = await http.PostAsJsonAsync($"api/runs/{run}/stop", new { Reason = "enough" }, ct);
        using var load = await http.PostAsJsonAsync($"api/runs/{run}/load", new { Load = "1/s" }, ct);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable), (stop.StatusCode, load.StatusCode));
        Assert.NotNull(stop.Headers.RetryAfter);
    }

    // The command that stays has started first, and asks a replica that doesn't lead its run any more.
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Run_CommandIsKilled_IsStoppedByTheServerWhileAnothersContinues()
    {
        Publish(""" "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """, """ "quorum": 1, """);
        var redis = await StartSwarmAsync();
        await using var first = StartService(redis, "first");
        await first.GetAddressAsync();
        await using var staying = Run();
        await UntilAsync(staying, "drop+miss");
        await using var second = StartService(redis, "second", "http://127.0.0.1:0");
        await second.GetAddressAsync();
        await first.KillAsync();
        await UntilLeadsAsync("second");
        await using var restarted = StartService(redis, "restarted");
        await using var killed = Run();
        await UntilAsync(killed, "drop+miss");

        await killed.KillAsync();
        var reports = new DirectoryInfo(Path.Combine(Shop.Folder, "restarted"));
        while (!reports.Exists || !reports.EnumerateFiles("report.html", SearchOption.AllDirectories).Any())
        {
            await Task.Delay(500, TestContext.Current.CancellationToken);
        }

        Assert.Equal("The run was stopped: its caller hasn't been heard from for 60 s.", ReadOnlyReport("restarted").Sentence.Text);
        Signals.Send(staying.Id, Interrupt);
        await AssertExitsAsync(staying, ExitCode.Interrupted);
    }

    private static async Task AssertExitsAsync(RunningOrca orca, int expected)
    {
        var code = await orca.ExitAsync();
        Assert.True(code == expected, $"The exit code is {code}, not {expected}.\n{orca.Output}");
    }

    private static async Task UntilAsync(RunningOrca orca, string text)
    {
        var exit = orca.ExitAsync();
        while (!orca.Output.Contains(text, StringComparison.Ordinal))
        {
            Assert.False(exit.IsCompleted, orca.Output);
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    private async Task<string> CallAsync(int exitCode, params string[] arguments)
    {
        string[] command = ["env", $"ORCA_TOKEN={Token}", "dotnet", RunningOrca.Built, .. arguments, "--server", _address];
        await using var orca = new RunningOrca(Shop.Folder, command);
        await AssertExitsAsync(orca, exitCode);
        return orca.Output;
    }

    private RunningOrca StartService(string redis, string folder, string? address = null) => new(Shop.Folder, [
        "env", "Orca__HandOverRuns=true", "dotnet", RunningOrca.Built, "dashboard", "--redis", redis, "--listen", address ?? _address,
        "--token", Token, "--feed", Shop.Feed, "--cache", Shop.Cache, "--out", folder]);

    // Only a leader writes a run's folder during the run.
    private async Task UntilLeadsAsync(string folder)
    {
        var path = Directory.CreateDirectory(Path.Combine(Shop.Folder, folder));
        while (!path.EnumerateFiles("unfinished.json", SearchOption.AllDirectories).Any())
        {
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    // A shell starts its background jobs with SIGINT ignored.
    private RunningOrca Run(params string[] options) => new(Shop.Folder, [
        "env", "--default-signal=INT", $"ORCA_TOKEN={Token}", "GITHUB_SHA=abc",
        "dotnet", RunningOrca.Built, "run", Package, "--server", _address, "--out", "of-build", .. options]);
}
