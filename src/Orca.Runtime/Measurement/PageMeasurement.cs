namespace Orca.Measurement;

/// <summary>What the users of a scenario have met on pages, apart from failures.</summary>
internal sealed record PageMeasurement : IMeasured<PageMeasurement>
{
    /// <summary>The most missing assets that a drone names.</summary>
    public const int MostMissing = 20;

    public const int MaxAddress = 100;

    public long FilledPasswords;

    /// <summary>How often a user got a log-in page in place of the page that it wanted.</summary>
    public long SentToLogin;

    /// <summary>The first such log-in page.</summary>
    public string? LoginPage;

    public static FigureList<PageMeasurement> Figures { get; } = new FigureList<PageMeasurement>()
        .Count(2, static pages => ref pages.FilledPasswords)
        .Count(3, static pages => ref pages.SentToLogin)
        .Text(4, static pages => ref pages.LoginPage)
        .Parts(5, static pages => pages.MissingAssets);

    /// <summary>The assets that answered 4xx, by address, with the status as the sample.</summary>
    public Dictionary<string, ErrorCount> MissingAssets { get; init; } = new(StringComparer.Ordinal);

    public static PageMeasurement Create(int precision) => new();
}
