using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Packages;
using Orca.Plans;
using Orca.Results.Merging;
using Orca.Results.Text;

namespace Orca.Results.Facts;

/// <summary>Measures how well the drones kept up with the load, so that the verdict doesn't blame the target for delays of the drones.</summary>
internal sealed class DroneDelays
{
    public const string NoRowLeft = nameof(DataFeedExhaustedException);

    /// <summary>So many samples can meet a stall by chance, however short it is.</summary>
    public const int FewSamples = 10;

    public static readonly Advice RampUsers =
        new("ramp-users", "Users that start at once wait for each other. Ramp them up, or run more drones.");

    /// <summary>The share of the work that the drones' delay is measured for, unless less has broken a limit.</summary>
    private const double UsualShare = 0.01;

    /// <summary>The share of their time from which users that wait for Orca send notably less.</summary>
    private const double StarvedShare = 0.05;

    /// <summary>How often a request waits inside its drone, by estimate: for a connection, to be sent, and to be read.</summary>
    private const int WaitsOfRequest = 3;

    private const double BusyMachine = 0.8;

    /// <summary>The share of its processors at which a drone still starts arrivals on time.</summary>
    private const double HealthyShare = 0.6;

    /// <summary>The share of the run from which blocked threads are no accident of a few probes.</summary>
    private const double BlockedShare = 0.02;

    /// <summary>The TLS handshakes that take much of a processor's second, at 2 to 10 ms each.</summary>
    private const int FillingHandshakes = 50;

    private readonly RunStarted _run;
    private readonly IReadOnlyList<DroneWork> _drones;
    private readonly Lazy<Histogram> _schedulingDelay;

    public DroneDelays(RunStarted run, IReadOnlyList<DroneWork> drones, bool lostDrone)
    {
        _run = run;
        _drones = drones;
        LostDrone = lostDrone;
        _schedulingDelay = new(() => Merge(member => member.SchedulingDelay));
    }

    /// <summary>Whether a drone was lost, or its final measurements didn't arrive.</summary>
    public bool LostDrone { get; }

    private IEnumerable<LedgerMember> Members => _drones.Select(drone => drone.Member);

    /// <summary>Counts the errors that a lost drone may have caused: the others take over its load, but not its unique rows.</summary>
    public long CountWithoutRows(Dictionary<string, ErrorCount> errors) => LostDrone && errors.TryGetValue(NoRowLeft, out var error) ? error.Count : 0;

    /// <summary>Returns the p99 of the iterations without think time, in milliseconds.</summary>
    public static double ReadUsualTime(ScenarioMeasurement work) => TimeStatistics.Milliseconds(work.Active().ValueAt(99));

    /// <summary>Returns a statistic of the milliseconds that users waited: with a request, or for a thread before or after it.</summary>
    public double ReadWaits(ScenarioMeasurement work, Statistic time) =>
        ((Histogram[])[MergeWaits(work), _schedulingDelay.Value]).Max(waits => waits.Count == 0 ? 0 : time.Kind switch
        {
            StatisticKind.Mean => waits.Mean,
            StatisticKind.Min => waits.Min,
            StatisticKind.Max => waits.Max,
            _ => waits.ValueAt(time.Percentile),
        }) / 1e6;

    public bool AreStarved(ScenarioMeasurement work)
    {
        var probe = _schedulingDelay.Value.Mean;
        var forThreads = probe > _run.Plan.Limits.Lateness.TotalNanoseconds ? probe * work.Finished : 0;
        return Math.Max(SumWaits(work), forThreads) > StarvedShare * (double)(work.ServiceOk.Sum + work.ServiceFailed.Sum);
    }

    /// <summary>Returns whether no drone was busy, beside the usual time of some iterations.</summary>
    public bool KeptUp(ScenarioMeasurement work) => !Measure(work).IsBusy(_run.Plan.Limits);

    /// <summary>Counts the samples of the delay that has the most.</summary>
    public long CountSamples(ScenarioMeasurement work) =>
        Math.Max(_schedulingDelay.Value.Count, Math.Max(work.Lateness.Count, work.Requests.Sum(http => http.Waited.Count)));

    public GeneratorDelay Measure(ScenarioMeasurement work) => Measure(work, ReadUsualTime(work));

    /// <summary>Measures the longest of three delays: that of a drone's probe, of late arrivals, and of requests inside a drone.</summary>
    /// <param name="work">The work that is judged.</param>
    /// <param name="time">The time that is judged, in milliseconds.</param>
    /// <param name="share">The share of the work that has broken a limit. If that is small, a short stall can be the cause.</param>
    /// <param name="withEarlyWork">Whether the delays before the measured time count too.</param>
    public GeneratorDelay Measure(ScenarioMeasurement work, double time, double share = UsualShare, bool withEarlyWork = false)
    {
        var usual = Members.Select(member => member.SchedulingDelay).Append(work.Lateness).Append(MergeWaits(work))
            .Max(delays => delays.ValueAt(100 * (1 - Math.Clamp(share, 0, MostShare(delays)))));
        var early = Members.Where(_ => withEarlyWork).Select(FindEarlyDelay).DefaultIfEmpty().Max();

        // A plan that allows longer delays doesn't want a saturated drone to count either.
        var countsCpu = _run.Plan.Limits.Lateness <= ValidityLimits.Default.Lateness;
        var cpu = Members.Select(member => member.Newest!.Health).Where(health => countsCpu && !health.SharesProcess)
            .Select(health => Math.Min(1, health.ProcessorShare)).DefaultIfEmpty().Max();
        return new(cpu, TimeStatistics.Milliseconds(Math.Max(usual, early)), time);

        // The p99 of a short run is one of its three longest delays, which can't have slowed much of its work.
        static double MostShare(Histogram delays) => Math.Max(UsualShare, FewSamples / Math.Max(1.0, delays.Count));
    }

    /// <summary>Returns whether a drone's CPUs were saturated, and its delay was a notable part of the iterations' time.</summary>
    public bool SetThePace(ScenarioMeasurement work) => Members.Any(member => member.BusiestShare >= BusyMachine)
        && Measure(work, work.Active().Mean / 1e6) is var delay && delay.Own > _run.Plan.Limits.LatenessOfService * delay.Judged
        && (delay.IsSaturated || delay.IsLong(_run.Plan.Limits));

    /// <summary>Estimates for how long users only waited for the drones: for a thread, and inside their iterations.</summary>
    /// <remarks>An iteration waits no longer than it is active, and costs no load while it stays within its pace.</remarks>
    public TimeSpan EstimateLostTime(ScenarioMeasurement work, TimeSpan pace)
    {
        var (probe, measured) = (_schedulingDelay.Value.Mean, MergeWaits(work).Mean);
        var requests = work.Requests.Sum(http => http.Requests) / Math.Max(1.0, work.Started);
        var isNotable = Math.Max(probe, measured) > _run.Plan.Limits.Lateness.TotalNanoseconds;
        var wait = isNotable ? Math.Min(probe + (requests * Math.Max(WaitsOfRequest * probe, measured)), work.Active().Mean) : 0;

        // The wait of PaceAsync is a part of the service time, and that of the plan's pace isn't.
        var (times, period) = work.Paces > 0
            ? (work.Active(), 100.0 * work.PacedTicks / work.Paces)
            : (work.ServiceOk.Plus(work.ServiceFailed), pace.TotalNanoseconds);
        var inside = times.Buckets.Sum(bucket => bucket.Count * Math.Clamp(bucket.Highest - period, 0, wait));
        return new(work.QueuedTicks + (long)(inside / 100));
    }

    /// <summary>Explains why the drones didn't keep up with the work of all scenarios, and what to do about it.</summary>
    public (string What, Advice Advice) Diagnose(ScenarioMeasurement work)
    {
        var suspended = Members.Where(member => member.Newest!.Health.Suspended > TimeSpan.Zero).ToList();
        var time = suspended.Select(member => member.Newest!.Health.Suspended).DefaultIfEmpty().Max();

        // On a busy machine, threads that wait for a processor seem blocked for moments.
        var wasBlockedLonger = Members.Any(member => HadBlockedThreads(member) && member.Newest!.Health.Blocked > time);
        if (suspended.Count == 0 || wasBlockedLonger || Members.Any(member => member.BusiestShare >= BusyMachine))
        {
            return DiagnoseLoad(work);
        }

        var drones = Phrases.Names([.. suspended.Select(member => member.Key.Drone).Distinct().Order(StringComparer.Ordinal)]);
        var who = _run.IsLocal ? "Orca's process" : $"The test process of {drones}";
        return (
            $"{who} stood still for {(_run.IsLocal || suspended.Count == 1 ? "" : "up to ")}{Figures.Time(time.TotalMilliseconds)}.",
            new("keep-awake", "It was probably suspended, as by Ctrl+Z, a debugger, or a paused machine. Run again."));
    }

    private (string What, Advice Advice) DiagnoseLoad(ScenarioMeasurement work)
    {
        if (Members.MaxBy(member => member.BusiestShare) is { BusiestShare: >= BusyMachine, Newest.Health: var full } fullest)
        {
            var processors = full.Allowed == 1 ? "one CPU" : $"{Figures.Number(full.Allowed)} CPUs";
            var who = _run.IsLocal ? "Orca" : $"Drone {fullest.Key.Drone}";
            return (
                $"{who} used {WholePercent(fullest.BusiestShare)} of the {processors} that it may use.",
                new("add-drones", ExplainHandshakes(work) + AdviseDrones(work)));
        }

        var machine = MachineUse.FindBusiest(_run, _drones, member => MachineShares.Of(member.Newest!.Health));
        if (machine is { InUse: >= BusyMachine })
        {
            return BlameMachine(work, machine, "was busy");
        }

        if (HaveWaitedForStreams(work))
        {
            return ("Requests waited for a free HTTP/2 stream.", new("separate-connections",
                "Give each user separate connections: add \"http\": { \"connections\": \"perUser\" } to the plan.")
            {
                WithoutCode = "Give each user separate connections: add --set http.connections=perUser.",
            });
        }

        if (machine is null)
        {
            return ("The drones didn't keep up.", new("free-processors", "Close other programs on their machines, or run more drones."));
        }

        // The mean of the run hides a spike, or a load that follows a quiet scenario.
        var duringDelays = MachineUse.FindBusiest(_run, _drones, member => member.MachineDuringDelays);
        if (duringDelays is { InUse: >= BusyMachine } && !StartedAtOnce(work))
        {
            return BlameMachine(work, duringDelays, "was busy while the drones were behind");
        }

        return ($"The drones didn't keep up, though {machine.Name} had spare CPU time ({WholePercent(machine.InUse)} in use).",
            AdviseOnMoments(work));
    }

    private (string What, Advice Advice) BlameMachine(ScenarioMeasurement work, MachineUse machine, string state) => (
        $"{Phrases.Capitalize(machine.Name)} {state}: {WholePercent(machine.InUse)} of its CPU time was in use, "
            + $"{WholePercent(machine.ByOrca)} of that by Orca.",
        machine.ByOrca < 0.5
            ? new("free-processors", ExplainHandshakes(work) + "Close other programs, or run the drones on other machines.")
            : new("add-machines", ExplainHandshakes(work) + "Run the drones on more machines, or lower the load."));

    private Advice AdviseOnMoments(ScenarioMeasurement work)
    {
        if (_run.Packages is not [{ Id: BuiltInPackage.Id }] && Members.Any(HadBlockedThreads))
        {
            return new("avoid-blocking", "Check the test for code that blocks a thread, such as .Result or Thread.Sleep.");
        }

        return StartedAtOnce(work)
            ? RampUsers
            : new("run-again", "Something delayed them for moments, such as another program or a virtual machine's host. "
                + "Run again, or on a quieter machine.");
    }

    private static bool StartedAtOnce(ScenarioMeasurement work) => work.QueuedTicks > UsualShare * work.UserTime.Ticks;

    private string ExplainHandshakes(ScenarioMeasurement work)
    {
        const string Advice = "Keep connections open, or on Linux use a later OpenSSL. ";
        var seconds = Members.Select(member => member.Newest!.Health.Processor.TotalSeconds).ToList();
        var handshakes = work.Connections?.Tls.Count ?? 0;
        if (handshakes > 0 && handshakes >= FillingHandshakes * (_run.IsLocal ? seconds.Max() : seconds.Sum()))
        {
            return $"Much of that went into {Figures.Count(handshakes)} TLS handshakes. {Advice}";
        }

        // A drone that is far behind begins many handshakes, and finishes few.
        var reconnects = _run.Plan.Scenarios.Any(scenario => scenario.Http.Connections == ConnectionMode.PerIteration);
        return reconnects && _run.Plan.Target?.Scheme == Uri.UriSchemeHttps
            ? $"Each iteration begins with a TLS handshake, which takes milliseconds of CPU time. {Advice}"
            : "";
    }

    // Local drones share one process. Closed load has no planned rate to calculate with.
    private string AdviseDrones(ScenarioMeasurement work)
    {
        var shares = Members.Select(member => member.BusiestShare).ToList();
        var (drones, used) = _run.IsLocal ? (1, shares.Max()) : (shares.Count, shares.Sum());
        var needed = Math.Max(drones + 1, (long)Math.Ceiling(used * (work.Started + work.Missed + work.Dropped) / Math.Max(1, work.Started) / HealthyShare));
        return $"This plan needs {(work.Lateness.Count > 0 ? "about" : "at least")} {Figures.Count(needed)} drones of this size, each with separate CPUs. Or allow more CPUs, or lower the load.";
    }

    private static bool HadBlockedThreads(LedgerMember member) =>
        member.Newest is { Health: var health } && health.Blocked > BlockedShare * health.Elapsed;

    private static string WholePercent(double share) => Figures.Percent(Math.Round(share, 2));

    // The waits for streams share their histogram with those that the kernel's clock leaves out, so they must be most of it.
    private bool HaveWaitedForStreams(ScenarioMeasurement work) =>
        work.Requests.Sum(http => http.StreamWaits) > work.Requests.Sum(http => http.ByKernel)
        && new GeneratorDelay(Cpu: 0, MergeWaits(work).ValueAt(99) / 1e6, ReadUsualTime(work)).IsLong(_run.Plan.Limits);

    private static long FindEarlyDelay(LedgerMember member) =>
        Math.Max(member.Newest!.Health.DelayBeforeLoad.Ticks * TimeSpan.NanosecondsPerTick, member.DelayAtWarmUp?.Max ?? 0);

    private static double SumWaits(ScenarioMeasurement work) => work.Requests.Sum(http => (double)http.Waited.Sum);

    private static Histogram MergeWaits(ScenarioMeasurement work)
    {
        var waits = new Histogram(work.Precision);
        foreach (var step in work.Steps.Values.Where(step => step.Http is not null))
        {
            waits.Add(step.Http!.Waited);
        }

        return waits;
    }

    private Histogram Merge(Func<LedgerMember, Histogram> delays)
    {
        var all = new Histogram(_run.Plan.Precision);
        foreach (var member in Members)
        {
            all.Add(delays(member));
        }

        return all;
    }
}
