using System.Collections.Immutable;
using System.Threading.Channels;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Tests.Simulation;

/// <summary>Workers that are told something else than the protocol says.</summary>
internal sealed class MutatedWorkers(ITestWorkerFactory inner, Mutation mutation) : ITestWorkerFactory
{
    public ITestWorker Create() => new Worker(inner.Create(), mutation);

    private sealed class Worker(ITestWorker inner, Mutation mutation) : ITestWorker
    {
        private DroneInfo _place = new(0, 1);
        private SlotSet? _held;
        private bool _isLate;

        public ChannelReader<EncodedSnapshot> Snapshots => inner.Snapshots;

        public Task<Problem?> Completion => inner.Completion;

        public Task<Problem?> PrepareAsync(WorkerAssignment assignment, CancellationToken ct) => inner.PrepareAsync(assignment, ct);

        public Task<Outcome<SwarmSetUp>> SetUpSwarmAsync(DroneInfo place, CancellationToken ct) => inner.SetUpSwarmAsync(place, ct);

        public Task<Problem?> SetUpAsync(WorkerPlace place, CancellationToken ct)
        {
            (_place, _isLate) = (place.Drone, place.Late is not null);
            return inner.SetUpAsync(place, ct);
        }

        public void Start(Share share, long start)
        {
            _held = share.Slots;
            inner.Start(share, start);
        }

        public void Follow(ImmutableArray<LoadChange> changes) =>
            inner.Follow(mutation == Mutation.ChangesTakenAtOnce ? [.. changes.Select(change => change with { From = change.From - RunTimings.ChangeAhead })] : changes);

        public void Update(Share share) => inner.Update(share.Epoch == 0 ? share : mutation switch
        {
            Mutation.SlotsByCount when _place.Count > 1 => share with { Slots = ByCount(share) },
            Mutation.SharesTakenAtOnce => share with { From = TimeSpan.Zero },
            Mutation.SlotsNotReleased when share.Slots.Count > 0 => share with { Slots = _held = _held!.Union(share.Slots) },
            Mutation.SpareStartsEarly when _isLate && share.Slots.Count > 0 => share with { From = TimeSpan.Zero },
            _ => share,
        });

        public WorkerHeartbeat Heartbeat => inner.Heartbeat;

        public void ExtendLease(long until) => inner.ExtendLease(mutation switch
        {
            Mutation.NoLease => long.MaxValue,
            Mutation.LeaseTooLong => until + (2 * TimeSpan.TicksPerSecond),
            _ => until,
        });

        public void Stop() => inner.Stop();

        public Task<Problem?> TearDownSwarmAsync(CancellationToken ct) => inner.TearDownSwarmAsync(ct);

        public ValueTask DisposeAsync() => inner.DisposeAsync();

        // One drone fewer than there were, each with the slots s = rank mod that.
        private SlotSet ByCount(Share share)
        {
            var left = _place.Count - 1;
            return SlotSet.Create(share.Slots.Total, Enumerable.Range(0, share.Slots.Total).Where(slot => slot % left == _place.Index % left));
        }
    }
}
