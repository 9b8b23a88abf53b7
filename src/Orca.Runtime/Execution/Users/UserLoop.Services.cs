namespace Orca.Execution.Users;

/// <summary>The scopes of a user's services: one for each iteration, and one from its start to its stop.</summary>
internal abstract partial class UserLoop
{
    public sealed override IServiceProvider Services =>
        Load.Scopes.Open(ref IsStarted && IsIterating ? ref OwnExtras.IterationScope : ref OwnExtras.UserScope);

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
        await Load.Scopes.CloseAsync(ref OwnExtras.IterationScope);
        Requeue();
    }
}
