using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Claims;

/// <summary>Judges one resource of one instance. It is created at its turn, so it sees what earlier rules have left.</summary>
internal interface IRule
{
    /// <summary>Gets whether the resource was measured and found small, or null if its kind is never ruled out.</summary>
    bool? IsInnocent => null;

    /// <summary>Returns the seconds of a piece that the resource explains.</summary>
    double Explain(Piece piece);

    /// <summary>Returns whether what another kind claims in this instance is only an effect of this one.</summary>
    bool Causes(string kind) => false;

    IFigures Measure(Claim claim);
}

internal interface IFigures
{
    Wording Word(string service);
}

/// <summary>What one rule explains in one instance, and the claims of other rules that only follow from that.</summary>
internal sealed record Claim(string Kind, Instance At, IRule Rule, List<Piece> Pieces, List<Claim> Effects)
{
    public List<Piece> WithEffects => [.. Pieces, .. Effects.SelectMany(effect => effect.WithEffects)];

    public double From => WithEffects.Min(piece => piece.Request.Start);

    public double To => WithEffects.Max(piece => piece.Request.End);

    public double Mean(Signal signal) => At.View.Mean(signal, From, To) ?? 0;

    public double Max(Signal signal) => At.View.Max(signal, From, To + Instance.Tick) ?? 0;

    public void TakeAsEffect(Claim other)
    {
        Effects.Add(other with { Pieces = other.WithEffects, Effects = [] });
        other.Pieces.Clear();
        other.Effects.Clear();
    }

    public Wording Word() => Rule.Measure(this).Word(At.View.Service);
}
