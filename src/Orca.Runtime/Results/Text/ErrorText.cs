using System.Text.RegularExpressions;
using Orca.Measurement;

namespace Orca.Results.Text;

/// <summary>Finds the errors that a text already reports, so that the console shows each of them once.</summary>
internal static partial class ErrorText
{
    /// <summary>Returns the message of an error's sample on one line, without its period and the line of the test.</summary>
    public static string GetMessage(string? sample)
    {
        sample ??= "";
        var place = sample.LastIndexOf("\nat ", StringComparison.Ordinal);
        return Shorten(place < 0 ? sample : sample[..place]);
    }

    /// <summary>Whether a text has the message of an error's sample.</summary>
    public static bool Quotes(string text, string? sample) =>
        GetMessage(sample) is [_, ..] message && Shorten(text).Contains(message, StringComparison.Ordinal);

    /// <summary>Whether the sentence of a run names the most frequent failure of requests.</summary>
    public static bool NamesRequests(RunReport report) =>
        report.Sentence.Request is not null || report.Remarks.Any(remark => remark.Code == "requests-failed");

    /// <summary>Whether the sentence of a run, its failed request, or a further reason reports an error of iterations or steps.</summary>
    public static bool IsExplained(RunReport report, ErrorStatistics error)
    {
        var sentence = report.Sentence;
        string[] texts = [$"{sentence}", sentence.Request?.Text ?? "", .. report.FurtherReasons.Select(reason => reason.Text)];
        if (!HttpMeasurement.IsOfRequest(error.Kind))
        {
            return texts.Any(text => Quotes(text, error.Sample is null ? $"with {error.Kind}" : $"{error.Kind}: {error.Sample}"));
        }

        var named = sentence.Request?.Status is { } shown ? $"{shown}" : null;
        named ??= NamesRequests(report) ? RequestText.Failures(report).FirstOrDefault().Error?.Kind : null;
        var status = Status().Match(error.Sample ?? "").Groups[1].Value;
        var isNamed = named is not null && (error.Kind == named || error.Kind == HttpMeasurement.StatusPrefix + named || status == named);
        return isNamed || texts.Any(text => Quotes(text, error.Sample));
    }

    private static string Shorten(string text) => string.Join(' ', Column.Wrap(text, int.MaxValue)).TrimEnd('.');

    // A report has only the text of a sample, such as "Response status code does not indicate success: 400 (Bad Request)."
    [GeneratedRegex(": ([1-9][0-9]{2})")]
    private static partial Regex Status();
}
