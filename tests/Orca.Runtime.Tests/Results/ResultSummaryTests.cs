using System.Text.Json.Nodes;
using Orca.Analysis.Experiments;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

public sealed class ResultSummaryTests
{
    private const string TwentyWords = "GET /a failed with an error that has a very long message from the target in each of its runs";

    [Theory]
    [InlineData("It passed at 1.5/s. The closest was p99.", "It passed at 1.5/s.", "The closest was p99.")]
    [InlineData("p99 was 2 s. It must be less than 1 s. So.", "p99 was 2 s. It must be less than 1 s.", "So.")]
    [InlineData("Step '1. Log in' didn't end. It's stuck.", "Step '1. Log in' didn't end.", "It's stuck.")]
    [InlineData($"{TwentyWords}: all 20 of its iterations failed.", $"{TwentyWords}.", "All 20 of its iterations failed.")]
    [InlineData($"{TwentyWords}: shop lost 20 of its iterations.", $"{TwentyWords}.", "shop lost 20 of its iterations.")]
    public void Split_Text_MovesWholeSentencesOrClausesOut(string text, string headline, string details) =>
        Assert.Equal((headline, details), Headline.Split(text));

    [Fact]
    public void Of_AnyText_HasAShortHeadlineAndLosesNoWord() => Seeds.Each(1, 1_000, seed =>
    {
        var random = new Random(seed);
        string[] ends = [" ", " ", " ", " ", " ", " ", ": ", ", so ", " '", "' ", " (", ") ", "\"", "\n", seed % 3 == 0 ? ". " : "/"];
        var text = string.Concat(Enumerable.Range(0, random.Next(1, 120)).Select(word => $"w{word}{Fuzz.OneOf(random, ends)}"));

        Assert.Null(SummaryLaws.FindFault(ResultSummary.Of(text, []), [text]));
    });

    [Fact]
    [Trait("Duration", "Slow")]
    public void Of_StoredResultsOfAllReleases_HaveAShortHeadlineAndLoseNoWord()
    {
        var reports = Read("report.json").Select(json => Workshop.Good(RunReportJson.Read(json))).ToList();
        var sentences = Read("comparison.json", "capacity.json", "leaks.json").Select(json => (string)JsonNode.Parse(json)!["sentence"]!);

        Assert.NotEmpty(reports);
        Assert.All(reports, report => Assert.Null(SummaryLaws.FindFault(report)));
        Assert.All(sentences, text => Assert.Null(SummaryLaws.FindFault(ResultSummary.Of(text, []), [text])));

        static IEnumerable<string> Read(params string[] names) =>
            from name in names
            from file in Directory.GetFiles(Repository.PathOf("tests", "Stored"), name, SearchOption.AllDirectories)
            select File.ReadAllText(file);
    }

    [Fact]
    public void Outputs_FailedRun_HaveOneOrder()
    {
        const string Warning = "The machine was saturated.";
        var report = SampleReport.Make() with
        {
            Sentence = new("It broke.") { Effect = $"{Warning} So it failed.", Advice = "Repair it." },
            Remarks = [new() { Verdict = Verdict.Passed, Text = Warning }],
            Notes = ["Routine."],
        };
        var page = new Markup();
        ReportPage.WriteParts(report, page, PageExtras.None);

        Assert.All(
            [page.ToString(), SummaryFile.Write(report), string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(false))],
            output => Assert.Matches($"(?s)It broke.*So it failed.*(<li>|! |⚠️ ){Warning}.*checkout/refund.*Repair it.*Routine", output));
    }

    [Theory]
    [InlineData("New: SELECT a_b FROM t, 20 times, in A.B (A.cs:1).", "New: `SELECT a_b FROM t`, 20 times, in `A.B (A.cs:1)`.")]
    [InlineData("Add --threshold \"p95 < 1s\" --once.", "Add `--threshold \"p95 < 1s\" --once`.")]
    [InlineData("It ran: SELECT `a` <b>. A_b.", @"It ran: `` SELECT `a` <b> ``. A\_b.")]
    [InlineData("DELETE /orders failed.", "DELETE /orders failed.")]
    public void WriteSentence_SqlOptionsAndMethods_AreCode(string text, string markdown) =>
        Assert.Equal(markdown, MarkdownTable.WriteSentence(text));

    [Fact]
    public void Compare_RandomEdits_MarksExactlyTheEditedWords() => Seeds.Each(1, 300, seed =>
    {
        var random = new Random(seed);
        var words = Enumerable.Range(0, random.Next(30)).Select(index => $"{Fuzz.OneOf(random, "both", "old", "new")}{index}").ToList();

        var (old, now) = WordDiff.Compare(Join("bo"), Join("bn"));

        Assert.Equal((Join("bo"), Join("o")), Read(old));
        Assert.Equal((Join("bn"), Join("n")), Read(now));

        string Join(string initials) => string.Join(' ', words.Where(word => initials.Contains(word[0], StringComparison.Ordinal)));

        static (string, string) Read(List<DiffPart> parts) =>
            (string.Concat(parts.Select(part => part.Text)), string.Join(' ', from part in parts where part.IsChanged select part.Text));
    });
}
