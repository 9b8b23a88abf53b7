using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Dashboard;
using Orca.Tests.Runs;

namespace Orca.Tests.Elasticsearch;

/// <summary>Stores and deletes runs that share an ID, and runs of earlier releases, which have no announcement.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class ReusedIdOnRealServerTests : DashboardSetting
{
    private const string Token = "0123456789abcdef";

    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Delete_EarlierOfTwoRunsWithOneId_LeavesAllDocumentsOfTheLater()
    {
        await RunAsync("dashboard");
        var first = await StoreServer.GetDocumentsAsync(_swarm);
        await RunAsync("build");
        var second = (await StoreServer.GetDocumentsAsync(_swarm)).Except(first).ToDictionary();
        using var http = await StartDashboardAsync("dashboard");

        using var response = await http.PostAsJsonAsync("api/runs/nightly/delete", new { }, Ct);

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Ct));
        Assert.Equal(second, await StoreServer.GetDocumentsAsync(_swarm));
        var left = await http.GetFromJsonAsync<JsonNode>("api/runs/nightly", Ct);
        Assert.Equal(ReadOnlyReport("build").StartTime, (DateTimeOffset)left!["time"]!);
        Assert.Contains("GET /", await http.GetStringAsync("history/runs/nightly", Ct));
    }

    [Fact]
    public async Task Delete_EarlierOfTwoRunsWithOneIdFromBefore3_LeavesTheLatersEventsAndAnyNewRun()
    {
        var (earlier, later, announced) = (Make(minutes: 0), Make(minutes: 2), Make(minutes: 0));
        await StoreServer.StoreAsync(_swarm, earlier);
        var first = await StoreServer.GetDocumentsAsync(_swarm);
        await StoreServer.StoreAsync(_swarm, later, announced with { Announced = announced.StartTime });
        var others = (await StoreServer.GetDocumentsAsync(_swarm)).Except(first).ToDictionary();
        await new FilesSink(Path.Combine(Shop.Folder, "reports")).EndAsync(earlier, Ct);
        using var http = await StartDashboardAsync("reports");

        using var response = await http.PostAsJsonAsync("api/runs/nightly/delete", new { }, Ct);

        Assert.Equal(first.Count + 1, others.Count);
        Assert.Equal(others, await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task Delete_RunOfEachReleaseThatOnlyTheStoreHas_RemovesAllItsDocumentsPageByPage()
    {
        var url = await StoreServer.GetUrlAsync();
        Workshop.Good(await ElasticsearchStore.SetUpAsync(new() { Url = url }, _swarm, Ct));
        using var archive = new ElasticsearchArchive(new() { Url = url }, _swarm, TimeProvider.System) { PageSize = 50 };
        var files = Directory.GetFiles(Repository.PathOf("tests", "Stored"), "*.elasticsearch.ndjson", SearchOption.AllDirectories);
        foreach (var file in files)
        {
            var lines = string.Concat(File.ReadLines(file).Skip(1).Select(line => $"{line}\n"));
            var stored = await StoreServer.SendAsync(HttpMethod.Post, "_bulk?refresh=true", lines.Replace("-default\",", $"-{_swarm}\","));
            Assert.False((bool)stored["errors"]!, file);
        }

        var runs = (await archive.ListAsync(Ct)).Runs;
        Assert.Equal(files.Length, runs.Count);
        foreach (var run in runs)
        {
            Assert.NotEmpty(Workshop.Good(await archive.ReadAsync([run.Id], Ct))[run.Identity]);
            Assert.Null(await archive.DeleteAsync(DeletedRun.Of(run.Id, run.Announced, run.Time, run.EndTime!.Value), Ct));
        }

        Assert.Empty(await StoreServer.GetDocumentsAsync(_swarm));
    }

    private static RunReport Make(int minutes)
    {
        var start = DateTimeOffset.UtcNow.AddHours(-1).AddMinutes(minutes);
        RunEvent happened = new(RunEventKind.Phase, start.AddSeconds(-20), "The drones set up.");
        return NightlyRuns.Make(1) with { RunId = "nightly", StartTime = start, EndTime = start.AddMinutes(1), Events = [happened] };
    }

    private async Task<string[]> CommandAsync(string setting, params string[] arguments) =>
        ["env", setting, $"Orca__Swarm={_swarm}", "dotnet", RunningOrca.Built, .. arguments, "--elastic", await StoreServer.GetUrlAsync()];

    private async Task RunAsync(string folder)
    {
        var command = await CommandAsync("Orca__RunId=nightly", "run", Target, "--users", "1", "-n", "3", "--out", folder);
        await using var orca = new RunningOrca(Shop.Folder, command);
        Assert.True(await orca.ExitAsync() == ExitCode.Passed, orca.Output);
    }

    private async Task<HttpClient> StartDashboardAsync(string folder)
    {
        var command = await CommandAsync("Orca__AllowDelete=true", "dashboard", "--listen", "http://127.0.0.1:0", "--token", Token);
        var address = await StartProgram([.. command, "--out", folder]).GetAddressAsync();
        return new() { BaseAddress = new(new(address), "/"), DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
    }
}
