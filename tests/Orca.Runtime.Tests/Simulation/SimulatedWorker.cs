using System.Collections.Immutable;
using System.Threading.Channels;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Tests.Simulation;

/// <summary>
/// A worker whose load is only counted: it starts every arrival of its share when it is due, and has every active user of its share
/// start something at every tick; each iteration takes 1 ms. It obeys the right to load as the real one does.
/// </summary>
internal sealed class SimulatedWorker(SimulatedWorkers swarm) : ITestWorker
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan TooLate = TimeSpan.FromSeconds(1);
    private readonly Channel<EncodedSnapshot> _snapshots = Channel.CreateBounded<EncodedSnapshot>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
    private readonly TaskCompletionSource<Problem?> _completion = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly List<(ScenarioSchedule Schedule, ArrivalCursor Cursor, SimulatedIterations Iterations)> _schedules = [];
    private WorkerAssignment? _assignment;
    private Recorder? _recorder;
    private QueueOutbox? _outbox;
    private ShareTimeline? _shares;
    private Task _running = Task.CompletedTask;
    private Share? _taken;
    private ImmutableArray<LoadChange> _changes = [];
    private long _start;
    private long _right;
    private long _sequence;
    private long _started;
    private long _missed;
    private WorkerHeartbeat _heartbeat = new(0, IsDone: false);
    private bool _isLate;
    private bool _stopped;
    private bool _wasPaused;

    public ChannelReader<EncodedSnapshot> Snapshots => _snapshots.Reader;

    public Task<Problem?> Completion => _completion.Task;

    private RunPlan Plan => _assignment!.Plan;

    private ulong Sender => MessageId.SenderOf(_assignment!.Drone, _assignment.Life);

    private TimeSpan RunTime => swarm.Clock.GetElapsedTime(_start);

    public async Task<Problem?> PrepareAsync(WorkerAssignment assignment, CancellationToken ct)
    {
        _assignment = assignment;
        _outbox = Plan.Queues.IsEmpty ? null : new(Sender);
        swarm.Assignments.Add(assignment);
        _recorder = new(assignment.Plan.Precision, [.. assignment.Plan.Scenarios.Select(scenario => scenario.Name)]);
        await swarm.WhilePreparing(assignment.Drone);
        return swarm.RefusesToPrepare(assignment.Drone);
    }

    public async Task<Outcome<SwarmSetUp>> SetUpSwarmAsync(DroneInfo place, CancellationToken ct)
    {
        var drone = _assignment!.Drone;
        swarm.SwarmSetUps.Add(drone);
        await swarm.WhileSettingUpSwarm(drone, ct);
        return swarm.FailsToSetUpSwarm(drone) is { } problem
            ? problem
            : swarm.SwarmSetUp with { States = SwarmSetUp.None.States.Add("open", $"state of {drone}") };
    }

    public async Task<Problem?> SetUpAsync(WorkerPlace place, CancellationToken ct)
    {
        swarm.Places.Add((_assignment!.Drone, place));
        swarm.UserIds[Orca.Swarm.MemberRecord.NameOf(_assignment.Drone, _assignment.Life)] = (place.Drone, place.Late?.Predecessors ?? 0);
        _isLate = place.Late is not null;
        await swarm.WhileSettingUp(_assignment.Drone, ct);
        return swarm.FailsToSetUp(_assignment.Drone);
    }

    public Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct) => Task.FromResult(swarm.Connects(_assignment!.Drone));

    public void Start(Share share, long start)
    {
        (_shares, _start) = (new(share), start);
        foreach (var scenario in Plan.Scenarios)
        {
            var schedule = ScenarioSchedule.Create(scenario, Plan.Seed!.Value).With(_changes);
            _schedules.Add((schedule, schedule.Arrivals(), new(schedule)));
        }

        TakeShare();
        _running = RunAsync(_disposed.Token);
    }

    public void Follow(ImmutableArray<LoadChange> changes)
    {
        _changes = changes;
        for (var i = 0; i < _schedules.Count; i++)
        {
            _schedules[i] = _schedules[i] with { Schedule = _schedules[i].Schedule.With(changes) };
            _schedules[i].Cursor.Follow(_schedules[i].Schedule);
        }
    }

    public void Update(Share share) => _shares!.Apply(share);

    public WorkerHeartbeat Heartbeat => swarm.IsStandingStill(_assignment!.Drone)
        ? _heartbeat
        : _heartbeat = new(swarm.Clock.GetTimestamp(), IsDone) { Epoch = _shares!.Current.Epoch };

    public void ExtendLease(long until) => _right = Math.Max(_right, until);

    public void TakeReceipt(ReadOnlyMemory<byte> receipt) => _outbox!.Take(QueueReceipt.Decode(receipt.Span)!, receipt.ToArray());

    public void Stop()
    {
        _stopped = true;
        swarm.StoppedEarly += RunTime < Plan.Duration || IsBehind ? 1 : 0;
    }

    public async Task<Problem?> TearDownSwarmAsync(CancellationToken ct)
    {
        swarm.SwarmTearDowns.Add(_assignment!.Drone);
        await swarm.WhileTearingDownSwarm(ct);
        return null;
    }

    public async ValueTask DisposeAsync()
    {
        _disposed.Cancel();
        await _running;
        _disposed.Dispose();
    }

    private async Task RunAsync(CancellationToken ct)
    {
        try
        {
            var boundary = Plan.Interval * (1 + (_isLate ? Math.Max(0, Math.Floor(RunTime / Plan.Interval)) : 0));
            while (!_stopped && (RunTime < Plan.Duration || IsBehind))
            {
                await Task.Delay(Tick, swarm.Clock, ct);
                if (swarm.IsStandingStill(_assignment!.Drone))
                {
                    continue;
                }

                Advance();
                if (RunTime >= boundary)
                {
                    Cut(boundary, final: false);
                    boundary += Plan.Interval;
                }
            }

            while (swarm.IsStandingStill(_assignment!.Drone))
            {
                await Task.Delay(Tick, swarm.Clock, ct);
            }

            await swarm.WhileTearingDown(_assignment!.Drone);
            Cut(RunTime, final: true);
            _snapshots.Writer.Complete();
            _completion.SetResult(swarm.FailsToTearDown(_assignment.Drone));
        }
        catch (OperationCanceledException)
        {
            _snapshots.Writer.TryComplete();
            _completion.TrySetResult(new("disposed"));
        }
    }

    private bool IsDone =>
        ReferenceEquals(_taken, _shares!.Current) && !IsBehind
        && _schedules.TrueForAll(schedule => RunTime >= schedule.Schedule.TimedEnd && schedule.Iterations.IsDone(RunTime));

    private void Advance()
    {
        TakeShare();
        for (var i = 0; i < _schedules.Count; i++)
        {
            StartArrivals(i, _schedules[i].Cursor);
            StartUsers(i, _schedules[i].Schedule);
            StartIterations(i, _schedules[i].Iterations);
        }

        _wasPaused = _right != 0 && !HasRight;
    }

    private void TakeShare()
    {
        var now = RunTime;
        var share = _shares!.At(now > TimeSpan.Zero ? now : TimeSpan.Zero);
        if (!ReferenceEquals(share, _taken))
        {
            _taken = share;
            _schedules.ForEach(schedule => schedule.Iterations.Take(share));
        }
    }

    private void StartArrivals(int scenario, ArrivalCursor cursor)
    {
        while (cursor.TryPeek(out var arrival) && arrival.Due <= RunTime)
        {
            if (_shares!.Owns(arrival.Number, arrival.Due))
            {
                if (!HasRight)
                {
                    return;
                }

                if (_wasPaused || RunTime - arrival.Due > TooLate)
                {
                    _missed++;
                    _recorder![scenario].Missed(MeasuredPart.Measured);
                }
                else
                {
                    Note(scenario, StartKind.Arrival, arrival.Number, arrival.Due);
                }
            }

            cursor.Advance();
        }
    }

    private void StartUsers(int scenario, ScenarioSchedule schedule)
    {
        var now = RunTime;
        for (var user = 0; HasRight && user < schedule.UsersAt(now); user++)
        {
            if (_shares!.Owns(user, now))
            {
                Note(scenario, StartKind.User, user, now);
                _recorder![scenario].UserTime(MeasuredPart.Measured, Tick);
            }
        }
    }

    private void StartIterations(int scenario, SimulatedIterations iterations)
    {
        if (HasRight)
        {
            foreach (var number in iterations.Start(RunTime))
            {
                Note(scenario, StartKind.Iteration, number, RunTime);
            }
        }
    }

    // As the real one does, it waits for the right to say what became of arrivals that came due without it.
    private bool IsBehind => _schedules.Exists(schedule => schedule.Cursor.TryPeek(out _));

    private bool HasRight => swarm.Clock.GetTimestamp() <= _right;

    private void Note(int scenario, StartKind kind, long number, TimeSpan due)
    {
        _started++;
        swarm.Starts.Add(new(_assignment!.Drone, _assignment.Life, Plan.Scenarios[scenario].Name, kind, number, due, RunTime)
        {
            WorldTime = swarm.Clock.Now,
        });
        _recorder![scenario].Started(MeasuredPart.Measured);
        _recorder![scenario].Iteration(MeasuredPart.Measured, 1_000_000, 1_000_000);
        if (kind == StartKind.Arrival && _outbox is not null)
        {
            swarm.Broker.Send(Sender, _outbox, RunTime);
        }
    }

    private void Cut(TimeSpan runTime, bool final)
    {
        swarm.CutsOf(_assignment!.Drone, _assignment.Life).Add((_started, _missed));
        var header = new SnapshotHeader(_assignment.Drone, _assignment.Life, _shares!.Current.Epoch, ++_sequence, runTime, final);
        var health = new DroneHealth { SchedulingDelay = new Histogram(Plan.Precision), Processors = 1 };
        if (_outbox is not null)
        {
            swarm.Broker.Deliver(Sender, _outbox, runTime, final);
        }

        var snapshot = _recorder!.Cut(header, health) with { Queues = _outbox?.Cut(final) };
        _snapshots.Writer.TryWrite(new(_sequence, runTime, final, SnapshotCodec.Encode(snapshot)));
    }
}
