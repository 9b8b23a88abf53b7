using System.Threading.Tasks.Sources;

namespace Orca.Execution;

/// <summary>Helps the streams that return the same task for each read or write.</summary>
internal static class ReusedTasks
{
    /// <summary>Returns a task's result, and resets it.</summary>
    /// <remarks>Until then, it holds the code that awaited it. An idle connection would keep its last request and response in memory.</remarks>
    public static int TakeResult(this ref ManualResetValueTaskSourceCore<int> task, short token)
    {
        try
        {
            return task.GetResult(token);
        }
        finally
        {
            task.Reset();
        }
    }
}
