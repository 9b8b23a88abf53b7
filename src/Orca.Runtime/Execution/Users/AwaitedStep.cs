using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;

namespace Orca.Execution.Users;

/// <summary>A step that is also the task that its caller awaits while its action is running.</summary>
internal abstract class AwaitedStep<T>(SimulatedUser user, string name) : UserStep(user, name), IValueTaskSource<T>, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<T> _ended;

    protected Action OnActionEnded => field ??= ActionEnded;

    protected short Version => _ended.Version;

    public T GetResult(short token)
    {
        try
        {
            return _ended.GetResult(token);
        }
        finally
        {
            _ended.Reset();
            User.Steps.Return(this);
        }
    }

    void IValueTaskSource.GetResult(short token) => GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _ended.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _ended.OnCompleted(continuation, state, token, flags);

    protected abstract T TakeResult();

    // The code that awaits the step continues outside the action's flow.
    private void ActionEnded()
    {
        if (OuterFlow is not { } outer || ExecutionContext.Capture() is not { } current)
        {
            Complete();
            return;
        }

        ExecutionContext.Restore(outer);
        Complete();
        ExecutionContext.Restore(current);
    }

    private void Complete()
    {
        T result;
        try
        {
            result = TakeResult();
        }
        catch (Exception e)
        {
            End(e);
            _ended.SetException(e);
            return;
        }

        End(null);
        _ended.SetResult(result);
    }
}

/// <summary>A step whose action has no result.</summary>
internal sealed class ActionStep(SimulatedUser user, string name) : AwaitedStep<bool>(user, name)
{
    private ValueTaskAwaiter _action;

    public ValueTask Await(ValueTask action)
    {
        var task = new ValueTask(this, Version);
        _action = action.GetAwaiter();
        _action.UnsafeOnCompleted(OnActionEnded);
        return task;
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    protected override bool TakeResult()
    {
        (var action, _action) = (_action, default);
        action.GetResult();
        return true;
    }
}

/// <summary>A step whose action has a result.</summary>
internal sealed class FunctionStep<T>(SimulatedUser user, string name) : AwaitedStep<T>(user, name)
{
    private ValueTaskAwaiter<T> _action;

    public ValueTask<T> Await(ValueTask<T> action)
    {
        var task = new ValueTask<T>(this, Version);
        _action = action.GetAwaiter();
        _action.UnsafeOnCompleted(OnActionEnded);
        return task;
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    protected override T TakeResult()
    {
        (var action, _action) = (_action, default);
        return action.GetResult();
    }
}
