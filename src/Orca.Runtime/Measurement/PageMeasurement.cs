namespace Orca.Measurement;

/// <summary>What the users of a scenario have met on pages, apart from failures.</summary>
internal sealed record PageMeasurement : IMeasured<PageMeasurement>
{
    /// <summary>The most missing assets that a drone names.</summary>
    public const int MostMissing = 20;

    /// <summary>The most watched steps that a drone names.</summary>
    public const int MostWatched = 100;

    /// <summary>The most differences from a browser that a drone names.</summary>
    public const int MostDifferences = 10;

    public const int MaxAddress = 100;

    public long FilledPasswords;

    /// <summary>How often a user got a log-in page in place of the page that it wanted.</summary>
    public long SentToLogin;

    /// <summary>The first such log-in page.</summary>
    public string? LoginPage;

    /// <summary>How often a page was opened without the circuit that it asks for.</summary>
    public long LeftCircuits;

    /// <summary>The first such page.</summary>
    public string? CircuitPage;

    public static FigureList<PageMeasurement> Figures { get; } = new FigureList<PageMeasurement>()
        .Count(2, static pages => ref pages.FilledPasswords)
        .Count(3, static pages => ref pages.SentToLogin)
        .Text(4, static pages => ref pages.LoginPage)
        .Parts(5, static pages => pages.MissingAssets)
        .Count(6, static pages => ref pages.LeftCircuits)
        .Text(7, static pages => ref pages.CircuitPage)
        .Parts(8, static pages => pages.Watched)
        .Parts(9, static pages => pages.NamedSteps)
        .Parts(11, static pages => pages.BlockedForms)
        .Parts(12, static pages => pages.Logins);

    /// <summary>The requests that ended on a log-in page, by the endpoint that they wanted.</summary>
    public Dictionary<string, LoginCount> Logins { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The assets that answered 4xx, by address, with the status as the sample.</summary>
    public Dictionary<string, ErrorCount> MissingAssets { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The steps on interactive pages that have ended by a silence, by name.</summary>
    public Dictionary<string, WatchedStep> Watched { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The steps in thresholds that Orca named after their request.</summary>
    public Dictionary<string, ErrorCount> NamedSteps { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Where a browser wouldn't have submitted a form, by cause, with a sentence as the sample.</summary>
    public Dictionary<string, ErrorCount> BlockedForms { get; init; } = new(StringComparer.Ordinal);

    public static PageMeasurement Create(int precision) => new();
}

/// <summary>How often a page was watched after a step, and how often it has changed then.</summary>
internal sealed record WatchedStep : IMeasured<WatchedStep>
{
    public long Count;
    public long Late;

    public static FigureList<WatchedStep> Figures { get; } = new FigureList<WatchedStep>()
        .Count(2, static step => ref step.Count)
        .Count(3, static step => ref step.Late);

    public static WatchedStep Create(int precision) => new();
}

/// <summary>How often an endpoint sent a user to a log-in page, and how often the user logged in next.</summary>
internal sealed record LoginCount : IMeasured<LoginCount>
{
    public long Sent;
    public long LoggedIn;

    public static FigureList<LoginCount> Figures { get; } = new FigureList<LoginCount>()
        .Count(2, static logins => ref logins.Sent)
        .Count(3, static logins => ref logins.LoggedIn);

    public static LoginCount Create(int precision) => new();
}
