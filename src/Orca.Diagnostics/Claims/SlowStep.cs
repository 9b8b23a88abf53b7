using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Claims;

/// <summary>A query or a call, as a typical slow request to the endpoint that suffers most from it saw it.</summary>
internal sealed record SlowStep(Piece Typical, string? Caller, double ShareSlow, double Best)
{
    public Place Place => Typical.Place;

    public string Took => $"It typically took {Time(Typical.Step.Time)}, "
        + $"or {Share(Typical.Step.Time / Typical.Request.Time)} of a slow {Typical.Request.Endpoint}.";

    public string Usual => $"It was slow in {Share(ShareSlow)} of the requests that have it. The fastest tenth took up to {Time(Best)}.";

    public static SlowStep Measure(Instance at, IGrouping<Place, Piece> pieces)
    {
        var all = from one in at.Excess.Requests from step in one.Steps where step.Place == pieces.Key select (one.Weight, step.Time);
        return new(
            pieces.Largest(piece => piece.Request.Endpoint).Median(piece => piece.Step.Time, piece => piece.Size),
            at.View.Callers.GetValueOrDefault(pieces.Key.Name),
            pieces.Sum(piece => piece.Request.Weight) / all.Sum(step => step.Weight),
            all.Select(step => step.Time).AtBest());
    }
}
