using Orca.Measurement;

namespace Orca.Execution.Http;

/// <summary>What becomes of a request that outlives its iteration.</summary>
internal sealed partial class RequestMeter
{
    private static readonly TimeSpan CancellationTakes = TimeSpan.FromSeconds(0.5);

    /// <summary>Gets the request while it is under way, unless it carries a stream of the test. Thread-safe.</summary>
    public HttpRequestMessage? Pending => _isCarrier || IsOfOtherHost || (IsRecorded && Body is not null) ? null : _request;

    /// <summary>Gets whether the request has outlived its iteration.</summary>
    public bool IsLate => http.Outcomes.HasEnded(_owner);

    /// <summary>Gets whether the request is a stream, which need not end. Thread-safe.</summary>
    public bool IsStream => Messages is { } messages
        && (messages.Measured is not null || _counted is { IsSending: true, IsInFirstMessage: false });

    /// <summary>Gets whether a client is reading a body that has an end, so that the request can outlive its iteration.</summary>
    public bool IsDownloading => Body is { } body && (body.IsCopied || _isReading) && _response is not null && !IsOpenEnded;

    // A request that is given up after a whole grace has timed out, like that of a stop.
    private bool HadItsTime => _clock.Duration(_clock.Now - _began) >= user.Load.CleanUpTime;

    private bool IsCutByRun => user.IsCut && !user.IsStopping;

    private bool IsInterrupted => IsCutByRun || (IsLate && IsCanceledWithItsUser && !HadItsTime) || IsLastPoll || IsCutByPoll;

    private bool IsCutByPoll => _pollLimit.IsCancellationRequested && IsBeforeTimeout;

    // A long poll is canceled when its user has finished listening. That user isn't stuck.
    private bool IsLastPoll => _ct.IsCancellationRequested && user.Load.HasListeners && !IsLate && IsBeforeTimeout
        && _began <= user.Streams.ReleasedAt;

    // The user's token may be a new one by now.
    private bool IsCanceledWithItsUser => _clock.Now >= user.DismissedAt && IsBeforeTimeout && IsAtStopOrCut;

    // Any other cancellation is a timeout of the test or its client. But a test cancels what it has left behind when it stops the user.
    private bool IsAtStopOrCut => user.Cut.IsCancellationRequested
        || (http.IsStopping && (http.StoppedAt is not { } at || _clock.Duration(_clock.Now - at) < CancellationTakes));

    // A timer can fire a little early.
    private bool IsBeforeTimeout =>
        TimeLimit == Timeout.InfiniteTimeSpan || _clock.Duration(_clock.Now - _began) < 0.9 * TimeLimit;

    /// <summary>Records a pending request that nobody waits for anymore. Its exchange may end meanwhile, on another thread.</summary>
    public void GiveUp()
    {
        if (Pending is not { } request || !TryClaim())
        {
            return;
        }

        var kind = HadItsTime && !IsStream && !user.IsInterrupted ? nameof(TimeoutException) : HttpMeasurement.Interrupted;
        var message = NoResponse;
        using var secrets = http.Recent.Hide(request, true);
        var failure = new RequestFailure(kind, RequestText.Name(request), () => message, Describe);
        var measured = new RequestMeasurement(_step, FindEndpoint(request))
        {
            Total = Elapsed,
            Failure = IsExpectedMissing(kind) ? null : failure with { Cause = IsLate ? ErrorFacts.NotAwaited : null },
        };
        Count(measured);
        if (user.Load.Recorder.HasTranscript)
        {
            user.Load.Recorder.Transcribe(measured, RequestText.Line(request, null, $"{kind}: {message}"), Describe());
        }

        string Describe() => RequestText.Exchange(request, null, "");
    }
}
