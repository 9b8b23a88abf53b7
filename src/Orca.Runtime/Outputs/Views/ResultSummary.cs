using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>
/// The texts of any result, in the order of all outputs: the headline, its causes and details, the warnings, and, after the table of
/// what failed, the advice and the notes.
/// </summary>
internal sealed partial record ResultSummary(string Headline, string Details)
{
    /// <summary>Gets what a diagnosis has found.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>Gets what weakens the headline, and what else failed.</summary>
    public IReadOnlyList<ResultWarning> Warnings { get; init; } = [];

    public string? Advice { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Splits a text into a headline and details. Warnings that it contains move to their list.</summary>
    public static ResultSummary Of(string text, IReadOnlyList<string> warnings)
    {
        var (headline, details) = Results.Text.Headline.Split(text);
        return new(headline, Remove(details, warnings)) { Warnings = [.. warnings.Select(warning => new ResultWarning(warning, []))] };
    }

    /// <summary>Summarizes a run, and says each sentence once. It needs only what the reports of all releases store.</summary>
    public static ResultSummary Of(RunReport report)
    {
        var (sentence, diagnosis) = (report.Sentence, report.Diagnosis);
        var effect = sentence.Effect ?? "";
        VerdictReason[] warnings =
        [
            .. report.FurtherReasons,
            .. from remark in report.Remarks
               where remark.Code != "queue-summary" && IsInEffect(remark.Text)
               select IsInEffect(remark.Advice) ? remark : remark with { Advice = null },
        ];
        var moved = warnings.SelectMany(warning => (string?[])[$"Also, {warning.Text}", warning.Text, warning.Advice]);
        HashSet<string> said = [.. SentenceEnd().Split(sentence.Text), .. SentenceEnd().Split(sentence.Advice ?? "")];
        var (headline, details) = Results.Text.Headline.Split(sentence.Text);
        return new(headline, $"{details} {KeepNew(Remove(effect, moved))}".Trim())
        {
            Causes = KeepAllNew([.. DiagnosisText.Leads(diagnosis), diagnosis?.Note ?? ""]),
            Warnings =
            [
                .. warnings.Select(warning => new ResultWarning(KeepNew($"{warning.Text} {warning.Advice}"), warning.Windows))
                    .Where(warning => warning.Text.Length > 0),
                .. KeepAllNew(diagnosis?.Gaps ?? []).Select(gap => new ResultWarning(gap, [])),
            ],
            Advice = sentence.Advice,
            Notes = KeepAllNew([.. report.Notes, .. DiagnosisText.Remarks(report)]),
        };

        bool IsInEffect(string? text) => text is [_, ..] && effect.Contains(text, StringComparison.Ordinal);

        string KeepNew(string text) => string.Join(' ', SentenceEnd().Split(text.Trim()).Where(said.Add));

        string[] KeepAllNew(IEnumerable<string> texts) => [.. texts.Select(KeepNew).Where(text => text.Length > 0)];
    }

    /// <summary>Removes whole sentences from a text.</summary>
    public static string Remove(string text, IEnumerable<string?> parts) => parts.OfType<string>().OrderByDescending(part => part.Length)
        .Aggregate($". {text} ", (left, part) => left.Replace($". {part} ", ". ", StringComparison.Ordinal))[1..].Trim();

    [GeneratedRegex(@"(?<=\.) +")]
    private static partial Regex SentenceEnd();
}

/// <summary>A warning, with the periods of the run that it is about.</summary>
internal sealed record ResultWarning(string Text, ImmutableArray<RunWindow> Windows)
{
    public string TextWithWindows => Windows.IsEmpty ? Text : $"{Text} ({Figures.Windows(Windows)})";
}
