using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Calls wait for a free connection, or always open a new one.</summary>
internal sealed class HttpPoolRule(Instance at) : IRule
{
    private const double LeastWaitingShare = 0.3, MostCalls = 0.7;

    // Only .NET 9 and later have a span for the wait. Otherwise the meter tells its share of the calls.
    private readonly double _share = at.Excess.Has(StepKind.CallQueue) ? 0 : at.Total(Signal.HttpWaiters) / at.Total(Signal.HttpCalls);

    public bool? IsInnocent => IsShown(at.View) && at.Max(Signal.HttpWaiters) is null or < Excess.SmallShare
        && at.Excess.IsShort(step => step.Place.Kind == StepKind.CallQueue);

    /// <summary>Returns whether a service tells how long its calls wait for a connection, as .NET does.</summary>
    public static bool IsShown(ServiceView view) => view.Has(Signal.HttpWaiters) || view.Has(Signal.LockWait) || view.SharesProcess;

    public double Explain(Piece piece) => piece.Kind switch
    {
        StepKind.CallQueue when at.StandsOut(piece) => piece.Time,
        StepKind.Call when _share >= LeastWaitingShare && at.StandsOut(piece) => _share * piece.Step.Time,
        _ => 0,
    };

    public IFigures Measure(Claim claim)
    {
        var call = claim.Pieces.Largest(piece => piece.Place);
        var opened = claim.Max(Signal.Sockets) - at.View.Min(Signal.Sockets, claim.From - Instance.Tick, claim.To);
        var opensAlways = opened >= MostCalls * call.Sum(piece => piece.Request.Weight * piece.Step.Count);
        var used = Math.Round(claim.Mean(Signal.HttpCalls) - claim.Mean(Signal.HttpWaiters));
        return new Figures(SlowStep.Measure(at, call), call.Max(piece => piece.Time), opensAlways ? opened : null, used);
    }

    private sealed record Figures(SlowStep Call, double Most, double? Opened, double Used) : IFigures
    {
        public Wording Word(string service)
        {
            var (what, evidence) = Opened is { } opened
                ? ($"took up to {Time(Most)} to open a new connection",
                    $"{service} opened {Count(opened, "connection")}. Check that it reuses its HttpClient.")
                : ($"waited up to {Time(Most)} for a connection",
                    $"On average, {Count(Math.Max(1, Used), "connection")} served them. In .NET, MaxConnectionsPerServer limits that.");
            var endpoint = $"Most of these calls come from {Call.Typical.Request.Endpoint}.";
            return new([$"Calls to {Call.Place.Name} {what}.", Caller(Call.Caller)], [evidence, endpoint], Signal.HttpWaiters);
        }
    }
}
