using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>Lets a user wait until the plan dismisses it, and notes whether its messages had stopped by then.</summary>
internal sealed class Listener(SimulatedUser user)
{
    private const int UsualGaps = 10;
    private const int LongestGaps = 2;
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LengthOfOnce = TimeSpan.FromSeconds(2);

    private Wait? _wait;
    private long _quietSince;
    private long _firstWait = -1;
    private long _gaps;
    private long _gapTime;
    private long _longestGap;
    private long _measured;
    private long _stamps;
    private bool _hasHeard;

    public bool IsWaiting => Volatile.Read(ref _wait) is not null;

    /// <summary>Gets the timestamp at which the plan last ended a wait.</summary>
    public long? ReleasedAt { get; private set; }

    private ScenarioLoad Load => user.Load;

    public async ValueTask ListenAsync(CancellationToken ct)
    {
        var failure = await WaitAsync(thinks: true, ct);
        ReleasedAt = failure is null ? Load.Run.Clock.Now : null;
        Record(reachedEnd: failure is null);
        if (failure is not null)
        {
            throw failure;
        }
    }

    /// <summary>Waits without recording anything. Returns what has ended the wait, unless that was the plan.</summary>
    public async Task<Exception?> WaitAsync(bool thinks, CancellationToken ct)
    {
        var (wait, scope, now) = (new Wait(), new StepUse(user.CurrentStep), Load.Run.Clock.Now);
        if (!user.IsIterating || Interlocked.CompareExchange(ref _wait, wait, null) is not null)
        {
            throw new InvalidOperationException("Call ListenAsync once in an iteration, and not while a user starts or stops.");
        }

        (_quietSince, _measured, _stamps, _hasHeard, Load.HasListeners) = (now, 0, 0, false, true);
        user.Queues?.Listen(now);
        if (thinks)
        {
            user.Activity.BeginThink(scope);
        }

        var endsByItself = Load.Recorder.HasTranscript && Load.Run.Queues is null;
        using var once = endsByItself ? new CancellationTokenSource(LengthOfOnce, user.Context.Clock) : null;
        using var ending = once?.Token.UnsafeRegister(static listener => ((Listener)listener!).End(null), this);
        using var canceling =
            ct.UnsafeRegister(static (listener, ct) => ((Listener)listener!).End(new OperationCanceledException(ct)), this);

        // The fixed iterations that are left after the last message end at once, so that none begins another poll.
        if (!user.HasPlannedTime && Load.Run.Queues?.IsReleased == true)
        {
            Interlocked.Exchange(ref _wait, null)?.Execute();
        }

        // Either the dispatcher finds the wait, or this thread sees that the user's time is over.
        Interlocked.MemoryBarrier();
        if (user.IsDismissed || Load.Run.Clock.Now >= user.DismissedAt || Load.Run.IsStopped || Load.Run.Queues?.IsReleased == true)
        {
            End(null);
        }

        var failure = await wait.Task;
        if (thinks)
        {
            user.Activity.EndThink(scope, isCanceled: failure is OperationCanceledException);
        }

        return failure;
    }

    /// <summary>Ends the wait, if there is one. The user goes on in its turn, and not on the caller's thread.</summary>
    public void End(Exception? failure)
    {
        if (Interlocked.Exchange(ref _wait, null) is { } wait)
        {
            wait.Failure = failure;
            Load.Run.Queue.Add(wait);
            Load.Run.Queue.Flush();
        }
    }

    public void Heard(long now, bool isStamp = false)
    {
        if (_wait is null)
        {
            return;
        }

        var gap = Math.Max(0, now - _quietSince);
        if (_hasHeard)
        {
            (_gaps, _gapTime, _longestGap) = (_gaps + 1, _gapTime + gap, Math.Max(_longestGap, gap));
        }
        else
        {
            _firstWait = gap;
        }

        (_quietSince, _hasHeard) = (now, true);
        (isStamp ? ref _stamps : ref _measured) += Load.PartAt(now) == MeasuredPart.Measured ? 1 : 0;
    }

    public void Record(bool reachedEnd)
    {
        var clock = Load.Run.Clock;
        var until = Math.Min(clock.Now, user.DismissedAt);
        if (Load.PartAt(until) != MeasuredPart.Measured)
        {
            return;
        }

        var (silence, usual, wasReached) = (until - _quietSince, _gaps > 0 ? _gapTime / _gaps : _firstWait, _firstWait >= 0);
        var isSilent = wasReached && clock.Duration(silence) >= ShortestSilence
            && silence >= UsualGaps * usual && silence >= LongestGaps * _longestGap;
        Load.Recorder.Rare.Listening(users =>
        {
            // A test can report one message both to a stream and as a stamp.
            users.Messages += Math.Max(_measured, _stamps);
            users.Listeners += reachedEnd ? 1 : 0;
            users.Reached += reachedEnd && wasReached ? 1 : 0;
            if (reachedEnd && isSilent)
            {
                users.SilentSince.Record((long)Math.Max(0, clock.At(_quietSince).TotalMilliseconds));
                users.UsualGap.Record(clock.Nanoseconds(usual));
            }
        });
    }

    private sealed class Wait : TaskCompletionSource<Exception?>, IThreadPoolWorkItem
    {
        public Exception? Failure { get; set; }

        public void Execute() => SetResult(Failure);
    }
}
