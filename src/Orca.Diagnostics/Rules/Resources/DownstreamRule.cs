using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>A call is slow or retried, or a called service that is watched too is slow, and nothing in it says why.</summary>
internal sealed class DownstreamRule(Instance at) : IRule
{
    public string Kind => Kinds.Downstream;

    public bool? IsInnocent =>
        at.Excess.Has(StepKind.Call) && at.Excess.IsShort(step => step.Place is { Kind: StepKind.Call or StepKind.Retry } or { IsCalled: true });

    public double Explain(Piece piece) =>
        piece.Place is { Kind: StepKind.Call or StepKind.Retry } or { IsCalled: true, IsOwn: true } && at.StandsOut(piece) ? piece.Time : 0;

    public IFigures Measure(Claim claim) =>
        new Figures(SlowStep.Measure(at, claim.Pieces.Largest(piece => piece.Place)), HttpPoolRule.IsShown(at.View));

    private sealed record Figures(SlowStep Call, bool ShowsPool) : IFigures
    {
        public Wording Word(string service)
        {
            var (place, count) = (Call.Place, Call.Typical.Step.Count);
            if (place.Kind == StepKind.Retry)
            {
                var failed = $"A call to {place.Name} failed with {place.Failure}, and the request paused to try again.";
                return new([failed, Call.Took, Caller(Call.Caller)], []);
            }

            if (place.IsOwn)
            {
                return new([$"The called service {service} was slow.", Call.Took], [place.Name is [] ? null : $"It spent that time {Where(place)}."]);
            }

            var what = count > 1 ? $"A row of {Number(count)} calls" : "A call";
            var doubt = ShowsPool ? null : $"That includes any wait for a free connection in {service}, which Orca can't see.";
            return new([$"{what} to {place.Name} was slow.", Call.Took, doubt, Caller(Call.Caller)], [Call.Usual], Signal.HttpCalls);
        }
    }
}
