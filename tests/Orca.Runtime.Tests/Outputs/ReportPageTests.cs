using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Outputs.Files.Page;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

public sealed partial class ReportPageTests
{
    // Names of tests, plans, and drones, and the target's responses must appear as text only.
    public const string Hostile = "</script></title><script>window.hacked=1</script><img src=x onerror=\"window.hacked=1\">' onmouseover='window.hacked=1";

    [Fact]
    public async Task WriteAsync_HostileNames_AreEscaped()
    {
        var (plain, hostile) = (await PageOf(RichReport.Make(20)), await PageOf(RichReport.Make(20, name: Hostile)));

        Assert.Equal(Scripts().Count(plain), Scripts().Count(hostile));
        Assert.DoesNotContain("<img", hostile, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("<script>window.hacked", hostile, StringComparison.Ordinal);
        Assert.DoesNotContain("' onmouseover='", hostile, StringComparison.Ordinal);
        Assert.Contains("&lt;/script&gt;", hostile, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WriteAsync_Report_AllowsOnlyItsOwnScriptAndNoExternalResources()
    {
        var page = await PageOf(RichReport.Make(20));

        var script = OwnScript().Match(page).Groups["script"].Value;
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(script)));
        Assert.Contains($"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-{hash}'; img-src data:", page, StringComparison.Ordinal);
        Assert.DoesNotMatch(Outside(), page);
        Assert.Contains("Copyright (c) 2022 Leon Sorokin", script, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WriteAsync_Report_HasTablesWithoutJavaScript()
    {
        var page = await PageOf(SampleReport.Make());

        Assert.Contains("<span class=\"verdict\">", page, StringComparison.Ordinal);
        Assert.Contains("The target was too slow: 15 of 500 arrivals", page, StringComparison.Ordinal);
        Assert.Contains("checkout/pay errors &lt; 0.5%", page, StringComparison.Ordinal);
        Assert.Contains("TimeoutException", page, StringComparison.Ordinal);
        Assert.Contains("<b>1</b> × HttpRequestException.ConnectionError", page, StringComparison.Ordinal);
        Assert.Contains("first byte p50", page, StringComparison.Ordinal);
        Assert.Contains("host3", page, StringComparison.Ordinal);
        Assert.Contains("&quot;hits&quot;: 12", page, StringComparison.Ordinal);
        Assert.Contains("Acme.Tests", page, StringComparison.Ordinal);
        foreach (var scenario in SampleReport.Make().Scenarios)
        {
            Assert.All(scenario.Measured.Steps, step => Assert.Contains($"<th scope=\"row\">{step.Name}</th>", page, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task WriteAsync_LoadNeverBegan_ShowsReasonAndNoCharts()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        var page = await PageOf(run.Complete(0, ending => ending with { Started = false, Aborted = new("Only 1 of 3 drones joined.") }));

        Assert.Contains("Only 1 of 3 drones joined.", page, StringComparison.Ordinal);
        Assert.DoesNotContain("chart-latency\"", page, StringComparison.Ordinal);
        Assert.DoesNotContain("id=\"block-", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pay p99<250ms", "<", "limit 250 ms")]
    [InlineData("pay p99 < 250ms", "<", "limit 250 ms")]
    [InlineData("pay p99>=1ms", ">=", "minimum 1 ms")]
    [InlineData("pay p99 != 1ms", "!=", "must not be 1 ms")]
    public async Task WriteAsync_Threshold_ShowsHowItsValueIsLimited(string text, string comparison, string limit)
    {
        var threshold = Thresholds.That(text, Thresholds.Percentile(99), comparison, comparison == "<" ? 250 : 1);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = [threshold] });
        run.Drones[0].Iterate(100);

        Assert.Contains($"</b> <span>{limit}</span></p>", await PageOf(run.Finish(1)), StringComparison.Ordinal);
    }

    private static async Task<string> PageOf(RunReport report)
    {
        using var stream = new MemoryStream();
        await ReportPage.WriteAsync(report, stream, TestContext.Current.CancellationToken);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    [GeneratedRegex("<script")]
    private static partial Regex Scripts();

    [GeneratedRegex("<script>(?<script>.*?)</script>\n", RegexOptions.Singleline)]
    private static partial Regex OwnScript();

    [GeneratedRegex("""\b(src|href|action)="(?!#|data:)""")]
    private static partial Regex Outside();
}
