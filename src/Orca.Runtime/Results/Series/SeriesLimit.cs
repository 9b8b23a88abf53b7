namespace Orca.Results.Series;

/// <summary>Limits the series of a run. The first of each group stay to the end, so none that is shown has holes.</summary>
internal sealed class SeriesLimit
{
    public const int MaxInGroup = 100;

    private readonly Dictionary<string, HashSet<SeriesKey>> _groups = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _full = new(StringComparer.Ordinal);

    /// <summary>Gets a note for each group that has series left out.</summary>
    public IEnumerable<string> Notes =>
        _full.Select(group => $"Charts and series.csv have only the first {MaxIn(group)} series of {group}.");

    /// <summary>Returns whether an interval keeps a value. JSON has no way to write one that isn't finite.</summary>
    public bool Admits(SeriesValue value)
    {
        if (!double.IsFinite(value.Value))
        {
            return false;
        }

        // A sum that lacked some scenarios would be wrong. The limit on scenarios bounds these.
        if (StreamSeries.IsSummed(value))
        {
            return true;
        }

        if (!_groups.TryGetValue(value.Group, out var admitted))
        {
            _groups.Add(value.Group, admitted = []);
        }

        if (admitted.Count >= MaxIn(value.Group) && !admitted.Contains(value.Key))
        {
            _full.Add(value.Group);
            return false;
        }

        admitted.Add(value.Key);
        return true;
    }

    private static int MaxIn(string group) => group == RunSeries.Locations ? MaxInGroup * LocationSeries.Count : MaxInGroup;
}
