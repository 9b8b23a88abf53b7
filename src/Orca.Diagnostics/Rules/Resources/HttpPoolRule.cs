using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Calls wait for a free connection, or always open a new one.</summary>
internal sealed class HttpPoolRule(Instance at) : IRule
{
    // The share of the calls in progress that have to wait, and the share that opens a connection if none is reused.
    private const double LeastWaiting = 0.3, Opening = 0.7;

    // Only .NET 9 and later have a span for the wait. Otherwise the meter tells its share of the calls.
    private readonly bool _hasSpans = at.Excess.Pieces.Exists(piece => piece.Kind == StepKind.CallQueue && at.Has(piece));

    public string Kind => Kinds.HttpPool;

    public bool? IsInnocent => IsShown(at.View) && at.Max(Signal.HttpWaiters) is null or < Excess.Small
        && at.Excess.IsShort(step => step.Place.Kind == StepKind.CallQueue);

    /// <summary>Returns whether a service tells how long its calls wait for a connection, as .NET does.</summary>
    public static bool IsShown(ServiceView view) => view.Has(Signal.HttpWaiters) || view.Has(Signal.LockWait) || view.SharesProcess;

    public double Explain(Piece piece) => piece.Kind switch
    {
        StepKind.CallQueue when at.StandsOut(piece) => piece.Time,
        StepKind.Call when !_hasSpans && at.StandsOut(piece)
            && at.Near(Signal.HttpWaiters, piece) / at.Near(Signal.HttpCalls, piece) is >= LeastWaiting and var share => share * piece.Step.Time,
        _ => 0,
    };

    public IFigures Measure(Claim claim)
    {
        var (call, waiting) = (claim.Pieces.Largest(piece => piece.Place), claim.Mean(Signal.HttpWaiters));
        var opened = claim.Max(Signal.Sockets) - at.View.Min(Signal.Sockets, claim.From - Instance.Tick, claim.To);
        opened = opened >= Opening * call.Sum(piece => piece.Request.Weight * piece.Step.Count) ? opened : null;
        return new Figures(SlowStep.Measure(at, call), call.Max(one => one.Time), opened, Math.Round(claim.Mean(Signal.HttpCalls) - waiting), waiting);
    }

    private sealed record Figures(SlowStep Call, double Most, double? Opened, double Used, double Waiting) : IFigures
    {
        public Wording Word(string service) => Opened is { } opened
            ? new(
                [$"Calls to {Call.Place.Name} took up to {Time(Most)} to open a new connection.", Caller(Call.Caller)],
                [$"{service} opened {Count(opened, "connection")}. Check that it reuses its HttpClient."],
                Signal.HttpWaiters)
            : new(
                [
                    $"Calls to {Call.Place.Name} waited up to {Time(Most)} for a connection.",
                    Caller(Call.Caller),
                    Used > 0 ? $"On average, {Count(Used, "connection")} served them, and {Count(Waiting, "call")} waited." : null,
                ],
                [$"Most of these calls come from {Call.Typical.Request.Endpoint}.", "In .NET, MaxConnectionsPerServer limits the connections."],
                Signal.HttpWaiters);
    }
}
