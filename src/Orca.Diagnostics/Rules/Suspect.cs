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
            Text = [.. own.Text, Container.Measure(view, from, to).Word(), claims.Count > 1 ? Compare(main).Word(view.Service) : null],
            Evidence = [.. effects.Select(one => $"One effect: {one.Word().Text[0]}"), .. own.Evidence, $"{share}, {Period(from, to)}."],
        };
        return wording.ToFinding(kind, from, to);
    }

    private Replicas Compare(Claim main)
    {
        var troubled = claims.Where(claim => claim.WithEffects.Size() >= NotableShare * main.WithEffects.Size());
        var loads = claims.Select(claim => (claim.At.View.Name, Count: claim.At.Requests.Sum(one => one.HasSpans ? one.Weight : 0)))
            .OrderByDescending(load => load.Count).ToList();
        var busiest = loads[0].Count > UnevenFactor * loads[1].Count ? loads[0].Name : null;
        return new(claims.Count, [.. troubled.Select(claim => claim.At.View.Name)], busiest, loads[0].Count / loads.Sum(one => one.Count));
    }

    private sealed record Replicas(int All, string[] Troubled, string? Busiest, double ShareOfRequests)
    {
        public string Word(string service) => Join(
            Troubled.Length == All
                ? $"That happened on all {All} instances of {service}."
                : $"That happened on {Troubled.Length} of {All} instances: {string.Join(", ", Troubled)}.",
            Busiest is null ? null : $"{Busiest} got {Share(ShareOfRequests)} of the requests.");
    }
}
