using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orca.TestKit;
using Orca.Tool.Commands;
using Orca.Tool.Servers;

namespace Orca.Tests.Tool;

/// <summary>What <c>orca run --server</c> sends, and how it takes bad responses. The integration tests use a real dashboard.</summary>
public sealed class ServerRunTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _requests = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Acme.Shop --redis localhost:1", "'--redis' is for a run that this process leads")]
    [InlineData("Acme.Shop --once", "'--once' is for a run that this process leads")]
    [InlineData("Acme.Shop --rate 5 --users 5", "both set the load")]
    [InlineData("orca.json", "uploads nothing")]
    [InlineData("Acme.Shop --out orca.json/reports", "orca.json")]
    [InlineData("Acme.Shop --server localhost", "isn't the address of a dashboard")]
    public async Task Run_InputThatCannotWorkThere_IsRejectedBeforeAnyRequest(string line, string expected)
    {
        _folder.Write("orca.json", "{}");

        var orca = await RunAsync(line, (201, "{}"));

        Assert.Equal((ExitCode.BadInput, 0), (orca.ExitCode, _requests.Count));
        Assert.Contains(expected, orca.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(307, "", "follows no redirect")]
    [InlineData(401, "", "Set ORCA_TOKEN")]
    [InlineData(403, """{ "problems": [ { "text": "Not your target." } ] }""", "Not your target.")]
    [InlineData(400, """{ "problems": [ { "text": "The command isn't valid at $.key." } ] }""", "Update the server")]
    [InlineData(200, "<html>", "not with JSON")]
    [InlineData(200, """{ "run": 1 }""", "named no run")]
    [InlineData(404, """{ "problems": 1 }""", "home page")]
    public async Task Run_ServerStartsNothing_SaysWhyAfterOneRequest(int status, string body, string expected)
    {
        var orca = await RunAsync("Acme.Shop", (status, body));

        Assert.Equal(ExitCode.BadInput, orca.ExitCode);
        Assert.StartsWith("/load/api/runs ", Assert.Single(_requests), StringComparison.Ordinal);
        Assert.Contains(expected, orca.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("history", "{}")]
    [InlineData("runs", "[{}]")]
    [InlineData("runs", "{}")]
    [InlineData("stop one", "{}")]
    public async Task Command_ResponseOfAnotherProgram_IsRejected(string line, string body)
    {
        var orca = await CallAsync(line, (200, body));

        Assert.Equal(ExitCode.BadInput, orca.ExitCode);
        Assert.Contains("doesn't respond like Orca's dashboard", orca.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_TokenExpires_SaysThatTheServerStopsTheRun()
    {
        var orca = await RunAsync("Acme.Shop", (201, """{ "run": "one" }"""), (401, ""));

        Assert.Equal(ExitCode.Aborted, orca.ExitCode);
        Assert.Contains("The server stops the run in about a minute", orca.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_ResponseIsLostAndReportIsGone_RepeatsItsKeyAndHasTheRunsCode()
    {
        var orca = await RunAsync(
            "Acme.Shop",
            (502, ""),
            (201, """{ "run": "one" }"""),
            (200, """{ "run": { "isOver": true, "exitCode": 1, "sentence": "Too slow." } }"""),
            (404, ""));

        Assert.Equal((1, _requests.First()), (orca.ExitCode, _requests.ElementAt(1)));
        Assert.Contains("Run one is over. Too slow.", orca.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://load.example/", "token", false, "--allow-http")]
    [InlineData("http://localhost.example/", "token", false, "--allow-http")]
    [InlineData("https://load.example/", "to\nken", false, "ORCA_TOKEN")]
    [InlineData("http://load.example/", "token", true, "^$")]
    [InlineData("http://[::1]:1/", "token\n", false, "^$")]
    public void Create_AddressAndToken_AreCheckedWithoutAConnection(string address, string token, bool allowsHttp, string expected)
    {
        _ = ServerClient.Create(address, token, allowsHttp, TimeProvider.System).TryGet(out var client, out var problems);
        client?.Dispose();

        Assert.Matches(expected, string.Concat(problems));
    }

    [Fact]
    public void Create_InABuild_TagsTheRunUnlessTheUserDoes()
    {
        Dictionary<string, string> build = new() { ["GITHUB_SHA"] = "abc", ["GITHUB_REF"] = "refs/heads/main" };
        var parsed = OrcaCommand.Parse(["run", "Acme.Shop", "--set", "tags.branch=mine"]);

        var request = Workshop.Good(ServerRequest.Create("Acme.Shop", parsed, build.GetValueOrDefault));

        Assert.Equal("""["commit=abc"] ["tags.branch=mine"]""", $"{request["tags"]!.ToJsonString()} {request["set"]!.ToJsonString()}");
    }

    private Task<OrcaProcess> RunAsync(string line, params (int Status, string Body)[] responses) => CallAsync($"run {line}", responses);

    private async Task<OrcaProcess> CallAsync(string line, params (int Status, string Body)[] responses)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        await using var server = builder.Build();
        server.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            var response = responses[Math.Min(_requests.Count, responses.Length - 1)];
            _requests.Enqueue($"{context.Request.Path} {await body.ReadToEndAsync()}");
            (context.Response.StatusCode, context.Response.Headers.Location) = (response.Status, "/elsewhere");
            await context.Response.WriteAsync(response.Body);
        });
        await server.StartAsync(TestContext.Current.CancellationToken);
        return await OrcaHere.RunAsync(_folder.Path, [.. line.Split(' '), "--server", $"{server.Urls.Single()}/load"]);
    }
}
