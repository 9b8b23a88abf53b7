using Orca.TestKit;
using Orca.Tests.Dashboard;
using Orca.Tests.Results;

namespace Orca.DashboardBench;

/// <summary>Takes the pictures of the docs, from real runs against small shops.</summary>
internal static class Picture
{
    private const string Load = """[{ "rate": 10, "to": 120, "for": "20s" }, { "rate": 120, "for": "50s" }, { "rate": 120, "to": 160, "for": "10s" }, { "rate": 160, "for": "20s" }, { "rate": 160, "to": 10, "for": "20s" }]""";

    /// <summary>Shows a live run, while a new load is dragged.</summary>
    public static async Task DashboardAsync(Bench bench)
    {
        await using var shop = await Bench.StartTargetAsync(_ => WorkAsync(15, 22));
        var requests = bench.Folder.Write("checkout.http", $"GET {shop.Urls.First()}/products\n###\nPOST {shop.Urls.First()}/checkout");
        var page = await bench.Browser.NewPageAsync();
        await page.SetViewportSizeAsync(1280, 936);
        await using var orca = bench.Start("run", requests, "--set", $"scenarios.requests.load={Load}", "--drones", "3", "--threshold", "p99 < 400ms", "--threshold", "p50 < 200ms", "--live");
        await page.GotoAsync(await orca.GetAddressAsync());
        await page.UntilAsync("document.documentElement.dataset.until >= 55");
        await page.DragAsync(".handle", (0.5f, 0.5f), (0.5f, -1.2f));
        await page.Mouse.MoveAsync(0, 0);
        await page.ScreenshotAsync(new() { Path = Repository.PathOf("docs", "images", "dashboard.png") });
    }

    public static async Task ReportAsync(Bench bench)
    {
        await using var shop = await Bench.StartTargetAsync(_ => WorkAsync(1, 1.5));
        await TakeAsync(bench, bench.Start("run", $"{shop.Urls.First()}/search?q=tea", "--rate", "50", "--for", "5s"), "report", 900);
    }

    public static async Task ComparisonAsync(Bench bench)
    {
        await using var baseline = await Bench.StartTargetAsync(_ => WorkAsync(15, 4));
        await using var slower = await Bench.StartTargetAsync(context => WorkAsync(context.Request.Method == "POST" ? 45 : 15, 4));
        var requests = bench.Folder.Write("Shop.http", "GET /products\n###\nPOST /checkout");
        string[] sides = ["--target", slower.Urls.First(), "--against", baseline.Urls.First()];
        var orca = bench.Start(["run", requests, "--rate", "20", "--for", "3s", .. sides]);
        await TakeAsync(bench, orca, "comparison", 1085);
    }

    public static async Task CapacityAsync(Bench bench)
    {
        using var connections = new SemaphoreSlim(8);
        await using var shop = await Bench.StartTargetAsync(async _ =>
        {
            await connections.WaitAsync();
            await WorkAsync(40, 2);
            connections.Release();
        });
        var orca = bench.Start("find", $"{shop.Urls.First()}/products", "--until", "p99 < 200ms", "--from", "40", "--for", "1s");
        await TakeAsync(bench, orca, "capacity", 660);
    }

    /// <summary>Shows the result of the README's command: the verdict, the cause with its line, and where the time went.</summary>
    public static Task DiagnosisAsync(Bench bench) => TakeAsync(
        bench,
        new(bench.Folder.Path, ["dotnet", "run", Repository.PathOf("samples", "diagnose.cs")]),
        "diagnosis",
        height: 860);

    private static Task WorkAsync(double least, double meanExtra) =>
        Task.Delay(TimeSpan.FromMilliseconds(least - (meanExtra * Math.Log(1 - Random.Shared.NextDouble()))));

    private static async Task TakeAsync(Bench bench, RunningOrca started, string name, int height)
    {
        await using var orca = started;
        await orca.ExitAsync();
        Console.WriteLine(orca.Output);
        var folder = Directory.GetDirectories(bench.Folder.At("orca-reports")).Single();
        var page = await bench.Browser.NewPageAsync();
        await page.SetViewportSizeAsync(1280, height);
        await page.GotoAsync(new Uri(Path.Combine(folder, "report.html")).AbsoluteUri);
        await page.UntilAsync("!document.getElementById('block-run') || document.documentElement.dataset.ready");
        await page.ScreenshotAsync(new() { Path = Repository.PathOf("docs", "images", $"{name}.png") });
    }
}
