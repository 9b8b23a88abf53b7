namespace Orca.Execution.Http;

/// <summary>A test whose code knows which user runs it, as the clients of <c>IHttpClientFactory</c> need. Other tests don't pay for that.</summary>
/// <remarks>The methods are async, so that the value ends with them.</remarks>
internal sealed class CallerTracking(ILoadTest test, AsyncLocal<VirtualUser?> caller) : ILoadTest
{
    public async ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) => await test.StartUserAsync(caller.Value = user, ct);

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await test.RunAsync(caller.Value = user, ct);

    public async ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) => await test.StopUserAsync(caller.Value = user, ct);

    public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => test.TearDownAsync(context, ct);
}
