using System.Net.Sockets;

namespace Orca.Execution.Connections;

/// <summary>Learns how long a server keeps idle connections, so that a request that can't be repeated avoids their close. Thread-safe.</summary>
/// <remarks>
/// .NET already observes a time that the server announces in the header <c>Keep-Alive</c>. Idempotent requests use any connection,
/// and so correct what was learned. A race between threads loses one observation, which does no harm.
/// </remarks>
internal sealed class KeepAlive
{
    /// <summary>A close that arrives later than this after a request didn't cross it: the server had the request, and gave up.</summary>
    public static readonly TimeSpan MaxCrossing = TimeSpan.FromSeconds(2);

    // Leaves room for the round trip, and for the server's timer.
    private const double Margin = 0.75;

    private const long Http2NoError = 0;
    private const long Http2RefusedStream = 7;

    // A server that closes sooner has another reason than an idle timeout.
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(400);

    private TimeSpan _survived;
    private TimeSpan _closed = TimeSpan.MaxValue;
    private volatile bool _isOff;

    public static bool IsIdempotent(HttpMethod method) => method.Method is "GET" or "HEAD" or "PUT" or "DELETE" or "OPTIONS" or "TRACE" or "QUERY";

    /// <summary>Returns whether an HTTP/2 request failed because its connection ended or didn't take it, without an error of the protocol.</summary>
    /// <remarks>A server can also reset a busy connection, as nginx does with <c>lingering_close off</c>. A POST then fails.</remarks>
    public static bool IsEndOfHttp2(Exception failure) => failure is HttpRequestException { HttpRequestError: not (HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError) }
        && failure.GetBaseException() is HttpProtocolException { ErrorCode: Http2NoError or Http2RefusedStream } or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } or SocketException;

    public bool IsAboutToClose(TimeSpan idle) => !_isOff && idle.Ticks >= _closed.Ticks * Margin;

    /// <summary>Stops avoiding connections. A request's body has been read by then, so this is for tests whose bodies can be read only once.</summary>
    public void TurnOff() => _isOff = true;

    public void Survived(TimeSpan idle)
    {
        if (idle > _survived)
        {
            (_survived, _closed) = (idle, idle * Margin > _closed ? TimeSpan.MaxValue : _closed);
        }
    }

    public void Closed(TimeSpan idle)
    {
        if (idle >= MinTimeout && idle >= _survived * Margin && idle < _closed)
        {
            _closed = idle;
        }
    }
}

/// <summary>A request met the close of a connection that had served others.</summary>
internal sealed class KeepAliveException(bool wasSent) : HttpIOException(HttpRequestError.ResponseEnded, Explanation)
{
    public const string Explanation = "The server closed a keep-alive connection as the request was sent, and it isn't safe to send this request twice.";

    /// <summary>Gets whether any byte of the request has left this machine.</summary>
    public bool WasSent { get; } = wasSent;
}

/// <summary>Takes a request away from .NET before its last attempt. No server has processed it.</summary>
internal sealed class UnprocessedException() : IOException("The server turned the request away several times without processing it.");
