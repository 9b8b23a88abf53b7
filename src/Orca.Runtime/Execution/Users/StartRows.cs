namespace Orca.Execution.Users;

/// <summary>The rows of unique feeds that a user took in its start. It gets them again when it returns.</summary>
internal sealed class StartRows
{
    private readonly Lock _lock = new();
    private readonly List<(object Feed, int Row)> _given = [];
    private readonly List<(object Feed, int Row)> _kept = [];

    /// <summary>Begins another start of the user.</summary>
    public void Begin(bool isReturning)
    {
        lock (_lock)
        {
            _kept.InsertRange(0, _given);
            _given.Clear();
            if (!isReturning)
            {
                _kept.Clear();
            }
        }
    }

    /// <summary>Returns the next row that an earlier start took from a feed, or else a new one.</summary>
    public int Take(object feed, Func<VirtualUser, int> takeNew, VirtualUser user)
    {
        lock (_lock)
        {
            var index = _kept.FindIndex(kept => kept.Feed == feed);
            var row = index < 0 ? takeNew(user) : _kept[index].Row;
            if (index >= 0)
            {
                _kept.RemoveAt(index);
            }

            _given.Add((feed, row));
            return row;
        }
    }
}
