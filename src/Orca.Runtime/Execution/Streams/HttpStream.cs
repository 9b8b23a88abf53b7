using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Streams;

/// <summary>Finds the messages and the end of a stream in the bytes of a request and its response.</summary>
/// <remarks>
/// A unary gRPC call looks like the beginning of a stream. So a call's bytes and messages are held back until it does what no unary call
/// does: it has a second message in one direction, stays open beyond its iteration, or ends otherwise than with one message and OK.
/// <see cref="GrpcMethod"/> takes the other calls.
/// </remarks>
internal sealed class HttpStream(SimulatedUser user, int endpoint, long began, MessageReader incoming, MessageReader? outgoing)
{
    private const string GrpcType = "application/grpc";
    private const string TooLarge = $"{MeasuredStream.Client} ResourceExhausted";

    private volatile MeasuredStream? _stream;
    private HttpResponseMessage? _response;
    private StatusSet _expected;
    private SpinGate _gate;
    private Held _sent;
    private Held _received;
    private long _allSent;
    private long _allReceived;
    private bool _wasUnary;
    private bool _isRepeat;
    private volatile bool _isReading;

    /// <summary>Gets what records the stream, or null for a gRPC call that may be unary.</summary>
    public MeasuredStream? Measured => _stream;

    /// <summary>Gets whether a gRPC call that may be unary has its message.</summary>
    public bool HasReply => _received.Messages > 0;

    /// <summary>Gets the size of a message that a gRPC client has left unread on seeing that size, or else 0.</summary>
    public uint RefusedBytes => !_isReading && incoming is GrpcReader reader ? reader.AnnouncedRecord : 0;

    /// <summary>Gets whether another attempt of this gRPC call got a response, while this one has no reply.</summary>
    public bool IsOvertaken => _received.Bytes == 0 && user.OwnHttp.Hedges?.HasWinner(endpoint, began, _response is not null) == true;

    private GrpcMethod Method => user.Load.Http.GrpcMethodOf(endpoint);

    private long Now => user.Load.Run.Clock.Now;

    public static bool IsGrpcCall(HttpRequestMessage request) =>
        request.Version.Major > 1 && request.Headers.NonValidated.Contains("TE")
        && request.Content is { } content && Header(content.Headers, "Content-Type") is { } type
        && type.StartsWith(GrpcType, StringComparison.Ordinal) && type.AsSpan(GrpcType.Length) is [] or ['+' or ';' or ' ', ..];

    public static bool IsWebSocket(HttpRequestMessage request, HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.SwitchingProtocols
            ? string.Equals(Header(response.Headers, "Upgrade"), "websocket", StringComparison.OrdinalIgnoreCase)
            : response.StatusCode == HttpStatusCode.OK && request.Method == HttpMethod.Connect
                && request.Headers.Protocol == "websocket";

    public static HttpStream OfCall(SimulatedUser user, HttpRequestMessage request, int endpoint, long began, StatusSet expected)
    {
        var isRepeat = request.Headers.NonValidated.Contains(HedgedCalls.Header);
        if (isRepeat)
        {
            (user.OwnHttp.Hedges ??= new()).Repeated(endpoint, began);
        }

        return new(user, endpoint, began, new GrpcReader(), new GrpcReader()) { _expected = expected, _isRepeat = isRepeat };
    }

    public static HttpStream OfWebSocket(SimulatedUser user, int endpoint, long began) =>
        new HttpStream(user, endpoint, began, new WebSocketReader(), new WebSocketReader()).Confirm();

    public static HttpStream OfEvents(SimulatedUser user, int endpoint, long began) =>
        new HttpStream(user, endpoint, began, new EventReader(), null).Confirm();

    /// <summary>Takes the response of a gRPC call, which will have its status.</summary>
    public void Answered(HttpResponseMessage response)
    {
        _response = response;
        user.OwnHttp.Hedges?.Answered(endpoint, Now, _isRepeat);
    }

    /// <summary>Forgets what a gRPC call has sent, because the server hasn't processed it, and gets it again.</summary>
    public void Resending() => (_sent, _allSent, outgoing) = (default, 0, new GrpcReader());

    /// <summary>Notes that the test waits for bytes.</summary>
    public void Reading() => _isReading = true;

    /// <summary>Notes that this is a stream, and records what was held back.</summary>
    public HttpStream Confirm()
    {
        if (_stream is not null)
        {
            return this;
        }

        _gate.Enter();
        try
        {
            if (_stream is null && !_wasUnary)
            {
                var recorder = user.Load.Recorder;
                var number = recorder.Streams.NumberOf(recorder.Endpoints.NameOf(endpoint));
                var stream = new MeasuredStream(user, number, StreamMeasurement.Connection, began).Open();
                stream.AddSent(_sent.Messages, _sent.Bytes, _sent.Messages > 0 ? _sent.At : began);
                stream.AddReceived(_received.Messages, _received.Bytes, _received.Messages > 0 ? _received.At : began);
                _stream = stream;
            }
        }
        finally
        {
            _gate.Leave();
        }

        return this;
    }

    /// <summary>Takes bytes before they are written, so that a close frame counts before the answer to it.</summary>
    public void Sending(ReadOnlySpan<byte> bytes)
    {
        var (messages, now) = (outgoing?.Read(bytes) ?? 0, Now);
        var stream = _stream ?? Hold(ref _sent, messages, bytes.Length, now);
        stream?.AddSent(messages, bytes.Length, now);
        CountMessages(ref _allSent, messages);
        if (outgoing is WebSocketReader { CloseCode: { } code })
        {
            stream!.EndByClient(code);
        }
    }

    public void Received(ReadOnlySpan<byte> bytes, long? timestamp)
    {
        var (messages, now) = (incoming.Read(bytes), timestamp ?? Now);
        var stream = _stream ?? Hold(ref _received, messages, bytes.Length, now);
        stream?.AddReceived(messages, bytes.Length, now);
        CountMessages(ref _allReceived, messages);
        _isReading = false;
        if (incoming is WebSocketReader { CloseCode: { } code } && !stream!.HasEnded)
        {
            stream.EndByServer($"{code}", isError: code is not (1000 or 1001 or WebSocketReader.NoCode));
        }
    }

    /// <summary>Notes that the response has no more bytes.</summary>
    public void Ended()
    {
        switch (incoming)
        {
            case WebSocketReader:
                _stream!.Fail(MeasuredStream.Broken, "no close frame");
                break;
            case EventReader:
                _stream!.End();
                break;
            default:
                EndCall();
                break;
        }
    }

    /// <summary>Notes that the test has disposed the response.</summary>
    public void Closed()
    {
        if (_wasUnary)
        {
            return;
        }

        if (RefusedBytes > 0 && !_expected.ContainsGrpc(GrpcStatus.ResourceExhausted))
        {
            EndWithoutStatus(TooLarge, isError: true)?.Fail(TooLarge);
            return;
        }

        _wasUnary |= _stream is null && IsOvertaken;
        var how = user.IsCut ? MeasuredStream.EndOfRun : MeasuredStream.Client;
        EndWithoutStatus(how, isError: false)?.EndByClient(wasWaiting: _isReading);
    }

    public void Broke(Exception failure, CancellationToken ct)
    {
        if (failure is OperationCanceledException or ObjectDisposedException || ct.IsCancellationRequested)
        {
            Closed();
        }
        else
        {
            EndWithoutStatus(MeasuredStream.Broken, isError: true)?.Fail(MeasuredStream.Broken, ErrorKind.GetMessage(failure));
        }
    }

    public static string? Header(HttpHeaders headers, string name) =>
        headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;

    /// <summary>Holds back what a unary call can have, and returns null. Otherwise, it returns the stream.</summary>
    private MeasuredStream? Hold(ref Held held, int messages, int bytes, long now)
    {
        _gate.Enter();
        var isHeld = _stream is null && held.Messages + messages <= 1;
        if (isHeld)
        {
            held = new(held.Messages + messages, held.Bytes + bytes, messages > 0 ? now : held.At);
        }

        _gate.Leave();
        return isHeld ? null : Confirm()._stream;
    }

    private void EndCall()
    {
        var status = int.TryParse(CallHeader("grpc-status"), CultureInfo.InvariantCulture, out var code) ? code : -1;
        status = GrpcStatus.Normalize(status);
        var isError = status != 0 && !_expected.ContainsGrpc(status);
        if ((status == 0) == (_received.Messages == 1))
        {
            EndAsUnary(MeasuredStream.Server, status, isError);
        }

        Confirm()._stream?.EndByServer(GrpcStatus.NameOf(status), isError, Uri.UnescapeDataString(CallHeader("grpc-message") ?? ""));
    }

    private MeasuredStream? EndWithoutStatus(string how, bool isError)
    {
        if (_received.Messages == 0)
        {
            EndAsUnary(how, status: null, isError);
        }

        return Confirm()._stream;
    }

    private void EndAsUnary(string endedBy, int? status, bool isError)
    {
        _gate.Enter();
        var isFirstEnd = _stream is null && !_wasUnary;
        _wasUnary |= isFirstEnd;
        _gate.Leave();
        if (isFirstEnd)
        {
            Method.Add(new(began, Now, _sent, _received, endedBy, status, isError));
        }
    }

    // Only a second message proves that a method streams. A unary call too can outlive its iteration, or break after its reply.
    private void CountMessages(ref long total, int messages)
    {
        var hadStreamed = total > 1;
        total += messages;
        if (!hadStreamed && total > 1 && incoming is GrpcReader)
        {
            Method.Streamed();
        }
    }

    private string? CallHeader(string name) =>
        _response is null ? null : Header(_response.Headers, name) ?? Header(_response.TrailingHeaders, name);
}
