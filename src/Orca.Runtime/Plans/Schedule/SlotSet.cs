using System.Diagnostics.CodeAnalysis;
using System.Numerics;

namespace Orca.Plans.Schedule;

/// <summary>A set of slots. The load is divided into 64 slots per drone, and each arrival, user, and iteration belongs to one slot.</summary>
/// <remarks>
/// Immutable. The text form <c>192:0+3*64,1,7</c> means: of 192 slots, the 64 slots 0, 3, 6, …, and the slots 1 and 7. <c>192:</c> is an empty set.
/// The text is short, because drones own slots at regular distances.
/// </remarks>
internal sealed class SlotSet : IEquatable<SlotSet>
{
    public const int SlotsPerDrone = 64;

    public const int MaxSlots = SlotsPerDrone * PlanLimits.MaxDrones;

    private readonly int[] _slots;
    private readonly uint _total;

    // One bit per slot, for quick lookups. Created at the first one, because a drone reads the sets of all drones, but uses only its own.
    private ulong[]? _bits;

    private SlotSet(int total, int[] slots) => (_total, _slots) = ((uint)total, slots);

    /// <summary>The number of all slots in the swarm.</summary>
    public int Total => (int)_total;

    /// <summary>The number of slots in this set.</summary>
    public int Count => _slots.Length;

    /// <summary>The slots in this set, in ascending order.</summary>
    public IReadOnlyList<int> Slots => _slots;

    private ulong[] Bits => _bits ??= CreateBits();

    /// <summary>Returns whether this set has the slot of an arrival, user, or iteration: <paramref name="number"/> mod <see cref="Total"/>.</summary>
    public bool Owns(long number)
    {
        var slot = (uint)((ulong)number % _total);
        return (Bits[slot >> 6] >> (int)(slot & 63) & 1) != 0;
    }

    /// <summary>Counts the numbers from 0 to <paramref name="number"/> − 1 that <see cref="Owns"/> accepts.</summary>
    public long CountBelow(long number)
    {
        var (rounds, rest) = Math.DivRem(Math.Max(number, 0), Total);
        var (count, bits) = (rounds * Count, Bits);
        for (var word = 0; word <= rest >> 6 && word < bits.Length; word++)
        {
            var mask = word < rest >> 6 ? ulong.MaxValue : (1UL << (int)(rest & 63)) - 1;
            count += BitOperations.PopCount(bits[word] & mask);
        }

        return count;
    }

    /// <summary>Gets the slots of a drone at the start of a run: every n-th slot for n drones, from the drone's rank on.</summary>
    public static SlotSet ForRank(int rank, int drones)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(drones, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(drones, PlanLimits.MaxDrones);
        ArgumentOutOfRangeException.ThrowIfNegative(rank);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(rank, drones);
        return Create(drones * SlotsPerDrone, Enumerable.Range(0, SlotsPerDrone).Select(i => rank + (i * drones)));
    }

    /// <summary>Creates a set of slots. <paramref name="total"/> is a multiple of 64, and each slot is below it.</summary>
    public static SlotSet Create(int total, IEnumerable<int> slots) => new(total, [.. slots.Distinct().Order()]);

    /// <summary>Combines two sets of the same swarm.</summary>
    public SlotSet Union(SlotSet other)
    {
        if (other._total != _total)
        {
            throw new ArgumentException($"Can't combine sets of {Total} and {other.Total} slots. They come from different swarms.", nameof(other));
        }

        return Create(Total, _slots.Concat(other._slots));
    }

    /// <summary>Gets the slots of this set that aren't in another.</summary>
    public SlotSet Except(SlotSet other) => Create(Total, _slots.Where(slot => !other.Owns(slot)));

    public SlotSet Intersect(SlotSet other) => Create(Total, _slots.Where(slot => other.Owns(slot)));

    /// <summary>Gets the set that owns a number if this one owns that number plus <paramref name="by"/>.</summary>
    public SlotSet Shift(int by) => by == 0 ? this : Create(Total, _slots.Select(slot => (slot + Total - (by % Total)) % Total));

    /// <summary>Undoes <see cref="Shift"/>.</summary>
    public SlotSet ShiftBack(int by) => Shift((Total - (by % Total)) % Total);

    /// <summary>Splits this set evenly. The parts take its slots alternately.</summary>
    public IReadOnlyList<SlotSet> Split(int parts)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parts, 1);
        return [.. Enumerable.Range(0, parts).Select(part => Create(Total, _slots.Where((_, i) => i % parts == part)))];
    }

    public bool Equals(SlotSet? other) => other is not null && _total == other._total && _slots.AsSpan().SequenceEqual(other._slots);

    public override bool Equals(object? obj) => Equals(obj as SlotSet);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (var slot in _slots)
        {
            hash.Add(slot);
        }

        return hash.ToHashCode();
    }

    public override string ToString() => SlotSetText.Write(this);

    /// <summary>Reads the text form. Throws a <see cref="FormatException"/> if it's invalid.</summary>
    public static SlotSet Parse(string text) => SlotSetText.Read(text) ?? throw new FormatException($"'{text}' isn't a set of slots.");

    /// <summary>Reads the text form. Returns false if it's invalid.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out SlotSet? slots)
    {
        slots = text is null ? null : SlotSetText.Read(text);
        return slots is not null;
    }

    private ulong[] CreateBits()
    {
        var bits = new ulong[_total / SlotsPerDrone];
        foreach (var slot in _slots)
        {
            bits[slot >> 6] |= 1UL << (slot & 63);
        }

        return bits;
    }
}
