using System.Globalization;
using Bookshop;
using Microsoft.AspNetCore.Mvc.Testing;
using Orca;
using Orca.Results;
using Xunit;

namespace Tests;

public sealed class WorkTests
{
    private static readonly string Folder = Environment.GetEnvironmentVariable("REPORTS")!;

    [Fact]
    public async Task InThisProcess()
    {
        await using var factory = new WebApplicationFactory<Chores>().WithWebHostBuilder(host => host
            .UseSetting("contentRoot", AppContext.BaseDirectory)
            .UseSetting("database", $"Data Source={Path.Combine(Folder, "books.db")}").UseSetting("more", "orders"));
        var result = await LoadTest.Create()
            .Target("http://localhost/")
            .HttpTransport(factory.Server.CreateHandler)
            .Scenario("browse", Load.Iterations(12, users: 2).For(minutes: 5), async (user, ct) =>
            {
                await user.Http.GetAsync("/orders", ct);
                await user.Http.GetAsync("/parse", ct);
            })
            .Threshold("browse/'GET /orders' target.queries <= 3")
            .Threshold("browse/'GET /parse' target.exceptions == 2")
            .Threshold("target.allocated < 1GB")
            .CountWork()
            .RunAsync(TestContext.Current.CancellationToken);

        var report = result.Report!;
        Assert.Equal([(41, false, false), (2, true, false), (null, false, true)], report.Thresholds.Select(Read));
        Assert.Matches(@"Shelf\.ListOrdersAsync \(Shelf\.cs:\d+\) ran SELECT .* 20 times", report.Sentence.Advice);
        Assert.Contains("shares Orca's process", report.Thresholds[2].Reason, StringComparison.Ordinal);
        Assert.Null(report.Diagnosis?.Traces);
    }

    [Fact]
    public async Task Clicks()
    {
        var result = await LoadTest.Create()
            .Target(Environment.GetEnvironmentVariable("TARGET")!)
            .Scenario("desk", Load.Iterations(12, users: 3).For(minutes: 5), async (user, ct) =>
            {
                var page = await user.OpenBlazorAsync("/desk", ct);
                await page.ClickAsync("List", until: "Listed", ct);
                await page.ClickAsync("Idle", until: "Rested", ct);
            })
            .Threshold("desk/List target.queries == 3")
            .Threshold("desk/List target.exceptions == 1")
            .Threshold("desk/Idle target.queries == 0")
            .Threshold("desk/Idle target.exceptions == 0")
            .CountWork()
            .RunAsync(TestContext.Current.CancellationToken);

        var report = result.Report!;
        await File.WriteAllTextAsync(
            Path.Combine(Folder, "report.json"), RunReportJson.Write(report), TestContext.Current.CancellationToken);
        if (int.Parse(Environment.GetEnvironmentVariable("RUNTIME")!, CultureInfo.InvariantCulture) == 8)
        {
            Assert.All(report.Thresholds, threshold => Assert.Equal((null, false, true), Read(threshold)));
            Assert.Contains("traced from .NET 9 on", report.Sentence.Text, StringComparison.Ordinal);
            return;
        }

        result.EnsurePassed();
        Assert.All(report.Work!.Endpoints.Single(one => one.Name == "List").Queries!.Items, item => Assert.NotNull(item.Method));
    }

    private static (double?, bool, bool) Read(ThresholdResult result) => (result.Value, result.Passed, result.Undecided);
}
