using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Requests wait for a free connection to the database.</summary>
internal sealed class DatabasePoolRule : IRule
{
    // Getting a connection that is free takes less than so many seconds.
    private const double FreeConnection = 0.02;

    // The meter misses a part of the waiters. They have to cover this share of the gaps in which a request can wait.
    private const double Missed = 1.5, LeastShare = 0.4;

    // So many runs of a step show its best time.
    private const int Samples = 10;

    // The endpoint that holds connections has at least this share of them. It can't have twice as many as there are.
    private const double LeastHeld = 0.25, MostHeld = 2;

    private readonly Instance _at;
    private readonly bool _hasQueries;
    private readonly double _share;

    public DatabasePoolRule(Instance at)
    {
        (_at, _hasQueries) = (at, at.Excess.Has(StepKind.Query));
        var waited = at.View.Total(Signal.DatabaseWaiters, at.Excess.From - Instance.Tick, at.Excess.To + Instance.Tick);
        _share = Math.Min(1, Missed * (waited - at.Excess.Left(IsInSpan)) / Math.Max(at.Excess.Left(IsInGap), double.Epsilon));
    }

    public string Kind => Kinds.DatabasePool;

    public bool? IsInnocent => _at.Excess.IsShort(step => step.Place is { Kind: StepKind.Connection } or { Name: TargetSpan.Connecting })
        && (_at.Excess.Has(StepKind.Connection) || (_at.View.Has(Signal.DatabaseSize) && _at.Max(Signal.DatabaseWaiters) is null or 0));

    /// <summary>Returns whether a piece is the wait for a free connection.</summary>
    public static bool IsWaiting(Instance at, Piece piece)
    {
        if (piece.Kind != StepKind.Connection)
        {
            return piece.Kind == StepKind.BeforeQuery && at.Near(Signal.DatabaseWaiters, piece) > 0
                && !piece.Request.Steps.Any(step => step.Place.Kind == StepKind.Connection);
        }

        // Counters add up all pools, and SqlClient tells neither size nor waiters. So a long time without new connections counts too.
        var isFull = at.View.Has(Signal.DatabaseSize) && at.Near(Signal.DatabaseUsed, piece) >= at.Near(Signal.DatabaseSize, piece);
        var isLong = piece.Time >= FreeConnection * piece.Step.Count && at.Mean(Signal.DatabaseOpened, piece) is null or < 1;
        return at.Has(piece) && at.View.Has(Signal.DatabaseUsed) && (isFull || isLong);
    }

    /// <summary>Returns whether connections are held longer only because all steps wait, as for a processor.</summary>
    public static bool AreHoldsStretched(Excess excess)
    {
        // Even on a full machine, some requests get through at once. What is slow at its best too isn't stretched.
        var best = excess.Requests.Where(request => request.Start >= excess.From && request.Start < excess.To)
            .SelectMany(request => request.Steps).GroupBy(step => step.Place, step => step.Time / step.Count)
            .Where(same => same.Count() >= Samples).ToDictionary(same => same.Key, same => same.AtBest());
        bool IsSlow(PathStep step, double ambient) => step.Time >= Math.Max(Instance.Jitter, Instance.StandingOut * ambient)
            || best.GetValueOrDefault(step.Place) >= Math.Max(
                2 * Instance.Jitter, Instance.StandingOut * best.GetValueOrDefault(new(StepKind.BeforeServer, step.Place.Service), ambient));

        var holders = excess.Whole.DistinctBy(piece => piece.Request).Where(piece => piece.Request.HeldIn is not null)
            .ToLookup(piece => IsSlow(piece.Request.HeldIn!, piece.Ambient), piece => piece.Request.Weight * piece.Request.Held);
        return holders[true].Sum() <= holders[false].Sum();
    }

    public double Explain(Piece piece) => piece.Time * (IsInSpan(piece), IsInGap(piece) && _share >= LeastShare) switch
    {
        (true, _) => 1,
        (_, true) => _share,
        _ => 0,
    };

    public IFigures Measure(Claim claim)
    {
        var used = claim.Max(Signal.DatabaseUsed);
        var query = claim.Pieces.Largest(piece => piece.Place.Name, piece => piece.Place.Name is [] ? 0 : piece.Size).Key;
        return new Figures(
            claim.Max(Signal.DatabaseSize) > used ? 0 : Math.Round(used),
            claim.Max(Signal.DatabaseWaiters),
            claim.Pieces.Max(piece => piece.Time),
            _hasQueries && query is not ([] or TargetSpan.Connecting) ? query : null,
            FindHolder(claim.From, claim.To, used));
    }

    private bool IsInSpan(Piece piece) => piece.Kind == StepKind.Connection && IsWaiting(_at, piece);

    // Without a span, the wait is the gap before a query, or any gap if queries have no spans either.
    private bool IsInGap(Piece piece) => _at.IsOwn(piece)
        && (_hasQueries && piece.Kind != StepKind.Unknown ? IsWaiting(_at, piece) : _at.Near(Signal.DatabaseWaiters, piece) > 0);

    // An endpoint that seems to hold too many connections returns them between its queries.
    private Holder? FindHolder(double start, double end, double size)
    {
        var holders =
            from request in _at.Requests
            where request.HeldIn is not null && request.End > start && request.Start < end
            group request by request.Endpoint into endpoint
            let typical = endpoint.Median(request => request.Held, request => request.Weight)
            let rate = endpoint.Sum(request => request.Weight) / (end - start)
            let queries = typical.Steps.Where(step => step.Place.Kind == StepKind.Query).ToList()
            let hold = rate * typical.Held <= MostHeld * size
                ? (Time: typical.Held, In: typical.HeldIn)
                : (Time: queries.Sum(step => step.Time), In: queries.MaxBy(step => step.Time))
            where hold.In is not null && rate * hold.Time >= LeastHeld * size
            orderby rate * hold.Time descending
            select new Holder(endpoint.Key, hold.Time, hold.In, _at.View.Callers.GetValueOrDefault(hold.In.Place.Name));
        return holders.FirstOrDefault();
    }

    private sealed record Holder(string Endpoint, double Time, PathStep In, string? Caller);

    private sealed record Figures(double Size, double Waiters, double Most, string? Query, Holder? Holder) : IFigures
    {
        public Wording Word(string service)
        {
            var inUse = Size switch
            {
                0 => "",
                1 => ": its only connection was in use",
                2 => ": both connections were in use",
                _ => $": all {Number(Size)} connections were in use",
            };
            var waiting = Waiters > 0 ? $", and up to {Count(Waiters, "request")} waited" : "";
            var holder = Holder is not var (endpoint, time, step, caller)
                ? null
                : Join($"{endpoint} holds one for {Time(time)}, {Time(step.Time)} of that {Where(step.Place)}.", Caller(caller));
            return new(
                [$"The database pool of {service} was exhausted{inUse}{waiting}.", holder],
                [Query is null ? null : $"Most waited to run \"{Query}\".", $"A request waited up to {Time(Most)} for a connection."],
                Signal.DatabaseWaiters);
        }
    }
}
