using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The rules about single steps of requests: queries, calls, and gaps. They get what no shared resource explains.</summary>
internal sealed class SpanRules(Excess excess, IReadOnlyList<ServiceView> services, Trouble trouble)
{
    // So many runs of a query are too many, even if fast requests have them too.
    private const int Flood = 50;

    // A full machine stretches any step by about this much.
    private const double Jitter = 0.05;

    // Only a request that got its response tells how long it waited before the server.
    private readonly bool _knowsAmbient = excess.Requests.Any(one => one.Steps.Any(step => step.Place.Kind == StepKind.BeforeServer));

    /// <summary>Gets whether repeated queries are most of all queries, so that they also fill processors and the pool.</summary>
    public bool HasFloodOfQueries
    {
        get
        {
            var floods = excess.Whole.Where(piece => IsRepeated(piece) && piece.Step.Count >= (piece.UsualCount is null ? Flood : 10))
                .Select(piece => piece.Place).ToHashSet();
            return floods.Count > 0 && Count(step => step.Count >= 10 && floods.Contains(step.Place)) >= 0.6 * Count(_ => true);

            double Count(Func<PathStep, bool> counts) => excess.Requests
                .Where(excess.Overlaps)
                .Sum(one => one.Weight * one.Steps.Sum(step => step.Place.Kind == StepKind.Query && counts(step) ? step.Count : 0));
        }
    }

    /// <summary>Returns whether a service tells how long its calls wait for a connection, as .NET does.</summary>
    public static bool ShowsHttpPool(ServiceView service) =>
        service.Has(Signal.HttpWaiters) || service.Has(Signal.LockWait) || service.SharesProcess;

    /// <summary>Says where a step is, as the end of a sentence.</summary>
    public static string Where(Place place) => place switch
    {
        { Kind: StepKind.BeforeServer } => $"before {place.Service} began to handle them",
        { Kind: StepKind.Query, Name: TargetSpan.Connecting } => "in opening a connection to the database",
        { Kind: StepKind.Query } => $"in the query \"{place.Name}\"",
        { Kind: StepKind.Connection } => "in getting a connection to the database",
        { Kind: StepKind.Retry } => $"in pauses before it calls {place.Name} again",
        { Kind: StepKind.Call or StepKind.CallQueue } => $"in a call to {place.Name}",
        { Name: "", IsCalled: true, Service: not "" } => $"in the called service {place.Service}",
        { Name: "" } => "in the service's own code",
        { Kind: StepKind.BeforeQuery, Name: TargetSpan.Connecting } => "before it opens a connection to the database",
        { Kind: StepKind.BeforeQuery } => $"before the query \"{place.Name}\"",
        { Kind: StepKind.BeforeCall } => $"before the call to {place.Name}",
        { Kind: StepKind.Inside } => $"in the span \"{place.Name}\"",
        _ => $"after \"{place.Name}\"",
    };

    public Suspect HttpPool()
    {
        // Only .NET 9 and later have a span for the wait. Otherwise the meter tells its share of the calls.
        var hasSpans = excess.Pieces.Exists(piece => piece.Kind == StepKind.CallQueue);
        var pieces = excess.Claim(piece => piece.Kind switch
        {
            StepKind.CallQueue when StandsOut(piece) => piece.Time,
            StepKind.Call when !hasSpans && ShareOfWaiting(piece) is >= 0.3 and var share && StandsOut(piece) => share * piece.Step.Time,
            _ => 0,
        });
        return new(Kinds.HttpPool, pieces, claim =>
        {
            var call = Main(claim);
            var service = Find(call.First());
            var opened = service?.Max(Signal.Sockets, claim.From, claim.To + 1) - service?.Min(Signal.Sockets, claim.From - 1, claim.To);
            if (opened >= 0.7 * call.Sum(piece => piece.Request.Weight * piece.Step.Count))
            {
                return new(
                    $"Calls to {call.Key.Name} took up to {Time(call.Max(piece => piece.Time))} to open a new connection.",
                    [$"{service!.Name} opened {Count(opened.Value, "connection")}. Check that it reuses its HttpClient."],
                    Signal.HttpWaiters);
            }

            var waiting = service is null ? 0 : claim.Mean(service, Signal.HttpWaiters);
            var used = service is null ? 0 : claim.Mean(service, Signal.HttpCalls) - waiting;
            var size = $" On average, {Count(Math.Round(used), "connection")} served them, and {Count(waiting, "call")} waited.";
            return new(
                $"Calls to {call.Key.Name} waited up to {Time(call.Max(piece => piece.Time))} for a connection.{(used > 0.5 ? size : "")}",
                [$"Most of these calls come from {Endpoint(call)}.", "In .NET, MaxConnectionsPerServer limits the connections."],
                Signal.HttpWaiters);
        });
    }

    public Suspect ManyQueries()
    {
        var repeated = excess.Pieces.FindAll(IsRepeated);
        var loops = repeated.Select(piece => (piece.Request.TraceId, piece.Place.Name)).ToHashSet();
        var pieces = excess.Claim(piece => piece.Kind is StepKind.Query or StepKind.BeforeQuery or StepKind.Connection
            && loops.Contains((piece.Request.TraceId, piece.Place.Name)) ? piece.Time : 0);
        return new(Kinds.ManyQueries, pieces, _ =>
        {
            var query = repeated.Largest(
                piece => (piece.Request.Endpoint, piece.Place.Name), piece => piece.Request.Weight * piece.Step.Time);

            // A request that didn't end has run only some of them.
            var ended = query.Where(piece => piece.Request.HasSpans).DefaultIfEmpty(query.MaxBy(piece => piece.Step.Count)!);
            var typical = ended.AtShare(0.5, piece => piece.Step.Count, piece => piece.Request.Weight).Step;
            var least = ended.First().Request.HasSpans ? "" : "at least ";
            return new(
                $"A slow {query.Key.Endpoint} runs the same query {least}{Number(typical.Count)} times: \"{query.Key.Name}\".",
                [
                    $"Each takes {Time(typical.Time / typical.Count)}, and all together {Time(typical.Time)}, plus the work between them.",
                    "Try to replace them with one query.",
                ]);
        });
    }

    public Suspect SlowQuery(HeavyQuery? heavy) => new(
        Kinds.SlowQuery,
        excess.Claim(piece =>
            piece is { Kind: StepKind.Query, Place.Name: not TargetSpan.Connecting } && StandsOut(piece) ? piece.Time : 0),
        claim =>
        {
            if (heavy is not null)
            {
                var runs = excess.Whole.GroupBy(piece => piece.Place).First(same => same.Key == heavy.Place);
                return new(
                    $"A query was slow: \"{runs.Key.Name}\". {DescribeShare(runs)} {heavy.Text}", [DescribeUsual(runs)], Signal.Cpu);
            }

            var query = Main(claim);
            var isAlone = query.Sum(piece => piece.Size) >= 0.5 * claim.Pieces.Sum(piece => piece.Size);
            var what = isAlone ? "A query was slow" : "Several queries were slow, most of all";
            return new(
                $"{what}: \"{query.Key.Name}\". {DescribeShare(query)}",
                [DescribeUsual(query), "If the service works on each row while it reads them, that time can be included."]);
        });

    public Suspect Downstream() => new(
        Kinds.Downstream,
        excess.Claim(piece =>
            piece.Place is { Kind: StepKind.Call or StepKind.Retry } or { IsCalled: true, IsOwn: true } && StandsOut(piece)
                ? piece.Time
                : 0),
        claim =>
        {
            var call = Main(claim);
            if (call.Key.Kind == StepKind.Retry)
            {
                var failed = $"A call to {call.Key.Name} failed with {call.Key.Failure}, and the request paused to try again.";
                return new($"{failed} {DescribeShare(call)}", []);
            }

            if (call.Key.IsOwn)
            {
                // The called service is watched too, and nothing in it says why.
                var where = call.Key.Name is [] ? null : $"It spent that time {Where(call.Key)}.";
                return new($"The called service {call.Key.Service} was slow. {DescribeShare(call)}", [where]);
            }

            var count = call.AtShare(0.5, piece => piece.Step.Count, piece => piece.Size).Step.Count;
            var what = count > 1 ? $"A row of {Number(count)} calls" : "A call";
            var doubt = Find(call.First()) is { } caller && !ShowsHttpPool(caller)
                ? $" That includes any wait for a free connection in {caller.Name}, which Orca can't see."
                : "";
            return new($"{what} to {call.Key.Name} was slow. {DescribeShare(call)}{doubt}", [DescribeUsual(call)], Signal.HttpCalls);
        });

    /// <summary>Claims the opening of connections that no pool keeps. That is a fault of the service on any machine.</summary>
    public Suspect Unpooled()
    {
        static bool Opens(PathStep step) => step.Place is { Kind: StepKind.Query, Name: TargetSpan.Connecting };

        // A pool that grows opens connections too, but then it has them.
        var kept = services.Sum(service => service.Max(Signal.DatabaseUsed, 0, excess.To + 1) ?? double.PositiveInfinity);
        var endpoints = from request in excess.Requests
                        group request by request.Endpoint into endpoint
                        let opening = endpoint.Where(request => request.Steps.Any(Opens)).Sum(request => request.Weight)
                        where opening >= Math.Max(3 * kept, 0.8 * endpoint.Sum(request => request.Weight))
                        select endpoint.Key;
        var unpooled = endpoints.ToHashSet();
        var pieces = excess.Claim(piece => Opens(piece.Step) && unpooled.Contains(piece.Request.Endpoint) ? piece.Time : 0);
        return new(Kinds.Wait, pieces, claim => Waits.Describe(claim, excess, Find(pieces[0])));
    }

    /// <summary>Claims the one place that has most of the rest.</summary>
    public Suspect Wait()
    {
        var rest = excess.Pieces.FindAll(piece => piece.Time > 0 && piece.Kind != StepKind.Unknown && StandsOut(piece)
            && (piece.Kind != StepKind.BeforeServer || !(IsMachineFull(piece) == true || trouble.OrcaDelay > piece.Time / 4)));
        var place = rest is [] ? null : rest.Largest(piece => piece.Place, piece => piece.Size)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        var pieces = excess.Claim(piece => place?.Contains(piece) == true ? piece.Time : 0);
        return new(Kinds.Wait, pieces, claim => Waits.Describe(claim, excess, Find(pieces[0])));
    }

    /// <summary>Claims what doesn't stand out on a full machine, and the wait before the server if the machine shows in it.</summary>
    public List<Piece> Jitters() => excess.Claim(piece =>
    {
        var isShort = Find(piece) is { } service && piece.Mean(service, Signal.CpuWait) is null or >= 0.2;
        var isExplained = piece.Kind is StepKind.BeforeServer or StepKind.Unknown
            ? isShort || piece.Time < Jitter || trouble.OrcaDelay > piece.Time / 4
            : !StandsOut(piece);
        return IsMachineFull(piece) == true && isExplained ? piece.Time : 0;
    });

    private static bool IsRepeated(Piece piece) =>
        piece is { Kind: StepKind.Query, Step.Count: >= 5, Place.Name: not TargetSpan.Connecting }
        && (piece.Step.Count >= Flood || !(piece.Step.Count < 2 * piece.UsualCount));

    private static IGrouping<Place, Piece> Main(Claim claim) => claim.Pieces.Largest(piece => piece.Place, piece => piece.Size);

    private static string Endpoint(IEnumerable<Piece> pieces) => pieces.Largest(piece => piece.Request.Endpoint, piece => piece.Size).Key;

    private static string DescribeShare(IEnumerable<Piece> pieces)
    {
        var endpoint = pieces.Largest(piece => piece.Request.Endpoint, piece => piece.Size);
        var typical = endpoint.AtShare(0.5, piece => piece.Step.Time, piece => piece.Size);
        return $"It took {Time(typical.Step.Time)}, or {Share(typical.Step.Time / typical.Request.Time)} of a slow {endpoint.Key}.";
    }

    private string DescribeUsual(IGrouping<Place, Piece> pieces)
    {
        var steps = excess.Requests.SelectMany(request => request.Steps.Where(step => step.Place == pieces.Key)
            .Select(step => (request.Weight, step.Time))).ToList();
        var slow = pieces.Sum(piece => piece.Request.Weight) / steps.Sum(step => step.Weight);
        var fast = steps.AtShare(0.1, step => step.Time, step => step.Weight).Time;
        return $"It was slow in {Share(slow)} of the requests that have it. The fastest tenth took up to {Time(fast)}.";
    }

    private double ShareOfWaiting(Piece piece) =>
        Find(piece) is { } service ? piece.Near(service, Signal.HttpWaiters) / piece.Near(service, Signal.HttpCalls) : 0;

    private ServiceView? Find(Piece piece) => services.FirstOrDefault(piece.IsIn);

    private bool? IsMachineFull(Piece piece) =>
        Find(piece) is { } service && piece.Mean(service, Signal.MachineBusy) is { } busy ? busy >= 0.9 : null;

    // On a machine that may be full, a step has to be far slower than what all requests suffer.
    private bool StandsOut(Piece piece) => IsMachineFull(piece) switch
    {
        false => true,
        true when !_knowsAmbient && piece.Mean(Find(piece)!, Signal.CpuWait) >= 2 => false,
        _ when piece.Kind == StepKind.BeforeServer => piece.Time >= Jitter,
        true => piece.Time >= Math.Max(Jitter, 5 * piece.Ambient) * Math.Sqrt(piece.Step.Count),
        null => piece.Time >= 5 * piece.Ambient,
    };
}
