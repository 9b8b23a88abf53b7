namespace Orca.Execution.Users;

/// <summary>The open steps of one user, and closed ones to use again. Thread-safe.</summary>
internal sealed class OpenSteps(SimulatedUser user)
{
    private UserStep? _last;
    private UserStep? _spare;
    private long _thinkTime;
    private int _gate;

    /// <summary>Gets how long the user has been thinking in total, in timestamp units.</summary>
    public long ThinkTime => Volatile.Read(ref _thinkTime);

    /// <summary>Gets or sets the step that times the user's start.</summary>
    public UserStep? Start { get; set; }

    public bool IsEmpty => Volatile.Read(ref _last) is null;

    /// <summary>Gets the step opened last, which a request counts in.</summary>
    public UserStep? Last => Volatile.Read(ref _last);

    /// <summary>Adds the time since a timestamp to <see cref="ThinkTime"/>.</summary>
    public void AddThinkTime(long since) => Interlocked.Add(ref _thinkTime, user.Load.Run.Clock.Now - since);

    public ActionStep BeginAction(string name) => Open(TakeSpare<ActionStep>() ?? new ActionStep(user), name);

    public FunctionStep<T> BeginFunction<T>(string name) => Open(TakeSpare<FunctionStep<T>>() ?? new FunctionStep<T>(user), name);

    public void Close(UserStep step)
    {
        Enter();
        if (ReferenceEquals(_last, step))
        {
            _last = step.Previous;
        }
        else
        {
            var later = _last!;
            while (!ReferenceEquals(later.Previous, step))
            {
                later = later.Previous!;
            }

            later.Previous = step.Previous;
        }

        step.Previous = null;
        Leave();
    }

    /// <summary>Keeps a closed step for reuse, once its result was taken.</summary>
    public void Return(UserStep step)
    {
        Enter();
        step.Previous = _spare;
        _spare = step;
        Leave();
    }

    private TStep Open<TStep>(TStep step, string name)
        where TStep : UserStep
    {
        step.Begin(name, user.Load.Run.Clock.Now);
        Enter();
        step.Previous = _last;
        _last = step;
        Leave();
        return step;
    }

    private TStep? TakeSpare<TStep>()
        where TStep : UserStep
    {
        Enter();
        UserStep? later = null;
        var spare = _spare;
        while (spare is not null and not TStep)
        {
            (later, spare) = (spare, spare.Previous);
        }

        if (spare is not null)
        {
            if (later is null)
            {
                _spare = spare.Previous;
            }
            else
            {
                later.Previous = spare.Previous;
            }

            spare.Previous = null;
        }

        Leave();
        return (TStep?)spare;
    }

    // Held for a few instructions, and rarely contended.
    private void Enter()
    {
        var spin = default(SpinWait);
        while (Interlocked.Exchange(ref _gate, 1) != 0)
        {
            spin.SpinOnce();
        }
    }

    private void Leave() => Volatile.Write(ref _gate, 0);
}
