using System.Text.Json.Serialization;

namespace Orca;

/// <summary>A run that a user has deleted.</summary>
/// <param name="Run">The run's ID, which other runs can have too.</param>
/// <param name="From">A time before its first event. Only a run from before Orca 3.0 needs it, because that has no announcement.</param>
/// <param name="To">A time after its last event.</param>
internal sealed record DeletedRun(string Run, DateTimeOffset From, DateTimeOffset To)
{
    private static readonly TimeSpan ClocksAgreeWithin = TimeSpan.FromSeconds(10);

    /// <summary>Gets when it was announced, or null if that wasn't stored.</summary>
    public DateTimeOffset? Announced { get; init; }

    [JsonIgnore]
    public string Identity => RunIdentity.Of(Run, Announced);

    /// <summary>Describes a run by its announcement, and by the first and the last time that are known of it.</summary>
    public static DeletedRun Of(string run, DateTimeOffset? announced, DateTimeOffset first, DateTimeOffset last) =>
        new(run, first - ClocksAgreeWithin, last + ClocksAgreeWithin) { Announced = announced };

    /// <summary>Returns whether something with a run's ID, its announcement, and a time belongs to this run.</summary>
    public bool Is(string? run, DateTimeOffset? announced, DateTimeOffset time) =>
        run == Run && RunIdentity.Of(Run, announced) == Identity
        && (Announced is not null || RunIdentity.IsGenerated(Run) || (time >= From && time <= To));
}
