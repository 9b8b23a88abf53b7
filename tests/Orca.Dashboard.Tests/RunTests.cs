using System.IO.Compression;
using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Orca.Dashboard.Access;
using Orca.Dashboard.Starting;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>Runs that a script checks, starts, follows, and stops.</summary>
[Trait("Duration", "Slow")]
public sealed class RunTests : HostedDashboard
{
    private static readonly TestPackage Package = TestPackage.WithTest("Acme.Shop").File("orca.warm.json", """{ "warmUp": "1m" }""").File("orca.json", """
        {
          "interval": "200ms", "limits": { "lateness": "30s", "notStarted": 1, "delivered": 0 },
          "thresholds": [ "sample count > 1000" ], "parameters": { "password": "Sesame-4711" },
          "scenarios": { "sample": { "load": [ { "rate": 10, "for": "1m" }, { "rate": 10, "to": 30, "for": "1m" } ] } }
        }
        """);

    [Theory]
    [InlineData("package", "", "Write the ID")]
    [InlineData("package", "Acme.Missing", "Acme.Missing")]
    [InlineData("package", "Other.Shop", "AllowedPackages")]
    [InlineData("package", "Acme./../x", "isn't a valid package ID")]
    [InlineData("version", "7.0.0", "7.0.0")]
    [InlineData("version", "latest", "isn't a version")]
    [InlineData("environment", "worm", "Did you mean 'warm'?")]
    [InlineData("environment", "/../../x", "Use only letters")]
    [InlineData("target", "shop", "shop")]
    [InlineData("target", "http://localhost/", "AllowedTargets")]
    [InlineData("quorum", "0", "isn't a number of drones")]
    [InlineData("load", "many users", "isn't a number of users")]
    [InlineData("load", "0/s", "isn't a valid rate")]
    [InlineData("for", "10s", "several stages")]
    [InlineData("parameters", "size", "name=value")]
    public async Task Start_BadField_IsNamedAndStartsNothing(string field, string value, string words)
    {
        var answer = await PostAsync("api/runs", new JsonObject { ["package"] = Package.Id, [field] = field == "parameters" ? new JsonArray(value) : value }, HttpStatusCode.BadRequest);

        var problem = Assert.Single(answer["problems"]!.AsArray())!;
        Assert.Contains(words, (string)problem["text"]!, StringComparison.Ordinal);
        Assert.Equal(field, (string?)problem["field"]);
        Assert.Empty((await GetAsync("api/runs")).AsArray());
    }

    [Fact]
    public async Task Check_AnyValueInAnyField_IsAnswered()
    {
        string[] values = ["null", "3", "[null]", "[\"']=\"]", "\"\\u0000\"", "\"\\ud800\"", "\"1e99\"", "\"[\"", $"\"Acme.{new string('a', 5000)}\"", "{"];
        string[] fields = [.. Visit.JsonOptions.GetTypeInfo(typeof(StartForm)).Properties.Select(field => field.Name), "unknown"];
        foreach (var field in fields)
        {
            foreach (var value in values)
            {
                Assert.True(await StatusOfAsync("POST api/check", body: $$"""{ "package": "Acme.Shop", "{{field}}": {{value}} }""") is 200 or 400, $"{field}: {value}");
            }
        }
    }

    [Fact]
    public async Task Events_AskedForAgainWithTheLastId_ContinueWhereTheyStopped()
    {
        var run = await StartAsync();
        var (first, id) = await ReadUntilAsync(run, "0", news => (string?)news["state"] == "passing");
        var (next, _) = await ReadUntilAsync(run, id, news => Unzip(news["blocks"]!["run"]!)["from"]!.AsArray().Count > 0);

        Assert.Equal(double.Parse(id) / 1000, (double)Unzip(next["blocks"]!["run"]!)["from"]![0]!);
        Assert.Equal("[[0,10],[60,10],[60,10],[120,30]]", first["shape"]!["asked"]!.ToJsonString());
        Assert.DoesNotContain("Sesame", Unzip(first["page"]!).ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_PausedAndStopped_TellsBothInTheHistory()
    {
        var run = await StartAsync("warm");
        await ReadUntilAsync(run, "0", news => (string?)news["sentence"] == "The run warms up until 1m 00s.");
        var change = await PostAsync($"{run}/load", new { Load = "pause" });
        await ReadUntilAsync(run, "0", news => (string?)news["state"] == "paused");
        await PostAsync($"{run}/stop", new { Reason = "lunch" });
        await ReadUntilAsync(run, "0", news => (bool)news["isOver"]!);

        var report = await GetAsync($"api/reports/{Assert.Single((await GetAsync("api/reports")).AsArray())!["folder"]}");
        Assert.Contains("lunch", (string)report["sentence"]!["text"]!, StringComparison.Ordinal);
        Assert.Equal((double)change["from"]!, (double)report["loadChanges"]![0]!["from"]!);
        await PostAsync($"{run}/stop", new { Reason = "again" }, HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Host_StoppedDuringARunWithAnOpenStream_WritesTheReport()
    {
        var run = await StartAsync();
        await using var open = await Client.GetStreamAsync($"{run}/events", Ct);
        await ReadUntilAsync(run, "0", news => (string?)news["state"] == "passing");

        await App.StopAsync(Ct).WaitAsync(TimeSpan.FromMinutes(1), Ct);

        Assert.Contains("the dashboard stops", await File.ReadAllTextAsync(Path.Combine(Assert.Single(Directory.GetDirectories(Reports)), "report.json"), Ct), StringComparison.Ordinal);
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        Shop.Add(Package);
        return base.Build(builder);
    }

    private static JsonNode Unzip(JsonNode text) => JsonNode.Parse(new GZipStream(new MemoryStream(Convert.FromBase64String((string)text!)), CompressionMode.Decompress))!;

    private async Task<string> StartAsync(string environment = "") =>
        $"api/runs/{(await PostAsync("api/runs", new { Package = Package.Id, Environment = environment }, HttpStatusCode.Created))["run"]}";

    private async Task<(JsonNode News, string Id)> ReadUntilAsync(string run, string lastId, Func<JsonNode, bool> isAwaited)
    {
        while (true)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{run}/events") { Headers = { { "Last-Event-ID", lastId } } };
            using var response = (await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Ct)).EnsureSuccessStatusCode();
            await foreach (var item in SseParser.Create(await response.Content.ReadAsStreamAsync(Ct), (_, data) => JsonNode.Parse(data)!).EnumerateAsync(Ct))
            {
                if (isAwaited(item.Data))
                {
                    return (item.Data, item.EventId ?? "0");
                }

                Assert.False((bool)item.Data["isOver"]!, $"The run ended first: {item.Data["sentence"]}");
            }
        }
    }
}
