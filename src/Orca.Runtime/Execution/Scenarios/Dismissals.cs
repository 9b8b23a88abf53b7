using Orca.Execution.Engine;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Execution.Scenarios;

/// <summary>Gives the grace to users that the plan no longer wants while the run goes on, and then cancels them. Called by the dispatcher.</summary>
internal sealed class Dismissals(RunPlan plan, Scenario scenario, RunClock clock)
{
    private readonly Queue<(SimulatedUser User, long At)> _order = new();
    private readonly Dictionary<SimulatedUser, long> _deadlines = [];
    private readonly TimeSpan _runEnd = plan.Duration + plan.QueueTimeout;

    /// <summary>Gets or sets whether the scenario ends before the run's planned end.</summary>
    public bool EndsEarly { get; set; } = scenario.End < plan.Duration + plan.QueueTimeout;

    /// <summary>Gets whether a user can leave before the run ends, as planned or by a change of the load. Only then does each user need a separate token.</summary>
    public bool ArePossible { get; } = scenario.End < plan.Duration + plan.QueueTimeout || scenario.Follows is not null
        || scenario.Load.Any(stage => stage is UsersStage) || scenario.Load.SkipLast(1).Any(stage => stage is IterationsStage);

    /// <summary>Begins a user's grace, if it is at work. From the end of the run on, <see cref="LoadDrain"/> does that for all.</summary>
    public void Add(SimulatedUser user)
    {
        if (!ArePossible || user.IsIdle)
        {
            return;
        }

        var now = clock.Now;
        var at = now + clock.Units(plan.Grace);
        if (clock.At(now) < _runEnd && _deadlines.TryAdd(user, at))
        {
            _order.Enqueue((user, at));
        }
    }

    /// <summary>Lets a user continue, as the plan wants it again.</summary>
    public void Remove(SimulatedUser user) => _deadlines.Remove(user);

    /// <summary>Cancels the users whose grace is over, and returns the timestamp of the next call.</summary>
    public long Advance(long now)
    {
        while (_order.TryPeek(out var next))
        {
            if (next.At > now)
            {
                return next.At;
            }

            _order.Dequeue();
            if (_deadlines.GetValueOrDefault(next.User) == next.At && _deadlines.Remove(next.User) && !next.User.IsIdle)
            {
                next.User.CutShort();
            }
        }

        return long.MaxValue;
    }
}
