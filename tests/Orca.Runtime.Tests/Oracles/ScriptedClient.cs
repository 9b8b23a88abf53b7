namespace Orca.Tests.Oracles;

/// <summary>What a test sends its requests with.</summary>
public enum ClientKind
{
    /// <summary><see cref="VirtualUser.HttpHandler"/>, without a client that buffers the body.</summary>
    UserHandler,

    UserHttp,

    /// <summary>One client for all users, on <see cref="LoadTestContext.SharedHttpHandler"/>.</summary>
    SharedHandler,

    /// <summary>One client for all users, with a handler of its own, which Orca only watches.</summary>
    Own,
}

/// <summary>Sends the requests of one drone with the case's kind of client. All kinds time out alike, on the run's clock.</summary>
internal sealed class ScriptedClient(Case run, HttpMessageHandler network, TimeProvider clock)
{
    /// <summary>Gets the kinds that law 28 compares.</summary>
    public static IReadOnlyList<ClientKind> Kinds { get; } = [ClientKind.UserHttp, ClientKind.SharedHandler, ClientKind.Own];

    private HttpClient Own => field ??= OtherClient.Of(network, run.OwnAddress);

    public async Task<HttpResponseMessage> SendAsync(VirtualUser user, Get get, HttpRequestMessage request, CancellationToken ct)
    {
        // The timeout of user.Http runs on the machine's clock, and that of its handler on the run's.
        var mayUseHttp = user.Http.Timeout.TotalSeconds >= 30;
        if (get.Upgrades || (run.Client == ClientKind.UserHandler && get.Deadline is null))
        {
            using var handler = new HttpMessageInvoker(user.HttpHandler, disposeHandler: false);
            return await (get.Handling == Handling.Forget && mayUseHttp ? user.Http : handler).SendAsync(request, ct);
        }

        using var onHandler = run.Client switch
        {
            ClientKind.SharedHandler => On(user.Context.SharedHttpHandler),
            ClientKind.Own => null,
            _ => mayUseHttp ? null : On(user.HttpHandler),
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(ct);

        // Orca's handler has a timeout of its own, which also covers a short body.
        var timeout = onHandler is not null && get.Deadline is null && !run.Target.IsChunked
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromSeconds(Math.Min(get.Deadline ?? run.Timeout, run.Timeout));
        using var timer = clock.CreateTimer(_ => limit.Cancel(), null, timeout, Timeout.InfiniteTimeSpan);
        try
        {
            return await (onHandler ?? (run.Client == ClientKind.Own ? Own : user.Http)).SendAsync(request, limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !ct.IsCancellationRequested)
        {
            throw new TaskCanceledException("The client's timeout has passed.", new TimeoutException());
        }
    }

    private HttpClient On(HttpMessageHandler handler) =>
        new(handler, disposeHandler: false) { BaseAddress = new(run.Address), Timeout = Timeout.InfiniteTimeSpan };
}
