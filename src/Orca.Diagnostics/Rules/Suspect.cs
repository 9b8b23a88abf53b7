using Orca.Diagnostics.Model;
using Orca.Results;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A possible cause: what one kind claims in all instances of one service.</summary>
internal sealed class Suspect(IReadOnlyList<Claim> claims)
{
    // An instance has the trouble from this share of the worst one's. An effect is told from this share of its cause.
    private const double Notable = 0.2;

    // An instance with so many times the requests of every other one gets most of them.
    private const double Uneven = 2;

    // A few stray requests don't move the start.
    private const double Stray = 0.01;

    public string Kind => claims[0].Rule.Kind;

    public List<Piece> Pieces { get; } = [.. claims.SelectMany(claim => claim.WithEffects)];

    public double Size => Pieces.Size();

    /// <summary>Returns whether it is why the requests of a hang's endpoint were slow, also those that ended.</summary>
    public bool Explains(Hang hang) =>
        Kind != Kinds.Machine && Pieces.Largest(piece => piece.Request.Endpoint).Key == hang.Requests[0].Endpoint;

    public DiagnosisFinding ToFinding()
    {
        var main = claims.MaxBy(claim => claim.WithEffects.Size())!;
        var from = Pieces.AtShare(Stray, piece => piece.Request.Start, piece => piece.Request.Weight).Request.Start;
        var to = Pieces.Max(piece => piece.Request.End);
        var (own, service) = (main.Word(), main.At.View);
        var effects = main.Effects.Where(effect => effect.Rule.Kind is Kinds.Gc or Kinds.Lock && effect.Pieces.Size() >= Notable * Size);
        var period = $"from {Clock(Math.Floor(from))} to {Clock(Math.Ceiling(to))}";
        var wording = own with
        {
            Text = [.. own.Text, Container.Measure(service, from, to).Word(), MeasureReplicas(main.At).Word(service.Service)],
            Evidence =
            [
                .. effects.Select(effect => $"That has an effect: {effect.Word().Text[0]}"),
                .. own.Evidence,
                main.At.Replicas.Count > 1 ? $"These figures are those of {service.Name}." : null,
                $"This explains {Share(Size / main.At.Excess.Total)} of the time by which slow requests were too slow, {period}.",
            ],
        };
        return wording.ToFinding(Kind, from, to);
    }

    private Replicas MeasureReplicas(Instance main)
    {
        var sizes = claims.GroupBy(claim => claim.At.View.Name).ToDictionary(one => one.Key, one => one.Sum(its => its.WithEffects.Size()));
        var troubled = sizes.Where(one => one.Value >= Notable * sizes.Values.Max()).Select(one => one.Key);
        var served = main.Replicas.Select(replica => (replica.Name, Count: main.Excess.Requests
            .Where(request => request.Steps.Any(step => step.Place.Service == replica.Name)).Sum(request => request.Weight)));
        var loads = served.OrderByDescending(replica => replica.Count).ToList();
        var isUneven = loads is [var first, var second, ..] && first.Count > Uneven * second.Count;
        return new(loads.Count, [.. troubled], isUneven ? loads[0].Name : null, loads[0].Count / loads.Sum(replica => replica.Count));
    }

    private sealed record Replicas(int All, string[] Troubled, string? Busiest, double ShareOfRequests)
    {
        public string? Word(string service) => All == 1 ? null : Join(
            Troubled.Length == All
                ? $"That happened on all {All} instances of {service}."
                : $"That happened on {Troubled.Length} of {All} instances: {string.Join(", ", Troubled)}.",
            Busiest is null ? null : $"{Busiest} got {Share(ShareOfRequests)} of the requests.");
    }
}

/// <summary>What one rule explains in one instance, and when.</summary>
internal sealed record Claim(Instance At, IRule Rule, List<Piece> Pieces)
{
    /// <summary>Gets the claims of other rules that only follow from this one.</summary>
    public List<Claim> Effects { get; } = [];

    public List<Piece> WithEffects => [.. Pieces, .. Effects.SelectMany(effect => effect.WithEffects)];

    public double From => WithEffects.Min(piece => piece.Request.Start);

    public double To => WithEffects.Max(piece => piece.Request.End);

    public double Mean(Signal signal) => At.View.Mean(signal, From, To) ?? 0;

    public double Max(Signal signal) => At.View.Max(signal, From, To + Instance.Tick) ?? 0;

    public Wording Word() => Rule.Measure(this).Word(At.View.Service);
}
