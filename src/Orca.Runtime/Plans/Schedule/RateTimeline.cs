using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>The rate stages of a scenario in run time. They define when each arrival is due.</summary>
/// <remarks>
/// Uniform and Poisson stages have separate integrals, which continue across other stages. Arrivals of both kinds share one numbering, in order of time.
/// Uniform arrival j belongs to the stage in which the uniform integral passes j, and is due at its first tick at which that reaches j.
/// So a stage with a whole number of arrivals gets exactly that number, whatever fraction the stages before it have left.
/// In a workload, the uniform integral begins below 0 by <see cref="WorkloadShare.Phase"/>.
/// Stages with a rate of 0 have no arrivals and are left out.
/// </remarks>
internal sealed class RateTimeline
{
    private readonly PoissonIndex? _poisson;

    public RateTimeline(Scenario scenario, long seed)
    {
        var segments = ImmutableArray.CreateBuilder<RateSegment>();
        var start = scenario.StartAfter.Ticks;
        var phase = (long)((scenario.Share?.Phase ?? 0) * RateSegment.UnitsPerArrival);
        var (uniform, poisson, rounding) = ((Int128)(-phase), Int128.Zero, 0L);
        foreach (var stage in scenario.Load)
        {
            if (stage is RateStage { Duration.Ticks: > 0 } rate && (rate.From > 0 || rate.To > 0))
            {
                var isPoisson = rate.Arrivals == ArrivalPattern.Poisson;
                var segment = new RateSegment(rate, start, isPoisson ? poisson : uniform);
                if (!isPoisson)
                {
                    // 40/min are 0.666667/s. They must still make two arrivals in 3 s, in one stage or in several.
                    rounding += segment.Rounding;
                    var units = FindWhole(segment.After - uniform, segment.Rounding)
                        ?? FindWhole(segment.After + phase, rounding) - phase - uniform;
                    segment = units > 0 ? new(rate, start, uniform, units) : segment;
                }

                segments.Add(segment);
                (uniform, poisson) = isPoisson ? (uniform, segment.After) : (segment.After, poisson);
            }

            start += stage.Duration.Ticks;
        }

        Segments = segments.ToImmutable();
        Stream = new PoissonStream(scenario.Name, seed);
        _poisson = poisson > 0 ? new PoissonIndex(Stream, poisson) : null;
    }

    public ImmutableArray<RateSegment> Segments { get; }

    public PoissonStream Stream { get; }

    /// <summary>Counts the uniform arrivals up to the end of a segment. One that is due exactly then belongs to the next.</summary>
    public static long UniformUpTo(RateSegment segment) => RoundUp(segment.After);

    /// <summary>Gets the last tick of a segment at which an arrival can be due. Rounding must not move one into the next stage.</summary>
    public static long LastTickOf(RateSegment segment) => segment.Duration - 1;

    public long ArrivalsBefore(long at)
    {
        var (uniform, poisson) = (0L, 0L);
        foreach (var segment in Segments)
        {
            // Count the arrivals due by the previous tick.
            var ticks = at - 1 - segment.Start;
            if (ticks < 0)
            {
                break;
            }

            var isOver = ticks >= LastTickOf(segment);
            if (segment.Poisson)
            {
                // An arrival exactly at the end belongs to the next segment.
                poisson = _poisson!.CountUpTo(isOver ? segment.After - 1 : Int128.Min(segment.UnitsReached(ticks), segment.After - 1));
            }
            else
            {
                uniform = isOver ? UniformUpTo(segment) : Math.Min(segment.ArrivalsReached(ticks) + 1, UniformUpTo(segment));
            }
        }

        return uniform + poisson;
    }

    public double RateAt(long at)
    {
        foreach (var segment in Segments)
        {
            if (at >= segment.Start && at < segment.End)
            {
                return segment.RateAt(at - segment.Start);
            }
        }

        return 0;
    }

    private static long RoundUp(Int128 units) => (long)((units + RateSegment.UnitsPerArrival - 1) / RateSegment.UnitsPerArrival);

    // Returns the units of the nearest whole number of arrivals, if rounding explains the difference.
    private static Int128? FindWhole(Int128 units, long rounding)
    {
        var whole = (units + (RateSegment.UnitsPerArrival / 2)) / RateSegment.UnitsPerArrival * RateSegment.UnitsPerArrival;
        return Int128.Abs(units - whole) <= rounding ? whole : null;
    }
}
