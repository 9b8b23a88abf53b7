namespace Orca.Plans.Schedule;

/// <summary>Steps through the arrivals of a scenario, and numbers them across all changes of its load. Allocates only at a change. Not thread-safe.</summary>
internal sealed class ArrivalCursor
{
    // One for each stretch up to the current one.
    private readonly List<RateCursor> _cursors = [];
    private ScenarioSchedule _schedule;
    private long _number;
    private long _passedUpTo = -1;
    private long _skipBelow;
    private TimeSpan? _due;

    public ArrivalCursor(ScenarioSchedule schedule)
    {
        _schedule = schedule;
        Rewind();
        FindNext();
    }

    /// <summary>Gets the current arrival. Returns false after the last one.</summary>
    public bool TryPeek(out Arrival arrival)
    {
        arrival = new(_number, _due.GetValueOrDefault());
        return _due.HasValue;
    }

    /// <summary>Moves to the next arrival.</summary>
    public void Advance()
    {
        if (_due is { } due)
        {
            Pass(due);
            FindNext();
        }
    }

    /// <summary>Continues with the same number in a changed schedule. So no arrival comes twice, even if the change is known too late.</summary>
    public void Follow(ScenarioSchedule changed)
    {
        var kept = _schedule.Stretches.AsSpan().CommonPrefixLength(changed.Stretches.AsSpan());
        var isInTime = kept > 0 && _passedUpTo < Math.Min(_schedule.EndOf(kept - 1), changed.EndOf(kept - 1));
        _schedule = changed;
        if (!isInTime)
        {
            Rewind();
        }
        else if (_cursors.Count > kept)
        {
            _cursors.RemoveRange(kept, _cursors.Count - kept);
        }

        FindNext();
    }

    private void Rewind()
    {
        (_skipBelow, _number, _passedUpTo) = (Math.Max(_skipBelow, _number), 0, -1);
        _cursors.Clear();
        _cursors.Add(new(_schedule.Stretches[0].Rates));
    }

    private void Pass(TimeSpan due)
    {
        _cursors[^1].Advance();
        (_number, _passedUpTo) = (_number + 1, due.Ticks);
    }

    private void FindNext()
    {
        while (true)
        {
            _due = _cursors[^1].TryPeek(out var next) && next.Due.Ticks < _schedule.EndOf(_cursors.Count - 1) ? next.Due : null;
            if (_due is null && _cursors.Count < _schedule.Stretches.Length)
            {
                _cursors.Add(new(_schedule.Stretches[_cursors.Count].Rates));
            }
            else if (_due is not null && _number < _skipBelow)
            {
                Pass(next.Due);
            }
            else
            {
                return;
            }
        }
    }
}
