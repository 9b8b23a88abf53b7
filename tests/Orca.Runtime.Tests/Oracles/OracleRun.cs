using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Engine;
using Orca.Execution.Http;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.Results.Verdicts;
using Orca.Swarm;
using Orca.Tests.Execution;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>Runs a case on real engines and a real ledger, on one thread and in simulated time.</summary>
/// <remarks>The runs of one object share their clock, their target, and their feeds, as the runs of a series do.</remarks>
internal sealed class OracleRun
{
    private static readonly TimeSpan SetUpTime = TimeSpan.FromSeconds(100);
    private static readonly IConfiguration NoParameters = new ConfigurationBuilder().Build();

    private readonly SimulatedTime _time = new();
    private readonly Dictionary<string, DataFeed<int>?> _feeds;

    public OracleRun(Case run, int? seed = null)
    {
        (Case, Target) = (run, new(run.Target, _time, seed ?? run.Seed));
        _feeds = run.Scripts.ToDictionary(script => script.Name, script => script.Feed switch
        {
            null => null,
            { IsUnique: true } => DataFeed.Unique(Enumerable.Range(0, script.Feed.Rows)),
            _ => DataFeed.Circular(Enumerable.Range(0, script.Feed.Rows)),
        });
    }

    public Case Case { get; }

    public SimulatedTarget Target { get; }

    /// <summary>Gets what creates a scenario's test in place of its script, or null.</summary>
    public Func<Scenario, SimulatedTime, ILoadTest>? Tests { get; init; }

    public IServiceProvider? Services { get; init; }

    /// <summary>Gets for how many intervals each drone sends one snapshot.</summary>
    public int ReportsEvery { get; init; } = 1;

    /// <summary>Gets what answers requests in place of the target, or null.</summary>
    public HttpMessageHandler? Transport { get; init; }

    /// <summary>Gets whether the other drones run the fixed iterations that a stopped one hasn't begun.</summary>
    public bool HandsOverIterations { get; init; }

    /// <summary>Gets what hides secrets in the drones' texts, or null.</summary>
    public SecretMask? Mask { get; init; }

    /// <summary>Gets how far each drone's clock is said to be off.</summary>
    public TimeSpan ClockError { get; init; }

    /// <summary>Gets the seconds of CPU time that a request costs its drone, or null if the drones' work takes no time.</summary>
    public double? RequestCost { get; init; }

    /// <inheritdoc cref="SimulatedCpu.Blocks"/>
    public bool Blocks { get; init; }

    /// <summary>Gets the CPU of each drone of the last run, if requests have a cost.</summary>
    public List<SimulatedCpu> Cpus { get; } = [];

    /// <summary>Gets what the users did in the last run.</summary>
    public List<Visit> Visits { get; } = [];

    /// <summary>Gets the tests of the last run, one for each drone and scenario.</summary>
    public List<ScriptedTest> Scripted { get; } = [];

    /// <summary>Gets the intervals that closed during the last run, as sinks get them.</summary>
    public List<RunInterval> Closed { get; } = [];

    /// <summary>Gets the network of each drone of the last run, if they differ.</summary>
    public List<SimulatedLink> Networks { get; } = [];

    public bool WasEndedByRule { get; private set; }

    public RunPlan Plan => new()
    {
        Name = "oracle",
        Seed = 42,
        Precision = 2,
        Target = new(Case.Address),
        WarmUp = TimeSpan.FromSeconds(Case.WarmUp),
        Grace = TimeSpan.FromSeconds(Case.Grace),
        Thresholds = [.. Case.Limits.Select(Parse)],
        Scenarios =
        [
            .. Case.Scripts.Select(script => new Scenario
            {
                Name = script.Name,
                Test = script.Name,
                Load = script.Load,
                MaxUsers = script.MaxUsers,
                Pace = TimeSpan.FromSeconds(script.Pace),
                Http = (script.Cookies is { } cookies ? new() { Cookies = cookies } : new HttpSettings()) with
                {
                    Timeout = TimeSpan.FromSeconds(Case.Timeout),
                },
            }),
        ],
    };

    /// <summary>Runs a plan whose scenarios have the names of the case's scripts. Default: that of the case.</summary>
    public RunReport Run(RunPlan? plan = null, FeedPositions? rows = null)
    {
        RunReport? report = null;
        DrivenEngine.OffContext(() => report = Lead(plan ?? Plan, rows));
        return report!;
    }

    private static Threshold Parse(Limit limit) => ThresholdText.Parse($"{limit}").TryGet(out var threshold, out var problems)
        ? threshold with { Abort = limit.Aborts }
        : throw new ArgumentException(problems[0].What);

    private RunReport Lead(RunPlan plan, FeedPositions? rows)
    {
        var start = _time.Now + SetUpTime;
        Target.Start = start.Ticks;
        Visits.Clear();
        Scripted.Clear();
        Closed.Clear();
        Networks.Clear();
        Cpus.Clear();
        Networks.AddRange(Case.Links.Select(link => new SimulatedLink(link, Target, _time)));
        var drones = Enumerable.Range(0, Case.Drones).Select(rank => StartDrone(plan, rows, rank, start)).ToList();
        var ledger = new RunLedger(new()
        {
            RunId = "run-1",
            Swarm = "default",
            Plan = plan,
            Packages = [new("Oracle", "1.0.0", "abc=")],
            Drones = [.. drones.Select((drone, rank) => Describe(drone.Key, rank))],
            StartTime = _time.GetUtcNow(),
        });
        var changes = Case.Changes;
        ledger.Follow(changes);
        var ending = new RunEnding { EndTime = _time.GetUtcNow(), RunTime = plan.Duration };
        var problems = drones.Select(drone => drone.Problem).OfType<Problem>().ToList();
        if (problems.Find(problem => problem.Code != ProblemCode.FailedStarts || problems.Count == drones.Count) is { } problem)
        {
            return ledger.Complete(ending with { RunTime = TimeSpan.Zero, Started = false, Aborted = problem });
        }

        for (var at = plan.Interval; drones.Exists(drone => !drone.IsOver); at += plan.Interval)
        {
            Assert.True(at < plan.Duration + (6 * plan.Grace) + TimeSpan.FromSeconds(10), "The run doesn't end.");
            while (drones.Exists(drone => !drone.Ending.IsCompleted) && _time.FireNext(start + at))
            {
            }

            Disturb(drones, ledger, at.TotalSeconds);
            var isDue = at.Ticks / plan.Interval.Ticks % ReportsEvery == 0;
            drones.FindAll(drone => isDue && !drone.IsOver && at >= drone.SilentTo).ForEach(drone => ledger.Add(drone.Cut(at)));
            Closed.AddRange(ledger.CloseIntervals([.. drones.Where(drone => !drone.IsLost).Select(drone => drone.Key)], _time.Now - start));
            var follower = at < ending.RunTime ? ledger.FindReadyFollower() : null;
            if (follower is { Failed: null })
            {
                changes = changes.Add(new("", follower.Name, LoadChange.NextStage, at + RunTimings.NextStageAhead, "leader"));
                ledger.Follow(changes);
                drones.ForEach(drone => drone.Engine.Follow(changes));
                ending = ending with { RunTime = plan.After(changes).Duration };
            }

            var isBroken = MustEnd(ledger, follower);
            var isDone = drones.TrueForAll(drone => drone.IsOver || drone.Engine.IsDone);
            var lacksFiles = !isBroken && Case.Links.Any(link => link.Trouble == Trouble.NoFiles && at.TotalSeconds == link.At + 3);
            if (at < ending.RunTime && (isBroken || isDone || lacksFiles))
            {
                ending = lacksFiles
                    ? ending with { RunTime = at, Limit = LimitKind.OpenFiles }
                    : ending with { RunTime = at, AbortedByThreshold = isBroken, IsDone = !isBroken };
                drones.ForEach(drone => drone.Engine.Stop());
            }
        }

        if (Case.DronesGiveUpAt is { } gaveUp)
        {
            ending = ending with { GaveUp = [.. drones.Select(drone => (drone.Key.Drone, TimeSpan.FromSeconds(gaveUp)))] };
        }

        WasEndedByRule = ending.AbortedByThreshold;
        return ledger.Complete(ending with { Failures = [.. drones.Select(drone => drone.Failure).OfType<PartFailure>()] });
    }

    private static bool MustEnd(RunLedger ledger, ReadyFollower? follower) =>
        ledger.IsTargetUnreachable() || ledger.BrokenAbortingThresholds().Count > 0 || follower is { Failed: not null };

    private ReportedDrone Describe(MemberKey key, int rank) => Case.Links.ElementAtOrDefault(rank) is { } link
        ? new(key.Drone, key.Life, rank, $"host{rank}")
        {
            Location = link.Location,
            Check = link.Connects ? new() { ConnectMs = 1000 * link.RoundTrip } : new() { Kind = "ConnectionError", Failure = "no connection" },
        }
        : new(key.Drone, key.Life, rank, "host");

    // What the protocol does about each trouble, with its times rounded to seconds.
    private void Disturb(List<SimulatedDrone> drones, RunLedger ledger, double at)
    {
        if (at == Case.DronesGiveUpAt)
        {
            drones.ForEach(drone => drone.Engine.Stop());
        }

        foreach (var (link, drone) in Case.Links.Zip(drones))
        {
            switch (link.Trouble, at - link.At)
            {
                case (Trouble.Late, 0):
                    drone.Engine.ExtendLease(long.MaxValue);
                    break;
                case (Trouble.CutOff, 0):
                    drone.SilentTo = TimeSpan.FromSeconds(at + SimulatedLink.CutFor);
                    break;
                case (Trouble.CutOff, 4):
                case (Trouble.Stopped, 0):
                    Replace(drone, link.Trouble == Trouble.CutOff);
                    break;
            }
        }

        void Replace(SimulatedDrone gone, bool isLost)
        {
            var (from, others) = (TimeSpan.FromSeconds(at + 1), drones.FindAll(drone => drone != gone && !drone.IsGone));
            var epoch = 1 + drones.Count(drone => drone.IsGone);
            gone.Engine.Update(new(epoch, from, SlotSet.Create(gone.Slots.Total, [])));
            var leftovers = HandsOverIterations && !isLost ? AwaitLeftovers(gone.Engine) : [];
            foreach (var (drone, part) in others.Zip(gone.Slots.Split(others.Count)))
            {
                drone.Slots = drone.Slots.Union(part);
                drone.Engine.Update(new(epoch, from, drone.Slots) { Leftovers = [.. Leftover.PartOf(leftovers, part)] });
            }

            (gone.IsGone, gone.IsLost) = (true, isLost);
            ledger.Note(new(RunEventKind.DroneLost, _time.GetUtcNow(), $"{gone.Key.Drone} is gone.")
            {
                Drone = gone.Key.Drone,
                RunTime = from,
            });
        }
    }

    private Leftover[] AwaitLeftovers(LoadEngine leaving)
    {
        var limit = _time.Now + TimeSpan.FromSeconds(0.1);
        while (leaving.Progress!.Leftovers is null)
        {
            Assert.True(_time.FireNext(limit), "The drone doesn't say what it leaves.");
        }

        return [.. leaving.Progress.Leftovers.Value];
    }

    private SimulatedDrone StartDrone(RunPlan plan, FeedPositions? rows, int rank, TimeSpan start)
    {
        plan = Placement.Apply(plan, Placement.Choose(plan, new string?[Case.Drones], hasUniqueRows: true));
        var recorder = new Recorder(plan.Precision, [.. plan.Scenarios.Select(one => one.Name)], Mask is null ? null : Mask.Hide);
        var probeDelay = Case.Links.ElementAtOrDefault(rank) is { Trouble: Trouble.NoCpu } full ? full.Delay : 0;
        var dispatcher = new DrivenDispatcher(_time) { HasOneThread = true, ProbeDelay = TimeSpan.FromSeconds(probeDelay) };
        Cpus.AddRange(RequestCost is { } cost ? [new(dispatcher, Target, _time, cost) { Blocks = Blocks }] : []);
        var engine = new LoadEngine(new()
        {
            RunId = "run-1",
            Plan = plan.ForDroneIn(Case.Links.ElementAtOrDefault(rank)?.Location),
            Tests = [.. plan.Scenarios.Select(scenario => CreateTest(scenario, rank))],
            Drone = new(rank, Case.Drones),
            Rows = rows,
            Recorder = recorder,
            Clock = _time,
            Dispatcher = dispatcher,
            Logger = NullLogger.Instance,
        });
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(rank, Case.Drones));
        using var limit = new CancellationTokenSource(SetUpTime / 2, _time);
        if (probeDelay > 0 || (RequestCost is not null && Case.Scripts.Any(script => script.LogsIn)))
        {
            engine.MeasureHealth();
        }

        var setUp = engine.SetUpAsync(share, limit.Token);
        while (!setUp.IsCompleted && _time.FireNext(start))
        {
        }

        Assert.True(setUp.IsCompletedSuccessfully, "The setup didn't end.");
        Problem? problem = null;
        _ = KeepProblemAsync();
        engine.ExtendLease(Case.Links.ElementAtOrDefault(rank) is { Trouble: Trouble.Late } ? 0 : long.MaxValue);
        Cpus.ElementAtOrDefault(rank)?.Watch(engine.MeasureHealth(), start);
        engine.Start(share, start.Ticks);
        engine.Synchronize(start.Ticks, ClockError);
        engine.Follow(Case.Changes);
        return new(new($"d{rank}", "life"), engine, recorder, plan, _time)
        {
            Problem = problem,
            Slots = SlotSet.ForRank(rank, Case.Drones),
            Link = Case.HasHardTroubles ? Case.Links[rank] : null,
            Cpu = Cpus.ElementAtOrDefault(rank),
        };

        async Task KeepProblemAsync() => problem = await setUp;
    }

    private ScenarioTest CreateTest(Scenario scenario, int rank)
    {
        var script = Case.Scripts.Single(known => known.Name == scenario.Name);
        script = rank == Case.Drones - 1 ? script : script with { SetUp = Hook.None, TearDown = Hook.None };
        var network = Transport ?? Cpus.ElementAtOrDefault(rank) ?? Networks.ElementAtOrDefault(rank) ?? (HttpMessageHandler)Target;
        Scripted.Add(new(script, Target, new(Case, network, _time), _time, _feeds[script.Name], Visits));
        var test = Tests?.Invoke(scenario, _time) ?? Scripted[^1];
        return new(scenario, test, NoParameters, NullLogger.Instance)
        {
            Services = Services,
            StartsUsers = script.LogsIn,
            HttpSetUp = new HttpSetUp { Transport = () => network },
        };
    }

    private sealed class SimulatedDrone
    {
        private readonly Recorder _recorder;
        private TimeSpan _endedAt;
        private long _sequence;

        public SimulatedDrone(MemberKey key, LoadEngine engine, Recorder recorder, RunPlan plan, SimulatedTime time)
        {
            (Key, Engine, _recorder) = (key, engine, recorder);
            Ending = EndAsync(plan, time);
        }

        public MemberKey Key { get; }

        public LoadEngine Engine { get; }

        public Task Ending { get; }

        /// <summary>Gets why the drone can't take part, or null.</summary>
        public Problem? Problem { get; init; }

        public PartFailure? Failure { get; private set; }

        public bool IsOver { get; private set; }

        /// <summary>Gets or sets the run time until which its snapshots don't reach the leader.</summary>
        public TimeSpan SilentTo { get; set; }

        public bool IsLost { get; set; }

        /// <summary>Gets or sets whether the others have taken over its slots.</summary>
        public bool IsGone { get; set; }

        public required SlotSet Slots { get; set; }

        /// <summary>Gets its trouble, or null if no drone of the run measures its health.</summary>
        public Link? Link { get; init; }

        public SimulatedCpu? Cpu { get; init; }

        public Snapshot Cut(TimeSpan at)
        {
            Assert.Null(Ending.Exception);
            IsOver = Ending.IsCompleted;
            var header = new SnapshotHeader(Key.Drone, Key.Life, 0, ++_sequence, IsOver ? _endedAt : at, IsOver);
            var bytes = SnapshotCodec.Encode(_recorder.Cut(header, Cpu?.Sample(header.RunTime) ?? MeasureHealth(header.RunTime)));
            Assert.True(SnapshotCodec.Decode(bytes).TryGet(out var snapshot, out _));
            if (Link?.Trouble is Trouble.NoFiles or Trouble.NoPorts)
            {
                NameLimit(snapshot, Link.Trouble == Trouble.NoFiles ? LimitKind.OpenFiles : LimitKind.Ports);
            }

            return snapshot;
        }

        private DroneHealth MeasureHealth(TimeSpan elapsed)
        {
            if (Link is null)
            {
                return new() { SchedulingDelay = new(_recorder.Precision) };
            }

            var (delays, isFull) = (new Histogram(_recorder.Precision), Link.Trouble == Trouble.NoCpu);
            while (delays.Count < elapsed / DroneHealthProbe.Period)
            {
                delays.Record(isFull ? (long)(Link.Delay * 1e9) : 0);
            }

            return new() { SchedulingDelay = delays, Processors = 1, Elapsed = elapsed, Processor = elapsed * (isFull ? 1 : 0.1) };
        }

        private static void NameLimit(Snapshot snapshot, string kind)
        {
            var lists =
                from scenario in snapshot.Scenarios
                from work in (ScenarioMeasurement[])[scenario.Measured, scenario.WarmUp]
                let requests = work.Requests.Concat(work.Endpoints.Values.Select(endpoint => endpoint.Http))
                from errors in requests.Select(http => http.Errors).Concat(work.Steps.Values.Select(step => step.Errors))
                    .Concat([work.Errors, work.Uncovered, work.ErrorsWithoutTime, work.Starting?.Errors ?? []])
                select errors;
            foreach (var errors in lists)
            {
                if (errors.Remove($"{nameof(HttpRequestException)}.{SimulatedLink.AtLimit}", out var error))
                {
                    errors[kind] = error;
                }
            }
        }

        private async Task EndAsync(RunPlan plan, SimulatedTime time)
        {
            // The engine's task would continue on the thread pool.
            var drained = new TaskCompletionSource();
            void Poll() => time.After(TimeSpan.FromSeconds(0.1), Engine.Completion.IsCompleted ? drained.SetResult : Poll);
            Poll();
            await drained.Task;
            await Engine.Completion;
            using var grace = new CancellationTokenSource(plan.CleanUpTime, time);
            Failure = await Engine.TearDownAsync(grace.Token) is { } problem ? PartFailure.From(problem) with { Drone = Key.Drone } : null;
            _endedAt = Engine.RunTime;
        }
    }
}
