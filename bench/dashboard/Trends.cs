using System.Text;
using Microsoft.Playwright;
using Orca.Elasticsearch;
using Orca.Results;
using Orca.TestKit;

namespace Orca.DashboardBench;

/// <summary>Opens the history of a test with 5,000 runs of 10 steps and 10 endpoints.</summary>
internal static class Trends
{
    private const int Runs = 5_000;

    private static IEnumerable<RunReport> Reports => Enumerable.Range(1, Runs).Select(night => NightlyRuns.Make(night, steps: 10));

    public static Task FolderAsync(Bench bench)
    {
        foreach (var report in Reports)
        {
            bench.Folder.Write($"orca-reports/{report.RunId}/report.json", RunReportJson.Write(report));
        }

        return MeasureAsync(bench, "a folder");
    }

    /// <summary>Stores the runs' own documents in the swarm <c>bench</c> of the server in <c>ORCA_ELASTICSEARCH</c>.</summary>
    public static async Task StoreAsync(Bench bench)
    {
        const string Swarm = "bench";
        var url = Environment.GetEnvironmentVariable("ORCA_ELASTICSEARCH")
            ?? throw new InvalidOperationException("Set ORCA_ELASTICSEARCH to the address of a server for tests.");
        Workshop.Good(await ElasticsearchStore.SetUpAsync(new() { Url = url }, Swarm, default));
        using var http = new HttpClient { BaseAddress = new(url) };
        foreach (var reports in Reports.Chunk(500))
        {
            var lines = reports.SelectMany(report => new RunDocuments(report with { Swarm = Swarm }).Create(report, rejected: 0));
            using var body = new StringContent(Encoding.UTF8.GetString([.. lines]), Encoding.UTF8, "application/x-ndjson");
            (await http.PostAsync("_bulk?refresh=true", body)).EnsureSuccessStatusCode().Dispose();
        }

        await MeasureAsync(bench, "a store", "--elastic", url, "--swarm", Swarm);
    }

    private static async Task MeasureAsync(Bench bench, string source, params string[] options)
    {
        List<double> first = [], oldest = [];
        var page = await bench.Browser.NewPageAsync();
        for (var round = 0; round < Measurements.Rounds; round++)
        {
            await page.GotoAsync("about:blank");
            await using var orca = bench.Start(["dashboard", "--listen", "http://127.0.0.1:0", .. options]);
            var address = (await orca.GetAddressAsync()).Replace("?", $"history?test={NightlyRuns.Name}&", StringComparison.Ordinal);
            first.Add(await Bench.OpenAsync(page, address));
            await Assertions.Expect(page.Locator("#paging")).ToContainTextAsync("Runs 4,751 to 5,000 of 5,000");

            // By then, the dashboard checks its source for changes again.
            await Task.Delay(TimeSpan.FromSeconds(2.5));
            oldest.Add(await Bench.OpenAsync(page, $"{page.Url}&skip=4750"));
            await Assertions.Expect(page.Locator("#runs th a").Last).ToHaveTextAsync("night-1");
        }

        Bench.Print($"A test with 5,000 runs in {source}, just after the start", first);
        Bench.Print("Then its oldest runs", oldest);
    }
}
