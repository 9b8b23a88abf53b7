using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Orca.Results;

/// <summary>Why the target was slow. It never changes the verdict.</summary>
public sealed record Diagnosis
{
    /// <summary>Gets the shapes of trouble in Orca's own figures, the most important first.</summary>
    public ImmutableArray<DiagnosisFinding> Patterns { get; init; } = [];

    /// <summary>Gets the causes that were found inside the target, the most important first.</summary>
    public ImmutableArray<DiagnosisFinding> Causes { get; init; } = [];

    /// <summary>Gets why no cause is named although the target was watched, or <see langword="null"/>.</summary>
    public string? Note { get; init; }

    /// <summary>Gets what was watched, with one text for each service.</summary>
    public ImmutableArray<string> Watched { get; init; } = [];

    /// <summary>Gets the kinds of causes that Orca saw to be innocent.</summary>
    public ImmutableArray<string> RuledOut { get; init; } = [];

    /// <summary>Gets what Orca couldn't see, in sentences.</summary>
    public ImmutableArray<string> Unseen { get; init; } = [];

    /// <summary>Gets what is missing for a part of the run, such as a process that exited, in sentences.</summary>
    public ImmutableArray<string> Gaps { get; init; } = [];

    /// <summary>Gets how many traces arrived, or <see langword="null"/> if the target wasn't watched.</summary>
    public TraceCounts? Traces { get; init; }

    /// <summary>Gets where a typical and a slow request to each endpoint spent their time, by the endpoint's name.</summary>
    public ImmutableArray<EndpointSplit> Endpoints { get; init; } = [];

    /// <summary>Gets the slowest request whose spans arrived, or <see langword="null"/>.</summary>
    public TraceWaterfall? Slowest { get; init; }

    /// <summary>Gets what the circuits of Blazor Server cost each watched instance that had some.</summary>
    public ImmutableArray<CircuitCost> Circuits { get; init; } = [];

    /// <summary>
    /// Gets the finding that follows the first sentence: the first cause, or else the first pattern. Not part of the JSON.
    /// </summary>
    [JsonIgnore]
    public DiagnosisFinding? First => Causes.Concat(Patterns).FirstOrDefault();

    /// <summary>Gets where each service spent its time, or <see langword="null"/> if no stacks were sampled.</summary>
    [JsonInclude]
    internal ServiceProfile[]? Profiles { get; init; }
}

/// <summary>A pattern or a cause.</summary>
public sealed record DiagnosisFinding
{
    /// <summary>Gets the kind, such as <c>queue</c> or <c>database-pool</c>. Later versions can add kinds.</summary>
    public required string Kind { get; init; }

    /// <summary>Gets what was found, in one or two sentences.</summary>
    public required string Text { get; init; }

    /// <summary>Gets whether the text of a cause begins with a name, which keeps its capital inside a sentence.</summary>
    public bool? StartsWithName { get; init; }

    /// <summary>Gets the sentences that support the finding, the strongest first.</summary>
    public ImmutableArray<string> Evidence { get; init; } = [];

    /// <summary>Gets the run time at which it began, or <see langword="null"/> if that isn't known.</summary>
    public TimeSpan? From { get; init; }

    /// <summary>Gets the run time at which it ended, or <see langword="null"/> if that isn't known.</summary>
    public TimeSpan? To { get; init; }

    /// <summary>Gets the names of the target's series that show it.</summary>
    public ImmutableArray<string> Series { get; init; } = [];

    /// <summary>Gets the scenario of a stall that others didn't have, or null. Not stored.</summary>
    internal string? Scenario { get; init; }

    /// <summary>Gets whether a cause is in the service, and not in other processes on its machine.</summary>
    internal bool IsOfService => Kind != "machine";
}

/// <summary>The memory that the circuits of Blazor Server held in one instance of a service.</summary>
public sealed record CircuitCost
{
    /// <summary>Gets the name of the instance.</summary>
    public required string Service { get; init; }

    /// <summary>Gets the most circuits that it had at once.</summary>
    public int Most { get; init; }

    /// <summary>Gets about how many bytes of the managed heap one held, or <see langword="null"/> if that can't be told.</summary>
    public long? BytesEach { get; init; }

    /// <summary>Gets whether <see cref="BytesEach"/> can include garbage, because no full collection ran under load.</summary>
    public bool IsUpperBound { get; init; }

    /// <summary>Gets the same in words, with the reason if the memory is unknown.</summary>
    public required string Text { get; init; }
}
