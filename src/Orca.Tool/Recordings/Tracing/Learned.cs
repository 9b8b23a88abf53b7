using System.Collections.Immutable;
using Orca.Tool.Recordings.Explaining;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>What a rehearsal has found out, or wants to try. The recording is traced again with it. Without one, it is empty.</summary>
internal sealed record Learned
{
    /// <summary>Stands in <see cref="Picks"/> for sending a value as it was recorded.</summary>
    public const string AsRecorded = "";

    /// <summary>Gets whether the script has the checks too that only a replay can justify.</summary>
    public bool TriesChecks { get; init; }

    /// <summary>Gets what each place had in a replay, by its key. It is null if the response lacked the place.</summary>
    public ImmutableDictionary<string, string?> Seen { get; init; } = ImmutableDictionary<string, string?>.Empty;

    /// <summary>Gets the keys of the checks that failed although the visit worked.</summary>
    public ImmutableHashSet<string> Unsteady { get; init; } = [];

    /// <summary>Gets the key of the place to take, by the key of a choice, whatever its rank.</summary>
    public ImmutableDictionary<string, string> Picks { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets the keys of the values that the user lets a write send, although they may be somebody else's.</summary>
    public ImmutableHashSet<string> Allowed { get; init; } = [];

    /// <summary>Gets the form in which to send a typed text.</summary>
    public ImmutableDictionary<string, TextForm> Forms { get; init; } = ImmutableDictionary<string, TextForm>.Empty;

    public bool Lacks(Place place) => Seen.TryGetValue(place.Key, out var value) && value is null;

    public bool Has(Place place) => Seen.GetValueOrDefault(place.Key) is not null;

    public bool HasChanged(Place place) => Has(place) && !HasStayed(place);

    public bool HasStayed(Place place) => Seen.GetValueOrDefault(place.Key) == place.Text;

    /// <summary>Returns whether a response to a change named something else, such as a job, than the item with the stored text.</summary>
    public bool Refutes(Place place, Wanted wanted, List<Place> candidates)
    {
        var items = candidates.FindAll(item => item is { IsInList: true, IsByPosition: false, LooksLikeId: true, Creator: not null }
            && item.Creator == place.Creator && item.Fits(wanted) && Has(item));
        return Has(place) && items is not [] && items.TrueForAll(item => Seen[item.Key] != Seen[place.Key]);
    }
}
