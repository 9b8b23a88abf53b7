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

    public bool? IsInnocent => at.Excess.IsShort(step => step.Place is { Kind: StepKind.Connection } or { Name: TargetSpan.Connecting })
        && (at.Excess.Has(StepKind.Connection) || (at.View.Has(Signal.DatabaseSize) && at.Max(Signal.DatabaseWaiters) is null or 0));

    public double Explain(Piece piece) => piece.Kind switch
    {
        _ when !at.WaitsForDatabase(piece) => 0,
        StepKind.Connection => piece.Time,
        _ => _share >= LeastShare ? _share * piece.Time : 0,
    };

    public Wording Word(Claim claim, string service)
    {
        var (used, waiters) = (claim.Max(Signal.DatabaseUsed), claim.Max(Signal.DatabaseWaiters));
        var size = claim.Max(Signal.DatabaseSize) > used ? 0 : Math.Round(used);
        var inUse = size switch
        {
            0 => "",
            1 => ": its only connection was in use",
            2 => ": both connections were in use",
            _ => $": all {Number(size)} connections were in use",
        };
        var waiting = waiters > 0 ? $", and up to {Count(waiters, "request")} waited" : "";
        var main = FindHolder(used);
        var holder = main is { HeldIn: { } step }
            ? $"{main.Endpoint} holds one for {Time(main.Held)}, {Time(step.Time)} of that {Where(step.Place)}."
            : null;
        var caller = at.View.Callers.GetValueOrDefault(main?.HeldIn?.Place.Name ?? "");
        string?[] text = [$"The database pool of {service} was exhausted{inUse}{waiting}.", holder, Caller(caller)];
        var longest = claim.Pieces.Max(piece => piece.Time);
        return new(text, [$"A request waited up to {Time(longest)} for a connection."], Signal.DatabaseWaiters);
    }

    // An endpoint that seems to hold far more connections than there are returns them between its queries.
    private RequestPath? FindHolder(double used)
    {
        var holders =
            from request in at.Requests
            where request.HeldIn is not null
            group request by request.Endpoint into endpoint
            let typical = endpoint.Median(request => request.Held, request => request.Weight)
            let rate = endpoint.Sum(request => request.Weight) / (at.Excess.To - at.Excess.From)
            let queries = typical.Steps.Where(step => step.Place.Kind == StepKind.Query).ToList()
            let holder = rate * typical.Held <= 2 * used
                ? typical
                : typical with { Held = queries.Sum(step => step.Time), HeldIn = queries.MaxBy(step => step.Time) }
            where rate * holder.Held >= LeastHeldShare * used
            orderby rate * holder.Held descending
            select holder;
        return holders.FirstOrDefault();
    }
}
