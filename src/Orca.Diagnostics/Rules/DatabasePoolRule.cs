using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Requests wait for a free connection to the database.</summary>
internal sealed class DatabasePoolRule(Instance at) : IRule
{
    private const double WithUnsampled = 1.5, LeastShare = 0.4, LeastHeldShare = 0.25;

    // Without a span, the wait is a gap. By Little's law, the waiters tell how much of the gaps it is.
    private readonly double _share = WithUnsampled * at.Total(Signal.DatabaseWaiters) / at.Excess.Pieces.Where(at.WaitsForDatabase).Size();

    private readonly UnreturnedConnections? _unreturned = UnreturnedConnections.Find(at);

    public bool? IsInnocent => at.Excess.IsShort(step => step.Place is { Kind: StepKind.Connection } or { Name: TargetSpan.Connecting })
        && (at.Excess.Has(StepKind.Connection) || (at.View.Has(Signal.DatabaseSize) && at.Max(Signal.DatabaseWaiters) is null or 0));

    public double Explain(Piece piece) => piece.Kind switch
    {
        _ when !at.WaitsForDatabase(piece) => 0,
        StepKind.Connection => piece.Time,
        _ => _share >= LeastShare ? _share * piece.Time : 0,
    };

    // Without connections, requests wait on any machine. Those that give up waiting are logged.
    public bool Causes(string kind) => kind switch
    {
        Kinds.Machine => _unreturned is not null,
        Kinds.Lock => LockRule.LogsErrors(at)
            && at.Excess.Whole.Where(piece => piece.Kind == StepKind.Connection && at.WaitsForDatabase(piece)).Size()
                >= Excess.NotableShare * at.Excess.Total,
        _ => false,
    };

    // An endpoint that seems to hold far more connections than there are returns them between its queries.
    // An exhausted pool with none in use has a broken counter, which can't show that.
    public IFigures Measure(Claim claim)
    {
        var used = claim.Max(Signal.DatabaseUsed);
        var holders =
            from request in at.Requests
            where request.HeldIn is not null
            group request by request.Endpoint into endpoint
            let typical = endpoint.Median(request => request.Held, request => request.Weight)
            let rate = endpoint.Sum(request => request.Weight) / (at.Excess.To - at.Excess.From)
            let queries = typical.Steps.Where(step => step.Place.Kind == StepKind.Query).ToList()
            let holder = used == 0 || rate * typical.Held <= 2 * used
                ? typical
                : typical with { Held = queries.Sum(step => step.Time), HeldIn = queries.MaxBy(step => step.Time) }
            where rate * holder.Held >= LeastHeldShare * used
            orderby rate * holder.Held descending
            select holder;
        var (main, size) = (holders.FirstOrDefault(), claim.Max(Signal.DatabaseSize) > used ? 0 : Math.Round(used));
        var caller = at.View.Callers.GetValueOrDefault(main?.HeldIn?.Place.Name ?? "");
        return new Figures(size, claim.Max(Signal.DatabaseWaiters), claim.WithEffects.Max(piece => piece.Time), main, caller)
        {
            Unreturned = _unreturned,
        };
    }

    private sealed record Figures(double Size, double Waiters, double Most, RequestPath? Holder, string? Method) : IFigures
    {
        public UnreturnedConnections? Unreturned { get; init; }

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
            var holder = Holder is { HeldIn: { } step }
                ? $"{Holder.Endpoint} holds one for {Time(Holder.Held)}, {Time(step.Time)} of that {Where(step.Place)}."
                : null;
            var isGuess = Holder is { HeldIn.Place.IsQuery: false } && Holder.Steps.Sum(one => one.Place.IsQuery ? one.Count : 0) == 1;
            var guess = isGuess ? "Orca only assumes that it keeps the connection after its one query." : null;
            string?[] who = Unreturned is null ? [holder, Caller(Method), guess] : [Unreturned.Text, Unreturned.Suspects];
            string?[] text = [$"The database pool of {service} was exhausted{inUse}{waiting}.", .. who];
            return new(text, [$"A request waited up to {Time(Most)} for a connection."], Signal.DatabaseWaiters);
        }
    }
}
