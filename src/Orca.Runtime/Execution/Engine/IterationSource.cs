using Orca.Execution.Users;

namespace Orca.Execution.Engine;

/// <summary>Gives the users of closed load their next iterations.</summary>
internal abstract class IterationSource(ClosedLoadScheduler scheduler)
{
    public ClosedLoadScheduler Scheduler => scheduler;

    /// <summary>Returns whether an iteration is left for a user.</summary>
    public abstract bool HasWorkFor(ClosedUser user);

    /// <summary>Returns the seed of a user's current iteration.</summary>
    public virtual ulong SeedOf(ClosedUser user) => SeededRandom.Mix(user.Load.Seed, (ulong)PlaceOf(user));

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

            if (!user.IsStarted && HasWorkFor(user))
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
    public override bool HasWorkFor(ClosedUser user) => true;

    public override ulong SeedOf(ClosedUser user) =>
        SeededRandom.Mix(SeededRandom.Mix(user.Load.Seed, (ulong)user.Id), (ulong)user.IterationNumber);

    public override long PlaceOf(ClosedUser user) => user.Load.Rows.PlaceOf(user.Id, user.IterationNumber);

    protected override bool TryBegin(ClosedUser user, long now)
    {
        user.Begin(user.OwnIterations++, now, user.Load.PartAt(now));
        return true;
    }
}
