using System.Net;
using Orca.Outputs.Files.Page;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Text;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class FirstScreenTests
{
    [Theory]
    [InlineData("shop p95 < 1s", "The step 'pay', with a p95 of 80 ms.", "Find the target's limit")]
    [InlineData("shop errors < 1%", "The step 'pay', with a p95 of 80 ms.", "No threshold limits the times.")]
    [InlineData("shop p99 < 50ms", "Look at step 'pay' first: its p99 was 80 ms.", "Run the test again with <code>--diagnose</code>")]
    public void Overview_WithoutErrors_NamesTheSlowestPartAndTheNextStep(string threshold, string slowest, string next) =>
        Assert.Contains($"<dt>Slowest</dt><dd>{slowest}</dd>\n<dt>Next</dt><dd>{next}", Write(Run(threshold)));

    [Theory]
    [InlineData("shop p95 < 1s")]
    [InlineData("shop http.errors < 60%")]
    public void Overview_SentenceCountsTheErrors_DoesNotCountThemAgain(string threshold)
    {
        var page = Write(Run(threshold, status: "503"));

        Assert.Matches("<h1>.*503.*</h1>", page);
        Assert.DoesNotContain("<dt>Errors", page);
    }

    [Fact]
    public void Overview_SentenceIsAboutATime_NamesTheErrors() => Assert.Contains(
        "<dt>Errors</dt><dd>20 of 40 requests failed. Most failed requests: shop/pay, 20 × 503.</dd>",
        Write(Run("shop p95 < 50ms, shop http.errors < 60%", status: "503")));

    [Theory]
    [InlineData("shop p95 < 1s", "limit 1 s", "time of whole iterations, with think time")]
    [InlineData("shop active.p95 < 1s", "limit 1 s", "time of whole iterations, without think time")]
    [InlineData("shop service.ok.p95 < 1s", "limit 1 s", "time of whole passed iterations, from their actual start")]
    [InlineData("shop/pay p95 <= 1s", "limit 1 s", "time of runs of this step")]
    [InlineData("shop rate > 5/s", "minimum 5/s", "iterations")]
    [InlineData("shop http.errors != 3", "must not be 3", "failed requests")]
    public void Threshold_UsersThink_SaysWhatItIsAFigureOf(string threshold, string limit, string meaning)
    {
        var report = Run(threshold);
        var shop = report.Scenarios[0];

        var page = Write(report with { Scenarios = [shop with { Measured = shop.Measured with { Active = shop.Measured.Service } }] });

        Assert.Contains($"<span>{limit}</span>", page);
        Assert.Contains($"<small>{meaning}</small>", page);
    }

    [Theory]
    [InlineData("localhost", "localhost <small>on port 5000</small>")]
    [InlineData("checkout", "checkout <small>on localhost:5000</small>")]
    public void Overview_WithATarget_NamesItsHostOnce(string name, string title)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10, 1)) with { Name = name, Target = new("http://localhost:5000/") });
        run.Drones[0].Iterate(10);

        Assert.Contains(title, Write(run.Finish(1)));
    }

    private static RunReport Run(string thresholds, string status = "200")
    {
        var limits = thresholds.Split(", ").Select(text => Workshop.Good(ThresholdText.Parse(text)));
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10, 2)) with { Thresholds = [.. limits] });
        for (var second = 1; second <= 2; second++)
        {
            run.Drones[0].Iterate(10, 100).Step("home", 10, 20).Step("pay", 10, 80);
            run.Drones[0].Requests("home", 10, "200").Requests("pay", 10, status);
            run.Report(second);
        }

        return run.Finish(2);
    }

    private static string Write(RunReport report)
    {
        var page = new Markup();
        ReportPage.WriteParts(report, page, PageExtras.None);
        return WebUtility.HtmlDecode(page.ToString());
    }
}
