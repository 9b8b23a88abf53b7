using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Analysis.Trends;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Stored;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Runs;

namespace Orca.Tests.Elasticsearch;

/// <summary>The final figures that a real server stores, and that the history reads from it.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class FinalFiguresOnRealServerTests
{
    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Delete_OneOfTwoRuns_LeavesExactlyTheOthersDocuments()
    {
        var (kept, deleted) = (NightlyRuns.Make(1), NightlyRuns.Make(2));
        await StoreServer.StoreAsync(_swarm, kept);
        var before = await StoreServer.GetDocumentsAsync(_swarm);
        await StoreServer.StoreAsync(_swarm, deleted);
        using var archive = await OpenAsync();
        var later = deleted.EndTime.AddDays(2);

        Assert.Null(await archive.DeleteAsync(DeletedRun.Of(deleted.RunId, null, deleted.StartTime!.Value, deleted.EndTime), Token));
        Assert.Null(await archive.DeleteAsync(DeletedRun.Of(kept.RunId, null, later, later), Token));

        Assert.Equal(before, await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task Figures_OfARealRunSentTwice_AreThoseOfReportJson()
    {
        using var folder = new TempFolder();
        var store = await StoreServer.GetUrlAsync();
        Workshop.Good(await ElasticsearchStore.SetUpAsync(new() { Url = store }, _swarm, Token));
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var target = builder.Build();
        target.MapGet("/products", () => "ok");
        await target.StartAsync(Token);

        var result = await LoadTest.Create().Target(target.Urls.Single())
            .Scenario("shop", Load.Iterations(20, users: 2).For(seconds: 60), async (user, ct) =>
            {
                user.Received(user.Stamp("news"));
                await user.ThinkAsync(TimeSpan.FromMilliseconds(50));
                var path = user.Iteration % 4 == 0 ? "/missing" : "/products";
                await user.StepAsync("browse", async token => await user.Http.GetStringAsync(path, token));
            })
            .Threshold("shop/browse p95 < 1m").Threshold("shop errors < 1%")
            .Results(results => results.AddElasticsearch(elastic => (elastic.Url, elastic.Folder) = (store, folder.Path))
                .Services.Configure<OrcaOptions>(options => (options.Swarm, options.Out) = (_swarm, folder.Path)))
            .RunAsync(Token);

        Assert.Empty(result.Problems);
        await CheckFiguresAsync(await File.ReadAllTextAsync(Path.Combine(result.Report!.Folder!, "report.json"), Token));
        var before = await StoreServer.GetDocumentsAsync(_swarm);
        await StoreServer.StoreAsync(_swarm, result.Report);
        Assert.Equal(before, await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Theory]
    [InlineData("1.0", "1.0")]
    [InlineData("2.0", "2.0")]
    [InlineData("2.1", "2.1")]
    [InlineData("2.2", "2.2")]
    [InlineData("2.3", "2.2")]
    [InlineData("2.4", "2.4")]
    [InlineData("2.5", "2.5")]
    public async Task Store_OfARelease_TakesNewRunsAndShowsOldOnesWithWhatTheyHave(string release, string templates)
    {
        await SetUpAsReleasedAsync(templates);
        var old = ReadReleasedDocuments(release).Replace("-default\"", $"-{_swarm}\"", StringComparison.Ordinal);
        await StoreServer.SendAsync(HttpMethod.Post, "_bulk?refresh=true", old);
        var json = StoredRecord.Read("report.json", release);
        var oldId = $"{JsonNode.Parse(json)!["runId"]}";

        // That report has counts of work, and stamps.
        var added = Workshop.Good(RunReportJson.Read(StoredRecord.Read("report.json", "2.5"))) with { RunId = "new" };
        await StoreServer.StoreAsync(_swarm, added);

        await CheckFiguresAsync(RunReportJson.Write(added));
        var documents = await StoreServer.GetDocumentsAsync(_swarm);
        Assert.All(
            old.TrimEnd().Split('\n').Chunk(2).GroupBy(lines => $"{JsonNode.Parse(lines[0])![0]!["_id"]}"),
            versions => Assert.Equal(JsonNode.Parse(versions.Last()[1])!.ToJsonString(), documents[versions.Key]));
        using var archive = await OpenAsync();
        Assert.Equal(
            [(oldId, null), ("new", added.Fingerprint)], (await archive.ListAsync(Token)).Runs.Select(run => (run.Id, run.Fingerprint)));
        var figures = Flatten(Workshop.Good(await archive.ReadAsync([oldId], Token))[oldId]);
        Assert.Empty(figures.Except(ReportJsonFigures.Read(json)));
        Assert.Contains("run  all scenarios response_p95_ms", figures.Keys);
        Assert.Equal(release is not ("1.0" or "2.0"), figures.Keys.Any(key => key.StartsWith("endpoint", StringComparison.Ordinal)));
        Assert.Equal(release is "2.5", figures.Keys.Any(key => key.EndsWith("exceptions", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("2.6", "expected_errors_share", "unfinished_share")]
    [InlineData("2.7", "expected_errors_share", "unfinished_share")]
    [InlineData("2.8")]
    public async Task Store_WithFinalFiguresOfARelease_ShowsAllOfThemAndContinuesTheirHistory(string release, params string[] addedLater)
    {
        await SetUpAsReleasedAsync("2.6");
        var stored = ReadReleasedDocuments(release).Replace("-default\"", $"-{_swarm}\"", StringComparison.Ordinal);

        await StoreServer.SendAsync(HttpMethod.Post, "_bulk?refresh=true", stored);

        var json = StoredRecord.Read("report.json", release);
        await CheckFiguresAsync(json, addedLater);
        var report = Workshop.Good(RunReportJson.Read(json));
        await StoreServer.StoreAsync(_swarm, report with { RunId = "new" });
        using var archive = await OpenAsync();
        Assert.Equal([report.Fingerprint, report.Fingerprint], (await archive.ListAsync(Token)).Runs.Select(run => run.Fingerprint));
    }

    [Fact]
    public async Task Archive_MoreRunsThanTheServerReturns_ReadsAllOrSaysWhyNot()
    {
        using var archive = await OpenAsync(pageSize: 4);
        Assert.StartsWith("Elasticsearch has no finished runs", (await archive.ListAsync(Token)).Problem?.What, StringComparison.Ordinal);
        RunReport[] reports = [.. Enumerable.Range(1, 11).Select(night => NightlyRuns.Make(night) with { RunId = $"\"{night}\" OR *" })];
        await StoreServer.StoreAsync(_swarm, reports);
        await StoreServer.SendAsync(HttpMethod.Put, $"orca-runs-{_swarm}/_settings", """{"max_result_window":4}""");
        await StoreServer.SendAsync(
            HttpMethod.Post,
            $"orca-runs-{_swarm}/_doc?refresh=true",
            """{"orca":{"run":{"id":"x","ended_at":"2020-01-01"},"summary":{}}}""");

        var listed = await archive.ListAsync(Token);

        List<string> ids = [.. reports.Select(report => report.RunId).Order()];
        Assert.Equal(ids, listed.Runs.Select(run => run.Id).Order());
        Assert.StartsWith("The history leaves out 1 run", listed.Problem?.What, StringComparison.Ordinal);
        Assert.Equal(ids[1..], Workshop.Good(await archive.ReadAsync(ids[1..], Token)).Keys.Order());
        using var greedy = await OpenAsync(pageSize: 5);
        Assert.Contains("Result window is too large", (await greedy.ListAsync(Token)).Problem?.What, StringComparison.Ordinal);
    }

    private static SortedDictionary<string, double> Flatten(List<FinalFigures> subjects) => new((
        from subject in subjects
        from value in subject.Values
        select ($"{subject.Kind} {subject.Scenario} {subject.Name} {value.Key}", value.Value)).ToDictionary());

    private static string ReadReleasedDocuments(string release) => string.Concat(release == "1.0"
        ? Directory.GetFiles(StoredRecord.PathOf("spool", release)).SelectMany(file => LegacySpool.Read(File.ReadAllBytes(file), out _))
            .Select(document => Encoding.UTF8.GetString(document.Lines))
        : File.ReadLines(Directory.GetFiles(StoredRecord.PathOf("unsent", release)).Single()).Skip(1).Select(line => $"{line}\n"));

    /// <summary>Gives only this swarm the templates of a release. Those of 1.0 are transcribed from its code.</summary>
    private async Task SetUpAsReleasedAsync(string release)
    {
        var file = release is "1.0" or "2.0"
            ? Repository.PathOf("tests", "Orca.Integration.Tests", "Elasticsearch", "Templates", $"{release}.json")
            : StoredRecord.PathOf("templates.json", release);
        var text = (await File.ReadAllTextAsync(file, Token))
            .Replace("-*\"", $"-{_swarm}\"", StringComparison.Ordinal)
            .Replace("\"priority\": 500", "\"priority\": 600", StringComparison.Ordinal)
            .Replace("\"type\": \"histogram\"", "\"type\": \"object\", \"enabled\": false", StringComparison.Ordinal);
        foreach (var (path, template) in JsonNode.Parse(text)!.AsObject())
        {
            template!["template"]?.AsObject().Remove("lifecycle");
            if (template["composed_of"] is JsonArray { Count: > 0 } components)
            {
                components[0] = $"{components[0]}-{_swarm}";
            }

            await StoreServer.SendAsync(HttpMethod.Put, $"{path}-{_swarm}", template.ToJsonString());
        }

        // Before 2.6, there was no template for results, so an empty one hides today's.
        await StoreServer.SendAsync(
            HttpMethod.Put, $"_index_template/none-{_swarm}", $$"""{"priority":599,"index_patterns":["orca-results-{{_swarm}}"]}""");
    }

    private async Task<ElasticsearchArchive> OpenAsync(int pageSize = 100) =>
        new(new() { Url = await StoreServer.GetUrlAsync() }, _swarm, TimeProvider.System) { PageSize = pageSize };

    /// <summary>Compares a report with the indexed values, which queries get, and with those that the history reads.</summary>
    private async Task CheckFiguresAsync(string json, params string[] addedLater)
    {
        await StoreServer.SendAsync(HttpMethod.Post, $"orca-*-{_swarm}/_refresh");
        var query = JsonSerializer.Serialize(new { size = 1000, docvalue_fields = (string[])["orca.final.*"] });
        var indexed =
            from hit in (await StoreServer.SendAsync(HttpMethod.Post, $"orca-results-{_swarm}/_search", query))["hits"]!["hits"]!.AsArray()
            let fields = hit!["fields"]!.AsObject()
            let subject = $"{fields["orca.final.kind"]![0]} {fields["orca.final.scenario"]?[0]} {fields["orca.final.name"]![0]}"
            from value in fields
            where value.Key.StartsWith("orca.final.values.", StringComparison.Ordinal)
            select ($"{subject} {value.Key.Split('.')[^1]}", (double)value.Value![0]!);
        var expected = ReportJsonFigures.Read(json);
        expected.Keys.Where(key => addedLater.Contains(key.Split(' ')[^1])).ToList().ForEach(key => expected.Remove(key));

        // Only 2.8 stored rows for other clients.
        SortedDictionary<string, double> stored = new(indexed.ToDictionary());
        Assert.Equal(expected.ToList(), [.. stored.Where(figure => !figure.Key.Contains("(other clients)", StringComparison.Ordinal))]);
        Assert.Equal(
            ["channel", "endpoint", "run", "scenario", "step", "threshold"], expected.Keys.Select(key => key.Split(' ')[0]).Distinct());

        using var archive = await OpenAsync();
        var read = Workshop.Good(await archive.ReadAsync([$"{JsonNode.Parse(json)!["runId"]}"], Token));
        Assert.Equal(stored, Flatten(Assert.Single(read).Value));
    }
}
