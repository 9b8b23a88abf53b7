using System.Runtime.ExceptionServices;

namespace Orca.Execution.Users;

/// <summary>How the tabs of an iteration close: while it still has its cookies and connections, but not in its active time.</summary>
internal abstract partial class UserLoop
{
    public void CloseAfterIteration(Func<ValueTask> close)
    {
        if (IsStarted && IsIterating)
        {
            lock (OwnExtras)
            {
                OwnExtras.Tabs = [.. OwnExtras.Tabs ?? [], close];
            }
        }
    }

    /// <summary>Closes them, and throws the iteration's failure or else the first of theirs.</summary>
    private async ValueTask CloseTabsAsync(Exception? failure)
    {
        var tabs = Interlocked.Exchange(ref OwnExtras.Tabs, null) ?? [];
        Activity.BeginThink(default);
        foreach (var close in tabs)
        {
            try
            {
                await close();
            }
            catch (Exception e)
            {
                failure ??= e;
            }
        }

        Activity.EndThink(default, isCanceled: false);
        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }
}
