using System.Runtime.CompilerServices;
using Orca.Execution.Platform;

namespace Orca.Execution.Connections;

/// <summary>The stream of an HTTP/2 connection. It keeps the server's close from overtaking what the server said before it.</summary>
/// <remarks>
/// When a read ends or a write fails, <see cref="SocketsHttpHandler"/> fails all requests of the connection alike, including those that it
/// hasn't written yet, and those that were answered before their body was sent. So after GOAWAY, this stream holds the close back.
/// The handler then completes or resends each request by the frames that it got, and disposes the stream.
/// </remarks>
internal sealed class GoAwayStream(Stream inner, TimeProvider time) : ForwardStream(inner)
{
    // RFC 9113, section 4.1: a frame's header begins with three bytes of length, and the type.
    private const int HeaderLength = 9;
    private const int TypeOffset = 3;
    private const byte Ping = 6;
    private const byte GoAway = 7;
    private const byte AltSvc = 10;
    private const byte AckFlag = 1;

    // Only a request that the server took and never answered waits this long.
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _offset;
    private int _length;
    private int _toSkip;
    private bool _hasGoAway;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
    {
        int read;
        try
        {
            read = await Inner.ReadAsync(buffer, ct);
        }
        catch (IOException) when (_hasGoAway)
        {
            await HoldAsync(ct);
            throw;
        }

        FollowFrames(buffer.Span[..read]);
        if (read == 0 && !buffer.IsEmpty && _hasGoAway)
        {
            await HoldAsync(ct);
        }

        return read;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
    {
        try
        {
            await Inner.WriteAsync(buffer, ct);
        }
        catch (IOException)
        {
            // The handler always reads, so it learns of the end after the frames that have already arrived.
        }
    }

    protected override void Dispose(bool disposing)
    {
        _disposed.TrySetResult();
        base.Dispose(disposing);
    }

    private async Task HoldAsync(CancellationToken ct) => await Task.WhenAny(_disposed.Task, Task.Delay(MaxHold, time, ct));

    // The handler pings to size its window. It fails all requests if the ACK follows two GOAWAY frames, as in a graceful shutdown.
    // It also rejects unknown types, but ignores an ALTSVC frame without an origin (RFC 7838, section 4).
    private static void HidePingAck(ref byte type, ReadOnlySpan<byte> rest)
    {
        // The flags follow the type. If the read ends between them, the frame may be an ACK.
        if (type == Ping && (rest.IsEmpty || (rest[0] & AckFlag) != 0))
        {
            type = AltSvc;
        }
    }

    private void FollowFrames(Span<byte> bytes)
    {
        while (_toSkip < bytes.Length)
        {
            ref var next = ref bytes[_toSkip];
            bytes = bytes[(_toSkip + 1)..];
            if (_offset < TypeOffset)
            {
                (_toSkip, _length, _offset) = (0, (_length << 8) | next, _offset + 1);
            }
            else
            {
                _hasGoAway |= next == GoAway;
                if (_hasGoAway)
                {
                    HidePingAck(ref next, bytes);
                }

                (_toSkip, _length, _offset) = (HeaderLength - TypeOffset - 1 + _length, 0, 0);
            }
        }

        _toSkip -= bytes.Length;
    }
}
