using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

/// <summary>The figures of each location. In eu, one drone has 90 quick iterations in each second, and one has 10 slow ones.</summary>
public sealed class LocationOutputTests
{
    private const string Odd = "=<b>\"a\",|*x*&</script>";

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public void Complete_DronesWithLocations_MergesTheHistogramsOfEach()
    {
        var report = Run("eu", "asia", "eu", null);

        var (asia, eu) = (report.Locations!.Value[0], report.Locations.Value[1]);
        Assert.Equal(("asia", 100, 10, 0.25), (asia.Name, asia.Totals.Finished, asia.Totals.Failed, asia.PlannedShare));
        Assert.Equal(("eu", 200, 0.5, 100), (eu.Name, eu.Totals.Finished, eu.Share, eu.Scenarios[0].Measured.Rate));
        Assert.Equal(["d1", "d3"], eu.Drones);
        double[] times = [eu.Totals.Response!.P50, eu.Totals.Response.P95, asia.Totals.Response!.P95];
        Assert.Equal([10, 100, 250], times.Select(ms => Math.Round(ms)));
        Assert.All([report.Intervals[0], report.Intervals[1]], interval => Assert.Equal(
            [100, 10, 100, 100, 0], interval.Series.Where(value => value.Owner == "eu").Select(value => Math.Round(value.Value))));
    }

    [Fact]
    public async Task Render_OddName_IsTextInEveryFile()
    {
        var report = Run("eu", Odd, "eu", null);

        var files = await RenderAsync(Workshop.Good(RunReportJson.Read(RunReportJson.Write(report))));

        var console = string.Join('\n', new ConsoleSummary(report, new(false), 120).Write(quiet: false));
        Assert.Matches(@"\n eu +50% +50% +200 +0 +10\.1 ms +100 ms +100 ms", console);
        Assert.Contains($" {Odd} ", console, StringComparison.Ordinal);
        Assert.Contains("These rows lack the work of 1 drone without a location.", console, StringComparison.Ordinal);
        Assert.Equal(Odd, JsonElement.Parse(RunReportJson.Write(report)).GetProperty("locations")[0].GetProperty("name").GetString());
        Assert.Contains($"Location {Odd}: 100 iterations (25%), 10 failed, p50 250 ms", XDocument.Parse(files["junit.xml"]).Root!.Value);
        Assert.Contains("locations,iterations,\"'=<b>\"\"a\"\",|*x*&</script>\",,,count,50", files["series.csv"], StringComparison.Ordinal);
        Assert.Contains("| **eu** | 50% | 50% | 200 |", files["summary.md"], StringComparison.Ordinal);
        Assert.Contains("data-group=\"locations\"", files["report.html"], StringComparison.Ordinal);
        Assert.All([files["summary.md"], files["report.html"]], text => Assert.DoesNotMatch(@"(?<!\\)(=<b>|&</script>)", text));
    }

    [Fact]
    public async Task Render_NoLocations_MentionsNone()
    {
        var report = Run(null, null, null, null);

        var files = await RenderAsync(report);

        Assert.All([RunReportJson.Write(report), .. files.Values], text => Assert.DoesNotMatch("[Ll]ocations", text));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Shorten_LongRun_ComputesThePercentilesOfMergedIntervalsAgain()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("shop", 1, 3_700)) with { Precision = 2 }, locations: ["eu"]);
        for (var second = 1; second <= 3_700; second++)
        {
            run.Drones[0].Iterate(1, second % 3 == 0 ? 100 : 10);
            run.Report(second);
        }

        var merged = run.Ledger.Intervals[0];

        Assert.Equal(3, merged.Merged);
        Assert.Equal([100, 10, 100, 3, 0], merged.Series.Where(value => value.Owner == "eu").Select(value => Math.Round(value.Value)));
    }

    private static RunReport Run(params string?[] locations)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 200, 2)), drones: 4, locations: locations);
        for (var second = 1; second <= 2; second++)
        {
            run.Drones[0].Iterate(90, 10);
            run.Drones[1].Iterate(45, 250).Iterate(5, 250, error: "Refused");
            run.Drones[2].Iterate(10, 100);
            run.Drones[3].Iterate(50, 1);
            run.Report(second);
        }

        return run.Finish(2);
    }

    private static async Task<Dictionary<string, string>> RenderAsync(RunReport report)
    {
        using var folder = new TempFolder();
        await ReportFiles.RenderAsync(report, folder.Path, Ct);
        return Directory.GetFiles(folder.Path).ToDictionary(file => Path.GetFileName(file), file => File.ReadAllText(file, Encoding.UTF8));
    }
}
