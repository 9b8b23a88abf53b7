using System.Collections.Concurrent;
using Orca.Execution.Http;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Scenarios;

/// <summary>What all users of one scenario share on this drone.</summary>
internal sealed class ScenarioLoad : IDisposable
{
    private readonly ConcurrentDictionary<string, string?> _errorPlaces = new(StringComparer.Ordinal);
    private readonly HashSet<string> _stepsWithRequestTimes;
    private readonly bool _timesRequestsOfEachStep;
    private readonly RunPlan _plan;
    private TimeSpan _warmUp;
    private long _firstPauseAt = long.MaxValue;

    public ScenarioLoad(LoadEngineOptions options, int index, RunState run)
    {
        var test = options.Tests[index];
        (Run, Index) = (run, index);
        Dismissals = new Dismissals(options.Plan, test.Scenario, run.Clock);
        Scenario = test.Scenario;
        Test = test.Test;
        StartsUsers = test.StartsUsers || Scenario.Http.Auth is { HasTokensOfAccounts: true };
        StopsUsers = ScenarioTest.Implements(test.Test, nameof(ILoadTest.StopUserAsync));
        (HasCode, CleanUpTime) = (test.Test is not ITestWithoutCode, options.Plan.CleanUpTime);
        Scopes = new(test.Services);
        Lifecycle = new(this, options);
        Cover = new(options.Plan, Scenario.Name);
        Ids = new(options.Plan, index);
        Recorder = options.Recorder[index];
        StartWatch = new(options.Mask, withDetail: Recorder.HasTranscript);
        Context = new ScenarioContext(options, test, this);
        (Drone, Late) = (options.Drone, options.Late);
        var seed = options.Plan.Seed ?? 0;
        Seed = SeededRandom.Mix((ulong)seed, SeededRandom.Hash(Scenario.Name));
        Sender = SeededRandom.Mix(SeededRandom.Mix(Seed, (ulong)Drone.Index), (ulong)run.Clock.Now);
        Schedule = ScenarioSchedule.Create(Scenario, seed);
        Rows = new ScenarioRows(options, index, Schedule.PeakUsers);
        Http = new ScenarioHttp(this, options, test);
        Targets = options.Targets;
        Interval = options.Plan.Interval;
        (_plan, _warmUp) = (options.Plan, Scenario.WarmUpEnd(options.Plan.WarmUp));

        // Without a warm-up, what users do before the load is measured too, such as logging in.
        MeasuredFrom = _warmUp > TimeSpan.Zero ? long.MaxValue : long.MinValue;
        HttpStep = Recorder.StepOf(StepMeasurement.OutsideSteps);

        var ofRequests = options.Plan.Thresholds.Where(one => one.IsAbout(Scenario.Name) && one.Statistic.OfRequests is not null).ToList();
        _stepsWithRequestTimes = [.. ofRequests.Select(threshold => threshold.Step).OfType<string>()];
        _timesRequestsOfEachStep = ofRequests.Exists(threshold => threshold.IsOfEachStep);

        Recorder.Endpoints.Routes = Recorder.OtherClients.Endpoints.Routes =
            Scenario.Http.Routes.IsEmpty ? null : new(Scenario.Http.Routes);

        // Endpoints that thresholds name must not end up among those beyond the limit.
        EndpointsInThresholds =
            [.. options.Plan.Thresholds.Select(threshold => threshold.Step).OfType<string>().Where(name => name.Contains('/'))];
        foreach (var name in EndpointsInThresholds)
        {
            Recorder.Endpoints.NumberOf(name);
            Recorder.OtherClients.Endpoints.NumberOf(name);
        }

        if (WatchesOtherClients)
        {
            OtherClientWatch.Start();
        }

        if (WatchesOtherClients && !OtherClientWatch.CanSee)
        {
            Recorder.Rare.CannotWatch();
        }

        var ofStreams = options.Plan.Thresholds.Where(one => one is { Step: not null, IsOfEachStep: false, Statistic.Of: not null });
        foreach (var threshold in ofStreams)
        {
            Recorder.Streams.NumberOf(threshold.Step!);
        }

        foreach (var threshold in options.Plan.Thresholds.Where(one => one.IsAbout(Scenario.Name)))
        {
            ReserveNames(threshold);
        }
    }

    public RunState Run { get; }

    public TestLifecycle Lifecycle { get; }

    public ServiceScopes Scopes { get; init; }

    public FailureCover Cover { get; }

    public UserIds Ids { get; }

    public HashSet<string> EndpointsInThresholds { get; }

    public StartWatch StartWatch { get; }

    /// <summary>Gets the timestamp at which the warm-up ends.</summary>
    public long MeasuredFrom { get; private set; }

    /// <summary>Gets the timestamp of run time 0.</summary>
    public long StartsAt { get; private set; } = long.MaxValue;

    /// <summary>Gets the timestamp at which the scenario ends, or at which the run was stopped.</summary>
    public long EndsAt { get; private set; } = long.MaxValue;

    /// <summary>Gets the timestamp before which arrivals are due that show how long an arrival takes without a backlog.</summary>
    public long FirstArrivalsTo { get; private set; }

    /// <summary>Gets the timestamp after which a dismissed user is one of the scenario's last.</summary>
    public long LastUsersFrom { get; private set; }

    /// <summary>Gets or sets the think time of the first iteration that had any, for users that fail before they have thought.</summary>
    public long FirstThinkTime { get; set; }

    public Dismissals Dismissals { get; }

    /// <inheritdoc cref="ScenarioSchedule.Scenario"/>
    public Scenario Scenario { get; private set; }

    /// <summary>Gets the scenario's index in the plan.</summary>
    public int Index { get; }

    public ILoadTest Test { get; }

    public bool StartsUsers { get; }

    /// <summary>Gets whether the test is code, and not a URL or a .http file.</summary>
    public bool HasCode { get; }

    public bool WatchesOtherClients => HasCode && Scenario.Http.OtherClients == OtherClientMode.Watch;

    /// <summary>Gets or sets whether the users can share a client, which may go on working after the call that started it.</summary>
    public bool SharesClients { get; set; }

    public TimeSpan CleanUpTime { get; }

    public bool StopsUsers { get; }

    public TargetRules Targets { get; }

    /// <summary>Gets the time from one snapshot to the next.</summary>
    public TimeSpan Interval { get; }

    public ScenarioRecorder Recorder { get; }

    /// <summary>Gets the recorder of stages; null for a load of one stage, and until the start is known.</summary>
    public StageRecorder? Stages { get; private set; }

    public ScenarioContext Context { get; }

    public DroneInfo Drone { get; }

    /// <inheritdoc cref="LoadEngineOptions.Late"/>
    public LateStart? Late { get; }

    /// <summary>Gets the slot of the scenario's first user, and of its first arrival.</summary>
    public int Shift => Scenario.Shift;

    /// <summary>Gets the schedule. The dispatcher replaces it when the load is changed.</summary>
    public ScenarioSchedule Schedule { get; private set; }

    public ScenarioHttp Http { get; }

    public ScenarioRows Rows { get; }

    /// <summary>Gets the seed of the scenario, which follows from that of the plan.</summary>
    public ulong Seed { get; }

    /// <summary>Gets a number for stamps that no other scenario, drone, or life of this drone has.</summary>
    public ulong Sender { get; }

    public Streams.StampSenders Senders { get; } = new();

    public TimeSpan WarmUp => _warmUp;

    /// <summary>Gets or sets whether a user has begun to listen, and so must be told when the scenario is over.</summary>
    public bool HasListeners { get; set; }

    /// <summary>Gets the step that counts requests outside any step.</summary>
    public int HttpStep { get; }

    /// <summary>Returns the part of the measurements that an iteration due at a timestamp counts in.</summary>
    public MeasuredPart PartAt(long intended) => intended < MeasuredFrom ? MeasuredPart.WarmUp : MeasuredPart.Measured;

    /// <summary>Does the same for an event of a stream, which can be in the moments before the load without any warm-up.</summary>
    public MeasuredPart PartOfStreamAt(long now) => _warmUp == TimeSpan.Zero ? MeasuredPart.Measured : PartAt(now);

    public bool IsUnderLoad(long now) => now >= StartsAt && now <= EndsAt;

    /// <summary>Called when the start of the run is known.</summary>
    public void Begin()
    {
        StartsAt = Run.Clock.TimestampAt(TimeSpan.Zero);
        SetTimesOfStages();
        Recorder.LoadBegins();
    }

    /// <summary>Takes all changes of the load so far. Returns whether they move stages up.</summary>
    public bool Follow(IEnumerable<LoadChange> changes)
    {
        Schedule = Schedule.With(changes);
        if (Schedule.Scenario.HasTimesOf(Scenario))
        {
            return false;
        }

        Scenario = Schedule.Scenario;
        Dismissals.EndsEarly = true;
        SetTimesOfStages();
        return true;
    }

    /// <summary>Gets how long before a timestamp the load ended, or paused after the warm-up. That is 0 under load.</summary>
    public long OverdueAt(long end)
    {
        var last = Math.Min(end, EndsAt);
        var canPause = last > _firstPauseAt && last >= MeasuredFrom;
        return end - last + (canPause ? Run.Clock.Units(Schedule.Times.PausedFor(Run.Clock.At(last))) : 0);
    }

    /// <summary>Gets the time of planned pauses from one timestamp to another.</summary>
    public long PausedBetween(long from, long to)
    {
        if (to <= _firstPauseAt || to <= from)
        {
            return 0;
        }

        var (start, end) = (Run.Clock.At(from), Run.Clock.At(to));
        return Run.Clock.Units(end - start - Schedule.Times.Between(start, end));
    }

    /// <summary>Called when the run is stopped before its end.</summary>
    public void Stop(long now) => EndsAt = Math.Min(EndsAt, now);

    /// <summary>Records user time from one run time to another, divided between warm-up and the rest.</summary>
    public void RecordUserTime(long users, TimeSpan from, TimeSpan to)
    {
        if (users <= 0)
        {
            return;
        }

        var border = TimeSpan.FromTicks(Math.Clamp(_warmUp.Ticks, from.Ticks, to.Ticks));
        if (border > from)
        {
            Recorder.UserTime(MeasuredPart.WarmUp, (border - from) * users);
        }

        if (to > border)
        {
            Recorder.UserTime(MeasuredPart.Measured, (to - border) * users);
        }
    }

    /// <summary>Records a request for its step and endpoint, for the stage in which it began, and for the steps around it.</summary>
    public void CountRequest(MeasuredPart part, long began, UserStep[] outer, in RequestMeasurement request)
    {
        Recorder.Request(part, request);
        Stages?.Request(began, outer, request);
        TimeForThresholds(part, request.Step, request);
        foreach (var step in outer)
        {
            Recorder.InnerRequest(part, step.Number, request);
            TimeForThresholds(part, step.Number, request);
        }
    }

    /// <summary>Logs the first exception of each error kind, and finds the line of the test that threw it. Returns the message with that line.</summary>
    public ErrorFacts DescribeError(string kind, Exception exception)
    {
        if (_errorPlaces.TryAdd(kind, null) && ForLog(exception, isShown: HttpMeasurement.IsOfRequest(kind)) is { } logged)
        {
            ExecutionLog.IterationFailed(Context.Logger, logged, Scenario.Name);
        }

        var place = _errorPlaces[kind] ??= ErrorKind.Locate(exception) ?? "";
        return ErrorKind.Describe(exception, place.Length > 0 ? place : null);
    }

    /// <summary>Returns an exception as the log gets it, or null. A run of one iteration prints its log, for the test's author.</summary>
    /// <param name="exception">What the test threw.</param>
    /// <param name="isShown">Whether the output shows a failed request, which says more than the stack trace of the HTTP client.</param>
    public Exception? ForLog(Exception exception, bool isShown)
    {
        if (!Recorder.HasTranscript)
        {
            return exception;
        }

        return HasCode && !isShown ? new TrimmedException(exception) : null;
    }

    public void Dispose() => Http.Dispose();

    // If one drone counted such a name among those beyond the limit, the threshold would see only the other drones.
    private void ReserveNames(Threshold threshold)
    {
        if (threshold is { Step: { } step, IsOfEachStep: false } && !step.Contains(" /", StringComparison.Ordinal))
        {
            Recorder.Steps.Reserve(step);
        }

        if (threshold.Statistic is { Name: { } name, IsOfTarget: false })
        {
            var table = threshold.Statistic.Kind switch
            {
                StatisticKind.Checks => Recorder.Checks,
                StatisticKind.Metric => Recorder.Metrics,
                _ => Recorder.Channels,
            };
            table.Reserve(name);
        }
    }

    private void TimeForThresholds(MeasuredPart part, int step, in RequestMeasurement request)
    {
        if (_stepsWithRequestTimes.Count > 0 && (_timesRequestsOfEachStep || _stepsWithRequestTimes.Contains(Recorder.NameOfStep(step))))
        {
            var measured = Recorder.OwnStep(part, step);
            (measured.RequestTimes ??= new(measured.Service.Precision)).Record(request);
        }
    }

    private void SetTimesOfStages()
    {
        _warmUp = Scenario.WarmUpEnd(_plan.WarmUp);
        MeasuredFrom = Run.Clock.TimestampAt(_warmUp);
        EndsAt = Math.Min(EndsAt, Run.Clock.TimestampAt(Scenario.End));
        FirstArrivalsTo = Run.Clock.TimestampAt(Scenario.FirstArrivals(_warmUp).To);
        LastUsersFrom = Run.Clock.TimestampAt(Scenario.LastUsers.From);
        Stages = StagePeriod.Of(Scenario, _plan.WarmUp) is [_, ..] periods ? new(periods, this, _plan) : null;
        _firstPauseAt = Run.Clock.TimestampAt(Schedule.Times.Periods.FirstOrDefault().To);
    }
}
