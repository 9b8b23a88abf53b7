using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Outputs.Sinks;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Findings;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results.Diagnosing;

public sealed class DiagnosisOutputTests
{
    private static readonly DiagnosisFinding Cause =
        new() { Kind = "lock", Text = "The lock was contended", StartsWithName = false, Evidence = ["127 waited", "<b>"] };

    private static readonly RunReport Failed = Run();

    [Fact]
    public async Task Outputs_WithAPattern_ShowItAfterTheFirstSentence()
    {
        foreach (var output in await WriteAllAsync(Failed))
        {
            Assert.Matches(@"(?s)It must be less than 500.*?of GET /pay took about 80", output);
            Assert.Matches(@"(?s)It must be less than 500.*?Look at step", output);
        }
    }

    [Fact]
    public async Task StoreAsync_SinkAddsACause_ItLeadsAndNoStepIsBlamed()
    {
        await using var sinks = new RunSinks([new CauseSink()], new FakeTimeProvider());

        var (report, _) = await sinks.StoreAsync(Failed, TestContext.Current.CancellationToken);

        Assert.Equal((Failed.Verdict, Failed.ExitCode), (report.Verdict, report.ExitCode));
        Assert.DoesNotContain("Look at step", RunReportJson.Write(report), StringComparison.Ordinal);
        var outputs = await WriteAllAsync(report);
        Assert.All(outputs[..^1], output => Assert.Contains("Cause: the lock was contended 127", output, StringComparison.Ordinal));
        Assert.DoesNotContain("<li><b>", outputs[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Outputs_TwoCauses_ShowBothAtTheirHead()
    {
        var report = Failed with { Diagnosis = new() { Causes = [Cause, Cause with { Kind = "gc", Text = "Garbage paused it" }] } };

        var outputs = await WriteAllAsync(report);

        Assert.All(outputs[..^1], output => Assert.Matches("(?s)Cause: the lock was.{0,80}Also: garbage paused it", output));
        var parts = Regex.Matches(outputs[^1], "<h1>|lock was contended|127 waited|arbage paused it|<section [^>]*id=\"time\"");
        Assert.Matches(
            "^<h1>,lock was contended,arbage paused it,lock was contended,127 waited,arbage paused it,127 waited,<section",
            string.Join(',', parts));
    }

    [Theory]
    [InlineData("check-log", "database-pool", "fix-cause")]
    [InlineData("check-log-or-allow-stuck", "lock", "fix-cause")]
    [InlineData("speed-up-or-raise-timeout", "database-pool", "fix-cause")]
    [InlineData("check-login", "lock", "check-login")]
    [InlineData("check-log", "machine", "check-log")]
    public void Advice_RequestsFail_PointsToACauseInTheService(string advice, string kind, string expected)
    {
        var report = Ranking.YieldToDiagnosis(Failed with
        {
            Sentence = Failed.Sentence with { AdviceCode = advice },
            Reasons = [Failed.Reasons[0] with { AdviceCode = advice }],
            Diagnosis = new() { Causes = [Cause with { Kind = kind }] },
        });

        Assert.Equal(expected, report.Sentence.AdviceCode);
        Assert.Equal(expected, report.Reasons[0].AdviceCode);
    }

    [Fact]
    public async Task Page_CauseBehindASaturatedMachine_HasItsLineDirectlyBelowTheHeadline()
    {
        var query = Cause with { Kind = "slow-query", Text = "That is in Orders.Load (Orders.cs:7)." };
        var report = Failed with
        {
            Sentence = Failed.Sentence with { Effect = "The machine was saturated." },
            Remarks = [new() { Verdict = Verdict.Passed, Text = "The machine was saturated." }],
            Diagnosis = new() { Causes = [Cause with { Kind = "machine" }, query] },
        };

        var page = (await WriteAllAsync(report))[^1];

        Assert.Matches(@"</h1>\s*<p class=""cause""><b>Cause:</b> That is in <code>Orders.Load \(Orders.cs:7\)</code>", page);
    }

    [Fact]
    public async Task Page_IterationsThatNeverFinished_AddUpToAll()
    {
        var report = Failed with { Totals = Failed.Totals with { Finished = 140, Interrupted = 320, Dropped = 40, Missed = 0 } };

        Assert.Contains("320 more interrupted and 40 never started, of 500 in all", (await WriteAllAsync(report))[^1]);
    }

    [Theory]
    [InlineData("https://jaeger.example/1", true)]
    [InlineData("javascript:alert(1)", false)]
    public async Task Page_StoredTraceLink_IsALinkOnlyForTheWeb(string link, bool isLink)
    {
        var json = JsonNode.Parse(RunReportJson.Write(Failed))!;
        json["scenarios"]![0]!["measured"]!["endpoints"]![1]!["slowest"]![0]!["traceLink"] = link;
        Assert.True(RunReportJson.Read(json.ToJsonString()).TryGet(out var stored, out _));

        Assert.Equal(isLink, (await WriteAllAsync(stored))[^1].Contains($"href=\"{link}\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Outputs_WatchedWithoutACause_SayWhyAndNameTheGaps()
    {
        Diagnosis diagnosis = new() { Note = "Orca found no cause", Gaps = ["Shop exited"], Unseen = ["No query"], Traces = new(9, 8) };

        var outputs = await WriteAllAsync(Failed with { Diagnosis = diagnosis });

        Assert.All([outputs[0], outputs[1], outputs[3]],
            output => Assert.Matches("(?s)Orca found no cause.*Shop exited.*No query", output));
        Assert.Contains("8 of 9 arrived", outputs[3], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Page_TextsAndTimesOfATarget_StayTextAndInsideTheirBars()
    {
        const string Hostile = "\"><x-target>";
        var second = TimeSpan.FromSeconds(1);
        TimeSplit split = new() { TraceId = Hostile, OwnCode = second, Database = 3 * second };
        WaterfallSpan span = new() { Name = Hostile, Service = Hostile, Depth = 99, Start = second, Time = 9 * second };
        Diagnosis diagnosis = new()
        {
            Watched = [Hostile],
            RuledOut = [Hostile],
            Unseen = [Hostile],
            Gaps = [Hostile],
            Traces = new(1, 1),
            Endpoints = [new(Hostile, split with { OwnCode = default, Database = default }, split)],
            Slowest = new() { TraceId = Hostile, Endpoint = Hostile, Time = 4 * second, Spans = [span] },
        };

        var page = (await WriteAllAsync(Failed with { Diagnosis = diagnosis }))[^1];

        Assert.DoesNotContain("<x-target", page, StringComparison.Ordinal);
        Assert.Matches(@"in-own"" style=""flex:25""></i>\s*<i class=""in-database"" style=""flex:75""", page);
        Assert.Contains("left:25%;width:75%", page, StringComparison.Ordinal);
    }

    private static RunReport Run()
    {
        var steps = ((string[])["list", "pay"]).Select(name => new InStep(name) { Parts = [new Get($"/{name}", Handling.Ensure)] });
        var script = new Script("shop", [new RateStage(20, 20, TimeSpan.FromSeconds(8))], [.. steps]);
        var target = new TargetKind { OutlierEvery = 20, Outlier = 0.8, SlowPath = "/pay" };
        var run = new OracleRun(new([script], target) { Limits = [new("shop", null, "p99", "< 500ms")] });
        return run.Run(run.Plan with { Traces = new() });
    }

    private static async Task<string[]> WriteAllAsync(RunReport report)
    {
        using MemoryStream junit = new(), page = new();
        await JUnitFile.WriteAsync(report, junit, TestContext.Current.CancellationToken);
        await ReportPage.WriteAsync(report, page, TestContext.Current.CancellationToken);
        var console = string.Join('\n', new ConsoleSummary(report, new(false), 500).Write(quiet: true));
        return [console, SummaryFile.Write(report), Encoding.UTF8.GetString(junit.ToArray()), Encoding.UTF8.GetString(page.ToArray())];
    }

    private sealed class CauseSink : IRunSink
    {
        public string Name => "causes";

        public ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct) =>
            new(report with { Diagnosis = report.Diagnosis! with { Causes = [Cause] } });
    }
}
