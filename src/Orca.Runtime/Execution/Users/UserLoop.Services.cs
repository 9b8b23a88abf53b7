using Orca.Measurement;

namespace Orca.Execution.Users;

/// <summary>The scopes of a user's services: one for each iteration, and one from its start to its stop.</summary>
internal abstract partial class UserLoop
{
    private static readonly TimeSpan NotableDisposal = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan HangingDisposal = TimeSpan.FromSeconds(1);

    public sealed override IServiceProvider Services =>
        Load.Scopes.Open(ref IsStarted && IsIterating ? ref OwnExtras.IterationScope : ref OwnExtras.UserScope);

    /// <summary>Keeps the requests since the end of the iteration from failing the next one.</summary>
    protected abstract void ForgetRequests();

    protected void CloseUserScope()
    {
        if (Extras is { UserScope: not null } extras)
        {
            _ = Load.Scopes.CloseAsync(ref extras.UserScope);
        }
    }

    // The user stays busy meanwhile, so it never holds two connections of a pool.
    private async Task CloseIterationScopeAsync()
    {
        var clock = Load.Run.Clock;
        var began = clock.Now;

        // What Orca has canceled may still be in use, so its disposal can't fail the run.
        await (IsCut
            ? Load.Scopes.CloseAsync(ref OwnExtras.IterationScope)
            : Load.Scopes.CloseIterationAsync(Interlocked.Exchange(ref OwnExtras.IterationScope, null), WasCutEarly));
        if (Part == MeasuredPart.Measured && !IsMuted && Elapsed() >= NotableDisposal)
        {
            Load.Recorder.Rare.Disposed(Elapsed());
        }

        ForgetRequests();
        Requeue();

        TimeSpan Elapsed() => clock.Duration(clock.Now - began);

        bool WasCutEarly() => IsCut && Elapsed() < HangingDisposal;
    }
}
