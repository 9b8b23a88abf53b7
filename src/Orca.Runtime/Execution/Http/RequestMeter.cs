using System.Globalization;
using System.Net;
using Orca.Execution.Connections;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Times the requests of an exchange, decides whether each has failed, and records it once.</summary>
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
    private string? _endpoint;
    private RequestOwner _owner;
    private UserStep[] _outer = [];
    private StatusSet _expected;
    private MeasuredPart _iterationPart;
    private CancellationToken _ct;
    private CancellationToken _pollLimit;
    private long _congestedBefore;
    private int _step;
    private int _isRecorded;
    private int _attempts;
    private int _turn;
    private bool _isMuted;
    private bool _isAlone;
    private bool _isCarrier;
    private bool _wasHttp2Used;
    private bool _hasWaitedForBody;

    // HTTP times begin when the request is sent, also in open load. Only an iteration's response time begins when the arrival was due.
    private long _began;

    private long _sent;
    private long _waited;
    private long _connecting;
    private long _firstByte;
    private long _thoughtBefore;

    public bool IsRecorded => _isRecorded != 0;

    public bool IsResent { get; set; }

    /// <summary>Gets or sets the length of a response that needs no <see cref="Body"/>.</summary>
    public long ShortLength { get; set; }

    public ResponseBody? Body { get; set; }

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

    private string NoResponse =>
        string.Create(CultureInfo.InvariantCulture, $"no {(_response is null ? "" : "complete ")}response within {Elapsed / 1e9:0.#} s");

    // A stream may have no end, so it is enough that the test has listened to it.
    private bool IsLeftUnread => !user.IsCut && !_isCarrier && (!IsOpenEnded || (IsEvents && !_hasWaitedForBody && Body?.Bytes == 0));

    private StepUse Scope => new(_owner.Step, _owner.StepUse);

    private TimeSpan SentAt => _clock.At(_began) is var at && at > TimeSpan.Zero ? at : TimeSpan.Zero;

    private long Elapsed => _clock.Nanoseconds(_clock.Now - _began);

    /// <summary>Takes a request of the test.</summary>
    public void Open(HttpRequestMessage request, UserStep? step, string? endpoint, CancellationToken ct)
    {
        (_request, _endpoint, _ct, _step) = (request, endpoint, ct, step?.Number ?? user.Load.HttpStep);
        _known = user.Load.Http.Addresses.Find(request);
        request.RequestUri = _known?.Address ?? request.RequestUri;
        _owner = http.Outcomes.RequestBegins(step, user.Part == MeasuredPart.Measured ? user.Part : user.PartAt(_clock.Now));
        _expected = user.Load.Http.Expected | http.Outcomes.Expected | (step?.Expected ?? default);
        if (request is UserRequest own)
        {
            _expected |= own is { MayBeRejected: true, IsAsset: false } ? Rejections : default;
            _endpoint = own.IsAsset ? EndpointTable.Assets : endpoint;
        }

        _isCarrier = http.IsCarrier(request);
        _outer = step?.Outer ?? [];
        _pollLimit = step?.PollLimit ?? default;
        (_isMuted, _iterationPart) = (user.IsInterrupted && user.IsMuted, user.Part);
        if (_isCarrier)
        {
            _expected |= StatusSet.Of([(int)HttpStatusCode.NotFound]);
        }
        else
        {
            _turn = user.Activity.BeginRequest(Scope);
            _thoughtBefore = user.Activity.EndedThinkTime;
        }
    }

    /// <summary>Called before a request is sent. A gRPC client can send many messages before it gets a response.</summary>
    public void Prepared()
    {
        Messages = null;
        if (_request!.Content is CountingContent content && !_isCarrier && HttpStream.IsGrpcCall(_request))
        {
            content.Messages = Messages = HttpStream.OfCall(user, _request, FindEndpoint(_request), _clock.Now, _expected);
        }
    }

    /// <summary>Begins to time that request, or one of its redirects.</summary>
    public void Begin()
    {
        (_isRecorded, _waited, _connecting, _http2, _wasHttp2Used, _hasWaitedForBody) = (0, -1, 0, null, false, false);
        (_response, Body, ShortLength, ContentType, HasErrorStatus, IsResent) = (null, null, 0, "", false, false);
        _began = _clock.Now;
        _congestedBefore = user.Load.Run.Congestion.At(_began);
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
        var status = (int)response.StatusCode;
        var mayBeMissing = _request is UserRequest { IsAsset: true, MayBeRejected: true } asset
            && !user.Load.Run.Assets.Refuses(asset.RequestUri!, status);
        HasErrorStatus = status >= (mayBeMissing ? 500 : 400) && !_expected.Contains(status);
        if (!_isCarrier)
        {
            user.Activity.Received(_owner.Step, now);
            Messages?.Answered(response);
            Messages ??= FindStream(response);
        }
    }

    /// <summary>Records a response that has been read to its end.</summary>
    public void Ended(bool isEndlessRedirect) => RecordResponse(Elapsed, isEndlessRedirect);

    /// <summary>Called when the test gets the response or the exception.</summary>
    public void Returned()
    {
        if (!_isCarrier)
        {
            user.Activity.EndRequest(Scope, _turn);
        }
    }

    /// <summary>Called when the test gets a body to read. A WebSocket's request is its handshake, so it has ended already.</summary>
    public void HandedOver()
    {
        if (HttpStream.IsWebSocket(_request!, _response!))
        {
            RecordResponse(_firstByte);
        }
    }

    /// <summary>Called when a read of a long body has to wait. A user that only listens to a stream can think meanwhile.</summary>
    public void BeginRead()
    {
        _hasWaitedForBody = true;
        if (!IsOpenEnded)
        {
            _turn = user.Activity.BeginRequest(Scope);
        }
    }

    public void EndRead()
    {
        if (!IsOpenEnded)
        {
            user.Activity.EndRequest(Scope, _turn);
        }
    }

    /// <summary>Called when bytes of a long body have arrived. Returns the timestamp.</summary>
    public long Received()
    {
        var now = _clock.Now;
        if (!_isCarrier)
        {
            user.Activity.Received(user.CurrentStep, now);
        }

        return now;
    }

    /// <summary>Records a request without a complete response. An error status says more than what became of its body.</summary>
    public void Broke(Exception failure, bool hasMetClose = false)
    {
        ShortLength = 0;
        if (HasErrorStatus)
        {
            RecordResponse(total: -1);
        }
        else if (TryClaim() && !(_isCarrier && _ct.IsCancellationRequested) && !FallsBack(failure) && !TryRecordExpectedEnd(failure))
        {
            var (kind, message) = hasMetClose ? (HttpMeasurement.KeepAlive, KeepAliveException.Explanation) : Explain(failure);
            var cause = _response is null ? ErrorKind.FindCause(failure) : ErrorFacts.AfterHeaders;
            cause = failure is OperationCanceledException && IsLate && IsCanceledWithItsUser ? ErrorFacts.NotAwaited : cause;
            var measured = Measure() with { Total = Elapsed, Failure = Failure(kind, message) with { Cause = cause } };
            Record(measured, $"{kind}: {message}");
            _ = kind == HttpMeasurement.Interrupted ? null : user.Failures.OfRequest(kind, _owner.Step, _outer, measured.Endpoint);
        }
    }

    /// <summary>Returns how long a read of the body may wait, or null. A read with the request's own token is the client's, whose timeout still runs.</summary>
    public TimeSpan? MaxSilence(CancellationToken ct) => IsClients(ct) || IsOpenEnded || http.Client.Timeout == Timeout.InfiniteTimeSpan ? null : http.Client.Timeout;

    public void Close() => (_request, _response, Body, Messages, Trace, _ct) = (null, null, null, null, null, default);

    private HttpStream? FindStream(HttpResponseMessage response)
    {
        if (HttpStream.IsWebSocket(_request!, response))
        {
            return HttpStream.OfWebSocket(user, FindEndpoint(_request!), _began);
        }

        var hasEvents = IsEvents && response.StatusCode == HttpStatusCode.OK && _request!.Method != HttpMethod.Head;
        return hasEvents ? HttpStream.OfEvents(user, FindEndpoint(_request!), _began) : null;
    }

    // Such a handshake of a WebSocket wasn't sent. .NET goes on with HTTP/1.1, or throws if the test insists on HTTP/2.
    private bool FallsBack(Exception failure) => _request!.RequestUri!.Scheme is "wss" or "https"
        && failure is HttpRequestException { HttpRequestError: HttpRequestError.ExtendedConnectNotSupported };

    private bool IsClients(CancellationToken ct) => ct.CanBeCanceled && ct == _ct;

    private bool TryClaim() => Interlocked.Exchange(ref _isRecorded, 1) == 0 && !_isMuted && !(_isCarrier && user.IsMuted);

    private void RecordResponse(long total, bool isEndlessRedirect = false)
    {
        if (!TryClaim())
        {
            return;
        }

        var (status, grpc) = ((int)_response!.StatusCode, IsGrpc ? ReadGrpcStatus(isComplete: total >= 0) : null);
        var grpcName = grpc is { } code ? GrpcStatus.Prefix + GrpcStatus.NameOf(code) : null;
        var failure = isEndlessRedirect ? Failure(HttpMeasurement.TooManyRedirects, $"more than {HttpExchange.MaxRedirects} redirects")
            : HasErrorStatus ? Failure($"{status}", message: null)
            : grpc is > 0 && !_expected.ContainsGrpc(grpc.Value) ? Failure(grpcName!, GrpcMessage)
            : null;
        var measured = Measure() with
        {
            Status = status,
            GrpcStatus = grpc,
            BytesReceived = Body?.EncodedBytes ?? ShortLength,
            BytesDecompressed = Body?.Bytes ?? ShortLength,
            Waited = _clock.Nanoseconds(_waited),
            Connecting = Math.Min(_firstByte, _clock.Nanoseconds(_connecting)),
            FirstByte = _firstByte,
            Total = total,
            IsUnread = total < 0 && failure is null && IsLeftUnread,
            Failure = failure,
        };
        Record(measured, grpcName);
        RecordServerTiming(measured.Endpoint);
        if (status is >= 400 and < 500)
        {
            NoteRejection(status, isExpected: failure is null);
        }

        if (failure is not null)
        {
            var fact = user.Failures.OfRequest(failure.Kind, _owner.Step, _outer, measured.Endpoint);
            http.Outcomes.Add(_owner, status, failure, fact, IsRefusedStream(failure.Kind));
        }
    }

    private void NoteRejection(int status, bool isExpected)
    {
        if (isExpected && _request is UserRequest { IsAsset: true })
        {
            http.Pages.AssetMissing(_request.RequestUri!, status);
        }

        if (!isExpected && status == 401 && _owner.Part == MeasuredPart.Measured)
        {
            http.Refused(_request!, _response!);
        }
    }

    private void RecordServerTiming(int endpoint)
    {
        var timing = HttpStream.Header(_response!.Headers, ServerTimingReader.Header);

        // Asking a response without trailers for them would allocate.
        if (Body is not null && (IsGrpc || _response.Headers.NonValidated.Contains("Trailer"))
            && HttpStream.Header(_response.TrailingHeaders, ServerTimingReader.Header) is { } trailer)
        {
            timing = timing is null ? trailer : $"{timing}, {trailer}";
        }

        if (timing is not null)
        {
            user.Load.Recorder.ServerTiming(_owner.Part, endpoint, timing);
        }
    }

    private void RecordSlow(in RequestMeasurement measured, long time)
    {
        var slow = new SlowMeasurement
        {
            Nanoseconds = time,
            StartTicks = SentAt.Ticks,
            Status = measured.Status,
            Error = measured.Status == 0 ? measured.Failure?.Kind : null,
            TraceId = (Trace ?? TraceParent.Parse(TraceParent.TextOf(_request!)))?.TraceId,
        };
        var (address, target, secrets) = (_request!.RequestUri!, user.Load.Http.Target, http.Recent.FindLater(_request));
        user.Load.Recorder.Slowest.Offer(measured.Endpoint, slow, mask =>
        {
            using var scope = new SecretScope(secrets);
            return mask(RequestText.Address(address, target));
        });
    }

    private int FindEndpoint(HttpRequestMessage request)
    {
        var (endpoints, known) = (user.Load.Recorder.Endpoints, ReferenceEquals(_known?.Method, request.Method) ? _known : null);
        if (_endpoint is not null)
        {
            return endpoints.NumberOf(_endpoint);
        }

        var method = request.Method;
        if (request is UserRequest { MethodOverride: { } meant } && method == HttpMethod.Post)
        {
            (method, known) = (meant, null);
        }

        if (known is { Endpoint: >= 0 })
        {
            return known.Endpoint;
        }

        using var secrets = http.Recent.HideInEndpoint();
        var number = endpoints.NumberOf(method.Method, request.RequestUri!, user.Load.Http.Target);
        known?.Endpoint = number;
        return number;
    }

    private RequestMeasurement Measure()
    {
        var (request, endpoint) = (_request!, FindEndpoint(_request!));

        // A redirect leads to another endpoint.
        (_endpoint, _known) = (null, null);
        return new(_step, endpoint)
        {
            IsResent = IsResent,
            BytesSent = request.Content is CountingContent counted ? counted.Bytes : request.Content?.Headers.ContentLength ?? 0,
        };
    }

    private void Count(in RequestMeasurement measured)
    {
        user.Load.CountRequest(_owner.Part, _began, _outer, measured);
        user.FailuresSoFar?.NoteRetry(measured);
        if (user.Load.Run.Congestion.At(_began + _clock.FromNanoseconds(measured.Time)) - _congestedBefore is > 0 and var congested)
        {
            user.Load.Recorder.CongestedRequest(_owner.Part, measured, Math.Min(measured.Time, _clock.Nanoseconds(congested)));
        }
    }

    private void Record(in RequestMeasurement measured, string? outcome)
    {
        var recorder = user.Load.Recorder;
        var hasFailed = measured.Failure is not null;
        var isWatched = user.Load.StartWatch.Watches(user) && !_isCarrier && _request is not UserRequest { IsAsset: true };
        using var secrets = hasFailed || isWatched || recorder.HasTranscript ? http.Recent.Hide(_request!, hasFailed) : default;
        Count(measured);
        if (isWatched)
        {
            ShowToStartWatch(measured);
        }

        var time = measured.Time;
        if (recorder.Slowest.Wants(measured.Endpoint, time)
            && _owner.Part == MeasuredPart.Measured && measured.Failure?.Kind != HttpMeasurement.Interrupted)
        {
            RecordSlow(measured, time);
        }

        if (Trace is { } trace)
        {
            RecordTrace(trace, measured, time);
        }

        if (!_isCarrier && !IsLastPoll)
        {
            RecordEnd(measured);
        }

        if (recorder.HasTranscript && (hasFailed || _request is not UserRequest { IsAsset: true }))
        {
            recorder.Transcribe(measured, RequestText.Line(_request!, _response, (outcome ?? $"{measured.Status}") + (IsResent ? " (resent)" : "")), Example());
        }
    }

    private void RecordEnd(in RequestMeasurement measured)
    {
        // A stream that the run cuts off has had its response, but it isn't progress.
        var isGivenUp = measured.Failure?.Kind is { } kind && HttpMeasurement.IsUnanswered(kind);
        if (IsLate && !isGivenUp)
        {
            user.LateRequestEnded(measured.Endpoint, _owner.Part, _iterationPart, _clock.Now - _thoughtBefore);
        }
        else if (isGivenUp || measured.Total >= 0 || !user.IsCut)
        {
            var end = measured.Total >= 0 ? _began + _clock.FromNanoseconds(measured.Total) : _clock.Now;
            user.Ended(Counted.Endpoint, measured.Endpoint, _owner.Part, _owner.Step, end, isGivenUp);
        }
    }
}
