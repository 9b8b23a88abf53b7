using System.Globalization;
using System.Text;
using System.Xml;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Files;

/// <summary>Writes <c>junit.xml</c>: one test case for each threshold, and one for the run as a whole, which fails for any other reason.</summary>
internal static class JUnitFile
{
    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    public static async Task WriteAsync(RunReport report, Stream target, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        var suite = Token(report.Name.Length > 0 ? report.Name : report.RunId);
        var seconds = report.RunTime.TotalSeconds.ToString("0.###", Plain);
        var hasFailed = report.Verdict != Verdict.Passed;
        var isError = report.Verdict is Verdict.Invalid or Verdict.Aborted;
        var judged = report.StartTime is null ? [] : report.Thresholds;
        var failures = judged.Count(threshold => !threshold.Passed && !threshold.Undecided) + (hasFailed && !isError ? 1 : 0);
        await using var xml = XmlWriter.Create(target, new() { Indent = true, Async = true, Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), NewLineChars = "\n" });
        await xml.WriteStartDocumentAsync();
        await StartAsync(xml, "testsuites");
        await StartAsync(
            xml,
            "testsuite",
            ("package", "orca"),
            ("id", "0"),
            ("name", suite),
            ("timestamp", (report.StartTime ?? report.EndTime).UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss", Plain)),
            ("hostname", Token(report.Drones.FirstOrDefault()?.Host ?? "localhost")),
            ("tests", (report.Thresholds.Length + 1).ToString(Plain)),
            ("failures", failures.ToString(Plain)),
            ("errors", (judged.Count(threshold => threshold.Undecided) + (isError ? 1 : 0)).ToString(Plain)),
            ("skipped", (report.Thresholds.Length - judged.Length).ToString(Plain)),
            ("time", seconds));
        await StartAsync(xml, "properties");
        foreach (var (name, value) in (IEnumerable<(string, string)>)
            [("run", report.RunId), ("verdict", VerdictText(report.Verdict)), .. report.Tags.Select(tag => ($"tag.{tag.Key}", tag.Value))])
        {
            await StartAsync(xml, "property", ("name", Token(name)), ("value", Clean(value)));
            await xml.WriteEndElementAsync();
        }

        await xml.WriteEndElementAsync();
        await StartAsync(xml, "testcase", ("name", "the run as a whole"), ("classname", suite), ("time", seconds));
        if (hasFailed)
        {
            var request = report.Sentence.Request;
            var message = string.Join(' ', DiagnosisText.Headlines(report));
            await StartAsync(xml, isError ? "error" : "failure", ("message", Clean(message)), ("type", VerdictText(report.Verdict)));

            // GitLab shows only the text, not the message.
            await xml.WriteStringAsync(Clean(string.Join('\n', [
                .. DiagnosisText.Headlines(report),
                .. request is null ? (string[])[] : [request.Text],
                .. report.FurtherReasons.Select(reason => $"{reason.Text} {reason.Advice}".TrimEnd())])));
            await xml.WriteEndElementAsync();
        }

        await xml.WriteEndElementAsync();
        foreach (var threshold in report.Thresholds)
        {
            // GitLab adds up the times of the cases.
            await StartAsync(xml, "testcase", ("name", Token(threshold.Text)), ("classname", $"{suite}.thresholds"), ("time", "0"));
            if (judged.IsEmpty)
            {
                await xml.WriteElementStringAsync(null, "skipped", null, "");
            }
            else if (!threshold.Passed)
            {
                await StartAsync(xml, threshold.Undecided ? "error" : "failure", ("message", Clean(threshold.Reason ?? "The threshold failed.")), ("type", "threshold"));
                await xml.WriteStringAsync(Clean(Details(threshold)));
                await xml.WriteEndElementAsync();
            }

            await xml.WriteEndElementAsync();
        }

        await xml.WriteElementStringAsync(null, "system-out", null, Clean(string.Join('\n', [
            .. DiagnosisText.Headlines(report),
            .. LocationTables.Lines(report),
            .. RequestText.Failures(report).Select(failure => $"{Figures.Count(failure.Error.Count)} × {failure.Error.Kind}: {failure.Where}")])));
        await xml.WriteElementStringAsync(null, "system-err", null, "");
        await xml.WriteEndElementAsync();
        await xml.WriteEndElementAsync();
        await xml.WriteEndDocumentAsync();
    }

    private static string Details(ThresholdResult threshold)
    {
        var value = threshold.Value is null ? "nothing" : Figures.Value(threshold);
        var first = threshold.FirstFailedAt is { } at ? $" It first failed {Figures.Clock(at)} into the run." : "";
        return $"{threshold.Text}: measured {value}, limit {Figures.Limit(threshold)}. {threshold.Reason}{first}";
    }

    private static string VerdictText(Verdict verdict) => verdict.ToString().ToLowerInvariant();

    private static async Task StartAsync(XmlWriter xml, string name, params (string Name, string Value)[] attributes)
    {
        await xml.WriteStartElementAsync(null, name, null);
        foreach (var (attribute, value) in attributes)
        {
            await xml.WriteAttributeStringAsync(null, attribute, null, value);
        }
    }

    /// <summary>Converts text to an XML token, which has no line breaks or repeated spaces, and is never empty.</summary>
    private static string Token(string text) => string.Join(' ', Clean(text).Split((char[])[' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)) is { Length: > 0 } token ? token : "–";

    /// <summary>Replaces characters that XML doesn't allow.</summary>
    private static string Clean(string text)
    {
        var clean = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            if (i + 1 < text.Length && XmlConvert.IsXmlSurrogatePair(text[i + 1], text[i]))
            {
                clean.Append(text, i++, 2);
            }
            else
            {
                clean.Append(XmlConvert.IsXmlChar(text[i]) ? text[i] : '\uFFFD');
            }
        }

        return clean.ToString();
    }
}
