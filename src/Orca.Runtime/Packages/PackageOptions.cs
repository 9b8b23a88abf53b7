namespace Orca.Packages;

/// <summary>Where packages come from and where they are kept.</summary>
internal sealed record PackageOptions
{
    /// <summary>The folder from which nuget.config files are looked for, upwards; absolute.</summary>
    public required string ConfigurationRoot { get; init; }

    /// <summary>Feeds used beside the configured ones: folders or v3 addresses.</summary>
    public IReadOnlyList<string> ExtraFeeds { get; init; } = [];

    /// <summary>Whether <see cref="ExtraFeeds"/> replaces the configured feeds.</summary>
    public bool OnlyExtraFeeds { get; init; }

    /// <summary>Reserves IDs for the first of the extra feeds. Default: none.</summary>
    public AllowedFeeds? Allowed { get; init; }

    /// <summary>Gets packages from the leader instead of the feeds. Default: none.</summary>
    public ReceivePackage? Receive { get; init; }

    /// <summary>The cache: a NuGet-style versioned folder.</summary>
    public required string CacheFolder { get; init; }

    /// <summary>The size in bytes above which packages are evicted from the cache. Default: 10 GiB.</summary>
    public long CacheBytes { get; init; } = 10L << 30;

    /// <summary>The limits for packages.</summary>
    public PackageLimits Limits { get; init; } = PackageLimits.Default;

    /// <summary>How requests to web feeds are repeated.</summary>
    public FeedRetries Retries { get; init; } = new();
}

/// <summary>Limits for the packages that a leader or drone accepts.</summary>
internal sealed record PackageLimits
{
    public static PackageLimits Default { get; } = new();

    /// <summary>How many packages a closure may have. Default: 500.</summary>
    public int Packages { get; init; } = 500;

    /// <summary>How many bytes a package's file may have. Default: 1 GiB.</summary>
    public long FileBytes { get; init; } = 1L << 30;

    /// <summary>How many files a package may hold. Default: 20,000.</summary>
    public int Files { get; init; } = 20_000;

    /// <summary>How many bytes a package's files may have together, once extracted. Default: 2 GiB.</summary>
    public long ExtractedBytes { get; init; } = 2L << 30;
}
