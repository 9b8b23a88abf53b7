using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Measurement.Queues;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.Tests.Execution;

namespace Orca.Tests.Oracles;

/// <summary>Runs senders and receivers of a simulated queue on real engines and real ledgers. Times are in seconds.</summary>
internal sealed class QueueRun(SimulatedQueue queue)
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(100);

    private readonly List<Drone> _drones = [];
    private readonly List<ReadOnlyMemory<byte>> _stored = [];
    private byte[]? _checkpoint;
    private Drone? _spare;

    public int Drones { get; init; } = 1;

    /// <summary>Gets the number of users that listen. With none, each drone has a consumer that is no user.</summary>
    public int Receivers { get; init; } = 3;

    public int Rate { get; init; } = 50;

    public int Length { get; init; } = 10;

    public int? ListenFor { get; init; }

    public int WarmUp { get; init; }

    public int Wait { get; init; } = 5;

    public string? Declared { get; init; } = "shipped";

    public string[] Limits { get; init; } = [];

    public int? KillsDroneAt { get; init; }

    public bool ReplacesDrone { get; init; }

    /// <summary>Gets when a spare drone sets up, which starts its consumer if that is no user.</summary>
    public int? SpareAt { get; init; }

    public int? SpareJoinsAt { get; init; }

    /// <summary>Gets what a receiver does in its iteration.</summary>
    public Func<VirtualUser, CancellationToken, ValueTask> Listen { get; init; } = (user, ct) => user.ListenAsync(ct);

    /// <summary>Gets for how long the users of each drone are said to wait for a thread.</summary>
    public double OwnDelay { get; init; }

    public int? NewLeaderAt { get; init; }

    /// <summary>Gets whether the new leader finds an empty store, and so knows nothing of the drone that was replaced.</summary>
    public bool LosesStore { get; init; }

    /// <summary>Gets whether the new leader finds no checkpoint, and so needs all that the drones have kept.</summary>
    public bool LosesCheckpoint { get; init; }

    /// <summary>Gets what says whether the next snapshot or receipt gets lost on its way.</summary>
    public Func<bool> Skips { get; init; } = () => false;

    public int LargestSnapshot { get; private set; }

    public TimeSpan EndedAt => queue.Time.Now - Start;

    public RunPlan Plan => new()
    {
        Name = "queue",
        Seed = 42,
        WarmUp = TimeSpan.FromSeconds(WarmUp),
        Queues = Declared is null ? [] : [new(Declared, TimeSpan.FromSeconds(Wait))],
        Thresholds = [.. Limits.Select(text => ThresholdText.Parse(text).TryGet(out var one, out _) ? one : throw new FormatException())],
        Scenarios =
        [
            new() { Name = "orders", Test = "orders", MaxUsers = 30, Load = [new RateStage(Rate, Rate, TimeSpan.FromSeconds(Length))] },
            .. Receivers == 0 ? (Scenario[])[] : [Listeners],
        ],
    };

    private Scenario Listeners => new()
    {
        Name = "shipping",
        Test = "shipping",
        MaxUsers = Receivers,
        Load = [new UsersStage(Receivers, Receivers, TimeSpan.FromSeconds(ListenFor ?? Length))],
    };

    public RunReport Run(RunPlan? plan = null)
    {
        RunReport? report = null;
        DrivenEngine.OffContext(() => report = Lead(plan ?? Plan));
        return report!;
    }

    private RunReport Lead(RunPlan plan)
    {
        Enumerable.Range(0, Drones).ToList().ForEach(rank => StartDrone(plan, new(0, default, SlotSet.ForRank(rank, Drones))));
        var ledger = StartLeader(plan);
        for (var second = 1; _drones.Exists(drone => !drone.IsOver); second++)
        {
            var at = TimeSpan.FromSeconds(second);
            Assert.True(at < plan.Duration + plan.EndingTime, "The run doesn't end.");
            queue.Time.After(Start + at - queue.Time.Now, () => { });
            while (queue.Time.FireNext(Start + at))
            {
            }

            if (second == KillsDroneAt)
            {
                Kill(plan, at);
            }

            AdvanceSpare(plan, ledger, second);
            _drones.FindAll(drone => !drone.IsOver && !Skips()).ForEach(drone => Cut(drone, at));
            if (second == NewLeaderAt && LosesStore)
            {
                _stored.Clear();
                _drones[0].Newest = null;
            }

            ledger = second == NewLeaderAt ? StartLeader(plan) : ledger;
            _drones.FindAll(drone => drone.Newest is not null).ForEach(drone => ledger.Add(drone.Newest!));
            if (_checkpoint is not null && ledger.NeedsCheckpoint())
            {
                ledger.TakeCheckpoint(QueueReceipt.Decode(_checkpoint));
            }

            var live = _drones.Where((_, number) => !queue.Killed.Contains(number) || second < KillsDroneAt + 3);
            _stored.AddRange(ledger.CloseIntervals([.. live.Select(drone => drone.Key)], at).Select(Encode));
            Confirm(ledger);
        }

        string[] successors = LosesStore ? [_drones[^1].Key.Drone] : [];
        return ledger.Complete(new() { EndTime = queue.Time.GetUtcNow(), RunTime = plan.Duration, WithoutPredecessors = successors });

        static ReadOnlyMemory<byte> Encode(RunInterval interval) => StoredResults.Encode(interval);
    }

    private void AdvanceSpare(RunPlan plan, RunLedger ledger, int second)
    {
        var at = TimeSpan.FromSeconds(second);
        var none = new Share(0, default, SlotSet.Create(SlotSet.ForRank(0, Drones).Total, []));
        if (second == SpareAt)
        {
            _spare = SetUpDrone(plan, none, new(1, at, []) { Start = Start.Ticks });
            Note(RunEventKind.Phase, "spare-prepares");
        }

        if (second == SpareJoinsAt)
        {
            Begin(_spare!, none);
            Note(RunEventKind.DroneJoined, "drone-replaced");
        }

        void Note(RunEventKind kind, string code) =>
            ledger.Note(new(kind, queue.Time.GetUtcNow(), code) { Code = code, Drone = _spare!.Key.Drone, RunTime = at });
    }

    private DroneHealth MeasureHealth(int precision, TimeSpan elapsed)
    {
        var health = new DroneHealth { SchedulingDelay = new(precision) };
        while (OwnDelay > 0 && health.SchedulingDelay.Count < elapsed / DroneHealthProbe.Period)
        {
            health.SchedulingDelay.Record((long)(OwnDelay * 1e9));
        }

        return health;
    }

    private void Confirm(RunLedger ledger)
    {
        var (receipt, acknowledgment, checkpoint) = ledger.ConfirmQueues();
        _checkpoint = checkpoint ?? _checkpoint;
        foreach (var bytes in new[] { receipt, acknowledgment }.OfType<byte[]>())
        {
            _drones.FindAll(_ => !Skips()).ForEach(drone => drone.Engine.Queues!.Take(bytes));
        }
    }

    private RunLedger StartLeader(RunPlan plan)
    {
        _checkpoint = LosesStore || LosesCheckpoint ? null : _checkpoint;
        var known = _drones.Skip(LosesStore ? queue.Killed.Count : 0).Take(Drones);
        var ledger = new RunLedger(new()
        {
            RunId = "run-1",
            Swarm = "default",
            Plan = plan,
            Packages = [new("Oracle", "1.0.0", "abc=")],
            Drones = [.. known.Select((drone, rank) => new ReportedDrone(drone.Key.Drone, drone.Key.Life, rank, "host"))],
            StartTime = queue.Time.GetUtcNow(),
        });
        Assert.Null(ledger.Restore(_stored, []));
        return ledger;
    }

    private void Kill(RunPlan plan, TimeSpan at)
    {
        queue.Killed.Add(0);
        _drones[0].IsOver = true;
        if (ReplacesDrone)
        {
            var slots = SlotSet.ForRank(0, Drones);
            StartDrone(plan, new(0, default, SlotSet.Create(slots.Total, [])));
            _drones[^1].Engine.Update(new(1, at + TimeSpan.FromSeconds(0.5), slots));
        }
    }

    private void Cut(Drone drone, TimeSpan at)
    {
        Assert.Null(drone.Engine.Completion.Exception);
        drone.TearDown ??= drone.Engine.Completion.IsCompleted ? drone.Engine.TearDownAsync(default) : null;
        drone.IsOver = drone.TearDown?.IsCompleted == true;
        var header = new SnapshotHeader(drone.Key.Drone, drone.Key.Life, 0, (long)at.TotalSeconds, at, drone.IsOver);
        var measured = drone.Recorder.Cut(header, MeasureHealth(drone.Recorder.Precision, at));
        var bytes = SnapshotCodec.Encode(measured with { Queues = drone.Engine.Queues?.Cut(drone.IsOver) });
        LargestSnapshot = Math.Max(LargestSnapshot, bytes.Length);
        Assert.True(SnapshotCodec.Decode(bytes).TryGet(out var snapshot, out _));
        drone.Newest = snapshot;
        if (drone.TearDown is not null)
        {
            queue.Unsubscribe(drone.Engine);
        }
    }

    private void StartDrone(RunPlan plan, Share share) => Begin(SetUpDrone(plan, share, late: null), share);

    private void Begin(Drone drone, Share share)
    {
        drone.Engine.ExtendLease(long.MaxValue);
        drone.Engine.Start(share, Start.Ticks);
        _drones.Add(drone);
    }

    private Drone SetUpDrone(RunPlan plan, Share share, LateStart? late)
    {
        var (number, meter) = (_drones.Count, new QueueInlet());
        var recorder = new Recorder(plan.Precision, [.. plan.Scenarios.Select(scenario => scenario.Name)]);
        ILoadTest[] tests = [new Sender(queue, number, Start + plan.WarmUp), new Receiver(queue, number, Listen)];
        var engine = new LoadEngine(new()
        {
            RunId = "run-1",
            Plan = plan,
            Tests = [.. plan.Scenarios.Zip(tests, Create)],
            Drone = new(number % Drones, Drones),
            Sender = MessageId.SenderOf($"d{number}", "life"),
            Late = late,
            Recorder = recorder,
            Clock = queue.Time,
            Dispatcher = new DrivenDispatcher(queue.Time) { HasOneThread = true },
            Logger = NullLogger.Instance,
        });
        var setUp = engine.SetUpAsync(share, default);
        while (!setUp.IsCompleted && queue.Time.FireNext(queue.Time.Now + TimeSpan.FromSeconds(1)))
        {
        }

        Assert.True(setUp.IsCompletedSuccessfully);
        if (Receivers == 0)
        {
            queue.Subscribe(engine, number, text => meter.Received(Encoding.UTF8.GetBytes(text)));
        }

        return new(new($"d{number}", "life"), engine, recorder);

        ScenarioTest Create(Scenario scenario, ILoadTest test) => new(scenario, test, new ConfigurationManager(), NullLogger.Instance)
        {
            Services = new ServiceCollection().AddSingleton<QueueMeter>(meter).BuildServiceProvider(),
        };
    }

    private sealed record Drone(MemberKey Key, LoadEngine Engine, Recorder Recorder)
    {
        public Task? TearDown { get; set; }

        public Snapshot? Newest { get; set; }

        public bool IsOver { get; set; }
    }

    private sealed class Sender(SimulatedQueue queue, int drone, TimeSpan measuredFrom) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var stamp = user.Stamp("shipped");
            var fate = queue.Publish(stamp, drone, queue.Time.Now >= measuredFrom);
            if (fate is Fate.Refused or Fate.RefusedButDelivered)
            {
                user.Withdraw(stamp);
            }

            return fate is Fate.Failed or Fate.FailedButDelivered ? throw new IOException("No answer.") : default;
        }
    }

    private sealed class Receiver(SimulatedQueue queue, int drone, Func<VirtualUser, CancellationToken, ValueTask> listen) : ILoadTest
    {
        public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct)
        {
            queue.Subscribe(user, drone, text => user.Received(Encoding.UTF8.GetBytes(text)));
            return default;
        }

        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => listen(user, ct);

        public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct)
        {
            queue.Unsubscribe(user);
            return default;
        }
    }
}
