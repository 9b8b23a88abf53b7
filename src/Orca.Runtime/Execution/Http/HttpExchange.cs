using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <summary>Sends one request, follows its redirects, and records each of them once. Its user then uses it again.</summary>
/// <remarks>
/// A request allocates only the task that is returned: this class keeps the state that an async method would allocate, and creates
/// its continuations once.
/// </remarks>
internal sealed class HttpExchange(SimulatedUser user, UserHttp http)
{
    private const int MaxRedirects = 50;

    // A short body arrives with its headers or soon after, so it is read at once, as is that of a failure, which the report shows.
    // A longer one is counted while the test reads it.
    private const int MaxShortBody = 64 * 1024;

    private const long UnknownLength = -1;

    private const int FirstFailure = 400;

    private Action? _onHeaders;
    private Action? _onBody;
    private AsyncTaskMethodBuilder<HttpResponseMessage> _result;
    private Task<HttpResponseMessage>? _sending;
    private Task? _loading;
    private HttpRequestMessage? _request;
    private HttpResponseMessage? _response;
    private CountingContent? _requestBody;
    private CountingContent? _compressedBody;
    private string? _ownCookies;
    private CancellationToken _ct;
    private MeasuredPart _part;
    private int _step;
    private int _endpoint;
    private int _redirects;
    private int _status;
    private long _length;

    // HTTP times begin when the request is sent, also in open load. Only an iteration's response time begins when the arrival was due.
    private long _began;

    private long _waited;
    private long _firstByte;
    private long _sent;
    private long _received;
    private int _isRecorded;
    private bool _isReadAtOnce;

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, int step, CancellationToken ct)
    {
        (_request, _ct, _step, _part, _redirects) = (request, ct, step, user.Part, 0);
        _ownCookies = request.Headers.NonValidated.TryGetValues("Cookie", out var cookies) ? cookies.ToString() : null;
        _result = AsyncTaskMethodBuilder<HttpResponseMessage>.Create();
        var result = _result.Task;
        Send();
        return result;
    }

    /// <summary>Called when an HTTP/2 request has its stream. The timestamps say when its handler last opened a connection to the host.</summary>
    public void Sending(long openedFrom, long openedTo)
    {
        var opening = Math.Max(0, openedTo - Math.Max(openedFrom, _began));
        _waited = user.Load.Run.Clock.Now - _began - opening;
    }

    /// <summary>Adds to the received bytes, after decompression, while the test reads a long body.</summary>
    public void AddReceived(long bytes) => Interlocked.Add(ref _received, bytes);

    /// <summary>Records the request when the test has read a long body to the end.</summary>
    public void BodyEnded()
    {
        http.RemoveUnread(this);
        Record(NanosecondsSince(_began));
    }

    /// <summary>Records the request when the test closes a long body. Without the end of the body, it has no total time.</summary>
    public void BodyClosed()
    {
        http.RemoveUnread(this);
        Record(Interlocked.Read(ref _received) == _length ? NanosecondsSince(_began) : -1);
    }

    /// <summary>Records the request as broken when a long body breaks off.</summary>
    public void BodyBroke(Exception failure)
    {
        http.RemoveUnread(this);
        if (failure is OperationCanceledException && user.Cut.IsCancellationRequested)
        {
            // The response may have no end, such as a stream of events, so the end of the run isn't a failure.
            Record(total: -1);
        }
        else
        {
            RecordBroken(failure);
        }
    }

    /// <summary>Records the request though the test didn't read its body to the end.</summary>
    public void CountUnfinished() => Record(total: -1);

    private void Send()
    {
        try
        {
            Prepare();
            _sending = http.Connections().SendAsync(_request!, _ct);
        }
        catch (Exception e)
        {
            Fail(e);
            return;
        }

        ContinueAfter(_sending, _onHeaders ??= OnHeaders);
    }

    private void Prepare()
    {
        (_isRecorded, _received, _waited, _response) = (0, 0, -1, null);
        var request = _request!;
        _endpoint = user.Load.Recorder.Endpoints.NumberOf(request.Method.Method, request.RequestUri!, user.Context.Target);
        http.AddCookies(request, _ownCookies);
        if (!request.Headers.NonValidated.Contains("Accept-Encoding"))
        {
            // Without this header, servers may compress.
            request.Headers.TryAddWithoutValidation("Accept-Encoding", AcceptsCompression ? DecompressedContent.Accepted : "identity");
        }

        _requestBody = request.Content as CountingContent;
        if (_requestBody is not null)
        {
            // A redirect can ask for the same body again.
            _requestBody.Bytes = 0;
        }
        else if (request.Content is { Headers.ContentLength: null } content)
        {
            request.Content = _requestBody = new CountingContent(content);
        }

        ConnectionOpener.Track(request, this);
        _began = user.Load.Run.Clock.Now;
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    private void OnHeaders()
    {
        try
        {
#pragma warning disable RS0030 // It has completed.
            _response = _sending!.GetAwaiter().GetResult();
#pragma warning restore RS0030
            _waited = _response.Version.Major == 2 ? _waited : -1;
            _began += Math.Max(0, _waited);
            _firstByte = NanosecondsSince(_began);
            var hasBody = HasBody(_response);
            _compressedBody = hasBody && AcceptsCompression ? DecompressedContent.TryDecompress(_response) : null;
            _length = hasBody ? _response.Content.Headers.ContentLength ?? UnknownLength : 0;
            (_status, _sent) = ((int)_response.StatusCode, BytesSent());
            _isReadAtOnce = _length is >= 0 and <= MaxShortBody || _status >= FirstFailure;
            http.KeepCookies(_request!.RequestUri!, _response);
            _loading = hasBody && _isReadAtOnce ? _response.Content.LoadIntoBufferAsync(_ct) : Task.CompletedTask;
        }
        catch (Exception e)
        {
            Fail(e);
            return;
        }

        ContinueAfter(_loading, _onBody ??= OnBody);
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    private void OnBody()
    {
        bool isRedirected;
        try
        {
#pragma warning disable RS0030 // It has completed.
            _loading!.GetAwaiter().GetResult();
#pragma warning restore RS0030
            if (_isReadAtOnce)
            {
                _received = _length == UnknownLength ? _response!.Content.Headers.ContentLength ?? 0 : _length;
                Record(NanosecondsSince(_began));
            }

            isRedirected = TryFollowRedirect();
        }
        catch (Exception e)
        {
            Fail(e);
            return;
        }

        if (isRedirected)
        {
            Send();
        }
        else if (user.Load.Run.MustLeaveThread)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static exchange => exchange.Complete(), this, preferLocal: false);
        }
        else
        {
            Complete();
        }
    }

    private bool TryFollowRedirect()
    {
        var (request, response, from) = (_request!, _response!, _request!.RequestUri!);
        if (_redirects == MaxRedirects || !HttpRedirect.TryFollow(request, response))
        {
            return false;
        }

        // The body of a redirect is never read.
        Record(NanosecondsSince(_began));
        response.Dispose();
        http.CheckAddress(request.RequestUri!);
        _ownCookies = request.RequestUri!.Authority == from.Authority ? _ownCookies : null;
        if (_ownCookies is not null)
        {
            request.Headers.TryAddWithoutValidation("Cookie", _ownCookies);
        }

        _redirects++;
        return true;
    }

    private void Complete()
    {
        var (result, response) = (_result, _response!);
        if (_isRecorded != 0)
        {
            Reset();
        }
        else
        {
            http.AddUnread(this);
            response.Content = new CountingContent(response.Content, this);
        }

        result.SetResult(response);
    }

    private void Fail(Exception failure)
    {
        RecordBroken(failure);
        _response?.Dispose();
        var result = _result;
        Reset();
        result.SetException(failure);
    }

    private void Record(long total)
    {
        if (Interlocked.Exchange(ref _isRecorded, 1) == 0 && !user.Load.Run.IsClosed)
        {
            var received = Interlocked.Read(ref _received);
            user.Load.Recorder.Request(_part, new(_step, _endpoint)
            {
                Status = _status,
                BytesSent = _sent,
                BytesReceived = _compressedBody?.Bytes ?? received,
                BytesDecompressed = received,
                FirstByte = _firstByte,
                Total = total,
                Waited = user.Load.Run.Clock.Nanoseconds(_waited),
                Failure = _status >= FirstFailure ? new($"{_status}", Describe(_request!), ReadBody) : null,
            });
        }
    }

    private void RecordBroken(Exception failure)
    {
        if (Interlocked.Exchange(ref _isRecorded, 1) == 0 && !user.Load.Run.IsClosed)
        {
            // Before the end of the run, only a timeout of the client or the test cancels a request.
            var canceled = user.Cut.IsCancellationRequested ? HttpMeasurement.Interrupted : nameof(TimeoutException);
            var (kind, message) = failure is OperationCanceledException
                ? (canceled, $"no response within {TimeSpan.FromMilliseconds(Math.Round(NanosecondsSince(_began) / 1e6)).TotalSeconds:0.#} s")
                : (ErrorKind.From(failure), ErrorKind.GetMessage(failure));
            user.Load.Recorder.Request(_part, new(_step, _endpoint) { BytesSent = BytesSent(), Total = NanosecondsSince(_began), Failure = new(kind, Describe(_request!), () => message) });
        }
    }

    // Without the query and credentials, which may be secret.
    private static string Describe(HttpRequestMessage request) =>
        $"{request.Method} {request.RequestUri!.Scheme}://{request.RequestUri.Authority}{request.RequestUri.AbsolutePath}";

    [SuppressMessage("Usage", "VSTHRD002", Justification = "The body is in memory.")]
    private string ReadBody()
    {
#pragma warning disable RS0030 // It completes at once.
        var body = _response!.Content.ReadAsByteArrayAsync(CancellationToken.None).GetAwaiter().GetResult();
#pragma warning restore RS0030
        return Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, ErrorSamples.MaxCharacters));
    }

    private void Reset()
    {
        (_request, _response, _requestBody, _compressedBody, _ct) = (null, null, null, null, default);
        (_result, _sending, _loading) = (default, null, null);
        http.Return(this);
    }

    private static void ContinueAfter(Task task, Action next)
    {
        if (task.IsCompleted)
        {
            next();
        }
        else
        {
            task.GetAwaiter().UnsafeOnCompleted(next);
        }
    }

    private bool AcceptsCompression => user.Load.Http.Settings.Compression;

    private long NanosecondsSince(long timestamp) => user.Load.Run.Clock.Nanoseconds(user.Load.Run.Clock.Now - timestamp);

    private long BytesSent() => _requestBody?.Bytes ?? _request?.Content?.Headers.ContentLength ?? 0;

    private bool HasBody(HttpResponseMessage response) =>
        _request!.Method != HttpMethod.Head && response.StatusCode is not (HttpStatusCode.NoContent or HttpStatusCode.NotModified);
}
