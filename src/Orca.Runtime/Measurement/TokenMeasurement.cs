using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>What a scenario has done for its bearer tokens, and what they have cost it.</summary>
internal sealed class TokenMeasurement(int precision) : IMeasured<TokenMeasurement>
{
    /// <summary>The times of all fetches.</summary>
    public Histogram Times = new(precision);

    public long Failed;

    /// <summary>Why the first fetch of those failed.</summary>
    public string? Failure;

    /// <summary>The requests and starts that found no valid token, although Orca was to renew it.</summary>
    public long Lapsed;

    /// <summary>Why the first of those found none.</summary>
    public string? Lapse;

    /// <summary>The requests that failed with 401, and whose token had expired.</summary>
    public long Expired;

    /// <summary>Of those, the ones whose token Orca renews.</summary>
    public long ExpiredDespiteRenewal;

    /// <summary>Of those, the ones whose token came from the login of a <c>.http</c> file.</summary>
    public long ExpiredOfLogin;

    /// <summary>The requests that failed with 401, although they had a valid token from Orca.</summary>
    public long Refused;

    /// <summary>Of those, the ones whose token Orca was replacing, or had just replaced.</summary>
    public long RefusedInRenewal;

    /// <summary>The first reason that the target gave for them.</summary>
    public string? Refusal;

    /// <summary>The refresh tokens that the provider refused.</summary>
    public long RefusedRefreshes;

    /// <summary>The requests that failed with 401 at another origin than the target, which gets no token.</summary>
    public long Withheld;

    /// <summary>The first such origin.</summary>
    public string? WithheldFrom;

    public static FigureList<TokenMeasurement> Figures { get; } = new FigureList<TokenMeasurement>()
        .Histogram(2, static tokens => ref tokens.Times)
        .Count(3, static tokens => ref tokens.Failed)
        .Text(4, static tokens => ref tokens.Failure)
        .Count(5, static tokens => ref tokens.Lapsed)
        .Text(6, static tokens => ref tokens.Lapse)
        .Count(7, static tokens => ref tokens.Expired)
        .Count(8, static tokens => ref tokens.ExpiredDespiteRenewal)
        .Count(9, static tokens => ref tokens.ExpiredOfLogin)
        .Count(10, static tokens => ref tokens.Refused)
        .Count(11, static tokens => ref tokens.RefusedInRenewal)
        .Text(12, static tokens => ref tokens.Refusal)
        .Count(13, static tokens => ref tokens.RefusedRefreshes)
        .Count(20, static tokens => ref tokens.Withheld)
        .Text(21, static tokens => ref tokens.WithheldFrom);

    public static TokenMeasurement Create(int precision) => new(precision);
}
