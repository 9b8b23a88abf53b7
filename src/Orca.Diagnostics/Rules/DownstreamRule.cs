using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A call is slow or retried, or a called service that is watched too is slow, and nothing in it says why.</summary>
internal sealed class DownstreamRule(Instance at) : IRule
{
    public bool? IsInnocent => at.Excess.Has(StepKind.Call) && at.Excess.IsShort(step => IsCall(step.Place) || step.Place.IsCalled);

    public double Explain(Piece piece) => IsCall(piece.Place) && at.StandsOut(piece) ? piece.Time : 0;

    public IFigures Measure(Claim claim) =>
        new Figures(SlowStep.Measure(at, claim.Pieces.Largest(piece => piece.Place)), HttpPoolRule.IsShown(at.View));

    private static bool IsCall(Place place) => place is { Kind: StepKind.Call or StepKind.Retry } or { IsCalled: true, IsOwn: true };

    private sealed record Figures(SlowStep Call, bool ShowsPool) : IFigures
    {
        public Wording Word(string service)
        {
            var doubt = $"That includes any wait for a free connection in {service}, which Orca can't see.";
            var text = (Call.Place, Call.Typical.Step.Count) switch
            {
                ({ Kind: StepKind.Retry } call, _) =>
                    $"A call to {call.Name} failed with {call.Failure}, and the request paused to try again.",
                ({ IsOwn: true } place, _) => $"The called service {service} was slow{(place.Name is [] ? "" : $" {Where(place)}")}.",
                (var call, 1) => $"A call to {call.Name} was slow.",
                var (call, count) => $"A row of {Number(count)} calls to {call.Name} was slow.",
            };
            var isInDoubt = !ShowsPool && Call.Place.Kind == StepKind.Call;
            return new([text, Call.Took, isInDoubt ? doubt : null, Caller(Call.Caller)], [Call.Usual], Signal.HttpCalls);
        }
    }
}
