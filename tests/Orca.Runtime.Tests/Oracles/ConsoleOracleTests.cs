using System.Text.RegularExpressions;
using Orca.Outputs.Console;
using Orca.Results;
using Orca.Results.Text;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Whatever the outcome of a generated run, its summary has a short headline, and says each sentence and error once.</summary>
public sealed class ConsoleOracleTests
{
    // No cell is cut, and no sentence wraps.
    private const int Width = 10_000;

    [Fact]
    [Trait("Duration", "Slow")]
    public void Write_GeneratedRuns_SaysEachThingOnce()
    {
        // The first 30 seeds have each outcome that is asserted below. In seed 144, the tests of two scenarios throw.
        // In seed 229, two tables have the same note.
        var first = Seeds.First(1);
        var seeds = Enumerable.Range(first, Seeds.Count(few: 30, many: 300)).Union(Enumerable.Range(1, 30)).Union([144, 229]);
        var reports = seeds.Select(seed => (Seed: seed, Report: new OracleRun(OracleTests.Draw(seed)).Run())).ToList();

        var faults = reports.SelectMany(run => FindFaults(run.Report).Take(1).Select(fault => $"Seed {run.Seed}: {fault}")).ToList();

        Assert.True(faults.Count == 0, string.Join("\n\n", faults.Prepend(Seeds.HowToRepeat(first))));
        Faults.None(reports.Select(run => SummaryLaws.FindFault(run.Report)).OfType<string>());
        Faults.None(reports.Select(run => run.Report.Sentence.Text).Where(text => Headline.Of(text).EndsWith('…')));
        Assert.Contains(reports, run => run.Report.Verdict == Verdict.Passed);
        Assert.Contains(reports, run => run.Report.Sentence.Request is not null);
        Assert.Contains(reports, run => run.Report is { Sentence: { Code: "iterations-failed", Request: null } });
    }

    private static IEnumerable<string> FindFaults(RunReport report)
    {
        var summary = string.Join('\n', new ConsoleSummary(report, new(false), Width).Write(quiet: false));

        // The rows of tables have wide gaps.
        var sentences = summary.Split('\n').Select(line => line.Trim(' ', '·', '!'))
            .Where(line => !line.Contains("  ", StringComparison.Ordinal))
            .SelectMany(line => Regex.Split(line, @"(?<=\.) (?=[A-Z'\d])")).Where(text => text.EndsWith('.'));
        var messages = report.Scenarios.Select(scenario => scenario.Measured)
            .SelectMany(work => work.Errors.Concat(work.Steps.SelectMany(step => step.Errors)))
            .Select(error => error.Sample?.Split('\n')[0].TrimEnd('.')).OfType<string>();
        string[] required = [Headline.Of(report.Sentence.Text), report.Verdict.ToString().ToUpperInvariant(), .. sentences];

        return required.Where(text => Count(text) != 1).Concat(messages.Where(text => Count(text) > Math.Max(1, CountScenarios(text))))
            .Select(text => $"{Count(text)} times '{text}' in:{summary}");

        // Scenarios that fail with the same message each have a reason, with their own count and line.
        int CountScenarios(string text) =>
            report.Reasons.Where(reason => reason.Text.Contains(text, StringComparison.Ordinal)).DistinctBy(one => one.Scenario).Count();

        int Count(string text) => Regex.Count(summary, $@"(?<!\w){Regex.Escape(text)}(?!\w)");
    }
}
