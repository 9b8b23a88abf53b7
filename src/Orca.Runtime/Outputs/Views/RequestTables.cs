using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Diagnosing;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of endpoints, of their slowest requests, of the requests of each step, and of new connections.</summary>
internal static class RequestTables
{
    private const int FewSlowest = 3;
    private const int FewTimings = 3;

    public static Table Endpoints(RunReport report)
    {
        var endpoints = RequestText.Endpoints(report);
        var timings = endpoints.SelectMany(endpoint => endpoint.ServerTimings).OrderByDescending(timing => timing.Times.P95)
            .Select(timing => timing.Name).Distinct(StringComparer.Ordinal).Take(TimingMeasurement.MaxNames).ToList();
        var table = Table.Of("Endpoints", endpoints,
        [
            new("endpoint", endpoint => endpoint.Name) { Width = 30 },
            new("responses", endpoint => Responses(endpoint.Http), Priority.PageOnly),
            new("count", endpoint => Cell.Count(endpoint.Http.Requests)) { Width = 11 },
            new("failed", endpoint => Cell.Failures(endpoint.Http.Failed), Priority.High) { Width = 9 },
            new("rate", endpoint => Cell.Rate(endpoint.Rate, endpoint.RateUnit), Priority.Low) { Width = 11 },
            Time("p50", 50, endpoint => endpoint.Times?.P50, Priority.Low),
            Time("p95", 95, endpoint => endpoint.Times?.P95, Priority.Always),
            Time("p99", 99, endpoint => endpoint.Times?.P99, Priority.Always),
            Time("max", 100, endpoint => endpoint.Times?.Max, Priority.Low),
            Time("first byte p95", 95, endpoint => endpoint.Http.FirstByte?.P95, Priority.PageOnly),
            new("connecting", endpoint => Cell.Time(endpoint.Connecting), Priority.PageOnly),
            new("waiting", endpoint => Cell.Time(endpoint.Waiting), Priority.PageOnly),
            new("download", endpoint => Cell.Time(endpoint.Download), Priority.PageOnly),
            .. timings.Select((name, rank) => Timing(name, rank < FewTimings ? Priority.Low : Priority.PageOnly)),
        ]);
        return table with
        {
            MostRows = 10,
            Notes =
            [
                new("These are the times of single requests, so they differ from those of whole iterations.", ShownIn.Page),
                new("Connecting, waiting, and download are means over all requests. Each redirect is a request.", ShownIn.Page),
                new(timings.Count > 0 ? $"The Server-Timing header gave {Phrases.List(timings)}." : null, ShownIn.Page),
                new(report.Totals.Connections is { } opened ? Describe(opened) : null, ShownIn.Console),
                new(RequestText.Slowest(report), ShownIn.Console),
                new(DiagnosisText.Traces(report)),
            ],
        };

        static TableColumn<EndpointStatistics> Timing(string name, Priority priority) =>
            new($"{name} p95", endpoint => Cell.Time(endpoint.ServerTimings.FirstOrDefault(one => one.Name == name)?.Times.P95), priority);
    }

    public static Table OtherClients(RunReport report)
    {
        var rows = RequestText.OtherClients(report).OrderByDescending(row => row.Http.Failed > 0).ToList();

        // A report of 2.8 has the target's rows here too.
        var areOfOtherHosts = rows.TrueForAll(row => row.OnlyShown);
        var table = Table.Of(areOfOtherHosts ? "Other hosts" : "Other clients", rows,
        [
            new(areOfOtherHosts ? "other hosts" : "other clients", row => row.Name) { Width = 30 },
            new("count", row => Cell.Count(row.Http.Requests)) { Width = 11 },
            new("failed", row => Cell.Failures(row.Http.Failed)) { Width = 9 },
            new("rate", row => Cell.Rate(row.Rate), Priority.PageOnly),
            Time("p50", 50, row => row.Times?.P50, Priority.Low),
            Time("p95", 95, row => row.Times?.P95, Priority.Always),
            Time("p99", 99, row => row.Times?.P99, Priority.PageOnly),
            Time("max", 100, row => row.Times?.Max, Priority.PageOnly),
            new("responses", row => Responses(row.Http), Priority.High),
            new("can fail the run", row => row.OnlyShown ? "no" : "yes", Priority.PageOnly),
        ]);
        var note = areOfOtherHosts ? "Other clients sent these requests, which fail nothing." : "These times end at the response's headers.";
        return table with { MostRows = 10, Notes = [new(note)] };
    }

    /// <summary>The slowest requests of each endpoint. If the target was slow, the console and the summary show a few.</summary>
    public static Table Slowest(RunReport report)
    {
        var wasSlow = report.Diagnosis?.First is { Kind: not ColdStartPattern.Kind }
            || report.Thresholds.Any(threshold => threshold is { Passed: false, Undecided: false, Value: not null, Unit: "ms" });
        var requests = RequestText.Endpoints(report)
            .SelectMany(endpoint => endpoint.Slowest, (endpoint, request) => (Endpoint: endpoint.Name, Request: request))
            .OrderByDescending(row => row.Request.Time)
            .Select((row, rank) => (row.Endpoint, row.Request, IsBrief: wasSlow && rank < FewSlowest)).ToList();
        var table = Table.Of("Slowest requests", requests,
        [
            new("slowest requests", row => row.Request.Address) { Width = 30 },
            new("time", row => Cell.Time(row.Request.Time)) { Width = 11 },
            new("sent at", row => SentAt(row.Request), Priority.High) { Width = 9 },
            new("status", row => $"{row.Request.Status}" + RequestText.ShortKind(row.Request.Error ?? ""), Priority.Low),
            new("endpoint", row => row.Endpoint, Priority.PageOnly),
            new("drone", row => row.Request.Drone is { } drone ? new(drone) : null, Priority.High),
            new("trace", row => Trace(row.Request), Priority.High),
        ],
        row => new() { For = row.IsBrief ? ShownIn.All : ShownIn.Page });
        var link = requests.Where(row => row.IsBrief).Select(row => row.Request.TraceLink).FirstOrDefault(known => known is not null);
        return table with
        {
            IsFolded = !wasSlow,
            Notes = [new(link is null ? null : $"First trace: {link}", ShownIn.Console | ShownIn.Markdown)],
        };

        static Cell SentAt(SlowRequest request) =>
            Cell.Duration(request.At) with { Html = HtmlTable.PeriodButton(request.At, request.At) };

        // A stored report can contain any text as the link.
        static Cell? Trace(SlowRequest request) => request.TraceId is not { } id ? null : new Cell(id)
        {
            Html = request.TraceLink is { } link && TraceSettings.IsWebAddress(link)
                ? new($"<a href=\"{Markup.Escape(link)}\" rel=\"noreferrer\">{Markup.Escape(id)}</a>")
                : null,
        };
    }

    public static Table Steps(RunReport report)
    {
        // Only HTTP/2 and the kernel's clock tell a request's waits from its time.
        var hasWaits = RequestText.OfSteps(report).Any(http => http.Waited is not null);
        var isCompressed = RequestText.OfSteps(report).Any(http => http.BytesDecompressed != http.BytesReceived);
        var steps = from scenario in report.Scenarios
                    from step in StepStatistics.InVisitOrder(scenario.Measured.Steps)
                    where step.Http is not null
                    select (Name: $"{scenario.Name} / {step.Name}", Http: step.Http!);
        var table = Table.Of("By step", steps,
        [
            new("requests of", step => step.Name) { Width = 29 },
            new("responses", step => Responses(step.Http)),
            new("count", step => Cell.Count(step.Http.Requests), Priority.PageOnly),
            new("failed", step => Cell.Failures(step.Http.Failed), Priority.PageOnly),
            new("waited in Orca p99", step => hasWaits ? Cell.Time(step.Http.Waited?.P99) : null, Priority.PageOnly),
            new("first byte p50", step => Cell.Time(step.Http.FirstByte?.P50), Priority.PageOnly),
            new("first byte p95", step => Cell.Time(step.Http.FirstByte?.P95), Priority.PageOnly),
            new("first byte p99", step => Cell.Time(step.Http.FirstByte?.P99), Priority.PageOnly),
            new("first byte max", step => Cell.Time(step.Http.FirstByte?.Max), Priority.PageOnly),
            new("total p95", step => Cell.Time(step.Http.Total?.P95), Priority.PageOnly),
            new("sent", step => Cell.Bytes(step.Http.BytesSent), Priority.PageOnly),
            new("received", step => Cell.Bytes(step.Http.BytesReceived), Priority.PageOnly),
            new("decompressed", step => isCompressed ? Cell.Bytes(step.Http.BytesDecompressed) : null, Priority.PageOnly),
        ]);

        // On the console, the sentence or the table of failed requests has the failures.
        return table with { For = RequestText.Failures(report).Count > 0 ? ShownIn.Page : ShownIn.Console | ShownIn.Page };
    }

    public static Table Connections(RunReport report)
    {
        var scenarios = from scenario in report.Scenarios
                        where scenario.Measured.Connections is not null
                        select (scenario.Name, Opened: scenario.Measured.Connections!);
        var table = Table.Of("New connections", scenarios,
        [
            new("scenario", row => row.Name),
            new("count", row => Cell.Count(row.Opened.Count)),
            new("DNS p50", row => Cell.Time(row.Opened.Dns?.P50), Priority.Low),
            new("DNS p95", row => Cell.Time(row.Opened.Dns?.P95), Priority.Low),
            new("connect p50", row => Cell.Time(row.Opened.Connect?.P50), Priority.Low),
            new("connect p95", row => Cell.Time(row.Opened.Connect?.P95)),
            new("TLS p50", row => Cell.Time(row.Opened.Tls?.P50), Priority.Low),
            new("TLS p95", row => Cell.Time(row.Opened.Tls?.P95), Priority.High),
        ]);
        return table with { For = ShownIn.Page };
    }

    public static Table Tokens(RunReport report)
    {
        var scenarios = from scenario in report.Scenarios
                        where scenario.Measured.Tokens is not null
                        select (scenario.Name, Tokens: scenario.Measured.Tokens!);
        var table = Table.Of("Requests for tokens", scenarios,
        [
            new("tokens of", row => row.Name) { Width = 30 },
            new("count", row => Cell.Count(row.Tokens.Count)) { Width = 11 },
            new("failed", row => Cell.Failures(row.Tokens.Failed), Priority.High) { Width = 9 },
            new("p50", row => Cell.Time(row.Tokens.Times?.P50), Priority.Low) { Width = 9 },
            new("max", row => Cell.Time(row.Tokens.Times?.Max)) { Width = 9 },
        ]);
        return table with { Notes = [new("They count in no other metric.", ShownIn.Page)] };
    }

    private static TableColumn<EndpointStatistics> Time(
        string name, double percentile, Func<EndpointStatistics, double?> read, Priority priority) =>
        WorkTables.Percentile(name, percentile, read, endpoint => endpoint.KnownPercentile ?? 100, priority);

    private static Cell Responses(HttpStatistics http) =>
        new(RequestText.ListResponses([http]), http.Failed > 0 ? Tone.Bad : Tone.Plain) { Html = RequestsPart.DrawResponses(http) };

    private static string Describe(ConnectionStatistics opened) => $"{Figures.Count(opened.Count, "new connection")}, p95: "
        + string.Join(", ", opened.Phases.Select(phase => $"{phase.Name} {Figures.Time(phase.Times.P95)}"));
}
