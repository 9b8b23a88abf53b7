using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of a watched target: where its requests spent their time, and what Orca could see.</summary>
internal static class DiagnosisTables
{
    private const int DeepestIndent = 6;
    private const int FewEndpoints = 5;

    // Smaller parts have a place in the bar, but not in the list below it.
    private const double SmallestListed = 0.2;

    /// <summary>For the page: a bar for a typical and for a slow request to each endpoint.</summary>
    public static Table Splits(Diagnosis diagnosis)
    {
        var longest = diagnosis.Endpoints.SelectMany(one => new[] { one.Typical.Time, one.Slow.Time }).DefaultIfEmpty().Max();
        var table = Table.Of("Where the time goes", SlowestFirst(diagnosis),
        [
            new("endpoint", endpoint => endpoint.Endpoint),
            new("a typical request (p50)", endpoint => Bar(endpoint.Typical, longest)),
            new("a slow request (p99)", endpoint => Bar(endpoint.Slow, longest)),
        ]);
        var note = "The traced requests at p50 and at p99, without a cold start, along their critical path, on one scale. "
            + "Own code includes waiting for locks and database connections.";
        return table with { KeepsOrder = true, Notes = [new(note)] };
    }

    /// <summary>For the console and the summary: the parts of the slow requests, if something was slow.</summary>
    public static Table SlowParts(RunReport report)
    {
        var isWanted = report.Diagnosis?.First is not null || report.Verdict != Verdict.Passed;
        var table = Table.Of("Where the time goes", isWanted && report.Diagnosis is { } diagnosis ? SlowestFirst(diagnosis) : [],
        [
            new("a slow request to", endpoint => endpoint.Endpoint) { Width = 30 },
            new("time", endpoint => Time(endpoint.Slow.Time)) { Width = 11 },
            Part(TimePart.BeforeServer, Priority.High),
            Part(TimePart.OwnCode, Priority.Always),
            Part(TimePart.Database, Priority.Always),
            Part(TimePart.Services, Priority.High),
        ]);
        return table with { For = ShownIn.Console | ShownIn.Markdown, MostRows = FewEndpoints };

        static TableColumn<EndpointSplit> Part(TimePart part, Priority priority) =>
            new(Name(part), endpoint => Of(endpoint.Slow, part) is { Ticks: > 0 } time ? Time(time) : Cell.Time(null), priority);
    }

    public static Table Waterfall(TraceWaterfall trace)
    {
        var client = new WaterfallSpan { Name = trace.Endpoint, Service = "Orca", Depth = -1, Time = trace.Time };
        var table = Table.Of("The slowest traced request", trace.Spans.Prepend(client),
        [
            new("span", Indent),
            new("service", span => span.Service, Priority.Low),
            new("start", span => Time(span.Start), Priority.High),
            new("time", span => Time(span.Time)),
            new("timeline", Draw),
        ]);
        var leftOut = trace.SpansLeftOut > 0 ? $" It has {Figures.Count(trace.SpansLeftOut, "further span")}." : "";
        return table with
        {
            IsFolded = true,
            KeepsOrder = true,
            Notes = [new($"Trace {trace.TraceId}, sent at {Figures.Clock(trace.Start)}.{leftOut}")],
        };

        static Cell Indent(WaterfallSpan span)
        {
            var name = new Markup();
            name.Add($"<span class=\"nested\" style=\"--depth:{Math.Clamp(span.Depth + 1, 0, DeepestIndent)}\">{span.Name}</span>");
            return new(span.Name) { Html = new(name.ToString()) };
        }

        Cell Draw(WaterfallSpan span)
        {
            var (bar, from) = (new Markup(), Share(span.Start, trace.Time));
            var length = Math.Min(Share(span.Time, trace.Time), 1 - from);
            bar.Add($"<span class=\"timeline\" role=\"img\" aria-label=\"{Name(span.Part)}\" title=\"{Name(span.Part)}\">");
            bar.Add($"<i class=\"{Class(span.Part)}\" style=\"left:{100 * from:0.##}%;width:{100 * length:0.##}%\"></i></span>");
            return new("") { Html = new(bar.ToString()) };
        }
    }

    public static Table Watched(Diagnosis diagnosis)
    {
        var traces = diagnosis.Traces is { Sent: > 0 } all ? $"{Figures.Count(all.Arrived)} of {Figures.Count(all.Sent)} arrived." : "";
        (string Subject, string Text)[] rows =
        [
            .. diagnosis.Watched.Select(text => ("watched", text)),
            ("traces", traces),
            ("ruled out", DiagnosisText.NameKinds(diagnosis.RuledOut)),
            .. diagnosis.Unseen.Select(text => ("unseen", text)),
            .. diagnosis.Gaps.Select(text => ("gap", text)),
        ];
        var table = Table.Of("What Orca saw", rows.Where(row => row.Text.Length > 0),
        [
            new("subject", row => row.Subject),
            new("details", row => row.Text),
        ]);
        return table with { KeepsOrder = true };
    }

    private static IEnumerable<EndpointSplit> SlowestFirst(Diagnosis diagnosis) =>
        diagnosis.Endpoints.OrderByDescending(endpoint => endpoint.Slow.Time);

    private static Cell Bar(TimeSplit split, TimeSpan longest)
    {
        var parts = Enum.GetValues<TimePart>()
            .Select(part => (Part: part, Time: Of(split, part), Share: Share(Of(split, part), split.Time)))
            .Where(part => part.Share > 0).ToList();
        var cell = new Markup();
        cell.Add($"<span class=\"split\"><b>{Time(split.Time).Text}</b>");
        cell.Add($"<span class=\"codes\" aria-hidden=\"true\" style=\"width:{100 * Share(split.Time, longest):0.##}%\">");
        parts.ForEach(part => cell.Add($"<i class=\"{Class(part.Part)}\" style=\"flex:{100 * part.Share:0.##}\"></i>"));
        cell.Add($"</span><small>");
        foreach (var (part, time, _) in parts.Where(part => part.Share >= SmallestListed))
        {
            cell.Add($"<span class=\"code {Class(part)}\">{Name(part)} {Time(time).Text}</span>");
        }

        cell.Add($"</small></span>");
        return new(Time(split.Time).Text) { Html = new(cell.ToString()) };
    }

    private static Cell Time(TimeSpan time) => Cell.Time(time.TotalMilliseconds);

    private static double Share(TimeSpan part, TimeSpan whole) => whole > TimeSpan.Zero ? Math.Clamp(part / whole, 0, 1) : 0;

    private static TimeSpan Of(TimeSplit split, TimePart part) => part switch
    {
        TimePart.BeforeServer => split.BeforeServer,
        TimePart.OwnCode => split.OwnCode,
        TimePart.Database => split.Database,
        _ => split.Services,
    };

    private static string Name(TimePart part) => part switch
    {
        TimePart.BeforeServer => "before the server",
        TimePart.OwnCode => "own code",
        TimePart.Database => "database",
        _ => "other services",
    };

    private static string Class(TimePart part) => $"in-{Name(part).Split(' ')[0]}";
}
