using System.Collections.Immutable;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Model;

/// <summary>What a service's threads did for a moment.</summary>
/// <param name="From">The start, in seconds.</param>
/// <param name="To">The end.</param>
/// <param name="Threads">The threads that were busy.</param>
/// <param name="Allocations">What they allocated.</param>
internal sealed record StackCapture(double From, double To, ImmutableArray<BusyThreads> Threads, ImmutableArray<Allocation> Allocations)
{
    /// <summary>Gets the method that called for a garbage collection, or null.</summary>
    public string? Collector { get; init; }

    /// <summary>Gets the tree of calls, with mean numbers of threads as its times; null if a watcher had no room for it.</summary>
    public ProfileNode[]? Calls { get; init; }

    /// <summary>Gets the further calls that ended in native code, where a stack doesn't tell running from waiting.</summary>
    public ProfileNode[]? NativeCalls { get; init; }

    public IEnumerable<CallPath> ListPaths() => CallTree.Paths(Calls).Concat(CallTree.Paths(NativeCalls));
}

/// <summary>Where the requests that began in a moment awaited something without a span. Times are in seconds.</summary>
internal sealed record AwaitCapture(double From, double To, ImmutableArray<Awaited> Waits)
{
    /// <summary>Gets the tree of all their awaits, with mean numbers of requests as its times, or null.</summary>
    public ProfileNode[]? Calls { get; init; }
}

/// <summary>All that one request awaited in one method.</summary>
/// <param name="Method">The service's innermost method, or else a library's.</param>
/// <param name="Call">The library's method that it called, or empty.</param>
/// <param name="Began">When the request first awaited anything, from the start of the capture.</param>
/// <param name="Time">How long it waited in the method.</param>
/// <param name="IsOpen">Whether it still waited there at the end of the capture.</param>
internal sealed record Awaited(string Method, string Call, double Began, double Time, bool IsOpen)
{
    /// <summary>Gets whether it waited in a database's driver or mapper.</summary>
    public bool IsQuerying { get; init; }
}

/// <summary>Threads that did the same.</summary>
/// <param name="Activity">What they did.</param>
/// <param name="Method">The service's innermost method, or else a library's.</param>
/// <param name="Call">The library's method that it called, or empty.</param>
/// <param name="Count">Their mean number.</param>
internal sealed record BusyThreads(ThreadActivity Activity, string Method, string Call, double Count)
{
    /// <summary>Gets whether the service has no method on the stack.</summary>
    public bool IsOfLibrary { get; init; }

    /// <summary>Gets whether they were in a database's driver or mapper.</summary>
    public bool IsQuerying { get; init; }

    /// <summary>Gets whether they were outside managed code, where a stack doesn't tell running from waiting.</summary>
    public bool IsNative { get; init; }
}

internal enum ThreadActivity
{
    Running,

    /// <summary>It waits for a lock.</summary>
    Locked,

    /// <summary>It belongs to the thread pool, and waits for something else.</summary>
    Blocked,
}

/// <summary>The bytes of one type that a method of the service allocated. The method is empty if it isn't known.</summary>
internal sealed record Allocation(string Type, string Method, double Bytes)
{
    /// <summary>Gets whether a database's driver or mapper allocated them.</summary>
    public bool IsQuerying { get; init; }
}
