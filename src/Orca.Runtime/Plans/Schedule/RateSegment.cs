namespace Orca.Plans.Schedule;

/// <summary>One rate stage with its start in run time. Computes exactly how many arrivals are due by a time, and the time of an arrival.</summary>
/// <remarks>
/// The integral of the rate is the number of arrivals. It is counted in integer units, with 2·10¹³ units per arrival: 10⁶ for the rate's six decimals,
/// 10⁷ for the ticks per second, and 2 to avoid the fraction ½ in the formula for ramps. After t of D ticks, from rate a to rate b, the integral is 2·a·t + (b − a)·t²/D units.
/// Multiplied by D, it is an integer. <see cref="PlanLimits"/> keeps it below 2¹²⁷.
/// </remarks>
internal sealed class RateSegment
{
    public const long UnitsPerArrival = 2L * PlanLimits.MicrosPerUnit * TimeSpan.TicksPerSecond;

    private readonly long _from;
    private readonly long _to;
    private readonly Int128 _slopeAtStart;
    private readonly Int128 _integral;

    /// <param name="stage">The stage.</param>
    /// <param name="start">The run time of its start, in ticks.</param>
    /// <param name="before">The integral at its start, which is above minus one arrival.</param>
    /// <param name="units">What it adds to the integral, if that corrects the rounding of its rate.</param>
    public RateSegment(RateStage stage, long start, Int128 before, Int128? units = null)
    {
        Poisson = stage.Arrivals == ArrivalPattern.Poisson;
        Start = start;
        Duration = stage.Duration.Ticks;
        Before = before;
        _from = (long)(stage.From * PlanLimits.MicrosPerUnit);
        _to = (long)(stage.To * PlanLimits.MicrosPerUnit);
        _integral = (Int128)(_from + _to) * Duration;
        After = before + (units ?? _integral);

        // A constant rate takes the correction, so that 40/min has an arrival at exactly 3 s.
        _slopeAtStart = IsConstant ? After - Before : (Int128)(2 * _from) * Duration;
        UnitsPerTick = IsConstant && _slopeAtStart == _integral ? 2 * _from : 0;
    }

    public bool Poisson { get; }

    /// <summary>The run time at which the segment starts, in ticks.</summary>
    public long Start { get; }

    /// <summary>The length of the segment, in ticks.</summary>
    public long Duration { get; }

    public long End => Start + Duration;

    /// <summary>The integral at the start of this segment: the sum of all earlier segments with the same arrival pattern.</summary>
    public Int128 Before { get; }

    /// <summary>The integral at the end of this segment.</summary>
    public Int128 After { get; }

    /// <summary>The growth of the integral per tick, if that is a constant whole number, or 0.</summary>
    public long UnitsPerTick { get; }

    /// <summary>The most units by which the integral is off, because rates are rounded to millionths, and times to ticks.</summary>
    public long Rounding => Duration + _from + _to;

    private bool IsConstant => _from == _to;

    public double RateAt(long ticks) =>
        (_from + ((_to - _from) * ((double)ticks / Duration))) / PlanLimits.MicrosPerUnit;

    /// <summary>Gets the integral in whole arrivals, rounded down, <paramref name="ticks"/> after this segment's start. Includes earlier segments.</summary>
    public long ArrivalsReached(long ticks) =>
        (long)((((Before + UnitsPerArrival) * Duration) + Scaled(ticks)) / ((Int128)Duration * UnitsPerArrival)) - 1;

    /// <summary>Gets the integral in whole units, rounded down, <paramref name="ticks"/> after this segment's start. Includes earlier segments.</summary>
    public Int128 UnitsReached(long ticks) => Before + (Scaled(ticks) / Duration);

    /// <summary>Gets the first tick of this segment at which its own integral is at least <paramref name="units"/>, from 0 to After − Before.</summary>
    public long TicksTo(Int128 units)
    {
        if (IsConstant)
        {
            return (long)(((units * Duration) + _slopeAtStart - 1) / _slopeAtStart);
        }

        // The floating-point result can be off by a tick or two. Integer arithmetic corrects it.
        var scaledUnits = units * Duration;
        var ticks = Math.Clamp((long)Root(units), 0, Duration);
        while (ticks < Duration && Scaled(ticks) < scaledUnits)
        {
            ticks++;
        }

        while (ticks > 0 && Scaled(ticks - 1) >= scaledUnits)
        {
            ticks--;
        }

        return ticks;
    }

    // The integral of this segment, multiplied by its duration to stay an integer.
    private Int128 Scaled(long ticks) => (_slopeAtStart + ((Int128)(_to - _from) * ticks)) * ticks;

    // Solves the quadratic equation from the end with the lower rate, in the form that subtracts nothing. This is precise for every ramp.
    private double Root(Int128 units)
    {
        var rising = _to > _from;
        double low = rising ? _from : _to;
        double growth = Math.Abs(_to - _from);
        var area = (double)(rising ? units : _integral - units) / Duration;
        var part = area <= 0 ? 0 : area / (low + Math.Sqrt((low * low) + (growth * area)));
        return (rising ? part : 1 - part) * Duration;
    }
}
