using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>The source of a portion of an iterations stage: the iterations of some slots, for the users of those slots.</summary>
internal abstract class FixedIterationSource(ClosedLoadScheduler scheduler, IterationBlock block, SlotSet slots)
    : IterationSource(scheduler)
{
    /// <summary>Gets the numbers of the users, in order.</summary>
    public int[] Users { get; } = [.. Enumerable.Range(0, block.Users).Where(user => slots.Owns(user))];

    /// <summary>Gets whether an iteration is left for any user. Thread-safe.</summary>
    public abstract bool HasWork { get; }

    /// <summary>Gets whether all iterations have ended. The order matters: a user is busy before it gets one. Thread-safe.</summary>
    public bool IsDone
    {
        get
        {
            var hasWork = HasWork;
            Volatile.ReadBarrier();
            return !hasWork && Array.TrueForAll(Users, user => Scheduler.Users[user] is not { IsIdle: false });
        }
    }

    protected IterationBlock Block => block;

    protected SlotSet Slots => slots;

    /// <summary>Gives out no more iterations, and returns those that are left.</summary>
    /// <param name="nothingLeftIn">Creates the empty leftover of some slots.</param>
    public abstract List<Leftover> Close(Func<SlotSet, Leftover> nothingLeftIn);
}

/// <summary>Gives each iteration to the next user that is free.</summary>
internal sealed class SharedIterationSource : FixedIterationSource
{
    private readonly long _firstRow;
    private readonly int _skipped;
    private readonly long _count;
    private long _given;

    public SharedIterationSource(ClosedLoadScheduler scheduler, IterationBlock block, SlotSet slots)
        : base(scheduler, block, slots)
    {
        _firstRow = block.First / block.Users;
        _skipped = Users.Count(user => user < block.UserOf(block.First));
        _count = Users.Sum(user => block.CountOf(user, block.End));
    }

    public override bool HasWork => Volatile.Read(ref _given) < _count;

    public override bool HasWorkFor(ClosedUser user) => HasWork;

    public override List<Leftover> Close(Func<SlotSet, Leftover> nothingLeftIn)
    {
        var next = NumberOf(Interlocked.Exchange(ref _given, _count));
        return [nothingLeftIn(Slots) with { Next = next >= 0 ? next : null }];
    }

    /// <summary>Returns the number of the portion's n-th iteration, or −1 after the last.</summary>
    public long NumberOf(long n)
    {
        if (Users.Length == 0)
        {
            return -1;
        }

        var (row, column) = Math.DivRem(n + _skipped, Users.Length);
        var number = ((_firstRow + row) * Block.Users) + Users[column];
        return number < Block.End ? number : -1;
    }

    protected override bool TryBegin(ClosedUser user, long now)
    {
        var given = Volatile.Read(ref _given);
        while (true)
        {
            var number = NumberOf(given);
            if (number < 0)
            {
                return false;
            }

            var found = Interlocked.CompareExchange(ref _given, given + 1, given);
            if (found == given)
            {
                user.Begin(number, now, user.Load.PartAt(now));
                return true;
            }

            given = found;
        }
    }
}

/// <summary>Gives each user the same number of iterations, however fast it is.</summary>
internal sealed class PerUserIterationSource : FixedIterationSource
{
    private readonly long[] _begun;
    private readonly long _each;
    private readonly Lock _lock = new();
    private volatile bool _isClosed;

    public PerUserIterationSource(ClosedLoadScheduler scheduler, IterationBlock block, SlotSet slots, IReadOnlyList<long> begun)
        : base(scheduler, block, slots)
    {
        _each = block.Count / block.Users;
        _begun = [.. Users.Select((_, index) => Math.Max(0, begun.ElementAtOrDefault(index)))];
    }

    public override bool HasWork => !_isClosed && Array.Exists(_begun, count => count < _each);

    public override bool HasWorkFor(ClosedUser user) => !_isClosed && Volatile.Read(ref BegunBy(user.Number)) < _each;

    public override long PlaceOf(ClosedUser user) => Block.First + (Math.Max(0, BegunBy(user.Number) - 1) * Block.Users) + user.Number;

    // Each slot has its own leftover, so that the leader can divide them among the other drones.
    public override List<Leftover> Close(Func<SlotSet, Leftover> nothingLeftIn)
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        return
        [
            .. from user in Users
               group BegunBy(user) by user % Slots.Total into slot
               let nothing = nothingLeftIn(SlotSet.Create(Slots.Total, [slot.Key]))
               select slot.Any(count => count < _each) ? nothing with { Next = Block.First, Begun = [.. slot] } : nothing,
        ];
    }

    protected override bool TryBegin(ClosedUser user, long now)
    {
        lock (_lock)
        {
            if (!HasWorkFor(user))
            {
                return false;
            }

            // A user counts on from its earlier stages, or from where a stopped drone has left it.
            user.OwnIterations = Math.Max(user.OwnIterations, BegunBy(user.Number)++);
        }

        user.Begin(user.OwnIterations++, now, user.Load.PartAt(now));
        return true;
    }

    private ref long BegunBy(long user) => ref _begun[Array.BinarySearch(Users, (int)user)];
}
