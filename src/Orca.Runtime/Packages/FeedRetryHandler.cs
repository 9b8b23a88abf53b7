using Microsoft.Extensions.Logging;
using NuGet.Protocol;

namespace Orca.Packages;

/// <summary>Sends the requests of one web feed. A feed that is slow once gets more time from then on, and one that stays silent isn't asked again.</summary>
internal sealed class FeedRetryHandler(FeedRetries retries, string address, ILogger logger) : IHttpRetryHandler
{
    private readonly HttpRetryHandler _inner = new();
    private volatile bool _isSlow;
    private volatile bool _isSilent;

    public Task<HttpResponseMessage> SendAsync(HttpRetryHandlerRequest request, NuGet.Common.ILogger log, CancellationToken cancellationToken) =>
        SendAsync(request, "", log, cancellationToken);

    public async Task<HttpResponseMessage> SendAsync(HttpRetryHandlerRequest request, string sourceUri, NuGet.Common.ILogger log, CancellationToken cancellationToken)
    {
        // NuGet's resources call this three times, so two tries are enough.
        request.MaxTries = 2;
        request.RetryDelay = retries.Delay;
        request.RequestTimeout = Timeout.InfiniteTimeSpan;
        request.DownloadTimeout = TimeSpan.FromSeconds(30);
        while (!_isSilent)
        {
            var wasSlow = _isSlow;
            var limit = wasSlow ? retries.LaterTimeout : retries.FirstTimeout;
            using var timeout = new CancellationTokenSource(limit, TimeProvider.System);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
            try
            {
                return await _inner.SendAsync(request, sourceUri, log, either.Token);
            }
            catch (Exception) when (timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                PackagesLog.FeedSilent(logger, address, limit.TotalSeconds);
                (_isSlow, _isSilent) = (true, wasSlow);
            }
        }

        throw new TimeoutException();
    }
}

/// <summary>How requests to web feeds are repeated.</summary>
internal sealed record FeedRetries
{
    /// <summary>The pause before the second try. Default: 200 ms.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a feed and its credential provider may take to start a response, before the request is repeated. Default: 8 s.</summary>
    public TimeSpan FirstTimeout { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>How long they may take after that. Default: 100 s, as in NuGet.</summary>
    public TimeSpan LaterTimeout { get; init; } = TimeSpan.FromSeconds(100);
}
