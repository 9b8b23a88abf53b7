using System.Globalization;
using System.Net;
using Orca.Execution.Connections;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Times the requests of any client, decides whether each has failed, and records it once.</summary>
internal sealed partial class RequestMeter(SimulatedUser user, UserHttp http) : ISendMeter
{
    // .NET makes one more attempt. If that fails, its exception doesn't tell whether the server has processed the request.
    private const int MaxAttempts = 3;

    private static readonly StatusSet Rejections = StatusSet.Of(["4xx"]);

    private readonly RunClock _clock = user.Load.Run.Clock;
    private HttpRequestMessage? _request;
    private HttpResponseMessage? _response;
    private Opening? _http2;
    private KnownAddress? _known;
    private CountingContent? _counted;
    private string? _endpoint;
    private RequestOwner _owner;
    private UserStep[] _outer = [];
    private StatusSet _expected;
    private MeasuredPart _iterationPart;
    private CancellationToken _ct;
    private CancellationToken _pollLimit;
    private int _step;
    private int _number;
    private int _isRecorded;
    private int _attempts;
    private int _turn;
    private bool _isMuted;
    private bool _isAlone;
    private bool _isCarrier;
    private bool _wasHttp2Used;
    private bool _hasWaitedForBody;
    private bool _isJudged;
    private bool _holdsStep;
    private volatile bool _isReading;
    private bool _isReadAwaited;

    // HTTP times begin when the request is sent, also in open load. Only an iteration's response time begins when the arrival was due.
    private long _began;

    private long _sent;
    private long _waited;
    private long _connecting;
    private long _firstByte;
    private long _lastRead;
    private long _sentLength;
    private long _thoughtBefore;

    /// <summary>Gets whether another client sends the requests, with its own connections and timeout.</summary>
    public bool IsWatched { get; init; }

    /// <summary>Gets whether such a request goes to another host than the target. It has its own row, and fails nothing.</summary>
    public bool IsOfOtherHost { get; private set; }

    public bool IsRecorded => _isRecorded != 0;

    public bool IsResent { get; set; }

    /// <summary>Gets or sets the length of a response that needs no <see cref="Body"/>.</summary>
    public long ShortLength { get; set; }

    public ResponseBody? Body { get; private set; }

    /// <summary>Gets what counts the messages, if the request is a stream or a gRPC call.</summary>
    public HttpStream? Messages { get; private set; }

    public string ContentType { get; private set; } = "";

    /// <summary>Gets whether the response has a status of 400 or more that the test doesn't expect.</summary>
    public bool HasErrorStatus { get; private set; }

    /// <summary>Gets whether the request was just sent over HTTP/2, to a host that had answered others since the last new connection.</summary>
    public bool IsOnUsedHttp2 => _wasHttp2Used && _clock.Duration(_clock.Now - _sent) < KeepAlive.MaxCrossing;

    private bool IsEvents => ContentType.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase);

    private bool IsOpenEnded => _isCarrier || IsGrpc || IsEvents
        || _response!.StatusCode == HttpStatusCode.SwitchingProtocols || _request!.Method == HttpMethod.Connect;

    private string NoResponse => $"no {(_response is null ? "" : "complete ")}response within " + (Elapsed < 950_000_000
        ? $"{Elapsed / 1_000_000} ms"
        : string.Create(CultureInfo.InvariantCulture, $"{Elapsed / 1e9:0.#} s"));

    // Another client removes the encoding only after Orca has seen the bytes.
    private bool IsStillEncoded => IsWatched && _response!.Content.Headers.NonValidated.Contains("Content-Encoding");

    // A stream may have no end, so it is enough that the test has listened to it.
    private bool IsLeftUnread => !user.IsCut && !_isCarrier && (!IsOpenEnded || (IsEvents && !_hasWaitedForBody && Body?.Bytes == 0));

    private UserStep? Step => _owner.Step.Step;

    // The user doesn't wait for what carries a stream, or runs in the background.
    private bool IsAwaited => !_isCarrier && _owner.Work is not null;

    private TimeSpan TimeLimit => IsWatched ? Timeout.InfiniteTimeSpan : http.Client.Timeout;

    private TimeSpan SentAt => _clock.At(_began + UnsentUnits) is var at && at > TimeSpan.Zero ? at : TimeSpan.Zero;

    private long Elapsed => _clock.Nanoseconds(_clock.Now - _began);

    /// <summary>Takes a request of the test.</summary>
    public void Open(HttpRequestMessage request, UserStep? step, string? endpoint, CancellationToken ct)
    {
        (_request, _endpoint, _ct, _step) = (request, endpoint, ct, step?.Number ?? user.Load.HttpStep);
        var part = user.Part == MeasuredPart.Measured ? user.Part : user.PartAt(_clock.Now);
        _owner = http.Outcomes.RequestBegins(step, part, user.IsInBackground(IsWatched));
        _expected = user.Load.Http.Expected | (_owner.Work is null ? default : http.Outcomes.Expected) | (step?.Expected ?? default);
        if (IsWatched)
        {
            OpenWatched(request);
        }
        else
        {
            OpenOwn(request);
        }

        _number = -1;
        _sentLength = 0;
        step?.HasRequests |= !IsOfOtherHost;
        http.PagesSoFar?.NoteLoginAttempt(request);
        _outer = step?.Outer ?? [];
        _pollLimit = step?.PollLimit ?? default;
        (_isMuted, _iterationPart) = (user.IsInterrupted && user.IsMuted, user.Part);
        if (IsAwaited)
        {
            _turn = user.Activity.BeginRequest(_owner.Step);
            _thoughtBefore = user.Activity.EndedThinkTime;
        }
    }

    /// <summary>Called before a request is sent. A gRPC client can send many messages before it gets a response.</summary>
    public void Prepared()
    {
        Messages = null;
        _counted = _request!.Content as CountingContent;

        // The test can dispose the content before the response ends.
        _sentLength = _counted is null ? _request.Content?.Headers.ContentLength ?? 0 : 0;
        if (_counted is not null && !_isCarrier && !IsOfOtherHost && HttpStream.IsGrpcCall(_request))
        {
            _counted.Messages = Messages = HttpStream.OfCall(user, _request, FindEndpoint(_request), _clock.Now, _expected);
        }
    }

    /// <summary>Begins to time that request, or one of its redirects.</summary>
    public void Begin()
    {
        (_isRecorded, _waited, _connecting, _http2, _wasHttp2Used, _hasWaitedForBody) = (0, -1, 0, null, false, false);
        (_response, Body, ShortLength, ContentType, HasErrorStatus, IsResent) = (null, null, 0, "", false, false);
        ChecksGraphQl = _isJudged = _isReading = false;
        _headersArrived = 0;
        Wire.Reset();
        _lastWaitEnded = null;
        _began = _clock.Now;
    }

    /// <summary>Called each time .NET gets the request, with whether it will be alone on its connection.</summary>
    public void Transmitting(bool isAlone) => (_attempts, _isAlone) = (0, isAlone);

    /// <exception cref="UnprocessedException">The request needs a connection for itself.</exception>
    public void Sending(Opening? last)
    {
        // .NET itself sends a request again, but only one that the server has refused, or excluded with GOAWAY.
        if (++_attempts > MaxAttempts && !_isAlone)
        {
            throw new UnprocessedException();
        }

        (_http2, _wasHttp2Used, _connecting, _sent) = (last, last?.IsUsed ?? false, last?.After(_began) ?? 0, _clock.Now);
        IsResent |= _waited >= 0;

        // A request that is alone waits for no stream. Its last attempt was the target's time.
        _waited = _isAlone ? _waited : Math.Max(0, _sent - _began - _connecting);
    }

    public void Answered(HttpResponseMessage response)
    {
        if (response.Version.Major == 2)
        {
            _began += Math.Max(0, _waited);
            _http2?.IsUsed = true;
        }
        else
        {
            (_waited, _connecting) = (-1, user.Load.Http.Connections.HasOpenedSince(_began) ? ConnectionOpener.OpenedFor(_request!)?.After(_began) ?? 0 : 0);
        }

        var now = _clock.Now;
        (_response, _firstByte) = (response, _clock.Nanoseconds(now - _began));
        StopWaiting(Trace);
        http.Recent.Add(_request!);
        ContentType = HttpStream.Header(response.Content.Headers, "Content-Type") ?? "";
        NoteArrivalOfHeaders();
        var status = (int)response.StatusCode;
        var mayBeMissing = _request is UserRequest { IsAsset: true, MayBeRejected: true } asset
            && !user.Load.Run.Assets.Refuses(asset.RequestUri!, status);
        HasErrorStatus = status >= (mayBeMissing ? 500 : 400) && !_expected.Contains(status);
        NoteProgress(Step, now);
        if (!_isCarrier && !IsOfOtherHost)
        {
            Messages?.Answered(response);
            Messages ??= FindStream(response);
            ChecksGraphQl = IsGraphQl(response);
        }
    }

    /// <summary>Replaces the response's body by one that is counted while the test reads it, without some encodings.</summary>
    public ResponseBody WrapBody(string[] encodings)
    {
        var keepsStart = HasErrorStatus || user.Load.Recorder.HasTranscript || user.Load.StartWatch.Watches(user);
        Body = new(_response!.Content, encodings, keepsStart) { Messages = Messages, IsWatched = IsWatched, KeepsCopy = ChecksGraphQl };
        _response.Content = Body;
        return Body;
    }

    /// <summary>Records a response that has been read to its end.</summary>
    public void Ended() => RecordResponse(Elapsed);

    /// <summary>Records a request that throws instead of returning a response.</summary>
    public void Failed(Exception failure, bool hasMetClose = false)
    {
        // If a gRPC client ends a call while it writes a message, the body throws the call's status instead of the cancellation.
        var isEndedCall = Messages is not null && ErrorKind.From(failure) is "RpcException.Cancelled" or "RpcException.DeadlineExceeded";
        var cause = isEndedCall ? new OperationCanceledException() : failure;
        Messages?.Broke(cause, _ct);
        Broke(cause, hasMetClose);
        Returned();
    }

    /// <summary>Called when the test gets the response or the exception.</summary>
    public void Returned()
    {
        if (IsAwaited)
        {
            user.Activity.EndRequest(_owner.Step, _turn);
        }
    }

    /// <summary>Called when the test gets a body to read. A WebSocket's request is its handshake, so it has ended already.</summary>
    public void HandedOver()
    {
        _lastWaitEnded = 0;
        if (HttpStream.IsWebSocket(_request!, _response!))
        {
            RecordResponse(_firstByte);
        }
        else if (HasErrorStatus)
        {
            // Another client may never read or close this body.
            using var secrets = HideSecrets(hasFailed: true);
            Judge(FindEndpoint(_request!), Failure($"{(int)_response!.StatusCode}", message: null));
        }
        else if (Step is { } step && !_owner.Step.HasEnded)
        {
            _holdsStep = true;
            step.CountOpenBody(1);
        }
    }

    /// <summary>Called when a read of a long body has to wait. A user that only listens to a stream can think meanwhile.</summary>
    public void BeginRead()
    {
        _hasWaitedForBody = _isReading = true;

        // What an earlier iteration has left behind doesn't keep this one from thinking.
        _isReadAwaited = !IsOpenEnded && IsAwaited && !IsLate && !IsRecorded;
        if (_isReadAwaited)
        {
            _turn = user.Activity.BeginRequest(_owner.Step);
        }
    }

    public void EndRead()
    {
        _isReading = false;
        _lastWaitEnded = _lastWaitEnded is null ? null : _clock.Now;
        if (_isReadAwaited)
        {
            user.Activity.EndRequest(_owner.Step, _turn);
        }
    }

    /// <summary>Called when bytes of a long body have arrived for the step that reads it. Returns the timestamp.</summary>
    public long Received()
    {
        var now = _lastRead = _clock.Now;
        NoteProgress(user.CurrentStep, now);
        return now;
    }

    /// <summary>Called when a body that Orca reads at once has arrived later than its headers.</summary>
    public void Loaded() => NoteProgress(_owner.Step.HasEnded ? null : Step, _clock.Now);

    private void NoteProgress(UserStep? waiting, long now)
    {
        if (!_isCarrier && (IsAwaited || !IsOfOtherHost))
        {
            user.Activity.Received(waiting, now);
        }
    }

    /// <summary>Records a request without a complete response. An error status says more than what became of its body.</summary>
    private void Broke(Exception failure, bool hasMetClose = false)
    {
        ShortLength = 0;

        // Another client doesn't show its token.
        _ct = IsWatched && failure is OperationCanceledException ? new(canceled: true) : _ct;
        if (HasErrorStatus)
        {
            RecordResponse(total: -1);
        }
        else if (TryClaim() && !(_isCarrier && _ct.IsCancellationRequested) && !FallsBack(failure) && !TryRecordExpectedEnd(failure))
        {
            var (kind, message) = hasMetClose ? (HttpMeasurement.KeepAlive, KeepAliveException.Explanation) : Explain(failure);
            var cause = _response is null ? ErrorKind.FindCause(failure) : ErrorFacts.AfterHeaders;
            cause = failure is OperationCanceledException && IsLate && IsCanceledWithItsUser ? ErrorFacts.NotAwaited : cause;
            cause ??= IsWatched ? ErrorFacts.OtherClient : null;
            var missing = IsExpectedMissing(kind)
                ? null
                : Failure(kind, message) with { Cause = cause, Thrown = failure as HttpRequestException };
            Record(TakeMeasurement() with { Total = Elapsed, Failure = missing }, $"{kind}: {message}");
        }
    }

    /// <summary>Returns how long a read of the body may wait, or null. A read with the request's own token is the client's, whose timeout still runs.</summary>
    public TimeSpan? MaxSilence(CancellationToken ct) =>
        IsClients(ct) || IsOpenEnded || TimeLimit == Timeout.InfiniteTimeSpan ? null : TimeLimit;

    public void Close() => (_request, _response, _counted, Body, Messages, Trace, _ct) = (null, null, null, null, null, null, default);

    private void OpenOwn(HttpRequestMessage request)
    {
        _known = user.Load.Http.Addresses.Find(request);
        request.RequestUri = _known?.Address ?? request.RequestUri;
        if (request is UserRequest own)
        {
            _expected |= own is { MayBeRejected: true, IsAsset: false } ? Rejections : default;
            _endpoint = own.IsAsset ? EndpointTable.Assets : _endpoint;
        }

        _isCarrier = http.IsCarrier(request);
        if (_isCarrier)
        {
            _expected |= StatusSet.Of([(int)HttpStatusCode.NotFound]);
        }
    }

    private void OpenWatched(HttpRequestMessage request)
    {
        user.Load.SharesClients = true;
        user.Load.Http.NoteHost(request.RequestUri!);
        IsOfOtherHost = !user.Load.Http.IsTarget(request.RequestUri!);
        if (!IsOfOtherHost)
        {
            _known = user.Load.Http.Addresses.Find(request);
            _endpoint = IsAwaited ? http.TakeNextEndpoint() : null;
        }
    }

    private HttpStream? FindStream(HttpResponseMessage response)
    {
        if (HttpStream.IsWebSocket(_request!, response))
        {
            return HttpStream.OfWebSocket(user, FindEndpoint(_request!), _began);
        }

        var hasEvents = IsEvents && response.StatusCode == HttpStatusCode.OK && _request!.Method != HttpMethod.Head
            && !IsStillEncoded;
        return hasEvents ? HttpStream.OfEvents(user, FindEndpoint(_request!), _began) : null;
    }

    // Such a handshake of a WebSocket wasn't sent. .NET goes on with HTTP/1.1, or throws if the test insists on HTTP/2.
    private bool FallsBack(Exception failure) => _request!.RequestUri!.Scheme is "wss" or "https"
        && failure is HttpRequestException { HttpRequestError: HttpRequestError.ExtendedConnectNotSupported };

    private bool IsClients(CancellationToken ct) => ct.CanBeCanceled && ct == _ct;
}
