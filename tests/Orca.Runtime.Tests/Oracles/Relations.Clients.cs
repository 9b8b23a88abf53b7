using System.Text.Json.Nodes;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Law 28: which client sent a request changes nothing.</summary>
internal static partial class Relations
{
    // A client of its own has its own connections, and words its own exceptions.
    private static readonly string[] OfTheClient = ["connections", "sample", "example"];

    /// <summary>Runs a case with the other kinds of client, and returns the first difference that each makes.</summary>
    public static IEnumerable<Violation> OtherClients(OracleRun done, RunReport report)
    {
        // Orca doesn't know the timeout of another client. If that ends a forgotten request as its user stops, it looks like the stop.
        // And in the last tenth of a timeout that it knows, it takes the stop for that timeout.
        var run = done.Case;
        var timesOutAtStop = run.Scripts.Select(script => new Reference(run, script, done.Visits)).Any(
            reference => reference.Deeds.Exists(deed => deed.Act is Get { Handling: Handling.Forget }
                && (reference.TimesOutAtStop(deed) || (deed.IsCut && deed.Time >= 0.9 * run.Timeout))));
        var reports = ScriptedClient.Kinds.Where(kind => kind != ClientKind.Own || !timesOutAtStop)
            .Select(kind => (Kind: kind, Report: kind == run.Client ? report : new OracleRun(run with { Client = kind }).Run())).ToList();
        return reports.Skip(1).Select(other => Compare(reports[0].Report, other.Report, other.Kind)).OfType<Violation>();
    }

    private static Violation? Compare(RunReport usual, RunReport other, ClientKind kind)
    {
        if (usual.Verdict != other.Verdict)
        {
            return new(28, $"The client {kind} turns {usual.Verdict} into {other.Verdict}",
                $"With user.Http: {usual.Sentence} With it: {other.Sentence}");
        }

        return FindDifferences("", ListFigures(usual), ListFigures(other)).FirstOrDefault() is ({ } path, var detail)
            ? new(28, $"The client {kind} changes {path.TrimStart('.')}", detail)
            : null;
    }

    private static JsonObject ListFigures(RunReport report)
    {
        // The slowest requests have the name of loopback that they were sent to.
        var text = RunReportJson.Write(report with { Intervals = [] });
        var json = JsonNode.Parse(text.Replace("\"http://localhost:5000/", "\"/", StringComparison.Ordinal))!;
        return new()
        {
            ["scenarios"] = json["scenarios"]!.DeepClone(),
            ["thresholds"] = List(report.Thresholds.Select(result => $"{result.Text}: {result.Passed} {result.Undecided} {result.Value}")),
            ["reasons"] = string.Join(", ", report.Reasons.Select(reason => reason.Code)),
            ["remarks"] = string.Join(", ", report.Remarks.Select(remark => remark.Code)),
            ["runTime"] = $"{report.RunTime}",
        };

        static JsonArray List(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)text)];
    }

    private static IEnumerable<(string Path, string Detail)> FindDifferences(string path, JsonNode? usual, JsonNode? other) =>
        (usual, other) switch
        {
            _ when JsonNode.DeepEquals(usual, other) => [],
            (JsonObject one, JsonObject two) =>
                from key in one.Concat(two).Select(property => property.Key).Distinct().Except(OfTheClient)
                from found in FindDifferences($"{path}.{key}", one[key], two[key])
                select (found.Path, one["name"] is { } name ? $"{name}: {found.Detail}" : found.Detail),
            (JsonArray one, JsonArray two) when one.Count == two.Count =>
                one.Zip(two).SelectMany(pair => FindDifferences(path, pair.First, pair.Second)),
            _ => [(path, $"{Quote(other)} for {Quote(usual)}.")],
        };

    private static string Quote(JsonNode? figure) =>
        (figure?.ToJsonString() ?? "nothing") is var text && text.Length > 200 ? $"{text[..200]}…" : text;
}
