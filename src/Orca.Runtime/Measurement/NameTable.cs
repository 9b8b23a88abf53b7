using System.Runtime.CompilerServices;
using System.Text;

namespace Orca.Measurement;

/// <summary>Gives numbers to the names of one kind in a scenario. Names beyond the limit share one number.</summary>
/// <remarks>Thread-safe. Finding a known name takes no lock.</remarks>
internal sealed class NameTable(Func<string, string> mask, int cap = NameTable.Cap)
{
    public const int Cap = 1_000;

    /// <summary>The limit for steps, with room for the three that Orca adds, such as <see cref="StepMeasurement.StartUser"/>.</summary>
    public const int StepCap = Cap + 3;

    /// <summary>The number of all names beyond the limit.</summary>
    public const int Other = StepCap;

    public const string OtherName = "(other)";

    /// <summary>How many characters of a name are kept.</summary>
    public const int MostCharacters = 200;

    private readonly Lock _lock = new();

    // Replaced for each new name, never changed.
    private volatile Dictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private volatile string[] _names = [];

    // The room for names that aren't reserved. It shrinks only after the name that took it can be found.
    private readonly HashSet<string> _reserved = new(StringComparer.Ordinal);
    private volatile int _room = cap;

    /// <summary>Keeps room for a name, however many others come first. Call it before other threads use the table.</summary>
    public void Reserve(string name)
    {
        var kept = Shorten(name, MostCharacters);
        if (_room > 0 && !_numbers.ContainsKey(kept) && _reserved.Add(kept))
        {
            _room--;
        }
    }

    public int NumberOf(string name)
    {
        if (_numbers.TryGetValue(name, out var number))
        {
            return number;
        }

        // A name with half a surrogate pair is kept in another form, which only Add finds.
        foreach (var character in name)
        {
            if (char.IsSurrogate(character))
            {
                return Add(name);
            }
        }

        return NumberOf(name.AsSpan());
    }

    /// <summary>Returns the number of a name, and allocates only if the name is kept.</summary>
    public int NumberOf(ReadOnlySpan<char> name)
    {
        var isFull = _room == 0;
        var kept = PlainText.Head(name, MostCharacters);
        if (_numbers.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(kept, out var number))
        {
            return number;
        }

        return isFull && !_reserved.GetAlternateLookup<ReadOnlySpan<char>>().Contains(kept) ? Other : Add(name.ToString());
    }

    public string NameOf(int number)
    {
        // Whatever showed the caller that the number is in use must be read before the names.
        Volatile.ReadBarrier();
        return number == Other ? OtherName : _names[number];
    }

    private int Add(string given)
    {
        var name = Shorten(given, MostCharacters);
        lock (_lock)
        {
            if (_numbers.TryGetValue(name, out var known))
            {
                return known;
            }

            var isReserved = _reserved.Contains(name);
            if (_room == 0 && !isReserved)
            {
                return Other;
            }

            // The name is set first, so that a reader that sees the number finds it.
            _names = [.. _names, Shorten(mask(given), MostCharacters)];
            _numbers = new(_numbers, StringComparer.Ordinal) { [name] = _names.Length - 1 };
            _room -= isReserved ? 0 : 1;
            return _names.Length - 1;
        }
    }

    /// <summary>Shortens a text, and makes it valid Unicode so that a snapshot can carry it unchanged.</summary>
    public static string Shorten(string text, int most) =>
        Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text, 0, PlainText.Head(text, most).Length));
}

/// <summary>Remembers the numbers of names by reference, for one thread.</summary>
internal sealed class NameCache
{
    private const int Size = 64;

    private readonly string?[] _names = new string?[Size];
    private readonly int[] _numbers = new int[Size];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int NumberOf(string name, NameTable table)
    {
        var slot = RuntimeHelpers.GetHashCode(name) & (Size - 1);
        return ReferenceEquals(_names[slot], name) ? _numbers[slot] : LookUp(name, table, slot);
    }

    private int LookUp(string name, NameTable table, int slot)
    {
        var number = table.NumberOf(name);

        // The cache must not keep very long names alive.
        if (name.Length <= NameTable.MostCharacters)
        {
            (_names[slot], _numbers[slot]) = (name, number);
        }

        return number;
    }
}
