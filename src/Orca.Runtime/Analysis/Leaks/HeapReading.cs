using System.Collections.Immutable;
using Orca.Results;

namespace Orca.Analysis.Leaks;

/// <summary>The memory of one process after full garbage collections.</summary>
/// <param name="Service">The name of the process.</param>
internal sealed record HeapReading(string Service)
{
    /// <summary>Gets the sentence that says why nothing was read, or null.</summary>
    public string? Fault { get; init; }

    /// <summary>Gets whether the fault is that Orca runs in this process.</summary>
    public bool SharesProcess { get; init; }

    public long Bytes { get; init; }

    public long? NativeBytes { get; init; }

    /// <summary>Gets the bytes that are left below its memory limit, or null if it has none that Orca can see.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>Gets whether nothing shows that it has had requests since the previous reading.</summary>
    public bool WasIdle { get; init; }

    /// <summary>Gets the .NET process that listens on the target's port, if Orca doesn't weigh it.</summary>
    public string? OtherListener { get; init; }

    /// <summary>Gets the sentence that says why a snapshot is missing, or null.</summary>
    public string? NoSnapshot { get; init; }

    /// <summary>Gets what has grown since the first snapshot, if this is the second.</summary>
    public ImmutableArray<KeptObjects>? Kept { get; init; }
}
