using Orca.Execution.Users;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>Gives the users of closed load their next iterations.</summary>
internal abstract class IterationSource(ClosedLoadScheduler scheduler)
{
    /// <summary>Gets whether an iteration is left for the next user.</summary>
    public abstract bool HasWork { get; }

    public ClosedLoadScheduler Scheduler => scheduler;

    /// <summary>Returns the seed of a user's current iteration.</summary>
    public virtual ulong SeedOf(ClosedUser user) => SeededRandom.Mix(user.Load.Seed, (ulong)user.IterationNumber);

    /// <summary>Returns the position of a user's current iteration among all of the scenario.</summary>
    public virtual long PlaceOf(ClosedUser user) => user.IterationNumber;

    public UserAction Next(ClosedUser user, long now)
    {
        if (scheduler.MayWork(user, now))
        {
            if (scheduler.TryPace(user, now))
            {
                return UserAction.Parked;
            }

            if (!user.IsStarted && HasWork)
            {
                user.HasIterated = false;
                user.BeginStart(now);
                return UserAction.Start;
            }

            if (TryBegin(user, now))
            {
                user.HasIterated = true;
                return UserAction.Iterate;
            }
        }

        scheduler.Rest(user);
        return UserAction.Parked;
    }

    /// <summary>Begins the user's next iteration, if one is left.</summary>
    protected abstract bool TryBegin(ClosedUser user, long now);
}

/// <summary>The source of users stages: iterations without end, numbered per user.</summary>
internal sealed class EndlessIterationSource(ClosedLoadScheduler scheduler) : IterationSource(scheduler)
{
    public override bool HasWork => true;

    public override ulong SeedOf(ClosedUser user) =>
        SeededRandom.Mix(SeededRandom.Mix(user.Load.Seed, (ulong)user.Id), (ulong)user.IterationNumber);

    public override long PlaceOf(ClosedUser user) => user.Load.Rows.PlaceOf(user.Id, user.IterationNumber);

    protected override bool TryBegin(ClosedUser user, long now)
    {
        user.Begin(user.OwnIterations++, now, user.Load.PartAt(now));
        return true;
    }
}

/// <summary>The source of a portion of an iterations stage: the iterations of some slots, each given once to the users of those slots.</summary>
internal sealed class FixedIterationSource : IterationSource
{
    private readonly IterationBlock _block;
    private readonly int[] _users;
    private readonly long _firstRow;
    private readonly int _skipped;
    private long _given;

    /// <param name="scheduler">The scheduler of the users.</param>
    /// <param name="block">The stage.</param>
    /// <param name="slots">The slots of the portion.</param>
    public FixedIterationSource(ClosedLoadScheduler scheduler, IterationBlock block, SlotSet slots)
        : base(scheduler)
    {
        (_block, Slots) = (block, slots);
        _users = [.. Enumerable.Range(0, block.Users).Where(user => slots.Owns(user))];
        _firstRow = block.First / block.Users;
        _skipped = UsersBefore(block.UserOf(block.First));
        Count = _users.Sum(user => block.CountOf(user, block.End));
    }

    public SlotSet Slots { get; }

    /// <summary>Gets the numbers of the users.</summary>
    public IReadOnlyList<int> Users => _users;

    /// <summary>Gets how many iterations the portion has.</summary>
    public long Count { get; }

    public override bool HasWork => Given < Count;

    /// <summary>Gets how many iterations users have begun.</summary>
    public long Given => Volatile.Read(ref _given);

    /// <summary>Gets whether all iterations have ended. The order matters: a user is busy before it gets one. Thread-safe.</summary>
    public bool IsDone => !HasWork && Array.TrueForAll(_users, user => Scheduler.Users[user] is not { IsIdle: false });

    /// <summary>Gives out no more iterations. Returns the number of the first one that is left, or null.</summary>
    public long? Close() => NumberOf(Interlocked.Exchange(ref _given, Count)) is >= 0 and var number ? number : null;

    /// <summary>Returns the number of the portion's n-th iteration, or −1 after the last.</summary>
    public long NumberOf(long n)
    {
        if (_users.Length == 0)
        {
            return -1;
        }

        var (row, column) = Math.DivRem(n + _skipped, _users.Length);
        var number = ((_firstRow + row) * _block.Users) + _users[column];
        return number < _block.End ? number : -1;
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

    private int UsersBefore(int user) => _users.Count(mine => mine < user);
}
