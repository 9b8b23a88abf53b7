using System.Globalization;
using System.Text.Json;
using Orca.Analysis.Trends;
using Orca.Results;

namespace Orca.Elasticsearch.Stored;

/// <summary>Reads what versions before 2.6 stored of a whole run: its totals, its endpoints since 2.1, and their work since 2.5.</summary>
internal static class LegacyRuns
{
    public static readonly string[] Scopes = ["endpoint", "work"];

    public static readonly string[] SummaryFields =
        ["@timestamp", "labels", "orca.run.id", "orca.run.name", "orca.run.status", "orca.run.reason", "orca.latency.p99_ms"];

    private static readonly string[] Times = ["p50_ms", "p95_ms", "p99_ms", "max_ms"];
    private static readonly string[] Counts = ["queries", "calls", "exceptions"];

    /// <summary>Returns null if the document is damaged.</summary>
    public static RunSummary? ReadSummary(JsonElement document)
    {
        var run = document.Member("orca").Member("run");
        if (!Enum.TryParse<Verdict>(run.Text("status"), ignoreCase: true, out var verdict)
            || !DateTimeOffset.TryParse(document.Text("@timestamp"), CultureInfo.InvariantCulture, out var time))
        {
            return null;
        }

        return new(run.Text("id"), run.Text("name"), time, verdict)
        {
            Sentence = run.Text("reason"),
            Tags = document.Member("labels") is { ValueKind: JsonValueKind.Object } labels
                ? labels.EnumerateObject().ToDictionary(label => label.Name, label => label.Value.ToString())
                : [],
            Flaw = RunSummary.FindFlaw(verdict),
            ResponseP99 = document.Member("orca").Member("latency").Number("p99_ms"),
        };
    }

    /// <summary>Reads a run's own document, and those of <see cref="Scopes"/>.</summary>
    public static List<FinalFigures> ReadFigures(JsonElement run, IEnumerable<JsonElement> endpoints)
    {
        var orca = run.Member("orca");
        var iterations = orca.Member("iterations");

        // A run whose load never began has zeros.
        if (iterations.Number("started") is null or 0)
        {
            return [];
        }

        var totals = new FinalFigures(SubjectKind.Run, ReportFigures.AllScenarios)
            .AddCounts(iterations.Number("total"), iterations.Number("failed"), rate: null)
            .Add("allocated_bytes", orca.Member("work").Number("allocated_bytes"));
        Array.ForEach(Times, name => totals.Add(ReportFigures.Response + name, orca.Member("latency").Number(name)));
        var subjects = endpoints.Select(document => document.Member("orca")).GroupBy(GetSubject, ReadEndpoint);
        return [totals, .. subjects.OrderBy(subject => subject.Name, StringComparer.Ordinal)];
    }

    private static Subject GetSubject(JsonElement orca) => new(
        orca.Member("work").Member("is_click").ValueKind == JsonValueKind.True ? SubjectKind.Click : SubjectKind.Endpoint,
        orca.Text("scope") == "work" ? orca.Member("work").Text("endpoint") : orca.Member("endpoint").Text("name"),
        orca.Member("scenario").Text("name"));

    private static FinalFigures ReadEndpoint(Subject subject, IEnumerable<JsonElement> documents)
    {
        var figures = new FinalFigures(subject.Kind, subject.Name, subject.Scenario);
        foreach (var orca in documents)
        {
            var endpoint = orca.Member("endpoint");
            var work = orca.Member("work");
            figures.AddCounts(endpoint.Number("requests"), endpoint.Number("failed"), endpoint.Number("rate"));
            Array.ForEach(Times, name => figures.Add(name, endpoint.Number(name)));
            Array.ForEach(Counts, name => figures.Add(name, work.Number(name), isUncertain: work.Text("gap").Length > 0));
        }

        return figures;
    }

    private static string Text(this JsonElement json, string name) => json.Member(name).ToString();

    private static double? Number(this JsonElement json, string name) =>
        json.Member(name) is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : null;

    private sealed record Subject(string Kind, string Name, string Scenario);
}
