using System.Diagnostics.CodeAnalysis;

namespace Orca.Execution.Logins;

/// <summary>Keeps one bearer token valid for as long as users hold it. Thread-safe.</summary>
/// <remarks>
/// Requests only read <see cref="Current"/>, so none waits for a renewal. At most one fetch is under way.
/// <code>
/// asked                    50%             80%        expiry
///   |-----------------------|===============|-----------|------------------
///                            a random moment; after a failure, pauses that double, up to half a lifetime
/// </code>
/// </remarks>
/// <param name="fetch">Gets a new token. It fails only with a <see cref="TokenException"/>, or at the end of the run.</param>
/// <param name="clock">The clock.</param>
/// <param name="draw">Returns random numbers from 0 to 1.</param>
[SuppressMessage("Design", "CA1001", Justification = "The last holder disposes the timer.")]
internal sealed class Token(Func<Task<IssuedToken>> fetch, TimeProvider clock, Func<double> draw)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // Stands for the lifetime in the pauses before the first token.
    private static readonly TimeSpan UsualLifetime = TimeSpan.FromSeconds(16);

    private readonly Lock _lock = new();
    private volatile HeldToken? _current;
    private HeldToken? _previous;
    private volatile TokenException? _failure;
    private TaskCompletionSource? _fetching;
    private ITimer? _timer;
    private TimeSpan? _lifetime;
    private long _nextAt = long.MinValue;
    private int _failures;
    private int _holders;
    private bool _wasHeld;

    /// <summary>Gets the latest token, which may have expired, or null before the first.</summary>
    public HeldToken? Current => _current;

    /// <summary>Gets why the latest fetch has failed, or null.</summary>
    public string? Failure => _failure?.Message;

    /// <summary>Gets whether its users have left, and nothing is worth keeping: no valid token, no refusal, and no pause.</summary>
    public bool IsAbandoned
    {
        get
        {
            lock (_lock)
            {
                return _wasHeld && _holders == 0 && _fetching is null && !IsValid && clock.GetTimestamp() >= _nextAt;
            }
        }
    }

    private bool IsValid => _current?.HasExpired(clock.GetTimestamp()) == false;

    /// <summary>Takes a first token that a user got by itself, with the timestamp at which it asked for it.</summary>
    public void Begin(IssuedToken issued, long asked)
    {
        lock (_lock)
        {
            Keep(issued, asked);
        }
    }

    /// <summary>Has the token renewed until <see cref="Release"/>.</summary>
    public void Hold()
    {
        lock (_lock)
        {
            _wasHeld = true;
            if (_holders++ > 0)
            {
                return;
            }

            // A token that has expired unused is no lapse. The next request waits, as for the first.
            if (_current is not null && !IsValid)
            {
                (_current, _nextAt) = (null, _failure is null ? clock.GetTimestamp() : _nextAt);
            }

            Schedule();
        }
    }

    public void Release()
    {
        lock (_lock)
        {
            if (--_holders == 0)
            {
                Schedule();
            }
        }
    }

    /// <summary>Waits for a valid token. Until the next attempt is due, a failure is repeated without a request.</summary>
    /// <exception cref="TokenException">There is none.</exception>
    public async Task EnsureAsync()
    {
        if (!IsValid)
        {
            await FetchIfDueAsync();
        }

        if (!IsValid && _failure is { } failure)
        {
            throw new TokenException(failure.Message, failure.Fault) { Advice = failure.Advice };
        }
    }

    /// <summary>Returns whether a request has a value of this token that hasn't expired.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isReplaced">Whether Orca has asked for the successor of that value.</param>
    public bool IsValidIn(HttpRequestMessage request, out bool isReplaced)
    {
        lock (_lock)
        {
            var isCurrent = _current?.IsIn(request) == true;
            var sent = isCurrent ? _current : _previous;
            isReplaced = !isCurrent || _fetching is not null;
            return sent is not null && !sent.HasExpired(clock.GetTimestamp()) && (isCurrent || sent.IsIn(request));
        }
    }

    private Task FetchIfDueAsync()
    {
        TaskCompletionSource done;
        lock (_lock)
        {
            if (_fetching is not null || clock.GetTimestamp() < _nextAt)
            {
                // A timer can fire a little early.
                Schedule();
                return _fetching?.Task ?? Task.CompletedTask;
            }

            _fetching = done = new();
        }

        // The fetch belongs to no step and no user.
        using (ExecutionContext.SuppressFlow())
        {
            _ = FetchAsync(done);
        }

        return done.Task;
    }

    private async Task FetchAsync(TaskCompletionSource done)
    {
        var asked = clock.GetTimestamp();
        (IssuedToken? Token, TokenException? Failure) result;
        try
        {
            result = (await fetch(), null);
        }
        catch (Exception e)
        {
            result = (null, e as TokenException ?? new("The run ended before the token came.", TokenFault.Refusal));
        }

        lock (_lock)
        {
            if (result.Token is { } issued)
            {
                Keep(issued, asked);
            }
            else
            {
                Pause(result.Failure!);
            }

            _fetching = null;
            Schedule();
        }

        done.SetResult();
    }

    private void Keep(IssuedToken issued, long asked)
    {
        (_failure, _failures) = (null, 0);
        _previous = _current;
        if (issued.Lifetime is not { } lifetime)
        {
            (_current, _nextAt) = (new(issued.Value, long.MaxValue), long.MaxValue);
            return;
        }

        // The next fetch may take twice as long, and a JWT's expiry is rounded down to a second.
        var earliest = TimeSpan.Max(lifetime / 2, Second / 2);
        var latest = TimeSpan.Max(earliest, TimeSpan.Min(lifetime * 0.8, lifetime - (2 * clock.GetElapsedTime(asked)) - Second));
        (_current, _lifetime) = (new(issued.Value, After(asked, lifetime)), lifetime);
        _nextAt = After(asked, earliest + ((latest - earliest) * draw()));
    }

    private void Pause(TokenException failure)
    {
        var share = Math.Pow(2, Math.Min(_failures++, 3)) / 16;
        var pause = TimeSpan.Max(Second, (_lifetime ?? UsualLifetime) * share) * (0.75 + (draw() / 2));
        _nextAt = failure.IsFinal ? long.MaxValue : After(clock.GetTimestamp(), TimeSpan.Max(pause, failure.RetryAfter));
        _failure = failure;
    }

    private void Schedule()
    {
        _timer?.Dispose();
        _timer = null;
        if (_holders == 0 || _lifetime is null || _fetching is not null || _nextAt == long.MaxValue)
        {
            return;
        }

        // Never at once, because a driven clock would then call back inside the lock.
        var wait = TimeSpan.Max(TimeSpan.FromMilliseconds(1), clock.GetElapsedTime(clock.GetTimestamp(), _nextAt));
        using (ExecutionContext.SuppressFlow())
        {
            _timer = clock.CreateTimer(static token => _ = ((Token)token!).FetchIfDueAsync(), this, wait, Timeout.InfiniteTimeSpan);
        }
    }

    private long After(long timestamp, TimeSpan time) => timestamp + (long)(time.TotalSeconds * clock.TimestampFrequency);
}

/// <summary>A token, and the timestamp at which it expires.</summary>
internal sealed class HeldToken(string value, long expiresAt)
{
    public string Header { get; } = $"Bearer {value}";

    public bool HasExpired(long now) => now >= expiresAt;

    /// <summary>Returns whether any header of a request has this token.</summary>
    public bool IsIn(HttpRequestMessage request) => request.Headers.NonValidated.Any(
        header => header.Value.ToString().AsSpan().Contains(Header.AsSpan("Bearer ".Length), StringComparison.Ordinal));
}

/// <summary>Says why there is no token, in one sentence without secrets.</summary>
internal sealed class TokenException(string message, TokenFault fault = TokenFault.Provider) : Exception(message)
{
    public TokenFault Fault => fault;

    /// <summary>Gets the pause that the provider has asked for.</summary>
    public TimeSpan RetryAfter { get; init; }

    public string? Advice { get; init; }

    /// <summary>Gets whether another attempt would fail too, and might lock an account.</summary>
    public bool IsFinal => fault is TokenFault.Client or TokenFault.Refusal;
}

internal enum TokenFault
{
    /// <summary>The identity provider is down, slow, or unreadable.</summary>
    Provider,

    /// <summary>It refuses the client or its settings, whatever the account.</summary>
    Client,

    /// <summary>The credentials of one user are refused.</summary>
    Refusal,

    /// <summary>A function of the test has failed for another reason.</summary>
    Test,
}
