using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;

namespace Orca.Execution.Platform;

/// <summary>
/// A connection on a <see cref="Reactor"/>. It acts and throws as <see cref="NetworkStream"/> does, with one read and one write at a
/// time.
/// </summary>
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

    private const int MaxAhead = 4096;

    private readonly Lock _lock = new();
    private readonly Reactor _reactor;
    private readonly Socket _socket;
    private readonly int _descriptor;
    private readonly Anchor _anchor;
    private readonly Operation _read;
    private readonly Operation _write;
    private SocketAddress? _connectsTo;
    private SocketException? _refusal;
    private ArrivalClock? _clock;
    private ArraySegment<byte> _ahead;
    private long _handshakeSince;
    private int _readsInARow;
    private bool _mayHaveData;
    private bool _hasEnded;
    private bool _isDisposed;

    private ReactorStream(Reactor reactor, EndPoint address, IPAddress? source)
        : base(Null)
    {
        _reactor = reactor;
        _socket = OpenFiles.CreateSocket(address.AddressFamily, source);
        (_descriptor, _connectsTo) = ((int)_socket.Handle, address.Serialize());
        SocketCalls.NeverBlock(_descriptor);
        (_anchor, _read, _write) = (new(this), new(this), new(this));
    }

    public override bool CanRead => !_isDisposed;

    public override bool CanWrite => !_isDisposed;

    /// <summary>Connects. With TLS, its events wait in the <see cref="HandshakeQueue"/> until <see cref="EndHandshake"/>.</summary>
    public static async ValueTask<Attempt> ConnectAsync(
        Reactor reactor, EndPoint address, IPAddress? source, bool usesTls, CancellationToken ct)
    {
        var plain = address is IPEndPoint { Address.IsIPv4MappedToIPv6: true } ip
            ? new IPEndPoint(ip.Address.MapToIPv4(), ip.Port)
            : address;
        var stream = new ReactorStream(reactor, plain, source) { _handshakeSince = usesTls ? TimeProvider.System.GetTimestamp() : 0 };
        try
        {
            // In this order, because epoll reports a socket as hung up until it begins to connect.
            var connected = stream.WriteAsync(default, ct);
            reactor.Add(stream._descriptor, stream._anchor);
            await connected;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }

        if (stream._refusal is not { } refusal)
        {
            return new(stream);
        }

        await stream.DisposeAsync();
        return Attempt.Refused(refusal);
    }

    public void EndHandshake() => Volatile.Write(ref _handshakeSince, 0);

    /// <summary>Begins to note when bytes arrive. Returns null if the kernel can't tell.</summary>
    public ArrivalClock? StartClock(TimeProvider time)
    {
        lock (_lock)
        {
            return _clock = _isDisposed ? null : ArrivalClock.Start(_descriptor, time);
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

    public override int Read(Span<byte> buffer)
    {
        var copy = new byte[buffer.Length];
        var count = Blocking.Wait(ReadAsync(copy).AsTask());
        copy.AsSpan(0, count).CopyTo(buffer);
        return count;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => Blocking.Wait(WriteAsync(buffer.ToArray()).AsTask());

    /// <summary>Adds the operations that can go on after an event. Called by the reactor.</summary>
    public void Signal(SocketEvents events)
    {
        lock (_lock)
        {
            _hasEnded |= (events & SocketEvents.Ended) != 0;
            _mayHaveData |= events != SocketEvents.Writable;

            // System calls in a row keep the kernel's code in the processor's caches.
            if (_read.IsWaiting && (_read.Early ??= Try(_read)) is not null)
            {
                _reactor.Ready(_read, _handshakeSince);
            }

            if (_write.IsWaiting && events != SocketEvents.Readable)
            {
                _reactor.Ready(_write, _handshakeSince);
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _reactor.Remove(_descriptor);
            }

            (_isDisposed, _ahead) = (true, default);
            _socket.Dispose();
            foreach (var operation in (ReadOnlySpan<Operation>)[_read, _write])
            {
                if (operation.IsWaiting)
                {
                    _reactor.Resume(operation);
                }
            }
        }

        base.Dispose(disposing);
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
                _reactor.Resume(operation);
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
            return !_mayHaveData ? null : buffer.IsEmpty ? TryReadAhead() : Received(Receive(buffer), buffer.Length);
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

    // A read of no bytes waits until there are some. TLS makes one before each real read, which then needs no system call.
    private Result? TryReadAhead()
    {
        var buffer = ArrayPool<byte>.Shared.Rent(MaxAhead);
        var count = Receive(buffer);
        var result = Received(count, buffer.Length);
        if (count <= 0)
        {
            ArrayPool<byte>.Shared.Return(buffer);
            return result;
        }

        _ahead = new(buffer, 0, count);
        return default(Result);
    }

    private int Receive(Span<byte> buffer)
    {
        if (_clock is null)
        {
            return SocketCalls.Receive(_descriptor, buffer);
        }

        var count = SocketCalls.Receive(_descriptor, buffer, out var stamp);
        if (count >= 0)
        {
            _clock.Received(stamp);
        }

        return count;
    }

    private Result? Received(int count, int asked)
    {
        if (count < 0)
        {
            _mayHaveData = count != -WouldBlock;
            return _mayHaveData ? Failed(_read, SocketCalls.Failure(count)) : null;
        }

        // A short read has emptied the socket, so the next one needs no system call to find that out. But the end comes with no further event.
        _mayHaveData = count >= asked || count == 0 || _hasEnded;
        return new(count, null);
    }

    // A write leaves at once. Kept for a batch, a request would wait for the code of the next users.
    private Result? TryWrite()
    {
        _clock?.Sending();
        while (!_write.Buffer.IsEmpty)
        {
            var count = SocketCalls.Send(_descriptor, _write.Buffer.Span);
            if (count < 0)
            {
                return count == -WouldBlock ? null : Failed(_write, SocketCalls.Failure(count));
            }

            _write.Buffer = _write.Buffer[count..];
        }

        return default(Result);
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
                _refusal = new();
                return default(Result);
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

        private void Post() => stream._reactor.Resume(this);
    }
}
