using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;
using Orca.Execution.Http;
using Orca.Execution.Limits;

namespace Orca.Execution.Sockets;

/// <summary>A TCP connection on a <see cref="Reactor"/>. It acts and throws as <see cref="NetworkStream"/> does, with one read and one write at a time.</summary>
/// <remarks>
/// A <see cref="Socket"/> owns the descriptor, but never waits, or .NET's own threads would wake for each event too. No system call
/// blocks, so all are made under one lock, and none can meet a descriptor that was closed.
/// </remarks>
internal sealed class ReactorStream : ForwardStream
{
    // errno(3).
    private const int WouldBlock = 11, IsConnected = 106, AlreadyConnecting = 114, Connecting = 115;

    // After so many reads without a wait, a fast download gives way to the other users.
    private const int MaxReadsInARow = 32;

    private const int MaxKept = TransferBatch.MaxLength;

    private readonly Lock _lock = new();
    private readonly Reactor _reactor = Reactor.Next();
    private readonly Socket _socket;
    private readonly int _descriptor;
    private readonly Anchor _anchor;
    private readonly Operation _read;
    private readonly Operation _write;
    private SocketAddress? _connectsTo;
    private ArraySegment<byte> _kept;
    private ArraySegment<byte> _ahead;
    private SocketException? _sendFailure;
    private int _readsInARow;
    private bool _mayHaveData;
    private bool _isAnswered;
    private bool _hasEnded;
    private bool _isDisposed;

    private ReactorStream(IPEndPoint address)
        : base(Null)
    {
        _socket = OpenFiles.CreateSocket(address.AddressFamily);
        (_descriptor, _connectsTo) = ((int)_socket.Handle, address.Serialize());
        SocketCalls.NeverBlock(_descriptor);
        (_anchor, _read, _write) = (new(this), new(this), new(this));
    }

    public override bool CanRead => !_isDisposed;

    public override bool CanWrite => !_isDisposed;

    public static async ValueTask<Stream> ConnectAsync(IPEndPoint address, CancellationToken ct)
    {
        var stream = new ReactorStream(address.Address.IsIPv4MappedToIPv6 ? new(address.Address.MapToIPv4(), address.Port) : address);
        try
        {
            // In this order, because epoll reports a socket as hung up until it begins to connect.
            var connected = stream.WriteAsync(default, ct);
            stream._reactor.Add(stream._descriptor, stream._anchor);
            await connected;
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default) =>
        Begin(_read, buffer, ct) is not { } result ? new(_read, _read.Version)
        : result.Failure is null ? new(result.Count)
        : ValueTask.FromException<int>(result.Failure);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default) =>
        Begin(_write, MemoryMarshal.AsMemory(buffer), ct) is not { } result ? new(_write, _write.Version)
        : result.Failure is null ? default
        : ValueTask.FromException(result.Failure);

#pragma warning disable RS0030, VSTHRD002 // The test has chosen to block.
    public override int Read(Span<byte> buffer)
    {
        var copy = new byte[buffer.Length];
        var count = ReadAsync(copy).AsTask().GetAwaiter().GetResult();
        copy.AsSpan(0, count).CopyTo(buffer);
        return count;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => WriteAsync(buffer.ToArray()).AsTask().GetAwaiter().GetResult();
#pragma warning restore RS0030, VSTHRD002

    /// <summary>Adds the operations that can go on after an event. Called by the reactor.</summary>
    public void Signal(SocketEvents events, TransferBatch batch)
    {
        LeaveBatch(batch);
        lock (_lock)
        {
            _hasEnded |= (events & SocketEvents.Ended) != 0;
            _mayHaveData |= events != SocketEvents.Writable;
            TrySendKept();
            if (_read is { IsWaiting: true, Early: null, Buffer.Length: <= MaxKept and var length } && _mayHaveData && _ahead.Count == 0 && !_isDisposed)
            {
                batch.Receive(this, _lock, _descriptor, length == 0 ? MaxKept : length);
            }
            else if (_read.IsWaiting && (_read.Early ??= Try(_read)) is not null)
            {
                _reactor.Ready(_read);
            }

            if (_write.IsWaiting && events != SocketEvents.Readable)
            {
                _reactor.Ready(_write);
            }
        }
    }

    /// <summary>Takes what a batch has received for the waiting read.</summary>
    public void EndReceive(int result, ReadOnlySpan<byte> buffer)
    {
        if ((_read.Early = ReceivedInto(buffer, result)) is not null)
        {
            _reactor.Ready(_read);
        }
    }

    /// <summary>Sends a short write that was kept. Called by the reactor on which it was written.</summary>
    public void SendKept(Reactor caller, TransferBatch batch)
    {
        LeaveBatch(batch);
        lock (_lock)
        {
            if (caller == _reactor && _kept.Count > 0 && _sendFailure is null)
            {
                batch.Send(this, _lock, _descriptor, _kept);
            }
            else
            {
                TrySendKept();
            }
        }
    }

    /// <summary>Takes the result of a batch's send.</summary>
    public void EndSend(int result)
    {
        _kept = _kept[Sent(result)..];
        TrySendKept();
    }

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            TrySendKept();
            (_isDisposed, _kept, _ahead) = (true, default, default);
            _socket.Dispose();
            foreach (var operation in (ReadOnlySpan<Operation>)[_read, _write])
            {
                if (operation.IsWaiting)
                {
                    _reactor.Post(operation);
                }
            }
        }

        base.Dispose(disposing);
    }

    // A stream can be queued twice, or get the late event of a closed socket. It must not be in a batch twice.
    private void LeaveBatch(TransferBatch batch)
    {
        if (_lock.IsHeldByCurrentThread)
        {
            batch.Run();
        }
    }

    /// <summary>Returns the result of an operation, or null if it waits.</summary>
    private Result? Begin(Operation operation, Memory<byte> buffer, CancellationToken ct)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (operation.IsWaiting)
            {
                throw new InvalidOperationException("A connection allows one read and one write at a time.");
            }

            (operation.Buffer, operation.Token) = (buffer, ct);
            var givesWay = operation == _read && ++_readsInARow > MaxReadsInARow;
            if (!givesWay && Try(operation) is { } result)
            {
                (operation.Buffer, operation.Token) = (default, default);
                return result;
            }

            (_anchor.Waiting, _readsInARow) = (this, 0);
            operation.BeginWait();
            if (givesWay)
            {
                _reactor.Post(operation);
            }

            return null;
        }
    }

    /// <summary>Tries a waiting operation again, and runs the code that awaits it. Events, cancellation, and disposal all lead here.</summary>
    private void Continue(Operation operation)
    {
        Result? result;
        lock (_lock)
        {
            if (!operation.IsWaiting || (result = operation.Early ?? Try(operation)) is null)
            {
                return;
            }

            operation.EndWait();
            _anchor.Waiting = _read.IsWaiting || _write.IsWaiting ? this : null;
        }

        operation.Complete(result.Value);
    }

    private Result? Try(Operation operation) =>
        operation.Token.IsCancellationRequested ? new(0, new OperationCanceledException(operation.Token))
        : _isDisposed ? Failed(operation, new((int)SocketError.OperationAborted))
        : operation == _read ? TryRead()
        : _connectsTo is null ? TryWrite()
        : TryConnect(_connectsTo);

    private Result? TryRead()
    {
        var buffer = _read.Buffer.Span;
        if (_ahead.Count == 0)
        {
            return !_mayHaveData ? null : buffer.IsEmpty ? TryReadAhead() : Received(SocketCalls.Receive(_descriptor, buffer), buffer.Length);
        }

        var count = Math.Min(_ahead.Count, buffer.Length);
        _ahead.AsSpan(0, count).CopyTo(buffer);
        _ahead = _ahead[count..];
        if (_ahead.Count == 0)
        {
            ArrayPool<byte>.Shared.Return(_ahead.Array!);
            _ahead = default;
        }

        return new(count, null);
    }

    private Result? TryReadAhead()
    {
        Span<byte> buffer = stackalloc byte[MaxKept];
        return ReceivedInto(buffer, SocketCalls.Receive(_descriptor, buffer));
    }

    /// <summary>Takes the result of a receive into another buffer than the read's own.</summary>
    /// <remarks>A read of no bytes waits until there are some. TLS makes one before each real read, which then needs no system call.</remarks>
    private Result? ReceivedInto(ReadOnlySpan<byte> buffer, int count)
    {
        var result = Received(count, buffer.Length);
        if (count > 0 && _read.Buffer.IsEmpty)
        {
            (_ahead, result) = (new(ArrayPool<byte>.Shared.Rent(MaxKept), 0, count), default(Result));
            buffer[..count].CopyTo(_ahead);
        }
        else if (count > 0)
        {
            buffer[..count].CopyTo(_read.Buffer.Span);
        }

        return result;
    }

    private Result? Received(int count, int asked)
    {
        if (count < 0)
        {
            _mayHaveData = count != -WouldBlock;
            return _mayHaveData ? Failed(_read, SocketCalls.Failure(count)) : null;
        }

        // The kernel reports a reset only once, and that may have been to a write that had already returned.
        if (count == 0 && _sendFailure is { SocketErrorCode: SocketError.ConnectionReset })
        {
            return Failed(_read, _sendFailure);
        }

        // A short read has emptied the socket, so the next one needs no system call to find that out. But the end comes with no further event.
        _mayHaveData = count >= asked || count == 0 || _hasEnded;
        _isAnswered = true;
        return new(count, null);
    }

    private Result? TryWrite()
    {
        // Only the start of a request is kept, which is the first write after a read.
        if (_isAnswered && !_hasEnded && _kept.Count == 0 && _write.Buffer.Length is > 0 and <= MaxKept && Reactor.CurrentIfBusy is { } reactor)
        {
            // The connection reuses the array of its last request.
            var length = _write.Buffer.Length;
            (_kept, _isAnswered) = (new(_kept.Array?.Length >= length ? _kept.Array : new byte[BitOperations.RoundUpToPowerOf2((uint)length)], 0, length), false);
            _write.Buffer.CopyTo(_kept);
            reactor.SendSoon(this);
            return default(Result);
        }

        _isAnswered = false;
        if (TrySendKept())
        {
            _write.Buffer = _write.Buffer[Send(_write.Buffer.Span)..];
        }

        return _sendFailure is not null ? Failed(_write, _sendFailure) : _write.Buffer.IsEmpty ? default(Result) : null;
    }

    private bool TrySendKept()
    {
        if (_kept.Count > 0)
        {
            _kept = _kept[Send(_kept)..];
        }

        return _kept.Count == 0;
    }

    /// <summary>Returns how many bytes the socket took before it was full, or failed.</summary>
    private int Send(ReadOnlySpan<byte> bytes)
    {
        var sent = 0;
        while (sent < bytes.Length && _sendFailure is null && Sent(SocketCalls.Send(_descriptor, bytes[sent..])) is > 0 and var count)
        {
            sent += count;
        }

        return sent;
    }

    private int Sent(int result)
    {
        if (result is < 0 and not -WouldBlock)
        {
            _sendFailure = SocketCalls.Failure(result);
        }

        return Math.Max(0, result);
    }

    // A second connect(2) returns the result of the first.
    private Result? TryConnect(SocketAddress address)
    {
        switch (SocketCalls.Connect(_descriptor, address.Buffer.Span, address.Size) == 0 ? IsConnected : Marshal.GetLastPInvokeError())
        {
            case Connecting or AlreadyConnecting:
                return null;
            case IsConnected:
                _connectsTo = null;
                return default(Result);
            default:
                return new(0, new SocketException());
        }
    }

    private Result Failed(Operation operation, SocketException cause) =>
        new(0, new IOException($"Unable to {(operation == _read ? "read data from" : "write data to")} the transport connection: {cause.Message}.", cause));

    /// <summary>The reactor's hold on a stream. It is weak while nothing waits, so that the socket of a response that nobody disposed is finalized.</summary>
    internal sealed class Anchor(ReactorStream stream)
    {
        private readonly WeakReference<ReactorStream> _weak = new(stream);

        public ReactorStream? Waiting { get; set; }

        public ReactorStream? Stream => Waiting ?? (_weak.TryGetTarget(out var alive) ? alive : null);
    }

    private readonly record struct Result(int Count, Exception? Failure);

    /// <summary>The read or the write of a stream, and the task that its caller awaits.</summary>
    private sealed class Operation(ReactorStream stream) : IValueTaskSource<int>, IValueTaskSource, IThreadPoolWorkItem
    {
        private ManualResetValueTaskSourceCore<int> _task;
        private CancellationTokenRegistration _cancellation;

        public Memory<byte> Buffer { get; set; }

        public CancellationToken Token { get; set; }

        /// <summary>Gets or sets the result, if the reactor has read it before the operation's turn.</summary>
        public Result? Early { get; set; }

        public bool IsWaiting { get; private set; }

        public short Version => _task.Version;

        public void BeginWait()
        {
            _task.Reset();
            IsWaiting = true;
            _cancellation = Token.UnsafeRegister(static operation => ((Operation)operation!).Post(), this);
        }

        public void EndWait()
        {
            _cancellation.Unregister();
            (IsWaiting, Early, Buffer, Token, _cancellation) = (false, null, default, default, default);
        }

        public void Complete(Result result)
        {
            if (result.Failure is null)
            {
                _task.SetResult(result.Count);
            }
            else
            {
                _task.SetException(result.Failure);
            }
        }

        public void Execute() => stream.Continue(this);

        public int GetResult(short token) => _task.TakeResult(token);

        void IValueTaskSource.GetResult(short token) => _task.TakeResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => _task.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) => _task.OnCompleted(continuation, state, token, flags);

        private void Post() => stream._reactor.Post(this);
    }
}
