using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Rules;

/// <summary>A possible cause, with the time that it explains.</summary>
/// <param name="Kind">One of <see cref="Kinds"/>.</param>
/// <param name="Pieces">What it has claimed.</param>
/// <param name="Describe">Words it. It is only called if there are pieces.</param>
internal sealed record Suspect(string Kind, List<Piece> Pieces, Func<Claim, Wording> Describe)
{
    public double Size => Pieces.Sum(piece => piece.Size);

    public DiagnosisFinding ToFinding(Excess excess)
    {
        // A few stray requests don't move the start.
        var from = Pieces.AtShare(0.01, piece => piece.Request.Start, piece => piece.Request.Weight).Request.Start;
        var claim = new Claim(Pieces, Size / excess.Total, from, Pieces.Max(piece => piece.Request.End));
        var wording = Describe(claim);
        var share = $"This explains {Words.Share(claim.Share)} of the time by which slow requests were too slow, {claim.Period}.";
        return new()
        {
            Kind = Kind,
            Text = wording.Text,
            StartsWithName = wording.StartsWithName,
            Evidence = [.. wording.Evidence.OfType<string>(), share],
            From = TimeSpan.FromSeconds(Math.Floor(claim.From)),
            To = TimeSpan.FromSeconds(Math.Ceiling(claim.To)),
            Series = [.. wording.Series.Select(TargetSeries.NameOf).Distinct()],
        };
    }
}

/// <summary>What a cause explains, and when.</summary>
internal sealed record Claim(List<Piece> Pieces, double Share, double From, double To)
{
    public string Period =>
        $"from {Figures.Clock(TimeSpan.FromSeconds(Math.Floor(From)))} to {Figures.Clock(TimeSpan.FromSeconds(Math.Ceiling(To)))}";

    public double Mean(ServiceView service, Signal signal) => service.Mean(signal, From, To) ?? 0;

    public double Max(ServiceView service, Signal signal) => service.Max(signal, From, To + 1) ?? 0;
}

/// <summary>The sentences of a cause. Evidence that is null is left out.</summary>
internal sealed record Wording(string Text, string?[] Evidence, params Signal[] Series)
{
    /// <summary>Gets whether the text begins with the name of a service or a method, whose spelling has to stay.</summary>
    public bool StartsWithName { get; init; }
}

/// <summary>The kinds of causes.</summary>
internal static class Kinds
{
    public const string Cpu = "cpu", Machine = "machine", Gc = "gc", Lock = "lock", Threads = "threads", DatabasePool = "database-pool",
        HttpPool = "http-pool", ManyQueries = "many-queries", SlowQuery = "slow-query", Downstream = "downstream", Wait = "wait";
}

/// <summary>Rounds figures to what a sample can tell.</summary>
internal static class Words
{
    public static string Share(double share) => Figures.Percent(Math.Clamp(Math.Round(share, 2), 0, 1));

    public static string Time(double seconds) => Figures.Time(seconds * 1e3);

    public static string Number(double value) => Figures.Number(Math.Round(value, value < 10 ? 1 : 0));

    public static string Count(double value, string one) => Number(value) is var number && number == "1" ? $"1 {one}" : $"{number} {one}s";

    public static string Bytes(double bytes) => Figures.Bytes((long)bytes);
}
