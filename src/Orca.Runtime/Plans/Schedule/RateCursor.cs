namespace Orca.Plans.Schedule;

/// <summary>Steps through the arrivals of a <see cref="RateTimeline"/>. A constant rate needs only additions; a ramp needs a square root per arrival.</summary>
internal sealed class RateCursor
{
    private readonly RateTimeline _timeline;
    private int _index = -1;
    private RateSegment? _segment;
    private long _number;
    private long _due;

    // The number of the next uniform arrival, and of the first one after this segment.
    private long _uniform;
    private long _uniformEnd;

    // The number of the next Poisson arrival, and its position in the integral over all Poisson segments.
    private long _poisson;
    private Int128 _position;

    // The current arrival's position in this segment's integral. At a constant rate, _ticks and _rest hold it instead, divided by _perTick.
    private Int128 _offset;
    private long _perTick;
    private long _ticks;
    private long _rest;
    private long _stepTicks;
    private long _stepRest;

    public RateCursor(RateTimeline timeline)
    {
        _timeline = timeline;
        _position = timeline.Stream.Gap(0);
        EnterNext();
    }

    public bool TryPeek(out Arrival arrival)
    {
        arrival = new Arrival(_number, new TimeSpan(_due));
        return _segment is not null;
    }

    public void Advance()
    {
        if (_segment is null)
        {
            return;
        }

        _number++;
        if (_segment.Poisson ? NextPoisson() : NextUniform())
        {
            SetDue();
        }
        else
        {
            EnterNext();
        }
    }

    private bool NextUniform()
    {
        if (++_uniform >= _uniformEnd)
        {
            return false;
        }

        if (_perTick > 0)
        {
            Step(_stepTicks, _stepRest);
        }
        else
        {
            _offset += RateSegment.UnitsPerArrival;
        }

        return true;
    }

    private bool NextPoisson()
    {
        var gap = _timeline.Stream.Gap(++_poisson);
        _position += gap;
        if (_position >= _segment!.After)
        {
            return false;
        }

        if (_perTick > 0)
        {
            var (ticks, rest) = Math.DivRem(gap, _perTick);
            Step(ticks, rest);
        }
        else
        {
            _offset += gap;
        }

        return true;
    }

    private void Step(long ticks, long rest)
    {
        _ticks += ticks;
        _rest += rest;
        if (_rest >= _perTick)
        {
            _rest -= _perTick;
            _ticks++;
        }
    }

    private void SetDue()
    {
        var ticks = _perTick > 0 ? _ticks + (_rest > 0 ? 1 : 0) : _segment!.TicksTo(_offset);
        _due = _segment!.Start + Math.Min(ticks, RateTimeline.LastTickOf(_segment));
    }

    private void EnterNext()
    {
        while (++_index < _timeline.Segments.Length)
        {
            _segment = _timeline.Segments[_index];
            if (_segment.Poisson ? _position < _segment.After : HasUniform(_segment))
            {
                _offset = (_segment.Poisson ? _position : (Int128)_uniform * RateSegment.UnitsPerArrival) - _segment.Before;
                _perTick = _segment.UnitsPerTick;
                if (_perTick > 0)
                {
                    _ticks = (long)(_offset / _perTick);
                    _rest = (long)(_offset % _perTick);
                    (_stepTicks, _stepRest) = Math.DivRem(RateSegment.UnitsPerArrival, _perTick);
                }

                SetDue();
                return;
            }
        }

        _segment = null;
    }

    private bool HasUniform(RateSegment segment)
    {
        _uniformEnd = RateTimeline.UniformUpTo(segment);
        return _uniform < _uniformEnd;
    }
}

/// <summary>One arrival of a scenario: the planned start of an iteration.</summary>
/// <param name="Number">Its number in the scenario, from 0.</param>
/// <param name="Due">The run time at which it starts.</param>
internal readonly record struct Arrival(long Number, TimeSpan Due);
