using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <content>Whether a request has failed, and where it is recorded.</content>
internal sealed partial class RequestMeter
{
    // Neither the end of the run nor a limit of the drone is an outcome of the target.
    private bool IsExpectedMissing(string kind) =>
        kind != HttpMeasurement.Interrupted && !LimitKind.Contains(kind) && _expected.ContainsMissing(HttpMeasurement.IsTimeout(kind));

    private bool TryClaim() => Interlocked.Exchange(ref _isRecorded, 1) == 0 && !_isMuted && !(_isCarrier && user.IsMuted);

    private SecretScope HideSecrets(bool hasFailed) => http.Recent.Hide(_request!, hasFailed, _counted);

    private void RecordResponse(long total, bool isComplete = true)
    {
        if (!TryClaim())
        {
            return;
        }

        isComplete &= total >= 0;
        var status = (int)_response!.StatusCode;
        var grpc = IsGrpc ? ReadGrpcStatus(isComplete) : null;
        var isEndlessRedirect = FollowRedirects(status, FindEndpoint(_request!));
        var grpcName = grpc is { } code ? GrpcStatus.Prefix + GrpcStatus.NameOf(code) : null;
        var failure = isEndlessRedirect ? Failure(HttpMeasurement.TooManyRedirects, $"more than {HttpExchange.MaxRedirects} redirects")
            : HasErrorStatus ? Failure($"{status}", message: null)
            : grpc is > 0 && !_expected.ContainsGrpc(grpc.Value) ? Failure(grpcName!, GrpcMessage)
            : FindGraphQlError(isComplete) is { } error ? Failure(HttpMeasurement.GraphQl, error)
            : null;
        var measured = TakeMeasurement() with
        {
            Status = status,
            GrpcStatus = grpc,
            BytesReceived = Body?.EncodedBytes ?? ShortLength,
            BytesDecompressed = Body?.Bytes ?? ShortLength,
            Waited = _clock.Nanoseconds(_waited),
            Connecting = Math.Min(_firstByte, _clock.Nanoseconds(_connecting)),
            FirstByte = _firstByte,
            Total = total,
            IsUnread = !isComplete && failure is null && IsLeftUnread,
            Failure = failure,
        };
        if (_headersArrived != 0)
        {
            measured = ByKernelsClock(measured);
        }

        Record(measured, grpcName);
        if (IsOfOtherHost)
        {
            return;
        }

        RecordServerTiming(measured.Endpoint);
        if (status is >= 400 and < 500)
        {
            NoteRejection(status, isExpected: failure is null);
        }
    }

    /// <summary>Lets a failed request fail its steps and its iteration, once.</summary>
    private void Judge(int endpoint, RequestFailure failure)
    {
        // A stream reports the loss of what carries it.
        var isOfStream = _isCarrier && !HttpMeasurement.IsStatus(failure.Kind);
        if (_isJudged || _isMuted || IsOfOtherHost || isOfStream || failure.Kind == HttpMeasurement.Interrupted)
        {
            return;
        }

        _isJudged = true;
        var (cover, name) = (user.Load.Cover, user.Load.Recorder.Endpoints.NameOf(endpoint));
        var isCovered = _outer.Append(Step).Any(step => cover.CoversRequest(step?.Name ?? StepMeasurement.OutsideSteps, name))
            || (Messages?.Measured is not null && cover.CoversStream(name));
        http.Outcomes.Add(_owner, endpoint, failure, isCovered);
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
            Error = measured.Status == 0 ? measured.Failure?.Kind ?? StatusSet.NoResponse : null,
            TraceId = (Trace ?? TraceParent.Parse(TraceParent.TextOf(_request!)))?.TraceId,
        };
        var (address, target, secrets) = (_request!.RequestUri!, user.Load.Http.Target, http.Recent.FindLater(_request));
        user.Load.Recorder.Slowest.Offer(measured.Endpoint, slow, mask =>
        {
            using var scope = new SecretScope(secrets);
            return mask(RequestText.Address(address, target));
        });
    }

    private int FindEndpoint(HttpRequestMessage request) => _number >= 0 ? _number : _number = NameEndpoint(request);

    private int NameEndpoint(HttpRequestMessage request)
    {
        var endpoints = IsOfOtherHost ? user.Load.Recorder.OtherClients.Endpoints : user.Load.Recorder.Endpoints;
        var known = ReferenceEquals(_known?.Method, request.Method) ? _known : null;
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

    /// <summary>Begins the measurement of this request, and forgets its endpoint, because a redirect leads to another.</summary>
    private RequestMeasurement TakeMeasurement()
    {
        var endpoint = FindEndpoint(_request!);
        _endpoint = null;
        _known = null;
        _number = -1;
        return new(_step, endpoint)
        {
            IsResent = IsResent,
            BytesSent = _counted?.Bytes ?? _sentLength,
        };
    }

    private void Count(in RequestMeasurement measured)
    {
        user.Load.CountRequest(_owner.Part, _began, _outer, measured);
        if (measured.Failure is { } failure)
        {
            Judge(measured.Endpoint, failure);
        }

        user.FailuresSoFar?.NoteRetry(measured);
    }

    private void Record(in RequestMeasurement measured, string? outcome)
    {
        if (_holdsStep)
        {
            _holdsStep = false;
            Step!.CountOpenBody(-1);
        }

        var recorder = user.Load.Recorder;
        var hasFailed = measured.Failure is not null;
        var isAsset = _request is UserRequest { IsAsset: true };
        var isOfStart = !IsOfOtherHost && user.Load.StartWatch.Watches(user) && !_isCarrier && !isAsset;
        using var secrets = hasFailed || isOfStart || recorder.HasTranscript ? HideSecrets(hasFailed || IsOfOtherHost) : default;
        if (IsOfOtherHost)
        {
            recorder.OtherClients.Record(_owner.Part, measured);
        }
        else
        {
            RecordEndpoint(measured, isOfStart);
        }

        if (recorder.HasTranscript && (hasFailed || IsOfOtherHost || !isAsset))
        {
            Transcribe(measured, outcome ?? $"{measured.Status}");
        }
    }

    private void Transcribe(in RequestMeasurement measured, string outcome)
    {
        var recorder = user.Load.Recorder;
        if (IsOfOtherHost)
        {
            recorder.Transcribe(measured, $"{Name} → {outcome} (other host)", measured.Failure?.Detail());
            return;
        }

        recorder.Transcribe(measured, RequestText.Line(_request!, _response, IsResent ? $"{outcome} (resent)" : outcome), Example());
    }

    private void RecordEndpoint(in RequestMeasurement measured, bool isOfStart)
    {
        Count(measured);
        if (isOfStart)
        {
            ShowToStartWatch(measured);
        }

        var time = measured.Time;
        if (user.Load.Recorder.Slowest.Wants(measured.Endpoint, time)
            && _owner.Part == MeasuredPart.Measured && measured.Failure?.Kind != HttpMeasurement.Interrupted)
        {
            RecordSlow(measured, time);
        }

        if (Trace is { } trace)
        {
            RecordTrace(trace, measured, time);
        }

        if (IsAwaited && !IsLastPoll)
        {
            RecordEnd(measured);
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
            // The user's waits, and the edges of rates, are by the usual clock.
            var leftOut = measured.IsByKernel ? measured.Waited : 0;
            var end = measured.Total >= 0 ? _began + _clock.FromNanoseconds(measured.Total + leftOut) : _clock.Now;
            user.Ended(Counted.Endpoint, measured.Endpoint, _owner.Part, Step, end, isGivenUp);
        }
    }
}
