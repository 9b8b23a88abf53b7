using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans.Schedule;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>Decides whether the target of a scenario with arrivals fell behind.</summary>
/// <remarks>
/// If a target keeps up, an arrival's time doesn't depend on when it arrives, however long or uneven the times are. So it fell behind
/// if more arrivals were left at the end than the times of the first ones explain, and chance can't have ordered the times that way.
/// Change the numbers only on the evidence of the runs that bench/backlog has stored. Times are in nanoseconds.
/// </remarks>
/// <param name="work">The measured work.</param>
/// <param name="warmUp">The work of the warm-up.</param>
/// <param name="planned">The planned load.</param>
/// <param name="measured">The measured time.</param>
/// <param name="usualShareOfCut">The share of the interrupted arrivals that had taken no longer than usual.</param>
internal sealed class BacklogGrowth(
    ScenarioMeasurement work, ScenarioMeasurement warmUp, PlannedLoad planned, RunWindow measured, double usualShareOfCut = 0)
{
    // Shares of the arrivals.
    private const double Notable = 0.01, Suspect = 0.05, ManyLost = 0.1, ManyLeft = 0.2, MostLeft = 0.5;

    // Chance gives a healthy target this much evidence in a few of a thousand runs.
    private const double SureEvidence = 10;

    // How many percentiles stand for a histogram's times, and at how many of them two counts are compared.
    private const int Samples = 100, Comparisons = 20;

    private readonly Histogram _overdue = work.Edges?.Overdue ?? new(work.Precision);
    private readonly long _arrivals = planned.ArrivalsStarted(work) + work.Dropped;
    private readonly long _timeouts = WorkRates.CountTimeouts(work.Errors);

    // These were left at the end, and until the grace period was over, but nothing says that they are slow.
    private readonly long _usualCut = (long)Math.Round(usualShareOfCut * (work.Edges?.OverdueCut ?? 0));

    /// <summary>Gets how long after the end the arrivals were cut. Those that a pause left can have taken longer.</summary>
    public TimeSpan Grace { get; init; }

    // The other arrivals that never finished count as the slowest.
    private long Lost => _timeouts + work.Dropped + (work.Edges?.OverdueCut ?? 0) - _usualCut;

    private Histogram All => field ??= work.Active();

    // Arrivals of the warm-up can be left at the end too, so what is expected there goes by the whole load.
    private LoadTimes Times => field ??= planned.Times.Within(TimeSpan.Zero, measured.To);

    private List<Beginning> Beginnings => field ??= ListBeginnings();

    private long WithWarmUp => _arrivals + planned.ArrivalsStarted(warmUp);

    /// <summary>Decides it.</summary>
    /// <param name="distanceSpread">By how many milliseconds the round trips of the drones differ.</param>
    /// <param name="drones">The parts of the work that each drone has measured.</param>
    public FellBehind Judge(double distanceSpread, List<ScenarioSnapshot> drones)
    {
        // A test may go on after a request's timeout.
        var unanswered = Lost + Math.Max(0, work.Requests.Sum(http => WorkRates.CountTimeouts(http.Errors)) - _timeouts);
        if (Exceeds(unanswered, ManyLost))
        {
            return FellBehind.Yes;
        }

        var left = CountLeft(after: -1) + Lost;
        if (!Exceeds(left, Notable))
        {
            return FellBehind.No;
        }

        var delay = FindOwnDelay(distanceSpread);
        var surplus = Beginnings.Max(beginning => CountSurplus(beginning, delay));

        // Arrivals are whole, so each pause can leave one more than expected, as the end can. In small bursts, one is much.
        if (!Exceeds(surplus, Notable) || (surplus <= Times.Periods.Count() && !Exceeds(surplus, Suspect)))
        {
            // On a saturated link or processor, later arrivals hold up the first ones too, whose times then explain anything.
            return Exceeds(left, MostLeft) ? FellBehind.Possibly : FellBehind.No;
        }

        // A backlog on one drone's link hides among the quick times of the others. But each drone gives chance one more try.
        var ofDrones = drones.Select(drone => new BacklogGrowth(drone.Measured, drone.WarmUp, planned, measured, usualShareOfCut))
            .Select(own => own.WeighQuickBeginning(own.FindOwnDelay(distanceSpread: 0)) - Math.Log(drones.Count));
        if (ofDrones.Append(WeighQuickBeginning(delay)).Max() + WeighSlowEnd(delay) > SureEvidence)
        {
            return FellBehind.Yes;
        }

        return Exceeds(surplus, Suspect) || Exceeds(left, ManyLeft) ? FellBehind.Possibly : FellBehind.No;
    }

    private long CountLeft(long after) => _overdue.CountAbove(after) + (after <= Grace.TotalNanoseconds ? _usualCut : 0);

    // One slow answer is no backlog.
    private bool Exceeds(double count, double share) => count > Math.Max(1, share * _arrivals);

    // The backlog may have begun in the warm-up, but a cold target may also have been slow there.
    private List<Beginning> ListBeginnings()
    {
        var (from, to) = planned.Scenario.FirstArrivals(measured.From);
        var due = (double)_arrivals * planned.Arrivals(from, to) / Math.Max(1, planned.Arrivals(measured.From, measured.To));
        var lost = Math.Clamp((long)Math.Round(due) - work.FirstArrivals.Count, 0, Lost);
        return [new(work.FirstArrivals, lost), new(work.FirstArrivals.Plus(warmUp.Active()), lost)];
    }

    // An arrival isn't in a backlog because the drone started it late, its user had to log in, or a far drone took over the load.
    // But a backlog also holds up logins, so only the quickest one counts.
    private long FindOwnDelay(double distanceSpread)
    {
        var login = work.Steps.GetValueOrDefault(StepMeasurement.StartUser)?.Service?.Min ?? 0;
        var requests = Math.Max(1, work.Requests.Sum(http => http.Requests) / Math.Max(1.0, work.Started));
        return work.Lateness.ValueAt(99) + login + (long)(1e6 * distanceSpread * requests);
    }

    /// <summary>Counts the arrivals that were left beyond those that the times of the beginning would leave.</summary>
    private double CountSurplus(Beginning beginning, long delay)
    {
        // A load that begins very slowly has no first arrivals.
        var times = beginning.Times.Count > 0 ? Sample(beginning.Times, Samples) : [All.Min];
        var lost = (double)beginning.Lost / Math.Max(1, beginning.Count);
        return Lost - (lost * _arrivals)
            + MomentsAfterEnd.Max(after => CountLeft(after) - ((1 - lost) * WithWarmUp * ShareLeft(times, after - delay)));
    }

    /// <summary>Weighs the evidence that more of the later arrivals exceeded some time than of those at the beginning.</summary>
    private double WeighQuickBeginning(long delay) => Beginnings.Max(beginning => WeighQuickBeginning(beginning, delay));

    private double WeighQuickBeginning(Beginning beginning, long delay)
    {
        // An iteration that failed sooner than any other ended didn't wait in the backlog.
        var (failed, quickest) = (work.Active(ok: false), Math.Min(work.Active(ok: true).Min, work.FirstArrivals.Min));
        var failedAtOnce = failed.Buckets.Where(bucket => bucket.Highest < quickest).Sum(bucket => bucket.Count);
        var later = All.Count - _timeouts - failedAtOnce - work.FirstArrivals.Count + Lost - beginning.Lost;
        return later <= 0 ? 0 : Sample(beginning.Times, Comparisons).Select(Weigh).DefaultIfEmpty().Max();

        double Weigh(long time)
        {
            var slowFirst = beginning.Times.CountAbove(time) + beginning.Lost;
            var finishedLater = Math.Max(0, All.CountAbove(time + delay) - _timeouts - work.FirstArrivals.CountAbove(time + delay));
            var slowLater = Math.Min(later, finishedLater + Lost - beginning.Lost);
            var share = (double)(slowFirst + slowLater) / (beginning.Count + later);
            return slowLater > share * later ? Evidence(slowFirst, beginning.Count, share) + Evidence(slowLater, later, share) : 0;
        }
    }

    /// <summary>Weighs the evidence that more arrivals were left than all the times would leave in a random order.</summary>
    private double WeighSlowEnd(long delay)
    {
        var all = All.Plus(warmUp.Active());
        var times = Sample(all, Samples, without: _timeouts);
        return times.Length == 0 ? 0 : MomentsAfterEnd.Max(after =>
        {
            var (left, expected) = (CountLeft(after), Math.Max(0, WithWarmUp - Lost) * ShareLeft(times, after - delay));
            var longEnough = Math.Max(left, all.CountAbove(Math.Max(0, after - delay)) - _timeouts + _usualCut);
            return left > expected && expected > 0 ? Evidence(left, longEnough, expected / longEnough) : 0;
        });
    }

    /// <summary>Returns the log-likelihood ratio against the assumption that each of some trials is a hit with a given chance.</summary>
    private static double Evidence(long hits, long trials, double chance)
    {
        return Part(hits, chance) + Part(trials - hits, 1 - chance);

        double Part(long count, double share) => count == 0 ? 0 : count * Math.Log(count / (trials * share));
    }

    // The end of the load, and the moments just before late arrivals finished. Only the later ones show a backlog of long times.
    private long[] MomentsAfterEnd => field ??=
        [0, .. Sample(_overdue, Comparisons).Select(time => Math.Max(0, _overdue.Layout.LowestAt(_overdue.Layout.IndexOf(time)) - 1))];

    /// <summary>Returns the share of the arrivals that would still run a while after the end, if they had these times.</summary>
    private double ShareLeft(long[] times, long after) => times.Average(time =>
    {
        var step = Math.Clamp((double)(time - after) / Times.Length.TotalNanoseconds, 0, 1) * Samples;
        var whole = Math.Min((int)step, Samples - 1);
        return double.Lerp(LastShares[whole], LastShares[whole + 1], step - whole);
    });

    // The share of the arrivals that are due in the last 0, 1, 2, … hundredths of the load before a pause or the end.
    private double[] LastShares => field ??=
    [
        .. from step in Enumerable.Range(0, Samples + 1)
           let length = Times.Length * step / Samples
           let last = Times.Periods.Sum(one => planned.Arrivals(one.To - length > one.From ? one.To - length : one.From, one.To))
           select (double)last / Math.Max(1, planned.Arrivals(TimeSpan.Zero, measured.To)),
    ];

    /// <summary>Returns evenly spaced percentiles, up to the longest time that remains without some of the longest.</summary>
    private static long[] Sample(Histogram times, int most, long without = 0)
    {
        var kept = Math.Max(0, times.Count - without);
        var count = (int)Math.Min(kept, most);
        return [.. Enumerable.Range(1, count).Select(i => times.ValueAt(100 * (((double)kept * i / count) - 0.5) / times.Count))];
    }

    /// <summary>The times of the arrivals that met the least backlog, and how many more of them never finished.</summary>
    private sealed record Beginning(Histogram Times, long Lost)
    {
        public long Count => Times.Count + Lost;
    }
}

/// <summary>Whether a target fell behind the rate asked for.</summary>
internal enum FellBehind
{
    No,

    /// <summary>The run is too short to tell. That warns, and changes no rate.</summary>
    Possibly,

    Yes,
}
