namespace Orca.TestKit;

/// <summary>The base of a context without a run. It has no location, sends no requests, and shares nothing.</summary>
public abstract class PartialContext : LoadTestContext
{
    public override string? Location => null;

    public override HttpClient Http => throw new NotSupportedException();

    protected override HttpMessageHandler UnmeasuredHandler => throw new NotSupportedException();

    public override void Share<T>(string name, T value) => throw new NotSupportedException();

    public override void StopRun(string reason) => throw new NotSupportedException();

    public override void AddHttpHandler(Func<VirtualUser, DelegatingHandler> create) => throw new NotSupportedException();

    public override void UseToken(Func<VirtualUser, CancellationToken, ValueTask<(string Token, TimeSpan? Lifetime)>> getToken) =>
        throw new NotSupportedException();

    public override void UseHttpTransport(HttpMessageHandler transport) => throw new NotSupportedException();
}
