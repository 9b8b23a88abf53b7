using Orca.Execution.Http;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>How a user's iterations, and the events in them, are recorded.</summary>
internal abstract partial class UserLoop
{
    private long _queuedUntil;

    public UserActivity Activity => field ??= new(this);

    public IterationFailures Failures =>
        OwnExtras.Failures ?? Interlocked.CompareExchange(ref OwnExtras.Failures, new(Load), null) ?? OwnExtras.Failures;

    /// <summary>Gets the failures of the iteration, or null if it has had none.</summary>
    public IterationFailures? FailuresSoFar => _extras?.Failures;

    /// <summary>
    /// Gets whether nothing more is recorded of the user: the measurements are final, except for the stops of the teardown.
    /// </summary>
    public bool IsMuted => Load.Run.IsClosed && !IsStopping;

    /// <summary>Gets whether what the user does now is its stop.</summary>
    public bool IsStopping => !IsInterrupted && Extras?.StopToken is not null;

    /// <summary>Gets whether the user works under a <c>users</c> stage, which plans its time and not its iterations.</summary>
    public virtual bool HasPlannedTime => false;

    /// <summary>Gets the last requests, or null if the user has no HTTP client.</summary>
    public abstract RecentRequests? Requests { get; }

    public bool IsDismissed => _isDismissed;

    public bool IsIterating => Volatile.Read(ref _phase) == (int)UserPhase.Iterating;

    /// <summary>Returns the part that an event counts in if it begins at a timestamp.</summary>
    public MeasuredPart PartAt(long now) => Part == MeasuredPart.Measured ? Part : Load.PartAt(now);

    /// <summary>Returns how much of the time between two timestamps is measured, and before the user's dismissal.</summary>
    public long FindMeasured(long from, long to) => Math.Max(0, Math.Min(to, DismissedAt) - Math.Max(from, Load.MeasuredFrom));

    /// <summary>Hides the credentials of the user's last requests in the failure that this thread records or logs now.</summary>
    public SecretScope HideSecrets() => Requests?.Hide() ?? default;

    public sealed override void Fail(string kind, string? message = null) => Fail(kind, message, step: null);

    /// <summary>Fails the iteration, because of a step or on its own.</summary>
    public void Fail(string kind, string? message, UserStep? step)
    {
        ArgumentException.ThrowIfNullOrEmpty(kind);
        KeepFirstFailure(kind, message);
        Requests?.KeepLast();
        Failures.Declared(kind, message, step);
    }

    /// <summary>Fails the iteration because of a lost connection, which also explains what the test has thrown.</summary>
    public void FailByConnection(string message, Exception? thrown, bool isCovered)
    {
        KeepFirstFailure(ListenerMeasurement.ConnectionLost, message);
        Failures.OfConnection(ListenerMeasurement.ConnectionLost, message, thrown, isCovered);
    }

    /// <summary>
    /// Notes the end of a step, a request, or a metric's value. It is progress and counts in a rate, unless it was given up.
    /// </summary>
    public void Ended(Counted kind, int number, MeasuredPart part, UserStep? step, long now, bool isGivenUp, long amount = 1)
    {
        if (isGivenUp)
        {
            Activity.Stall(step, now);
            return;
        }

        Activity.EndWait(step, now);
        if (IsIterating)
        {
            CountForRate(kind, number, part, now, amount);
        }
    }

    /// <summary>Notes a request that outlived its iteration, with the timestamp at which it would have ended without think time.</summary>
    /// <remarks>It says nothing about what the user does now, but under a rate it can be in a backlog.</remarks>
    public virtual void LateRequestEnded(int endpoint, MeasuredPart part, MeasuredPart ofIteration, long end)
    {
    }

    /// <summary>Records that the user has waited for a thread since a timestamp. That is missing load if the plan wants its time.</summary>
    public void RecordQueued(long since, long now, bool isFirst = false)
    {
        if (HasPlannedTime && now - since > Load.Run.AllowedDelay && !IsMuted)
        {
            // Parallel branches wait at the same time.
            var time = Load.Run.Clock.Duration(FindMeasured(Math.Max(since, Interlocked.Exchange(ref _queuedUntil, now)), now));
            Load.Recorder.Queued(time, neverBegan: isFirst && now >= DismissedAt && time >= TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Takes the wait for a token, which has counted as think time, out of the iteration's times altogether.</summary>
    public void LeaveOut(long wait) => Interlocked.Add(ref OwnExtras.TokenWait, wait);

    protected void KeepFirstFailure(string kind, string? message)
    {
        if (Interlocked.CompareExchange(ref OwnExtras.FailKind, kind, null) is null)
        {
            OwnExtras.FailMessage = message;
        }
    }

    /// <summary>Counts the user as one that has started, or hasn't so far. A start fails in the same ways as an iteration.</summary>
    protected void RecordStart(Exception? failure)
    {
        if (!Load.StartsUsers || IsMuted || OwnExtras.HasEverStarted == true || (failure is not null && IsCut))
        {
            return;
        }

        // The user of an arrival doesn't try again, so its failure stays in the warm-up.
        if (failure is not null && IsIterating && PartAt(Load.Run.Clock.Now) == MeasuredPart.WarmUp)
        {
            return;
        }

        var (kind, message) = failure is null
            ? (OwnExtras.FailKind, OwnExtras.FailMessage)
            : (ErrorKind.From(failure), ErrorKind.GetMessage(failure));
        using var secrets = kind is null ? default : HideSecrets();
        Load.Recorder.Rare.StartEnded(isFirst: OwnExtras.HasEverStarted is null, kind, message, OwnExtras.NotedRows);
        OwnExtras.HasEverStarted = kind is null;
    }

    protected void BeginStop(CancellationToken ct) => (OwnExtras.StopToken, Part) = (ct, Load.PartAt(Load.Run.Clock.Now));

    /// <summary>Notes an event of the iteration, so that its rate can leave out what lies outside the measured time.</summary>
    protected abstract void CountForRate(Counted kind, int number, MeasuredPart part, long now, long amount);

    /// <summary>Does the same for the iteration.</summary>
    protected abstract void EndForRate(IterationEnd end, long now, long thinkTime);

    /// <summary>Notes how long an iteration has thought, for users that make up for the think time that an exception skips.</summary>
    protected virtual void KeepThinkTime(bool hasFailed, bool hasThrown, long now, long thinkTime)
    {
    }

    private bool IsGivenUp(Exception? failure) => failure is not null && (IsCut || HttpMeasurement.IsTimeout(ErrorKind.From(failure)));

    private void BeginRecord(long now)
    {
        if (_extras is { } extras)
        {
            (extras.FailKind, extras.FailMessage, extras.Failures, extras.StopToken) = (null, null, null, null);
            (extras.RecordedValues, extras.TokenWait) = (null, 0);
        }

        Activity.Begin(now);
    }

    private void Record(Exception? failure, long now)
    {
        var (recorder, thinkTime) = (Load.Recorder, Activity.ThinkTime(now));
        Activity.End(now, IsGivenUp(failure));
        EndForQueues(failure, now);
        if (failure is not null && IsCut)
        {
            recorder.InterruptedInPlace(Part, Activity.WasCutThinking);
            EndInterrupted(now, thinkTime);
            return;
        }

        var kind = _extras?.FailKind ?? (failure is null ? null : ErrorKind.From(failure));
        using var secrets = kind is null ? default : HideSecrets();
        var description = failure is null ? default : Load.DescribeError(kind!, failure);
        if (failure is not null && _extras?.RecordedValues is { } recorded)
        {
            description.Message += $" From the recording, and perhaps not valid again or for this user: {string.Join(", ", recorded)}.";
        }

        var leftOut = Math.Clamp(_extras?.TokenWait ?? 0, 0, Math.Max(0, thinkTime));
        RecordTimes(kind, description, now - leftOut, thinkTime - leftOut);
        Load.Stages?.Iteration(IterationDue, now - leftOut, thinkTime - leftOut, kind, isArrival: !RepeatsByItself);
        var hasFailed = kind is not null && RecordFailure(failure, description, isInterrupted: false);
        if (Part == MeasuredPart.WarmUp && PartAt(now) == MeasuredPart.Measured)
        {
            recorder.Rare.CarriedOver(hasFailed);
        }

        KeepThinkTime(hasFailed: kind is not null, hasThrown: failure is not null, now, thinkTime);
        EndForRate(kind is not null && HttpMeasurement.IsTimeout(kind) ? IterationEnd.TimedOut : IterationEnd.Finished, now, thinkTime);
    }

    private void EndForQueues(Exception? failure, long now) =>
        _extras?.Queues?.IterationEnded(failure is not null || _extras.FailKind is not null || _extras.Failures is not null, now);

    private void RecordTimes(string? kind, ErrorFacts description, long now, long thinkTime)
    {
        var (recorder, clock) = (Load.Recorder, Load.Run.Clock);
        var (service, response) = (clock.Nanoseconds(now - _began), clock.Nanoseconds(now - IterationDue));
        recorder.Iteration(Part, response, service, kind, _extras?.FailKind is null ? description : _extras.FailMessage);
        if (thinkTime > 0)
        {
            recorder.Thought(Part, response, response - clock.Nanoseconds(thinkTime), hasPassed: kind is null);
        }
    }

    private void RecordAbandoned()
    {
        var now = Load.Run.Clock.Now;
        Activity.End(now, isGivenUp: true);
        _extras?.Queues?.IterationEnded(hasFailed: true, now);
        Load.Recorder.Interrupted(Part);
        EndInterrupted(now, Activity.ThinkTime(now));
    }

    private void EndInterrupted(long now, long thinkTime)
    {
        using var secrets = HideSecrets();
        _ = _extras?.Failures is not null && RecordFailure(null, null, isInterrupted: true);
        Load.Stages?.Interrupted(IterationDue);
        EndForRate(IterationEnd.Interrupted, now, thinkTime);
    }

    /// <summary>Records whether thresholds cover the iteration's failures. Returns false if it has none after the warm-up.</summary>
    private bool RecordFailure(Exception? thrown, ErrorFacts description, bool isInterrupted)
    {
        var (first, uncovered) = Failures.End(thrown, description, Activity.WasParallel);
        if (first is null)
        {
            return false;
        }

        Load.Recorder.Rare.Failed(uncovered?.Kind, uncovered?.Message ?? default, isInterrupted);
        if (thrown is null && !isInterrupted && !Failures.AreDeclared)
        {
            Load.Recorder.Rare.Survived();
        }

        if (uncovered is not null && thrown is null && !isInterrupted && Failures.WereAllRetried())
        {
            Load.Recorder.Rare.Retried();
        }

        if (isInterrupted || Part == MeasuredPart.WarmUp)
        {
            Load.Recorder.Rare.FailedWithoutTime(first.Kind, first.Message);
        }

        return true;
    }
}

internal enum IterationEnd
{
    Finished,
    TimedOut,
    Interrupted,
}
