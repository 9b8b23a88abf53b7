using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>The streams of one user, and what follows when it loses a connection. Thread-safe.</summary>
internal sealed class UserStreams(SimulatedUser user)
{
    /// <summary>How many open streams are kept. A test that never disposes its responses would add more without end.</summary>
    public const int MostOpen = 1_000;

    /// <summary>
    /// The shortest pause before a user connects again. The longest is twice that, so that users don't all come at once.
    /// </summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly List<MeasuredStream> _open = new(1);
    private volatile Listener? _listener;
    private UserStamps? _stamps;
    private long _lastWorked;
    private bool _hasConnections;
    private bool _reconnects;
    private volatile bool _pausesAfterFailure;

    /// <summary>Gets the timestamp before which a closed user doesn't go on.</summary>
    public long ReconnectAt { get; private set; } = long.MinValue;

    /// <summary>Gets when the newest stream opened, or null if a stream has ended since.</summary>
    public long? OpenedAt { get; private set; }

    public bool HasListened => _listener is not null;

    /// <inheritdoc cref="Listener.ReleasedAt"/>
    public long? ReleasedAt => _listener?.ReleasedAt;

    public bool IsListening => _listener?.IsWaiting == true;

    /// <summary>Gets the timestamp up to which the plan had work for a user that is now dismissed.</summary>
    public long WantedUntil => user.HasPlannedTime || user.IsIterating ? user.DismissedAt : Math.Min(user.DismissedAt, _lastWorked);

    public Listener Listener => _listener ??= new(user);

    public UserStamps Stamps => _stamps ?? Interlocked.CompareExchange(ref _stamps, new(user), null) ?? _stamps;

    public void Add(MeasuredStream stream, int level)
    {
        MeasuredStream? oldest;
        bool isOnly;
        _hasConnections |= level == StreamMeasurement.Connection;
        lock (_open)
        {
            (oldest, isOnly) = (_open.Count >= MostOpen ? _open.Find(open => open.Connection is null) : null, _open.Count == 0);
            _open.Add(stream);
        }

        oldest?.Dispose();
        OpenedAt = user.Load.Run.Clock.Now;

        // What was sent while the user had no connection isn't lost.
        if (isOnly && level == StreamMeasurement.Connection)
        {
            _stamps?.ForgetSenders();
        }
    }

    /// <summary>Called when a stream has ended. A connection stays until its client is disposed.</summary>
    public void Ended(MeasuredStream stream)
    {
        OpenedAt = null;
        _stamps?.StreamEnded();
        if (stream.Connection is null)
        {
            Remove(stream);
        }
        else if (stream.Loss is { } loss)
        {
            PauseAfterFailure();
            _listener?.End(Lost(loss));
        }
    }

    public void Remove(MeasuredStream stream)
    {
        lock (_open)
        {
            _open.Remove(stream);
        }
    }

    /// <summary>Notes a message. If the user has connections, only theirs count, because named streams repeat them.</summary>
    public void Heard(int level, long now)
    {
        if (level == StreamMeasurement.Connection || !_hasConnections)
        {
            _listener?.Heard(now);
        }
    }

    public void HeardStamp(long now)
    {
        if (!_hasConnections)
        {
            _listener?.Heard(now, isStamp: true);
        }
    }

    public void PauseAfterFailure() => _pausesAfterFailure = true;

    public ValueTask ListenAsync(CancellationToken ct)
    {
        var listener = Listener;
        var listening = listener.ListenAsync(ct);
        foreach (var stream in Copy())
        {
            (stream.Connection as ConnectedSocket)?.ReadIfNobodyDoes();
            if (stream is { Connection: not null, Loss: { } loss })
            {
                PauseAfterFailure();
                listener.End(Lost(loss));
            }
        }

        return listening;
    }

    public void EndListening() => _listener?.End(failure: null);

    public void StartEnded(Exception? failure)
    {
        if (failure is not null)
        {
            // The next start connects again.
            _ = CloseAsync();
        }
        else if (_reconnects)
        {
            _reconnects = false;
            user.Load.Recorder.Rare.Listening(static users => users.Reconnected++);
        }

        _pausesAfterFailure &= FindLost() is not null;
    }

    /// <summary>Fails the iteration and restarts the user, if it still keeps a connection that is lost.</summary>
    public void IterationEnded(Exception? failure)
    {
        _lastWorked = user.HasPlannedTime || !user.IsIterating ? _lastWorked : user.Load.Run.Clock.Now;
        if (!_pausesAfterFailure)
        {
            return;
        }

        _pausesAfterFailure = false;
        var (lost, clock) = (user.IsCut ? null : FindLost(), user.Load.Run.Clock);
        var now = clock.Now;
        if (lost is not null || failure is not null)
        {
            var seed = SeededRandom.Mix(user.Seed, SeededRandom.Hash(nameof(Pause)));
            ReconnectAt = now + clock.Units(Pause * (1 + new SeededRandom(seed).NextDouble()));
        }

        if (lost is null)
        {
            return;
        }

        user.FailByConnection(Lost(lost.Loss!).Message, failure, lost.HasFailed && user.Load.Cover.CoversStream(lost.Name));
        user.Restart();
        if (user.Load.PartAt(now) == MeasuredPart.Measured)
        {
            using var secrets = user.HideSecrets();
            _reconnects = true;
            user.Load.Recorder.Rare.ConnectionLost(clock.At(lost.EndedAt), lost.Loss!, lost.IsLostByTest);
        }
    }

    /// <summary>Closes the connections that the test has left open, and ends all streams. Never throws.</summary>
    public async Task CloseAsync()
    {
        var open = Copy();
        Array.ForEach(open, Remove);
        if (open.Length > 0 ? Array.TrueForAll(open, stream => !stream.HasEnded) : HasListened && !_hasConnections)
        {
            _stamps?.StreamEnded();
        }

        OpenedAt = null;
        _stamps?.ForgetSenders();
        foreach (var stream in open)
        {
            try
            {
                await (stream.Connection?.DisposeAsync() ?? default);
            }
            catch (Exception e)
            {
                ExecutionLog.HookFailed(user.Context.Logger, e, nameof(IAsyncDisposable.DisposeAsync), user.Load.Scenario.Name);
            }

            stream.Dispose();
        }
    }

    private static IOException Lost(string loss) => new($"The connection is lost: {loss}.");

    private MeasuredStream? FindLost() => Array.Find(Copy(), stream => stream is { Connection: not null, Loss: not null });

    private MeasuredStream[] Copy()
    {
        lock (_open)
        {
            return [.. _open];
        }
    }
}
