using System.Text.Json;
using Orca.Elasticsearch;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Elasticsearch;

/// <summary>A run with many different results, from what a sink receives to documents, and back to the totals of the report.</summary>
public sealed class RunDocumentsTests
{
    private static readonly double[] Percents = [50, 75, 90, 95, 99, 99.9];

    [Fact]
    public void Create_AllIntervals_AddUpToReport()
    {
        var (documents, report) = CreateSample();

        foreach (var scenario in report.Scenarios)
        {
            CheckWork(documents, scenario.Name, "measured", scenario.Measured);
            CheckWork(documents, scenario.Name, "warm-up", scenario.WarmUp!);
        }

        foreach (var drone in report.Drones)
        {
            var own = documents.Where(document => Text(document, "orca.scope") == "drone" && Text(document, "orca.drone.id") == drone.Id).ToList();
            Assert.Equal((drone.Started, drone.Failed), (Sum(own, "orca.iterations.started"), Sum(own, "orca.iterations.failed")));
            Assert.All(own, document => Assert.Equal(drone.Host, Text(document, "host.name")));
        }
    }

    [Fact]
    public void Create_DronesWithLocations_AddsMappedFieldsThatNoOtherSumCounts()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 60, 1)), drones: 3, locations: ["eu", "a\"sia", "eu"]);
        run.Drones[0].Iterate(10, 10);
        run.Drones[1].Iterate(20, 250, error: "Refused");
        run.Drones[2].Iterate(30, 20);

        var documents = new RunDocuments(run.Started).Create(run.Report(1)[0])
            .Select(lines => JsonElement.Parse(lines.AsSpan(Array.IndexOf(lines, (byte)'\n'))))
            .Where(document => Text(document, "orca.scope") == "location").ToList();

        Assert.Equal(
            [("a\"sia", 20, 20), ("eu", 40, 0)],
            documents.Select(one =>
                (Text(one, "orca.location.name"), Number(one, "orca.location.iterations"), Number(one, "orca.location.failed"))));
        var counts = Find(documents[1], "orca.location.latency.histogram.counts")!.Value;
        Assert.Equal([10, 30], counts.EnumerateArray().Select(n => n.GetInt32()));
        Assert.All(documents, one => Assert.Null(Find(one, "orca.iterations") ?? Find(one, "orca.latency") ?? Find(one, "orca.http")));
        using var templates = JsonDocument.Parse(StoreFiles.Read(StoreFiles.Templates));
        Assert.All(
            Find(documents[0], "orca.location")!.Value.EnumerateObject(),
            field => Assert.Contains($"\"orca.location.{field.Name}", templates.RootElement.GetRawText(), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Create_Report_ContainsItsFigures()
    {
        var (documents, report) = CreateSample();
        var run = Assert.Single(documents, document => Text(document, "orca.run.status") is not null);

        Assert.Equal(report.Verdict.ToString().ToLowerInvariant(), Text(run, "orca.run.status"));
        Assert.Equal(report.Totals.Finished, Number(run, "orca.iterations.total"));
        Assert.Equal(report.Totals.Response!.P99, Find(run, "orca.latency.p99_ms")!.Value.GetDouble());
        Assert.Equal(report.Thresholds.Count(threshold => !threshold.Passed), Number(run, "orca.thresholds.failed"));
        Assert.Equal("main", Text(run, "labels.branch"));
        Assert.Equal(2, Number(run, "orca.http.failed"));
        Assert.Equal(2, Sum([.. documents.Where(document => Text(document, "orca.scope") == "failed-requests")], "orca.failed_requests.count"));
    }

    [Fact]
    public void CreateEndpoints_Report_HasADocumentWithMappedFieldsForEach()
    {
        var (report, times) = (SampleReport.Make(), new TimeStatistics { Count = 30, P95 = 12 });
        var endpoint = new EndpointStatistics { Name = "GET /posts/{id}", Http = new() { Requests = 30, Failed = 5, Total = times, FirstByte = times } };
        report = report with { Scenarios = [report.Scenarios[0] with { Measured = new() { Endpoints = [endpoint] } }] };

        var lines = Assert.Single(new RunDocuments(report).CreateEndpoints(report));

        var document = JsonElement.Parse(lines.AsSpan(Array.IndexOf(lines, (byte)'\n')));
        using var templates = JsonDocument.Parse(StoreFiles.Read(StoreFiles.Templates));
        Assert.Equal((endpoint.Name, 30, 5), (Text(document, "orca.endpoint.name"), Number(document, "orca.endpoint.requests"), Number(document, "orca.endpoint.failed")));
        Assert.All(Find(document, "orca.endpoint")!.Value.EnumerateObject(), field => Assert.Contains($"\"orca.endpoint.{field.Name}\"", templates.RootElement.GetRawText(), StringComparison.Ordinal));
    }

    [Fact]
    public void CreateWork_OneKindIsUnknown_HasMappedFieldsForTheOthers()
    {
        var endpoint = new EndpointWork { Scenario = "shop", Name = "GET /orders", Queries = new() { Mean = 41 }, Calls = new() };
        var report = SampleReport.Make() with { Work = new() { Endpoints = [endpoint], Gaps = [new("No exceptions were seen.")] } };

        var lines = Assert.Single(new RunDocuments(report).CreateWork(report));

        var document = JsonElement.Parse(lines.AsSpan(Array.IndexOf(lines, (byte)'\n')));
        using var templates = JsonDocument.Parse(StoreFiles.Read(StoreFiles.Templates));
        Assert.Equal((41, 0), (Number(document, "orca.work.queries"), Number(document, "orca.work.calls")));
        Assert.Null(Find(document, "orca.work.exceptions"));
        Assert.All(
            Find(document, "orca.work")!.Value.EnumerateObject(),
            field => Assert.Contains($"\"orca.work.{field.Name}\"", templates.RootElement.GetRawText(), StringComparison.Ordinal));
    }

    [Fact]
    public void Create_AnyDocument_HasOnlyFieldsOfTemplate()
    {
        using var templates = JsonDocument.Parse(StoreFiles.Read(StoreFiles.Templates));
        var known = templates.RootElement.GetProperty("_component_template/orca").GetProperty("template").GetProperty("mappings").GetProperty("properties")
            .EnumerateObject().ToDictionary(field => field.Name, field => field.Value.GetProperty("type").GetString());

        // Nobody searches by these. The history reads them whole.
        known["orca.summary"] = known["orca.figures"] = "unmapped";
        foreach (var field in CreateSample().Documents.SelectMany(document => GetFields(document, "")).Distinct())
        {
            Assert.True(known.ContainsKey(field) || field.StartsWith("labels.", StringComparison.Ordinal), field);
        }

        IEnumerable<string> GetFields(JsonElement element, string path) => element.ValueKind != JsonValueKind.Object
            || known.GetValueOrDefault(path) is "histogram" or "unmapped"
            ? [path]
            : element.EnumerateObject().SelectMany(part => GetFields(part.Value, path.Length == 0 ? part.Name : $"{path}.{part.Name}"));
    }

    private static (List<JsonElement> Documents, RunReport Report) CreateSample()
    {
        var (started, intervals, report) = SampleReport.MakeWithIntervals();
        var documents = new RunDocuments(started);
        var last = report.Intervals.Where(interval => interval.Number >= intervals.Count);
        var lines = intervals.Concat(last).SelectMany(documents.Create).Concat(report.Events.Select(documents.Create)).Append(documents.Create(report, 0)).ToList();
        return ([.. lines.Select(line => JsonSerializer.Deserialize<JsonElement>(line.AsSpan(line.AsSpan().IndexOf((byte)'\n') + 1)))], report);
    }

    private static void CheckWork(IReadOnlyList<JsonElement> documents, string scenario, string phase, WorkStatistics work)
    {
        List<JsonElement> In(string scope) => [.. documents.Where(document =>
            Text(document, "orca.scope") == scope && Text(document, "orca.scenario.name") == scenario && Text(document, "orca.phase") == phase)];

        var own = In("scenario");
        Assert.Equal(work.Started, Sum(own, "orca.iterations.started"));
        Assert.Equal(work.Finished, Sum(own, "orca.iterations.total"));
        Assert.Equal(work.Failed, Sum(own, "orca.iterations.failed"));
        Assert.Equal(work.Dropped, Sum(own, "orca.load.dropped"));
        Assert.Equal(work.Missed, Sum(own, "orca.load.missed"));
        Assert.Equal(work.Interrupted, Sum(own, "orca.load.interrupted"));
        CheckTimes(own, "latency", work.Response);
        CheckTimes(own, "service", work.Service);
        Assert.Equal(
            work.Errors.Select(error => (error.Kind, error.Count)).Order(),
            In("error").Where(document => Find(document, "orca.step.name") is null).GroupBy(document => Text(document, "error.type")!)
                .Select(kind => (kind.Key, Sum(kind, "orca.errors.count"))).Order());
        foreach (var step in work.Steps)
        {
            var steps = In("step").Where(document => Text(document, "orca.step.name") == step.Name).ToList();
            Assert.Equal(step.Ok + step.Failed, Sum(steps, "orca.requests.total"));
            Assert.Equal(step.Failed, Sum(steps, "orca.requests.failed"));
            Assert.Equal(step.Http?.Requests ?? 0, Sum(steps, "orca.http.requests"));
            Assert.Equal(step.Http?.BytesReceived ?? 0, Sum(steps, "orca.bytes.received"));
            Assert.Equal(step.Http?.BytesDecompressed ?? 0, Sum(steps, "orca.bytes.decompressed"));
            CheckTimes(steps, "service", step.Service);
            Assert.Equal(
                (step.Http?.Statuses ?? []).Select(status => ((long)status.Status, status.Count)),
                In("status").Where(document => Text(document, "orca.step.name") == step.Name).GroupBy(document => Number(document, "http.response.status_code"))
                    .OrderBy(status => status.Key).Select(status => (status.Key, Sum(status, "orca.http.responses"))));
        }

        Assert.Equal(work.Steps.Length, In("step").Select(document => Text(document, "orca.step.name")).Distinct().Count());
        foreach (var check in work.Checks)
        {
            var checks = In("check").Where(document => Text(document, "orca.check.name") == check.Name).ToList();
            Assert.Equal((check.Passed, check.Failed), (Sum(checks, "orca.check.passed"), Sum(checks, "orca.check.failed")));
        }

        foreach (var metric in work.Metrics.Where(metric => metric.Kind == "counter"))
        {
            Assert.Equal(metric.Count, Sum(In("metric").Where(document => Text(document, "orca.metric.name") == metric.Name), "orca.metric.sum"));
        }
    }

    private static void CheckTimes(IReadOnlyList<JsonElement> documents, string field, TimeStatistics? times)
    {
        if (times is null)
        {
            Assert.All(documents, document => Assert.Null(Find(document, $"orca.{field}")));
            return;
        }

        var histogram = new SortedDictionary<double, long>();
        foreach (var stored in documents.Select(document => Find(document, $"orca.{field}.histogram")).OfType<JsonElement>())
        {
            foreach (var (value, count) in stored.GetProperty("values").EnumerateArray().Zip(stored.GetProperty("counts").EnumerateArray()))
            {
                histogram[value.GetDouble()] = histogram.GetValueOrDefault(value.GetDouble()) + count.GetInt64();
            }
        }

        Assert.Equal(times.Count, histogram.Values.Sum());

        Assert.Equal(times.Mean, documents.Sum(document => Find(document, $"orca.{field}.sum_ms")?.GetDouble() ?? 0) / times.Count, times.Mean * 1e-12);
        double[] expected = [times.P50, times.P75, times.P90, times.P95, times.P99, times.P999];
        foreach (var (percent, value) in Percents.Zip(expected))
        {
            Assert.InRange(ValueAt(histogram, percent), value * 0.99, value * 1.01);
        }
    }

    private static double ValueAt(SortedDictionary<double, long> histogram, double percent)
    {
        var rank = Math.Max(1, (long)Math.Ceiling((decimal)percent / 100 * histogram.Values.Sum()));
        return histogram.First(bucket => (rank -= bucket.Value) <= 0).Key;
    }

    private static long Sum(IEnumerable<JsonElement> documents, string field) => documents.Sum(document => Number(document, field));

    private static long Number(JsonElement document, string field) => Find(document, field)?.GetInt64() ?? 0;

    private static string? Text(JsonElement document, string field) => Find(document, field)?.ToString();

    private static JsonElement? Find(JsonElement document, string field)
    {
        foreach (var name in field.Split('.'))
        {
            if (document.ValueKind != JsonValueKind.Object || !document.TryGetProperty(name, out document))
            {
                return null;
            }
        }

        return document;
    }
}
