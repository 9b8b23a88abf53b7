namespace Orca.Execution.Users;

/// <summary>Opens the steps of one user, and keeps closed ones to use again. Thread-safe.</summary>
internal sealed class OpenSteps(SimulatedUser user)
{
    private const int MostSpares = 32;

    private UserStep? _spare;
    private int _spares;
    private SpinGate _gate;

    /// <summary>Gets or sets the step that times the user's start.</summary>
    public UserStep? Start { get; set; }

    public ActionStep BeginAction(string name) => Open(TakeSpare<ActionStep>(name) ?? new ActionStep(user, name));

    public FunctionStep<T> BeginFunction<T>(string name) => Open(TakeSpare<FunctionStep<T>>(name) ?? new FunctionStep<T>(user, name));

    /// <summary>Keeps a closed step for reuse, once its result was taken.</summary>
    public void Return(UserStep step)
    {
        _gate.Enter();
        if (_spares < MostSpares && !step.IsHeld)
        {
            (step.NextSpare, _spare, _spares) = (_spare, step, _spares + 1);
        }

        _gate.Leave();
    }

    private TStep Open<TStep>(TStep step)
        where TStep : UserStep
    {
        step.Begin(UserStep.FindCurrent(user), user.Load.Run.Clock.Now);
        return step;
    }

    private TStep? TakeSpare<TStep>(string name)
        where TStep : UserStep
    {
        _gate.Enter();
        UserStep? later = null;
        var spare = _spare;
        while (spare is not null && (spare is not TStep || spare.Name != name))
        {
            (later, spare) = (spare, spare.NextSpare);
        }

        if (spare is not null)
        {
            if (later is null)
            {
                _spare = spare.NextSpare;
            }
            else
            {
                later.NextSpare = spare.NextSpare;
            }

            (spare.NextSpare, _spares) = (null, _spares - 1);
        }

        _gate.Leave();
        return (TStep?)spare;
    }
}
