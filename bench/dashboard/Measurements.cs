using System.Diagnostics;
using Microsoft.Playwright;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Dashboard;
using Orca.Tests.Results;

namespace Orca.DashboardBench;

/// <summary>The figures of the dashboard. Each is the median of its rounds, with their range.</summary>
internal static class Measurements
{
    public static readonly int Rounds = int.Parse(Environment.GetEnvironmentVariable("ROUNDS") ?? "5");

    /// <summary>Opens a history of 1,000 runs right after the dashboard has started, and then a run of an hour.</summary>
    public static async Task HistoryAsync(Bench bench)
    {
        string[] reports = [File.ReadAllText(Repository.PathOf("tests/Stored/1.0/report.json")), File.ReadAllText(Repository.PathOf("tests/Stored/2.0/report.json")), RunReportJson.Write(RichReport.Make(seconds: 30))];
        for (var i = 0; i < 999; i++)
        {
            bench.Folder.Write($"orca-reports/{i}/report.json", i == 0 ? reports[0][..^100] : reports[i % reports.Length]);
        }

        await new FilesSink(bench.Folder.At("orca-reports")).EndAsync(RichReport.Make(seconds: 3600, steps: 20) with { RunId = "hour" }, default);
        List<double> first = [], again = [], hour = [];
        var page = await bench.Browser.NewPageAsync();
        for (var round = 0; round < Rounds; round++)
        {
            await page.GotoAsync("about:blank");
            await using var orca = bench.Start("dashboard", "--listen", "http://127.0.0.1:0");
            first.Add(await Bench.OpenAsync(page, await orca.GetAddressAsync()));
            await Assertions.Expect(page.Locator("#past")).ToContainTextAsync("of 1,000 runs");
            again.Add(await Bench.OpenAsync(page, page.Url));
            hour.Add(await Bench.OpenAsync(page, $"{page.Url}runs/hour"));
        }

        Bench.Print("A history of 1,000 runs, just after the start", first);
        Bench.Print("The same again", again);
        Bench.Print("A stored hour of 20 steps", hour);
    }

    public static async Task FirstChartAsync(Bench bench)
    {
        long requested = 0;
        await using var target = await Bench.StartTargetAsync(_ => Task.FromResult(Interlocked.CompareExchange(ref requested, Stopwatch.GetTimestamp(), 0)));
        List<double> delays = [];
        for (var round = 0; round < Rounds; round++)
        {
            var page = await bench.Browser.NewPageAsync();
            requested = 0;
            await using var orca = bench.Start("run", target.Urls.First(), "--for", "1m", "--live");
            await page.GotoAsync(await orca.GetAddressAsync());
            await page.UntilAsync("document.querySelector('#chart-rate canvas')");
            delays.Add(Stopwatch.GetElapsedTime(requested).TotalMilliseconds);
        }

        Bench.Print("From the first request to its chart", delays);
    }

    /// <summary>Runs the same load in turn without a page, and with 0 and 10 visible tabs. Orca and nginx share one processor, and the browser has the other.</summary>
    public static async Task TabsAsync(Bench bench)
    {
        await PinAsync("0");
        await using var nginx = await NginxServer.StartAsync("access_log off; return 200 ok;");
        await PinAsync("1");
        (string Name, int? Tabs, List<double> P99)[] sides = [("without --live", null, []), ("with no tab", 0, []), ("with ten tabs", 10, [])];
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var (_, tabs, p99) in round % 2 == 0 ? sides : sides.Reverse())
            {
                var (profile, folder) = ((await bench.Browser.NewPageAsync()).Context, bench.Folder.At($"{round}-{tabs}"));
                string[] load = ["run", $"http://127.0.0.1:{nginx.Port}/", "--rate", "1000", "--for", "35s", "--set", "warmUp=20s", "--out", folder, $"--live={tabs is not null}"];
                await using var orca = new RunningOrca(bench.Folder.Path, ["taskset", "--cpu-list", "0", bench.Tool, .. load]);
                for (var tab = 0; tab < tabs; tab++)
                {
                    await (await profile.NewPageAsync()).GotoAsync(await orca.GetAddressAsync());
                }

                await orca.ExitAsync();
                p99.Add(Workshop.Good(await ReportFolder.ReadAsync(ReportFolder.FindReport(Directory.GetDirectories(folder)[0]), default)).Totals.Response!.P99);
            }
        }

        Array.ForEach(sides, side => Bench.Print($"p99 {side.Name}", side.P99));
        await PinAsync($"0-{Environment.ProcessorCount - 1}");
    }

    /// <summary>Keeps a tab open for the 3,600 intervals of an hour, which come ten times as fast.</summary>
    public static async Task HourAsync(Bench bench)
    {
        await using var target = await Bench.StartTargetAsync(_ => Task.CompletedTask);
        var requests = bench.Folder.Write("steps.http", string.Join("\n###\n", Enumerable.Range(0, 20).Select(step => $"GET {target.Urls.First()}/step-{(char)('a' + step)}")));
        await using var orca = bench.Start("run", requests, "--rate", "10", "--for", "8m", "--set", "interval=100ms", "--live");
        var page = await bench.Browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        var tools = await page.Context.NewCDPSessionAsync(page);
        for (var minutes = 5; minutes <= 60; minutes += 5)
        {
            await page.UntilAsync($"document.documentElement.dataset.until >= {minutes * 6}");
            await tools.SendAsync("HeapProfiler.collectGarbage");
            var (heap, counters) = ((await tools.SendAsync("Runtime.getHeapUsage"))!.Value, (await tools.SendAsync("Memory.getDOMCounters"))!.Value);
            Console.WriteLine($"After {minutes * 60} intervals: {heap.GetProperty("usedSize").GetDouble() / (1 << 20):0.0} MiB, {counters.GetProperty("nodes")} nodes, {counters.GetProperty("jsEventListeners")} listeners");
        }

        List<double> opened = [];
        for (var round = 0; round < Rounds; round++)
        {
            opened.Add(await Bench.OpenAsync(page, page.Url));
        }

        Bench.Print("A live hour of 20 steps", opened);
    }

    // Processes inherit the processors of this one.
    private static async Task PinAsync(string processors)
    {
        using var taskset = Process.Start(new ProcessStartInfo("taskset", ["--all-tasks", "--cpu-list", "--pid", processors, $"{Environment.ProcessId}"]) { RedirectStandardOutput = true })!;
        await taskset.WaitForExitAsync();
    }
}
