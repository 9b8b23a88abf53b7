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

    public static readonly Advice RampUsers =
        new("ramp-users", "Users that start at once wait for each other. Ramp them up, or run more drones.");

    /// <summary>The minimum number of samples for a reliable p99: ten of them are above it.</summary>
    private const int FewestSamples = 1000;

    private const double BusyMachine = 0.8;

    /// <summary>The share of its processors at which a drone still starts arrivals on time.</summary>
    private const double HealthyShare = 0.6;

    /// <summary>The share of the run from which blocked threads are no accident of a few probes.</summary>
    private const double BlockedShare = 0.02;

    /// <summary>The TLS handshakes that take much of a processor's second, at 2 to 10 ms each.</summary>
    private const int FillingHandshakes = 50;

    /// <summary>A delay in nanoseconds at which a drone's own work looks like a target that doesn't answer.</summary>
    private const long SwampingDelay = 500_000_000;

    private readonly RunStarted _run;
    private readonly IReadOnlyList<LedgerMember> _members;
    private readonly Lazy<Histogram> _schedulingDelay;

    public DroneDelays(RunStarted run, IEnumerable<LedgerMember> members, bool lostDrone)
    {
        (_run, _members, LostDrone) = (run, [.. members.Where(member => member.Newest is not null)], lostDrone);
        _schedulingDelay = new(() => Merge(member => member.SchedulingDelay));
    }

    /// <summary>Whether a drone was lost, or its final measurements didn't arrive.</summary>
    public bool LostDrone { get; }

    /// <summary>Counts the errors that a lost drone may have caused: the others take over its load, but not its unique rows.</summary>
    public long CountWithoutRows(Dictionary<string, ErrorCount> errors) => LostDrone && errors.TryGetValue(NoRowLeft, out var error) ? error.Count : 0;

    /// <summary>Whether the drones started the arrivals of a scenario on time, ran its code without delay, and sent its requests at once. The p99 of each delay must be within the plan's limits.</summary>
    public bool KeptUp(ScenarioMeasurement work) => !Congestion.Prevails(work)
        && !IsOver(_schedulingDelay.Value, work) && !IsOver(work.Lateness, work) && !IsOver(MergeWaits(work), work);

    public Congestion Congestion => field ??= new(_schedulingDelay.Value);

    /// <summary>Gets the congestion for the work of the warm-up. It has the probes of the whole run.</summary>
    public Congestion CongestionOfWarmUp => field ??= new(Merge(member => member.Newest!.Health.SchedulingDelay));

    /// <summary>Whether a drone's CPUs were saturated, and congestion took most of the iterations' time.</summary>
    public bool SetThePace(ScenarioMeasurement work) =>
        Congestion.Prevails(work) && _members.Any(member => member.BusiestShare >= BusyMachine);

    /// <summary>Whether the users would have sufficed if their arrivals had started on time.</summary>
    /// <remarks>
    /// After a stall, all arrivals that came due in it need a user at once. The few that get one are too few to show in a p99.
    /// </remarks>
    /// <param name="work">The work of one scenario.</param>
    /// <param name="turn">The nanoseconds after which each user is needed again.</param>
    public bool StallsExplainDrops(ScenarioMeasurement work, double turn)
    {
        var (late, service) = (work.Lateness, work.ServiceOk.Plus(work.ServiceFailed));
        if (work.Dropped == 0 || service.Count == 0 || late.Max <= DelayLimit(work))
        {
            return false;
        }

        var lostTurns = late.Count * late.Mean / turn;
        return service.Mean < turn && service.Mean + late.Max >= turn && 2 * lostTurns >= work.Dropped;
    }

    /// <summary>Whether the drones were so far behind, for lack of CPU time or threads, that requests can have waited for good.</summary>
    public bool WereSwamped(ScenarioMeasurement work)
    {
        var wereFull = _members.Any(member => member.BusiestShare >= BusyMachine || member.Newest!.Health.MachineShare >= BusyMachine);
        var wereLate = work.Lateness.ValueAt(50) >= SwampingDelay || _schedulingDelay.Value.ValueAt(95) >= SwampingDelay;
        var wereCongested = Congestion.Prevails(work) && 100.0 * work.CongestedTicks >= SwampingDelay * (double)Math.Max(1, work.Started);
        var wereFarBehind = wereFull ? wereLate || wereCongested : wereCongested && _members.Any(HadBlockedThreads);
        return wereFarBehind || Congestion.ExplainsTimeouts(work);
    }

    /// <summary>Gets the maximum p99 of the delays, in nanoseconds: a fixed time or a share of the p99 of the service time, whichever is greater.</summary>
    public long DelayLimit(ScenarioMeasurement work)
    {
        var limits = _run.Plan.Limits;
        return Math.Max(limits.Lateness.Ticks * 100, (long)(limits.LatenessOfService * work.ServiceOk.Plus(work.ServiceFailed).ValueAt(99)));
    }

    /// <summary>Estimates how much of a measured time the drones caused, in milliseconds. Waiting for a thread or for an HTTP/2 stream adds to all times, starting late only to response times.</summary>
    public double EstimateDelay(Statistic time, bool isResponse, ScenarioMeasurement work, (Counted, string) subject = default)
    {
        // A stall needs no statistics, if the iterations were long enough to have met it.
        var scheduling = _schedulingDelay.Value;
        var isSure = IsReliable(scheduling)
            || (At(scheduling) >= SwampingDelay && At(scheduling) <= At(work.ServiceOk.Plus(work.ServiceFailed)));
        var waited = Math.Max(isSure ? At(scheduling) : 0, Congestion.EstimateDelay(work, subject, time));
        return (waited + At(MergeWaits(work)) + (isResponse ? At(work.Lateness) : 0)) / 1e6;

        double At(Histogram delay) => delay.Count == 0 ? 0 : time.Kind switch
        {
            StatisticKind.Mean => delay.Mean,
            StatisticKind.Min => delay.Min,
            StatisticKind.Max => delay.Max,
            _ => delay.ValueAt(time.Percentile),
        };
    }

    /// <summary>Estimates the share of iterations that are missing in <c>users</c> stages, because virtual users waited for a thread before their next iteration.</summary>
    public double Slowdown(ScenarioMeasurement work) =>
        !KeptUp(work) && work.ServiceOk.Plus(work.ServiceFailed) is { Count: > 0 } service ? Math.Min(1, _schedulingDelay.Value.Mean / service.Mean) : 0;

    /// <summary>Explains why the drones didn't keep up with the work of all scenarios, and what to do about it.</summary>
    public (string What, Advice Advice) Diagnose(ScenarioMeasurement work)
    {
        var suspended = _members.Where(member => member.Newest!.Health.Suspended > TimeSpan.Zero).ToList();
        var time = suspended.Select(member => member.Newest!.Health.Suspended).DefaultIfEmpty().Max();

        // On a busy machine, threads that wait for a processor seem blocked for moments.
        var wasBlockedLonger = _members.Any(member => HadBlockedThreads(member) && member.Newest!.Health.Blocked > time);
        if (suspended.Count == 0 || wasBlockedLonger || _members.Any(member => member.BusiestShare >= BusyMachine))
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
        if (_members.MaxBy(member => member.BusiestShare) is { BusiestShare: >= BusyMachine, Newest.Health: var full } fullest)
        {
            var processors = full.Allowed == 1 ? "one CPU" : $"{Figures.Number(full.Allowed)} CPUs";
            var who = _run.IsLocal ? "Orca" : $"Drone {fullest.Key.Drone}";
            return (
                $"{who} used {WholePercent(fullest.BusiestShare)} of the {processors} that it may use.",
                new("add-drones", ExplainHandshakes(work) + AdviseDrones(work)));
        }

        var busiest = _members.MaxBy(member => member.Newest!.Health.MachineShare);
        if (busiest?.Newest!.Health.MachineShare is not >= BusyMachine && IsOver(MergeWaits(work), work))
        {
            return ("Requests waited for a free HTTP/2 stream.", new("separate-connections",
                "Give each user separate connections: add \"http\": { \"connections\": \"perUser\" } to the plan.")
            {
                WithoutCode = "Give each user separate connections: add --set http.connections=perUser.",
            });
        }

        if (busiest?.Newest!.Health is not { MachineShare: { } inUse } health)
        {
            return ("The drones didn't keep up.", new("free-processors", "Close other programs on their machines, or run more drones."));
        }

        var host = _run.Drones.FirstOrDefault(drone => drone.Id == busiest.Key.Drone)?.Host;
        var machine = host is null || host == Environment.MachineName ? "this machine" : $"machine '{host}'";
        if (inUse < BusyMachine)
        {
            var text = $"The drones didn't keep up, though {machine} had spare CPU time ({WholePercent(inUse)} in use).";
            return (text, AdviseOnMoments(work));
        }

        var own = Math.Min(1, health.Processor / health.MachineBusy);
        return (
            $"{Phrases.Capitalize(machine)} was busy: {WholePercent(inUse)} of its CPU time was in use, {WholePercent(own)} of that by Orca.",
            own < 0.5
                ? new("free-processors", ExplainHandshakes(work) + "Close other programs, or run the drones on other machines.")
                : new("add-machines", ExplainHandshakes(work) + "Run the drones on more machines, or lower the load."));
    }

    private Advice AdviseOnMoments(ScenarioMeasurement work)
    {
        if (_run.Packages is not [{ Id: BuiltInPackage.Id }] && _members.Any(HadBlockedThreads))
        {
            return new("avoid-blocking", "Check the test for code that blocks a thread, such as .Result or Thread.Sleep.");
        }

        return work.UserTime > TimeSpan.Zero && Congestion.Prevails(work)
            ? RampUsers
            : new("run-again", "Something delayed them for moments, such as another program or a virtual machine's host. "
                + "Run again, or on a quieter machine.");
    }

    private string ExplainHandshakes(ScenarioMeasurement work)
    {
        const string Advice = "Keep connections open, or on Linux use a later OpenSSL. ";
        var seconds = _members.Select(member => member.Newest!.Health.Processor.TotalSeconds).ToList();
        var handshakes = work.Connections?.Tls.Count ?? 0;
        if (handshakes > 0 && handshakes >= FillingHandshakes * (_run.IsLocal ? seconds.Max() : seconds.Sum()))
        {
            return $"Much of that went into {Figures.Count(handshakes)} TLS handshakes. {Advice}";
        }

        // A drone that is far behind begins many handshakes, and finishes few.
        var reconnects = _run.Plan.Scenarios.Any(scenario => scenario.Http.Connections == ConnectionMode.PerIteration);
        return reconnects && _run.Plan.Target?.Scheme == Uri.UriSchemeHttps && WereSwamped(work)
            ? $"Each iteration begins with a TLS handshake, which takes milliseconds of CPU time. {Advice}"
            : "";
    }

    // Local drones share one process. Closed load has no planned rate to calculate with.
    private string AdviseDrones(ScenarioMeasurement work)
    {
        var shares = _members.Select(member => member.BusiestShare).ToList();
        var (drones, used) = _run.IsLocal ? (1, shares.Max()) : (shares.Count, shares.Sum());
        var needed = Math.Max(drones + 1, (long)Math.Ceiling(used * (work.Started + work.Missed + work.Dropped) / Math.Max(1, work.Started) / HealthyShare));
        return $"This plan needs {(work.Lateness.Count > 0 ? "about" : "at least")} {Figures.Count(needed)} drones of this size, each with separate CPUs. Or allow more CPUs, or lower the load.";
    }

    private static bool HadBlockedThreads(LedgerMember member) =>
        member.Newest is { Health: var health } && health.Blocked > BlockedShare * health.Elapsed;

    private static string WholePercent(double share) => Figures.Percent(Math.Round(share, 2));

    private bool IsOver(Histogram delay, ScenarioMeasurement work) => IsReliable(delay) && delay.ValueAt(99) > DelayLimit(work);

    // Linux stops a process that has used up its quota, so its delays are no accident, however short the run.
    private bool IsReliable(Histogram delay) =>
        delay.Count >= FewestSamples || _members.Any(member => member.Newest!.Health is { Quota: > 0, ProcessorShare: >= BusyMachine });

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
        foreach (var member in _members)
        {
            all.Add(delays(member));
        }

        return all;
    }
}
