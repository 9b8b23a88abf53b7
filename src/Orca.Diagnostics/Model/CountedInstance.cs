using System.Collections.Immutable;
using Orca.Results;

namespace Orca.Diagnostics.Model;

/// <summary>What is only known about an instance's work after the load.</summary>
/// <param name="Sites">The code behind <see cref="TargetSpan.Site"/>.</param>
/// <param name="Allocations">What samples of its allocations found.</param>
/// <param name="Gaps">What its source can't give.</param>
internal sealed record CountedInstance(ImmutableArray<CodeSite> Sites, ImmutableArray<Allocation> Allocations, ImmutableArray<WorkGap> Gaps)
{
    /// <summary>Gets whether all of its calls are seen, so that none means zero.</summary>
    public bool SeesCalls { get; init; }

    /// <summary>Gets whether its exceptions are seen.</summary>
    public bool SeesExceptions { get; init; }

    /// <inheritdoc cref="TargetWork.UsesDatabase"/>
    public bool? UsesDatabase { get; init; }

    /// <inheritdoc cref="TargetWork.OptimizedMethods"/>
    public int? OptimizedMethods { get; init; }

    /// <inheritdoc cref="TargetWork.BackgroundQueries"/>
    public int? BackgroundQueries { get; init; }

    /// <summary>Gets how many more timers it had at the end than at the start.</summary>
    public int NewTimers { get; init; }

    /// <summary>Gets the stores whose clients have run, of those that can lack spans.</summary>
    public string[] Stores { get; init; } = [];

    /// <summary>Gets the migrations that its database has and its build lacks, or null if the hook has read no history.</summary>
    public string[]? UnknownMigrations { get; init; }

    /// <summary>Gets the queries behind <see cref="TargetSpan.Statement"/>.</summary>
    public Statement[] Statements { get; init; } = [];

    /// <summary>Gets the sites at which a thread waits for a task; or null if Orca's hook hasn't reported anything.</summary>
    public int[]? BlockingSites { get; init; }
}

/// <summary>A place in the application, and the numbers that spans have for it.</summary>
internal sealed record CodeSite(string Method, string? CalledBy, ImmutableArray<int> Numbers);
