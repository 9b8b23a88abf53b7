namespace Orca.Execution.Sockets;

/// <summary>Runs the next stage of a request: at once or, on a busy reactor, when the other requests there have finished their current stage.</summary>
/// <remarks>The same code then runs many times in a row, from the processor's caches. Measured: a request costs about 4% less.</remarks>
internal sealed class Turn : IThreadPoolWorkItem
{
    private Action? _stage;

    /// <summary>Runs a stage, maybe without the caller's execution context. One stage waits at a time.</summary>
    public void Take(Action stage)
    {
        if (Reactor.CurrentIfBusy is { } reactor)
        {
            _stage = stage;
            reactor.Defer(this);
        }
        else
        {
            stage();
        }
    }

    void IThreadPoolWorkItem.Execute() => _stage!();
}
