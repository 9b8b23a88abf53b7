using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A possible cause: what one kind claims in the instances of one service.</summary>
internal sealed class Suspect(string kind, List<Claim> claims)
{
    private const double NotableShare = 0.2, StrayShare = 0.01, UnevenFactor = 2;

    public string Kind => kind;

    public List<Piece> Pieces { get; } = [.. claims.SelectMany(claim => claim.WithEffects)];

    public double Size => Pieces.Size();

    public DiagnosisFinding ToFinding()
    {
        var main = claims.MaxBy(claim => claim.WithEffects.Size())!;
        var from = Pieces.AtShare(StrayShare, piece => piece.Request.Start, piece => piece.Request.Weight).Request.Start;
        var (to, own, view) = (Pieces.Max(piece => piece.Request.End), main.Word(), main.At.View);
        var effects = main.Effects.Where(effect => effect.Kind is Kinds.Gc or Kinds.Lock && effect.Pieces.Size() >= NotableShare * Size);
        var share = $"This explains {Share(Size / main.At.Excess.Total)} of the time by which slow requests were too slow";
        var wording = own with
        {
            Text = [.. own.Text, Container.Word(view, from, to), claims.Count > 1 ? CompareReplicas(main, view.Service) : null],
            Evidence = [.. effects.Select(one => $"One effect: {one.Word().Text[0]}"), .. own.Evidence, $"{share}, {Period(from, to)}."],
        };
        return wording.ToFinding(kind, from, to);
    }

    private string CompareReplicas(Claim main, string service)
    {
        var troubled = claims.Where(claim => claim.WithEffects.Size() >= NotableShare * main.WithEffects.Size())
            .Select(claim => claim.At.View.Name).ToList();
        var loads = claims.Select(claim => (claim.At.View.Name, Count: claim.At.Requests.Sum(one => one.HasSpans ? one.Weight : 0)))
            .OrderByDescending(load => load.Count).ToList();
        var isUneven = loads[0].Count > UnevenFactor * loads[1].Count;
        return Join(
            troubled.Count == claims.Count
                ? $"That happened on all {claims.Count} instances of {service}."
                : $"That happened on {troubled.Count} of {claims.Count} instances: {string.Join(", ", troubled)}.",
            isUneven ? $"{loads[0].Name} got {Share(loads[0].Count / loads.Sum(one => one.Count))} of the requests." : null);
    }
}
