using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>All shares that one drone has had in a run. One thread can write while others read.</summary>
internal sealed class ShareTimeline(Share first)
{
    // Newest first. Each change replaces the whole array, so readers never see half of a share.
    private Share[] _shares = [first];

    /// <summary>The share with the highest epoch, even if it doesn't apply yet.</summary>
    public Share Current => Volatile.Read(ref _shares)[0];

    /// <summary>Adds a share if its epoch is higher than the current one. Returns whether it did.</summary>
    public bool Apply(Share share)
    {
        if (share.Epoch <= Current.Epoch)
        {
            return false;
        }

        Volatile.Write(ref _shares, [share, .. _shares]);
        return true;
    }

    /// <summary>Gets the share that applies at a run time: the one with the highest epoch that has started.</summary>
    public Share At(TimeSpan at)
    {
        var shares = Volatile.Read(ref _shares);
        foreach (var share in shares)
        {
            if (share.From <= at)
            {
                return share;
            }
        }

        return shares[^1];
    }

    /// <summary>Returns whether the drone owns an arrival, user, or iteration at a run time.</summary>
    public bool Owns(long number, TimeSpan at) => At(at).Slots.Owns(number);
}

/// <summary>The part of the load that one drone owns from a run time on.</summary>
/// <param name="Epoch">The number of the assignment, from 0. It goes up each time slots are reassigned, and a higher one replaces a lower one.</param>
/// <param name="From">The run time from which the share applies.</param>
/// <param name="Slots">The slots that the drone owns.</param>
internal sealed record Share(int Epoch, TimeSpan From, SlotSet Slots)
{
    /// <summary>The iterations that stopped drones have left of the slots that this share adds, or null.</summary>
    public ImmutableArray<Leftover>? Leftovers { get; init; }
}
