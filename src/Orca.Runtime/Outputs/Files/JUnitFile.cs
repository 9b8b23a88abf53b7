using System.Globalization;
using System.Text;
using System.Xml;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Text;

namespace Orca.Outputs.Files;

/// <summary>Writes <c>junit.xml</c>: one test case for each threshold, and one for the run as a whole, which fails for any other reason.</summary>
internal static class JUnitFile
{
    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    public static Task WriteAsync(RunReport report, Stream target, CancellationToken ct)
    {
        var (headlines, request) = (DiagnosisText.Headlines(report).ToList(), report.Sentence.Request);
        var whole = new JUnitCase("the run as a whole")
        {
            Time = report.RunTime,
            Result = report.Verdict switch { Verdict.Passed => null, Verdict.Failed => JUnitCase.Failure, _ => JUnitCase.Error },
            Type = VerdictText(report.Verdict),
            Message = string.Join(' ', headlines),
            Lines =
            [
                .. headlines,
                .. request is null ? (string[])[] : [request.Text],
                .. report.FurtherReasons.Select(reason => $"{reason.Text} {reason.Advice}".TrimEnd()),
            ],
        };
        var suite = new JUnitSuite(report.Name.Length > 0 ? report.Name : report.RunId, report.StartTime ?? report.EndTime)
        {
            Host = report.Drones.FirstOrDefault()?.Host,
            Properties =
            [
                ("run", report.RunId),
                ("verdict", VerdictText(report.Verdict)),
                .. report.Tags.Select(tag => ($"tag.{tag.Key}", tag.Value)),
            ],
            Cases = [whole, .. report.Thresholds.Select(threshold => ToCase(threshold, hasBegun: report.StartTime is not null))],
            Output =
            [
                .. headlines,
                .. LocationTables.Lines(report),
                .. CountText.Lines(report),
                .. RequestText.Failures(report)
                    .Select(failure => $"{Figures.Count(failure.Error.Count)} × {failure.Error.Kind}: {failure.Where}"),
            ],
        };
        return WriteAsync(suite, target, ct);
    }

    public static async Task WriteAsync(JUnitSuite suite, Stream target, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        await using var xml = XmlWriter.Create(target, new() { Indent = true, Async = true, Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), NewLineChars = "\n" });
        await xml.WriteStartDocumentAsync();
        await StartAsync(xml, "testsuites");
        await StartAsync(
            xml,
            "testsuite",
            ("package", "orca"),
            ("id", "0"),
            ("name", Token(suite.Name)),
            ("timestamp", suite.Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss", Plain)),
            ("hostname", Token(suite.Host ?? "localhost")),
            ("tests", suite.Cases.Count.ToString(Plain)),
            ("failures", Count(JUnitCase.Failure)),
            ("errors", Count(JUnitCase.Error)),
            ("skipped", Count(JUnitCase.Skipped)),
            ("time", Seconds(suite.Cases[0].Time)));
        await StartAsync(xml, "properties");
        foreach (var (name, value) in suite.Properties)
        {
            await StartAsync(xml, "property", ("name", Token(name)), ("value", Clean(value)));
            await xml.WriteEndElementAsync();
        }

        await xml.WriteEndElementAsync();
        foreach (var test in suite.Cases)
        {
            await WriteCaseAsync(xml, Token(suite.Name), test);
        }

        await xml.WriteElementStringAsync(null, "system-out", null, Clean(string.Join('\n', suite.Output)));
        await xml.WriteElementStringAsync(null, "system-err", null, "");
        await xml.WriteEndElementAsync();
        await xml.WriteEndElementAsync();
        await xml.WriteEndDocumentAsync();

        string Count(string result) => suite.Cases.Count(test => test.Result == result).ToString(Plain);
    }

    private static async Task WriteCaseAsync(XmlWriter xml, string suite, JUnitCase test)
    {
        var group = test.Group is null ? suite : $"{suite}.{test.Group}";
        await StartAsync(xml, "testcase", ("name", Token(test.Name)), ("classname", group), ("time", Seconds(test.Time)));
        if (test.Result == JUnitCase.Skipped)
        {
            await xml.WriteElementStringAsync(null, test.Result, null, "");
        }
        else if (test.Result is not null)
        {
            await StartAsync(xml, test.Result, ("message", Clean(test.Message)), ("type", test.Type));
            await xml.WriteStringAsync(Clean(string.Join('\n', test.Lines)));
            await xml.WriteEndElementAsync();
        }

        await xml.WriteEndElementAsync();
    }

    private static JUnitCase ToCase(ThresholdResult threshold, bool hasBegun) => new(threshold.Text)
    {
        Group = "thresholds",
        Result = threshold switch
        {
            _ when !hasBegun => JUnitCase.Skipped,
            { Passed: true } => null,
            { Undecided: true } => JUnitCase.Error,
            _ => JUnitCase.Failure,
        },
        Type = "threshold",
        Message = threshold.Reason ?? "The threshold failed.",
        Lines = [.. threshold.Rows.Select(Details)],
    };

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.###", Plain);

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

/// <summary>The content of a <c>junit.xml</c>.</summary>
internal sealed record JUnitSuite(string Name, DateTimeOffset Time)
{
    public string? Host { get; init; }

    public IReadOnlyList<(string Name, string Value)> Properties { get; init; } = [];

    /// <summary>Gets the test cases. The first is about the whole.</summary>
    public required IReadOnlyList<JUnitCase> Cases { get; init; }

    public IReadOnlyList<string> Output { get; init; } = [];
}

internal sealed record JUnitCase(string Name)
{
    public const string Failure = "failure", Error = "error", Skipped = "skipped";

    public string? Group { get; init; }

    /// <summary>Gets the time. Only the case of the whole has one, because GitLab adds them up.</summary>
    public TimeSpan Time { get; init; }

    /// <summary>Gets the element of the result, or null if the case passed.</summary>
    public string? Result { get; init; }

    public string Type { get; init; } = "";

    public string Message { get; init; } = "";

    /// <summary>Gets the text of a failure. GitLab shows only this, not the message.</summary>
    public IReadOnlyList<string> Lines { get; init; } = [];
}
