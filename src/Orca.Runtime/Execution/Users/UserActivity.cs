using Orca.Execution.Scenarios;

namespace Orca.Execution.Users;

/// <summary>Follows what one user is doing: when it only thinks, and since when it has made no progress. Thread-safe.</summary>
/// <remarks>
/// The user and its open steps form a tree. Each counts the thinks and the requests of its own flow, and each of its inner steps as one
/// or the other. It only thinks while something in it thinks and nothing works.
/// </remarks>
internal sealed class UserActivity(UserLoop user)
{
    private Activity _own;
    private SpinGate _gate;
    private long _waitsSince;
    private Silence? _silence;
    private int _requestsOutsideSteps;
    private int _turn;
    private int _thinks;

    // Whether the user has thought during this wait, beside other work. That may be a request that nobody awaits.
    private bool _waitHasThink;
    private bool _isAtWork;
    private bool _hasStalled;
    private bool _wasCutPolling;

    /// <summary>Gets whether the iteration was canceled while the user only thought.</summary>
    public bool WasCutThinking { get; private set; }

    /// <summary>Gets whether the iteration has done several things at once.</summary>
    public bool WasParallel { get; private set; }

    public bool OnlyThinks => _own.OnlyThinks;

    /// <summary>Gets whether an iteration or a start is running.</summary>
    public bool IsAtWork => _isAtWork;

    /// <summary>Gets <see cref="ThinkTime"/> without a think that is going on, which needs no clock.</summary>
    public long EndedThinkTime => _own.Thought;

    private ScenarioLoad Load => user.Load;

    /// <summary>Returns for how long the user has only thought in this iteration or start, in timestamp units.</summary>
    public long ThinkTime(long now) => _own.ThinkTime(now);

    /// <summary>Begins an iteration or a start. Requests that the one before left behind aren't its work.</summary>
    public void Begin(long now)
    {
        if (_requestsOutsideSteps > 0)
        {
            _gate.Enter();
            (_own.Working, _requestsOutsideSteps, _turn) = (_own.Working - _requestsOutsideSteps, 0, _turn + 1);
            _gate.Leave();
        }

        (_own.Thought, _own.Since) = (0, now);
        BeginWait(now);
        (_isAtWork, _hasStalled, WasCutThinking, WasParallel) = (true, false, false, false);
        _wasCutPolling = false;
    }

    /// <summary>Ends it. Unless it was given up, its end is progress.</summary>
    public void End(long now, bool isGivenUp)
    {
        if (isGivenUp)
        {
            Stall(null, now);
        }
        else
        {
            EndWait(null, now);
        }

        _isAtWork = false;
    }

    public void BeginThink(StepUse scope) => Change(scope, thinking: 1, working: 0);

    public void EndThink(StepUse scope, bool isCanceled)
    {
        WasCutThinking |= isCanceled && OnlyThinks;
        Change(scope, thinking: -1, working: 0);
    }

    /// <summary>Turns the latest time of a step into think time, and of those around it that have done nothing else.</summary>
    public void Discount(StepUse scope, long time)
    {
        _gate.Enter();
        for (var inner = 0; !scope.HasEnded; (scope, inner) = (scope.Step.Parent, 1))
        {
            ref var activity = ref scope.Step is null ? ref _own : ref scope.Step.Activity;
            if (activity.Working != inner)
            {
                break;
            }

            activity.Thought += time;
            if (scope.Step is null)
            {
                break;
            }
        }

        _gate.Leave();
    }

    /// <summary>Begins to wait for a request. Returns the turn for <see cref="EndRequest"/>.</summary>
    public int BeginRequest(StepUse scope)
    {
        _gate.Enter();
        var turn = _turn;
        _requestsOutsideSteps += scope.Step is null ? 1 : 0;
        Propagate(scope, thinking: 0, working: 1);
        _gate.Leave();
        return turn;
    }

    public void EndRequest(StepUse scope, int turn)
    {
        _gate.Enter();
        if (scope.Step is not null || turn == _turn)
        {
            _requestsOutsideSteps -= scope.Step is null ? 1 : 0;
            Propagate(scope, thinking: 0, working: -1);
        }

        _gate.Leave();
    }

    public void BeginStep(StepUse parent) => Change(parent, thinking: 0, working: 1);

    /// <summary>Ends a step, which may leave a think behind that nobody awaited.</summary>
    public void EndStep(UserStep step)
    {
        _gate.Enter();
        var onlyThinks = step.Activity.OnlyThinks;
        step.IsOpen = false;
        Propagate(step.Parent, thinking: onlyThinks ? -1 : 0, working: onlyThinks ? 0 : -1);
        _gate.Leave();
    }

    /// <summary>Notes that the target has sent something.</summary>
    public void Received(UserStep? step, long now)
    {
        _silence = null;
        EndWait(step, now);
    }

    /// <summary>Notes that the user goes on. That ends a silence, unless the test has only caught a timeout.</summary>
    public void EndWait(UserStep? step, long now)
    {
        var wait = now - _waitsSince;
        if (!_isAtWork || wait < 0)
        {
            return;
        }

        _silence = _hasStalled || wait == 0 ? _silence : null;
        if (!OnlyThinks)
        {
            Load.Recorder.Waited(step?.Number ?? Load.HttpStep, _waitHasThink, Load.Run.Clock.Nanoseconds(wait));
        }

        BeginWait(now);
    }

    /// <summary>Notes that a wait was canceled or timed out. Such waits add up to one silence until the user makes progress.</summary>
    public void Stall(UserStep? step, long now)
    {
        // A start that times out before the load is tried again with it.
        var isUnderLoad = Load.EndsAt != long.MaxValue && !Load.Run.IsClosed;
        _gate.Enter();
        var (from, isWaiting) = (Math.Min(_waitsSince, now), _isAtWork && !OnlyThinks && isUnderLoad);
        var silence = isWaiting ? _silence ??= new(user, step?.Number ?? Load.HttpStep, _waitHasThink, from) : null;
        _hasStalled = true;
        BeginWait(now);
        _gate.Leave();
        silence?.Extend(from, now);
    }

    /// <summary>Returns false if the user counts already: as stuck in a silence, or for another canceled poll of its iteration.</summary>
    public bool TryCountAsPolling() => !Interlocked.Exchange(ref _wasCutPolling, true) && _silence?.IsStuck != true;

    /// <summary>Notes that the plan is done with the user, which may still be in a silence.</summary>
    public void Leave() => Interlocked.Exchange(ref _silence, null)?.ReachEnd();

    private void BeginWait(long now) => (_waitsSince, _waitHasThink) = (now, _thinks > 0);

    private void Change(StepUse scope, int thinking, int working)
    {
        _gate.Enter();
        _thinks += thinking;
        Propagate(scope, thinking, working);
        _waitHasThink |= thinking > 0;
        _gate.Leave();
    }

    private void Propagate(StepUse scope, int thinking, int working)
    {
        for (long? now = null; !scope.HasEnded; scope = scope.Step.Parent)
        {
            ref var activity = ref scope.Step is null ? ref _own : ref scope.Step.Activity;
            var onlyThought = activity.OnlyThinks;
            (activity.Thinking, activity.Working) = (activity.Thinking + thinking, activity.Working + working);
            WasParallel |= activity.Thinking + activity.Working > 1;
            if (activity.OnlyThinks == onlyThought)
            {
                return;
            }

            now ??= Load.Run.Clock.Now;
            (activity.Thought, activity.Since) = (activity.Thought + (onlyThought ? now.Value - activity.Since : 0), now.Value);
            if (scope.Step is null)
            {
                BeginOrEndThinking(now.Value, begins: !onlyThought);
                return;
            }

            (thinking, working) = onlyThought ? (-1, 1) : (1, -1);
        }
    }

    // Thinking ends a wait, but says nothing about the target, so a silence goes on afterwards.
    private void BeginOrEndThinking(long now, bool begins)
    {
        if (begins && _isAtWork && now > _waitsSince)
        {
            Load.Recorder.Waited(Load.HttpStep, _waitHasThink, Load.Run.Clock.Nanoseconds(now - _waitsSince));
        }

        BeginWait(now);
    }
}

/// <summary>What is going on in a step, or in a user outside its steps. Times are timestamps.</summary>
internal struct Activity
{
    public int Thinking;
    public int Working;

    /// <summary>When <see cref="OnlyThinks"/> last changed.</summary>
    public long Since;

    /// <summary>For how long it had only thought until then.</summary>
    public long Thought;

    public readonly bool OnlyThinks => Thinking > 0 && Working == 0;

    public readonly long ThinkTime(long now) => Thought + (OnlyThinks ? now - Since : 0);
}

/// <summary>A lock for a few instructions, which is rarely contended and needs no object.</summary>
internal struct SpinGate
{
    private int _isTaken;

    public void Enter()
    {
        var spin = default(SpinWait);
        while (Interlocked.Exchange(ref _isTaken, 1) != 0)
        {
            spin.SpinOnce();
        }
    }

    public void Leave() => Volatile.Write(ref _isTaken, 0);
}
