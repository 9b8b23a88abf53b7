using System.Runtime.CompilerServices;

namespace Orca.Execution.Http;

/// <summary>The stream of an HTTP/1.1 connection. It stops <see cref="SocketsHttpHandler"/> from silently repeating a request.</summary>
/// <remarks>
/// The handler sends a GET up to four times when connections end before an answer, which hides failures and multiplies the load.
/// It repeats after a read of zero bytes, but not after an exception, so this stream throws if a request was written and no answer
/// began. A <see cref="KeepAliveException"/> tells the exchange that it may send the request again.
/// A kept connection that the server closed while it was idle still reads zero bytes: the handler then uses another one.
/// </remarks>
internal sealed class SingleSendStream(Stream inner, KeepAlive keepAlive, TimeProvider time) : ForwardStream(inner)
{
    private volatile State _state;
    private bool _isUsed;
    private long _lastRead;
    private long _sent;

    private enum State
    {
        Open,
        AwaitsAnswer,
        Upgraded,
        Closed,
    }

    // Each answer waits here once, so the state of the method is pooled.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
    {
        int read;
        try
        {
            read = await Inner.ReadAsync(buffer, ct);
        }
        catch (IOException) when (IsCrossing())
        {
            throw Crossed();
        }

        if (read > 0)
        {
            Received(buffer.Span[..read]);
        }
        else if (!buffer.IsEmpty)
        {
            Ended();
        }

        return read;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
    {
        Sending(buffer.Span);
        try
        {
            await Inner.WriteAsync(buffer, ct);
        }
        catch (IOException) when (IsCrossing())
        {
            throw Crossed();
        }
    }

    private static HttpIOException NoAnswer() => new(HttpRequestError.ResponseEnded, "The server closed the connection without an answer.");

    private void Sending(ReadOnlySpan<byte> bytes)
    {
        if (_state == State.Open)
        {
            _sent = time.GetTimestamp();
            if (_isUsed && (bytes.StartsWith("POST "u8) || bytes.StartsWith("PATCH "u8)) && keepAlive.IsAboutToClose(time.GetElapsedTime(_lastRead, _sent)))
            {
                throw new KeepAliveException(wasSent: false);
            }
        }

        if (Interlocked.CompareExchange(ref _state, State.AwaitsAnswer, State.Open) == State.Closed)
        {
            throw _isUsed ? new KeepAliveException(wasSent: false) : NoAnswer();
        }
    }

    private void Received(ReadOnlySpan<byte> bytes)
    {
        if (_state == State.AwaitsAnswer)
        {
            if (_isUsed)
            {
                keepAlive.Survived(time.GetElapsedTime(_lastRead, _sent));
            }

            // After "100 Continue", the server has the request, so a close no longer crosses it.
            _isUsed = !bytes.StartsWith("HTTP/1.1 100"u8);
            _state = bytes.StartsWith("HTTP/1.1 101"u8) ? State.Upgraded : State.Open;
        }

        _lastRead = time.GetTimestamp();
    }

    private void Ended()
    {
        switch (Interlocked.CompareExchange(ref _state, State.Closed, State.Open))
        {
            case State.AwaitsAnswer:
                throw IsCrossing() ? Crossed() : NoAnswer();
            case State.Open when _isUsed:
                keepAlive.Closed(time.GetElapsedTime(_lastRead));
                break;
        }
    }

    private bool IsCrossing() => _state == State.AwaitsAnswer && _isUsed && time.GetElapsedTime(_sent) < KeepAlive.MaxCrossing;

    private KeepAliveException Crossed()
    {
        keepAlive.Closed(time.GetElapsedTime(_lastRead, _sent));
        return new(wasSent: true);
    }
}
