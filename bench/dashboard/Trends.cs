using System.Text;
using Microsoft.Playwright;
using Orca.Elasticsearch;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Dashboard;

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
        List<double[]> now = [], before = [];
        var page = await bench.Browser.NewPageAsync();
        for (var round = 0; round < Measurements.Rounds; round++)
        {
            now.Add(await OpenPagesAsync(bench, page, bench.Tool, options));
            if (Environment.GetEnvironmentVariable("ORCA_BEFORE") is { Length: > 0 } other)
            {
                before.Add(await OpenPagesAsync(bench, page, other, options));
            }
        }

        string[] names = [$"A test with 5,000 runs in {source}, just after the start", "Then its oldest runs", "Then the home page"];
        foreach (var (i, name) in names.Index())
        {
            Bench.Print(name, now.ConvertAll(times => times[i]));
            if (now.Zip(before, (one, other) => one[i] / other[i]).Order().ToList() is [_, ..] ratios)
            {
                Console.WriteLine($"  {ratios[ratios.Count / 2]:0.00} times ORCA_BEFORE ({ratios[0]:0.00} to {ratios[^1]:0.00})");
            }
        }
    }

    private static async Task<double[]> OpenPagesAsync(Bench bench, IPage page, string tool, string[] options)
    {
        // After this time, the dashboard checks its source for new runs again.
        var pause = TimeSpan.FromSeconds(2.5);
        await page.GotoAsync("about:blank");
        await using var orca = new RunningOrca(bench.Folder.Path, [tool, "dashboard", "--listen", "http://127.0.0.1:0", .. options]);
        var home = await orca.GetAddressAsync();
        var first = await Bench.OpenAsync(page, home.Replace("?", $"history?test={NightlyRuns.Name}&", StringComparison.Ordinal));
        await Assertions.Expect(page.Locator("#paging")).ToContainTextAsync("Runs 4,751 to 5,000 of 5,000");
        await Task.Delay(pause);
        var oldest = await Bench.OpenAsync(page, $"{page.Url}&skip=4750");
        await Assertions.Expect(page.Locator("#runs th a").Last).ToHaveTextAsync("night-1");
        await Task.Delay(pause);
        return [first, oldest, await Bench.OpenAsync(page, home.Split('?')[0])];
    }
}
