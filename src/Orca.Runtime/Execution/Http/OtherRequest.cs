using System.Globalization;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>
/// Times one request of another client up to the response's headers, and records it. It changes nothing, and reads no body.
/// </summary>
internal sealed class OtherRequest
{
    private readonly SimulatedUser _user;
    private readonly HttpRequestMessage _request;
    private readonly UserStep? _step;
    private readonly MeasuredPart _part;
    private readonly StatusSet _expected;
    private readonly CancellationToken _pollLimit;
    private readonly long _began;

    // Null if the request can't fail an iteration: it goes to another host than the target, or may be a library's background work.
    private readonly RequestOwner? _owner;

    public OtherRequest(SimulatedUser user, HttpRequestMessage request)
    {
        (_user, _request, _step, _began) = (user, request, user.CurrentStep, user.Load.Run.Clock.Now);
        _part = user.PartAt(_began);
        _expected = user.Load.Http.Expected | (user.Outcomes?.Expected ?? default) | (_step?.Expected ?? default);
        _pollLimit = _step?.PollLimit ?? default;
        user.Load.Recorder.OtherClients.AreInUse = true;
        user.Load.Http.NoteHost(request.RequestUri!);
        if (user.IsInOwnWork && !user.IsMuted && (Target is null || Origins.AreSame(request.RequestUri!, Target)))
        {
            _owner = user.OwnHttp.Outcomes.OtherRequestBegins(_step, _part);
        }
    }

    public Exception? Error { get; set; }

    private Uri? Target => _user.Load.Http.Target == Origins.NoTarget ? null : _user.Load.Http.Target;

    // Orca cancels a request at the end of the run, at a poll's timeout, and when its user has finished listening.
    private bool IsInterrupted =>
        _user.IsCut || _pollLimit.IsCancellationRequested || (_user.Load.HasListeners && _began <= _user.Streams.ReleasedAt);

    // The path can hold a key, which the name of its endpoint doesn't.
    private string Name => $"{_request.Method} {_request.RequestUri!.Scheme}://{EndpointTable.Name("", _request.RequestUri).TrimStart()}";

    /// <summary>Records the request. Without a response and an <see cref="Error"/>, it was canceled.</summary>
    public void End(HttpResponseMessage? response)
    {
        if (_user.IsMuted)
        {
            return;
        }

        var (recorder, clock) = (_user.Load.Recorder, _user.Load.Run.Clock);
        var time = clock.Nanoseconds(clock.Now - _began);
        var grpc = response is null ? null : ReadGrpcStatus(response);
        var failure = response is null ? ExplainAbsence(time) : FindFailure((int)response.StatusCode, grpc);
        using var secrets = failure is null && !recorder.HasTranscript ? default : new SecretScope(FindSecrets);
        var endpoint = recorder.OtherClients.Endpoints.NumberOf(_request.Method.Method, _request.RequestUri!, Target);
        var measured = new RequestMeasurement(_step?.Number ?? _user.Load.HttpStep, endpoint)
        {
            Status = (int?)response?.StatusCode ?? 0,
            GrpcStatus = grpc,
            Total = time,
            Failure = failure,
        };
        recorder.OtherClients.Record(_part, measured, isJudged: _owner is not null);
        if (recorder.HasTranscript)
        {
            var line = $"{Name} → {failure?.Kind ?? $"{measured.Status}"} (other client)";
            recorder.Transcribe(measured, line, failure?.Detail());
        }

        if (_owner is { } owner)
        {
            Judge(owner, measured);
        }
    }

    // A call that fails at once has its status in the headers. That of any other comes after the body.
    private static int? ReadGrpcStatus(HttpResponseMessage response) =>
        response.Version.Major > 1
            && int.TryParse(HttpStream.Header(response.Headers, "grpc-status"), CultureInfo.InvariantCulture, out var code)
            ? GrpcStatus.Normalize(code)
            : null;

    private RequestFailure? FindFailure(int status, int? grpc) =>
        status >= 400 && !_expected.Contains(status) ? Failure($"{status}", null)
        : grpc is > 0 and var code && !_expected.ContainsGrpc(code) ? Failure(GrpcStatus.Prefix + GrpcStatus.NameOf(code), null)
        : null;

    private RequestFailure ExplainAbsence(long time) => Error is { } error
        ? Failure(ErrorKind.From(error), ErrorKind.GetMessage(error)) with { Cause = ErrorKind.FindCause(error) }
        : Failure(IsInterrupted ? HttpMeasurement.Interrupted : nameof(TimeoutException), $"no response within {Round(time)}");

    private static string Round(long nanoseconds) => nanoseconds < 950_000_000
        ? $"{nanoseconds / 1_000_000} ms"
        : string.Create(CultureInfo.InvariantCulture, $"{nanoseconds / 1e9:0.#} s");

    private RequestFailure Failure(string kind, string? message) => new(kind, Name, () => message);

    private HashSet<string> FindSecrets()
    {
        var secrets = new RequestSecrets(withCookies: true);
        secrets.AddRequest(_request.RequestUri!, _request.Headers, body: null);
        return secrets.Found;
    }

    // Many clients return a missing response as a value, so it fails the iteration like a server error, also if the test doesn't throw.
    private void Judge(RequestOwner owner, in RequestMeasurement measured)
    {
        if (_user.Outcomes is not { } outcomes || outcomes.HasEnded(owner))
        {
            return;
        }

        // The client's exception can quote the request.
        _user.Requests?.AddOther(_request);
        if (measured.Status != 0)
        {
            outcomes.OtherAnswered(measured.Endpoint);
        }

        if (measured.Failure is not { Kind: not HttpMeasurement.Interrupted } failure)
        {
            return;
        }

        var fact = _user.Failures.OfOtherRequest(failure.Kind, measured.Endpoint);
        if (measured.Status == 0 && Error is null)
        {
            outcomes.AddCanceled(owner, measured.Endpoint, failure, fact);
        }
        else if (!HttpMeasurement.IsRejection(failure.Kind))
        {
            outcomes.Add(owner, measured.Status, failure, fact, isRefusedStream: false);
        }
    }
}
