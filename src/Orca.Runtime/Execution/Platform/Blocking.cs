namespace Orca.Execution.Platform;

/// <summary>Waits inside a synchronous method. The reactor goes on meanwhile, or the wait would count as the target's.</summary>
internal static class Blocking
{
#pragma warning disable RS0030, VSTHRD002 // The test has chosen to block.
    public static void Wait(Task task)
    {
        if (!task.IsCompleted)
        {
            Reactor.StepAside();
        }

        task.GetAwaiter().GetResult();
    }

    public static T Wait<T>(Task<T> task)
    {
        Wait((Task)task);
        return task.Result;
    }
#pragma warning restore RS0030, VSTHRD002
}
