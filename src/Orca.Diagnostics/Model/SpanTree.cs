using Orca.Measurement;
using Orca.Results;

namespace Orca.Diagnostics.Model;

/// <summary>
/// The spans of one request, placed inside the client's time. It copes with missing spans, loops, and clocks that differ.
/// </summary>
internal sealed class SpanTree
{
    public const int MaxSteps = 16;
    public const int MaxWaterfall = 200;

    private const int MaxDepth = 64;

    private readonly TracedRequest _request;
    private readonly ILookup<string, TargetSpan> _children;
    private readonly HashSet<TargetSpan> _placed = new(ReferenceEqualityComparer.Instance);
    private readonly Node _root;
    private readonly bool _isComplete;

    /// <param name="request">The request.</param>
    /// <param name="spans">Its spans.</param>
    /// <param name="isCut">Whether spans were left out, so that time without one can be anything.</param>
    public SpanTree(TracedRequest request, IReadOnlyList<TargetSpan> spans, bool isCut = false)
    {
        spans = DatabaseSpans.Join(CoverAction(spans, request));
        var ids = spans.Select(span => span.Id).ToHashSet(StringComparer.Ordinal);
        var orphans = spans.Where(span => !ids.Contains(span.ParentId)).ToList();
        var server = orphans.Where(span => span.Kind == SpanKind.Server).MaxBy(span => (span.ParentId == request.SpanId, span.Length));
        var first = orphans.Min(span => (long?)span.Start) ?? 0;
        var root = server ?? new("", "", "", SpanKind.Server, "", first, first + request.Time.Ticks);
        (_request, _isComplete) = (request, server is not null && !isCut);
        _children = spans.ToLookup(span => ids.Contains(span.ParentId) ? span.ParentId : root.Id, StringComparer.Ordinal);

        // The server's span ends with the response, so the rest of the client's time came before it.
        var start = Math.Max(0, request.Time.Ticks - root.Length);
        _placed.Add(root);
        _root = Build(root, start - root.Start, start, request.Time.Ticks, depth: 0, isCalled: false);
    }

    /// <summary>Follows the critical path: back from the end, always into the child that finished last.</summary>
    public RequestPath ToPath()
    {
        List<(Place Place, long Ticks)> backward = [];
        Walk(_root, _root.Start, _root.End, backward);
        backward.Add((new(StepKind.BeforeServer, _root.Span.Service), _root.Start));
        var path = backward.Where(step => step.Ticks > 0).Reverse().ToList();
        var first = path.FindIndex(step => step.Place.IsQuery);
        var last = path.FindLastIndex(step => step.Place.IsQuery);
        var held = first < 0 ? [] : path[first..(last > first ? last + 1 : path.Count)];

        // Queries that overlap, if only by a coarse clock, aren't all on the path.
        var queries = Flatten(_root).ToLookup(node => PlaceOf(node, null, null), node => node.Span);
        var steps = AddUp(path).ConvertAll(step => !step.Place.IsQuery ? step : step with
        {
            Count = queries[step.Place].Count(),
            Rows = Math.Min(step.Time, Seconds(queries[step.Place].Sum(query => query.Rows))),
            RowCount = queries[step.Place].Sum(query => (long)query.RowCount),
        });
        return new(_request.TraceId, _request.Endpoint, _request.Start.TotalSeconds, _request.Time.TotalSeconds, [.. Limit(steps)])
        {
            Held = Seconds(held.Sum(step => step.Ticks)),
            HeldIn = AddUp(held).MaxBy(step => step.Time),
            IsUnanswered = _request.Status == 0,
        };
    }

    /// <summary>Lists the longest spans, each after its parent.</summary>
    public TraceWaterfall ToWaterfall()
    {
        var all = Flatten(_root).ToList();
        var shown = all.Index().OrderByDescending(node => node.Item.End - node.Item.Start).Take(MaxWaterfall).OrderBy(node => node.Index);
        return new()
        {
            TraceId = _request.TraceId,
            Endpoint = _request.Endpoint,
            Start = _request.Start,
            Time = _request.Time,
            Spans = [.. shown.Select(node => Describe(node.Item))],
            SpansLeftOut = Math.Max(0, all.Count - MaxWaterfall),
        };
    }

    public static TimePart PartOf(Place place) => place switch
    {
        { Kind: StepKind.Query or StepKind.Connection } => TimePart.Database,
        { Kind: StepKind.Call or StepKind.CallQueue or StepKind.Retry } or { IsCalled: true } => TimePart.Services,
        { Kind: StepKind.BeforeServer } => TimePart.BeforeServer,
        _ => TimePart.OwnCode,
    };

    // No span covers an action on a circuit. So all of its time counts as the server's, from its first message on.
    private static IReadOnlyList<TargetSpan> CoverAction(IReadOnlyList<TargetSpan> spans, TracedRequest action)
    {
        if (spans.Where(span => span.Origin == SpanOrigin.Circuit).MinBy(span => span.Start) is not { } first)
        {
            return spans;
        }

        var whole = first with { End = first.Start + action.Time.Ticks };
        return [whole, .. spans.Where(span => span.Origin != SpanOrigin.Circuit && span.End > whole.Start && span.Start < whole.End)];
    }

    private static IEnumerable<Node> Flatten(Node node) => node.Children.SelectMany(Flatten).Prepend(node);

    private static double Seconds(long ticks) => (double)ticks / TimeSpan.TicksPerSecond;

    private static List<PathStep> AddUp(List<(Place Place, long Ticks)> path) =>
        [.. path.GroupBy(step => step.Place).Select(same => new PathStep(same.Key, Seconds(same.Sum(step => step.Ticks)), same.Count()))];

    // Short steps lose their names and services, but keep their kinds.
    private static IEnumerable<PathStep> Limit(List<PathStep> steps)
    {
        var ranked = steps.OrderByDescending(step => step.Time).ToList();
        var rest = ranked.Skip(MaxSteps).GroupBy(step => step.Place with { Name = "", Service = "", Failure = null });
        return [.. ranked.Take(MaxSteps), .. rest.Select(same => new PathStep(same.Key, same.Sum(step => step.Time)))];
    }

    private WaterfallSpan Describe(Node node) => new()
    {
        Name = node.Span.Kind == SpanKind.CallQueue ? "waiting for a connection" : node.Span.Name,
        Service = node.Span.Service,
        Part = PartOf(PlaceOf(node, next: null, previous: null)),
        Depth = node.Depth,
        Start = TimeSpan.FromTicks(node.Start),
        Time = TimeSpan.FromTicks(node.End - node.Start),
    };

    private Node Build(TargetSpan span, long shift, long from, long to, int depth, bool isCalled)
    {
        var (start, end) = (Math.Clamp(span.Start + shift, from, to), Math.Clamp(span.End + shift, from, to));
        List<Node> children = [];
        foreach (var child in depth < MaxDepth ? _children[span.Id].OrderBy(child => child.Start).Where(_placed.Add) : [])
        {
            // Another machine has another clock. If its span doesn't fit into the call, it goes in the middle.
            var isOff = child.Kind == SpanKind.Server && (child.Start < span.Start || child.End > span.End);
            var skew = isOff ? span.Start + Math.Max(0, (span.Length - child.Length) / 2) - child.Start : 0;
            var calls = isCalled || span.Kind == SpanKind.Call || child.Kind == SpanKind.Server;
            var named = child.Kind == SpanKind.CallQueue ? child with { Name = span.Name } : child;
            children.Add(Build(named, shift + skew, start, end, depth + 1, calls));
        }

        // What a driver does inside a query belongs to the query.
        return new(span, start, end, depth, isCalled, span.Kind == SpanKind.Query ? [] : children);
    }

    private void Walk(Node node, long from, long to, List<(Place, long)> backward)
    {
        Node? next = null;
        var own = 0L;
        foreach (var child in node.Children.OrderByDescending(child => child.End))
        {
            var (start, end) = (Math.Max(child.Start, from), Math.Min(child.End, to));
            if (end <= start)
            {
                continue;
            }

            AddGap(to - end, child);
            to = start;
            if (child.Span.Kind == SpanKind.Connection)
            {
                backward.Add((PlaceOf(child, next, null), end - start));
                continue;
            }

            Walk(child, start, end, backward);
            next = child;
        }

        AddGap(to - from, null);
        backward.Add((PlaceOf(node, null, null), own));

        // The parts of a call around its children are one step, so that the count is that of the calls.
        void AddGap(long ticks, Node? previous)
        {
            if (node.Span.Kind == SpanKind.Call)
            {
                own += ticks;
                return;
            }

            backward.Add((PlaceOf(node, next, previous), ticks));
        }
    }

    private Place PlaceOf(Node node, Node? next, Node? previous)
    {
        var place = new Place(StepKind.After, node.Span.Service, node.Span.Name, node.IsCalled);
        return (node.Span.Kind, next?.Span.Kind) switch
        {
            (SpanKind.Query, _) => place with { Kind = StepKind.Query },
            (SpanKind.Connection, SpanKind.Query) => place with { Kind = StepKind.Connection, Name = next!.Span.Name },
            (SpanKind.Connection, _) => place with { Kind = StepKind.Connection, Name = "" },
            (SpanKind.CallQueue, _) => place with { Kind = StepKind.CallQueue },
            (SpanKind.Call, _) when node.Children.Find(child => child.Span.Kind == SpanKind.Server) is { } called =>
                new(StepKind.BeforeServer, called.Span.Service, IsCalled: true),
            (SpanKind.Call, _) => place with { Kind = StepKind.Call },
            _ when !_isComplete => place with { Kind = StepKind.Unknown, Name = "" },
            (_, SpanKind.Query) => place with { Kind = StepKind.BeforeQuery, Name = next!.Span.Name },
            (_, SpanKind.Call) when previous?.Span is { Failure: not ("" or "404") } failed && failed.Name == next!.Span.Name =>
                place with { Kind = StepKind.Retry, Name = failed.Name, Failure = failed.Failure },
            (_, SpanKind.Call) => place with { Kind = StepKind.BeforeCall, Name = next!.Span.Name },
            (SpanKind.Internal, _) => place with { Kind = StepKind.Inside },
            _ => place with { Name = previous?.Span.Name ?? "" },
        };
    }

    /// <summary>A span, with times from the start of the request.</summary>
    private sealed record Node(TargetSpan Span, long Start, long End, int Depth, bool IsCalled, List<Node> Children);
}
