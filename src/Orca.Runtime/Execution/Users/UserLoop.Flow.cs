using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>
/// Makes the user known in the asynchronous flow of its code, for clients that all users share or that Orca only watches.
/// </summary>
internal abstract partial class UserLoop
{
    // Stands for one call of the test's code. Work that a library has started in an earlier call still has that one's.
    private static readonly AsyncLocal<object?> FlowCall = new();

    private FlowSwitch _flow;

    /// <summary>Gets the user in whose flow the caller runs, or null.</summary>
    public static SimulatedUser? Current => HttpCaller!.Value as SimulatedUser;

    /// <summary>Hides the credentials of that user's latest requests, which the test can quote from a response.</summary>
    public static SecretScope HideCurrentSecrets() => Current?.HideSecrets() ?? default;

    /// <summary>Returns whether the caller's flow isn't that of the iteration, start, or stop that is running now.</summary>
    /// <param name="isWatched">Whether the caller is another client, which may be the first that the users share.</param>
    public bool IsInBackground(bool isWatched)
    {
        if (!Activity.IsAtWork && !IsStopping)
        {
            return true;
        }

        // Code can also use the user's own client from a flow that knows no user.
        var call = _extras?.Call;
        return (isWatched || call is not null) && FlowCall.Value != call && Current == this;
    }

    /// <summary>Takes the caller's flow away from its user, for what isn't the user's code.</summary>
    public static FlowScope LeaveFlow(ref FlowSwitch flow) => flow.Enter(HttpCaller!, null);

    /// <summary>Makes this the user of the caller's flow, and of all flows that start from it.</summary>
    /// <param name="isStart">Whether the test's start is called, which often begins work in the background.</param>
    protected FlowScope EnterFlow(bool isStart = false)
    {
        var scope = Load.HasCode ? _flow.Enter(HttpCaller!, this) : default;
        if (Load.SharesClients || (isStart && Load.WatchesOtherClients))
        {
            FlowCall.Value = OwnExtras.Call = new();
        }
        else
        {
            // The caller's flow can be that of an earlier call, also of another user.
            FlowCall.Value = null;
            _extras?.Call = null;
        }

        return scope;
    }

    private ValueTask CallRunAsync()
    {
        using var flow = EnterFlow();
        return Load.Test.RunAsync(this, Cut);
    }
}
