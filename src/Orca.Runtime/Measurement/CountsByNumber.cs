namespace Orca.Measurement;

/// <summary>Counts by number, such as an HTTP status or an error kind. For one writer, and few numbers.</summary>
internal sealed class CountsByNumber
{
    private static readonly Table None = new(0);

    private Table _table = None;

    /// <summary>Gets the counts so far. Thread-safe.</summary>
    public IEnumerable<KeyValuePair<int, long>> All
    {
        get
        {
            var table = Volatile.Read(ref _table);
            var used = Volatile.Read(ref table.Used);
            for (var i = 0; i < used; i++)
            {
                yield return new(table.Codes[i], table.Counts[i]);
            }
        }
    }

    public void Count(int code)
    {
        var table = _table;
        var place = table.Codes.AsSpan(0, table.Used).IndexOf(code);
        if (place >= 0)
        {
            table.Counts[place]++;
        }
        else
        {
            Add(code);
        }
    }

    private void Add(int code)
    {
        var table = _table;
        var place = table.Used;
        if (place == table.Codes.Length)
        {
            table = new(Math.Max(2, place * 2)) { Used = place };
            _table.Codes.CopyTo(table.Codes, 0);
            _table.Counts.CopyTo(table.Counts, 0);
            Volatile.Write(ref _table, table);
        }

        (table.Codes[place], table.Counts[place]) = (code, 1);
        Volatile.Write(ref table.Used, place + 1);
    }

    private sealed class Table(int size)
    {
        public readonly int[] Codes = new int[size];
        public readonly long[] Counts = new long[size];
        public int Used;
    }
}
