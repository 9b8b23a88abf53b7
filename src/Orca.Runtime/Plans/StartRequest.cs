using System.Collections.Immutable;

namespace Orca.Plans;

/// <summary>What the caller of a host asked for, beside the package, so that the run can be repeated. It has no credentials.</summary>
public sealed record StartRequest
{
    /// <summary>
    /// Gets the values by the fields of the dashboard's API, such as <c>environment</c>, <c>load</c>, and <c>thresholds</c>.
    /// </summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Fields { get; init; } =
        ImmutableSortedDictionary<string, ImmutableArray<string>>.Empty;

    /// <summary>Gets the fields of which a value is left out, because it may be secret, or can't be written as a text.</summary>
    public ImmutableArray<string> Incomplete { get; init; } = [];

    /// <summary>Gets the names of the parameters whose values are left out; <see langword="null"/> if there are none.</summary>
    public ImmutableArray<string>? MissingParameters { get; init; }
}
