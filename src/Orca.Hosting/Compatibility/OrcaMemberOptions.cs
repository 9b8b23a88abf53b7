using System.ComponentModel;

namespace Orca.Hosting;

/// <summary>Use <see cref="OrcaOptions"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class OrcaMemberOptions
{
    /// <inheritdoc cref="OrcaOptions.Section"/>
    public const string Section = OrcaOptions.Section;

    private protected OrcaMemberOptions()
    {
    }

    /// <inheritdoc cref="OrcaOptions.Swarm"/>
    public string Swarm { get => Current.Swarm; set => Current.Swarm = value; }

    /// <summary>Gets or sets a key that Orca no longer supports. A host that has one refuses to start.</summary>
    public string? SwarmKey { get => Current.Legacy.SwarmKey; set => Current.Legacy.SwarmKey = value; }

    /// <inheritdoc cref="OrcaOptions.Feeds"/>
    public IList<string> Feeds => Current.Feeds;

    /// <inheritdoc cref="OrcaOptions.NuGetConfigRoot"/>
    public string? NuGetConfigRoot { get => Current.NuGetConfigRoot; set => Current.NuGetConfigRoot = value; }

    /// <inheritdoc cref="OrcaOptions.Cache"/>
    public string? Cache { get => Current.Cache; set => Current.Cache = value; }

    /// <inheritdoc cref="OrcaOptions.CacheLimit"/>
    public long CacheLimit { get => Current.CacheLimit; set => Current.CacheLimit = value; }

    /// <inheritdoc cref="OrcaOptions.Profile"/>
    public OrcaProfile Profile { get => Current.Profile; set => Current.Profile = value; }

    /// <summary>The options that all properties read and write.</summary>
    internal OrcaOptions Current { get; init; } = new();
}

/// <summary>Use <see cref="OrcaOptions"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class OrcaLeaderOptions : OrcaMemberOptions
{
    /// <inheritdoc cref="OrcaOptions.Mode"/>
    public LeaderMode Mode { get => Current.Mode; set => Current.Mode = value; }

    /// <inheritdoc cref="OrcaOptions.RunId"/>
    public string? RunId { get => Current.RunId; set => Current.RunId = value; }

    /// <inheritdoc cref="OrcaOptions.Package"/>
    public string? Package { get => Current.Package; set => Current.Package = value; }

    /// <inheritdoc cref="OrcaOptions.Version"/>
    public string? Version { get => Current.Version; set => Current.Version = value; }

    /// <inheritdoc cref="OrcaOptions.Plan"/>
    public string? Plan { get => Current.Plan; set => Current.Plan = value; }

    /// <inheritdoc cref="OrcaOptions.Environment"/>
    public string? Environment { get => Current.Environment; set => Current.Environment = value; }

    /// <inheritdoc cref="OrcaOptions.Set"/>
    public IDictionary<string, string> Set => Current.Set;

    /// <inheritdoc cref="OrcaOptions.Out"/>
    public string Out { get => Current.Out; set => Current.Out = value; }

    /// <summary>Use <see cref="OrcaOptions.Console"/>.</summary>
    public bool Quiet
    {
        get => Current.Console != ConsoleOutput.Progress;
        set => Current.Console = value == Quiet ? Current.Console : value ? ConsoleOutput.Verdict : ConsoleOutput.Progress;
    }
}

/// <summary>Use <see cref="OrcaOptions"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OrcaDroneOptions : OrcaMemberOptions
{
    /// <inheritdoc cref="OrcaOptions.Name"/>
    public string? Name { get => Current.Name; set => Current.Name = value; }

    /// <inheritdoc cref="OrcaOptions.Drones"/>
    public int Drones { get => Current.Drones; set => Current.Drones = value; }

    /// <inheritdoc cref="OrcaOptions.AllowedPackages"/>
    public IList<string> AllowedPackages => Current.AllowedPackages;

    /// <inheritdoc cref="OrcaOptions.AllowedTargets"/>
    public IList<string> AllowedTargets => Current.AllowedTargets;

    /// <inheritdoc cref="OrcaOptions.Isolation"/>
    public TestIsolation? Isolation { get => Current.Isolation; set => Current.Isolation = value; }

    /// <inheritdoc cref="OrcaOptions.MemoryLimit"/>
    public long? MemoryLimit { get => Current.MemoryLimit; set => Current.MemoryLimit = value; }

    /// <inheritdoc cref="OrcaOptions.PassedVariables"/>
    public IList<string> PassedVariables => Current.PassedVariables;

    /// <inheritdoc cref="OrcaOptions.Secrets"/>
    public IDictionary<string, string> Secrets => Current.Secrets;

    /// <summary>Gets or sets an option that has no effect any more.</summary>
    public bool SeparateCaches { get => Current.Legacy.SeparateCaches; set => Current.Legacy.SeparateCaches = value; }
}

/// <summary>Use <see cref="OrcaOptions"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OrcaSwarmOptions : OrcaLeaderOptions
{
    /// <inheritdoc cref="OrcaOptions.Drones"/>
    public int Drones { get => Current.Drones; set => Current.Drones = value; }

    /// <inheritdoc cref="OrcaOptions.AllowedPackages"/>
    public IList<string> AllowedPackages => Current.AllowedPackages;

    /// <inheritdoc cref="OrcaOptions.AllowedTargets"/>
    public IList<string> AllowedTargets => Current.AllowedTargets;

    /// <inheritdoc cref="OrcaOptions.Isolation"/>
    public TestIsolation? Isolation { get => Current.Isolation; set => Current.Isolation = value; }

    /// <inheritdoc cref="OrcaOptions.MemoryLimit"/>
    public long? MemoryLimit { get => Current.MemoryLimit; set => Current.MemoryLimit = value; }

    /// <inheritdoc cref="OrcaOptions.PassedVariables"/>
    public IList<string> PassedVariables => Current.PassedVariables;

    /// <inheritdoc cref="OrcaOptions.Secrets"/>
    public IDictionary<string, string> Secrets => Current.Secrets;

    /// <summary>Gets or sets an option that has no effect any more.</summary>
    public bool SeparateCaches { get => Current.Legacy.SeparateCaches; set => Current.Legacy.SeparateCaches = value; }

    /// <summary>Gets or sets an option that has no effect any more.</summary>
    public int? KillDrone { get => Current.Legacy.KillDrone; set => Current.Legacy.KillDrone = value; }

    /// <summary>Gets or sets an option that has no effect any more.</summary>
    public TimeSpan KillDroneAt { get => Current.Legacy.KillDroneAt; set => Current.Legacy.KillDroneAt = value; }
}
