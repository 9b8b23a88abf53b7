using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using Orca.Execution.Connections;
using Orca.Execution.Logins;
using Orca.Execution.Platform;
using Orca.Execution.Users;
using Activity = System.Diagnostics.Activity;

namespace Orca.Execution.Http;

/// <summary>Sends one request, and follows its redirects. Its user then uses it again.</summary>
/// <remarks>
/// A request allocates only the task that is returned: this class keeps the state that an async method would allocate, and creates
/// its continuations once.
/// </remarks>
internal sealed class HttpExchange(SimulatedUser user, UserHttp http) : IThreadPoolWorkItem, IMeteredRequest
{
    public const int MaxRedirects = 50;

    /// <summary>The most bytes that are read of a response with an unexpected error status.</summary>
    public const int MaxErrorBody = 1024 * 1024;

    // A short body arrives with its headers or soon after, so it is read at once, as is that of a failure, which the report shows.
    // A longer one is counted while the test reads it.
    private const int MaxShortBody = 64 * 1024;

    /// <summary>Marks a request of <c>user.Http</c> under <c>discardBodies</c>. Other clients need their bodies.</summary>
    public static readonly HttpRequestOptionsKey<bool> DiscardsBody = new("Orca.DiscardsBody");

    private static readonly HttpRequestOptionsKey<(string? Own, string Sent)> Cookies = new("Orca.Cookies");
    private static readonly HttpRequestOptionsKey<string> AddedTrace = new("Orca.Trace");

    private readonly ScenarioHttp _scenario = user.Load.Http;
    private readonly RequestMeter _meter = new(user, http);
    private Action? _onHeaders;
    private Action? _onBody;
    private AsyncTaskMethodBuilder<HttpResponseMessage> _result;
    private Task<HttpResponseMessage>? _sending;
    private Task<HttpResponseMessage>? _handedOver;
    private Task? _loading;
    private HttpRequestMessage? _request;
    private FlowSwitch _outsideUser;
    private HttpResponseMessage? _response;
    private string? _ownCookies;
    private CancellationToken _ct;
    private int _redirects;
    private bool _isDirect;
    private bool _waitsForBody;
    private bool _hasResent;

    public RequestMeter Meter => _meter;

    private bool KeepsCookies => _request is not UserRequest { UsesCookies: false } && (!_meter.IsLate || user.KeepsCookies);

    /// <summary>Sends a request. It is direct if no handler of the test is above, which could send the same message again.</summary>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, UserStep? step, string? endpoint, bool isDirect, CancellationToken ct)
    {
        (_request, _ct, _redirects, _isDirect) = (request, ct, 0, isDirect);
        _scenario.Headers.AddDefaults(request);
        _ownCookies = OwnCookies(request);
        _meter.Open(request, step, endpoint, ct);
        _result = AsyncTaskMethodBuilder<HttpResponseMessage>.Create();
        var result = _result.Task;
        Send();
        return result;
    }

    public static bool HasNoBody(HttpRequestMessage request, HttpResponseMessage response) =>
        request.Method == HttpMethod.Head || response.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.NotModified;

    /// <summary>Runs the stage that is next: the start of the request, or the return of its response.</summary>
    public void Execute()
    {
        if (_response is null)
        {
            _meter.Begin();
            Transmit();
        }
        else
        {
            Complete();
        }
    }

    /// <summary>Records the request when the test has read a long body to the end.</summary>
    public void BodyEnded()
    {
        _meter.Ended();
        if (http.TryTakeBack(_meter))
        {
            Reset();
        }
    }

    private void Send()
    {
        (_response, _hasResent) = (null, false);
        try
        {
            Prepare(_request!);
        }
        catch (Exception e)
        {
            _meter.Begin();
            Fail(e);
            return;
        }

        // A transport of the test may need the caller's context.
        if (_scenario.Transport is null)
        {
            Reactor.RunInTurn(this);
        }
        else
        {
            Execute();
        }
    }

    private void Prepare(HttpRequestMessage request)
    {
        if (request.Version.Major > 2 && _scenario.Settings.ChoosesEnds)
        {
            throw new InvalidOperationException("unixSocket, resolve, and sourceAddresses don't work over HTTP/3. Use HTTP/2.");
        }

        _scenario.Headers.AddCredentials(request);
        AddCookies(request);
        _meter.Trace = user.Load.Run.Traces is { } sampler ? ChooseTrace(request, sampler) : null;
        if (request.Content is { } content and not CountingContent && (content.Headers.ContentLength is null || user.Load.Recorder.HasTranscript))
        {
            request.Content = new CountingContent(content);
        }

        if (request.Version.Major == 1 && !CountingContent.CanRepeat(request.Content))
        {
            _scenario.Connections.KeepAliveOf(request.RequestUri!).TurnOff();
        }

        _meter.Prepared();
        ConnectionOpener.Track(request, _meter);
    }

    private void Transmit()
    {
        _meter.Transmitting(isAlone: _hasResent);
        try
        {
            if (_scenario.Transport is null && _request is { Version.Major: 2, Content: StreamContent or MultipartContent })
            {
                _request.Content = new Http2Upload(_request.Content, _ct);
            }

            _sending = http.Login is { } login && login.AppliesTo(_request!)
                ? login.SendAsync(_request!, SendOnceAsync, OnChallenge, _ct)
                : SendOnceAsync();
        }
        catch (Exception e)
        {
            _sending = Task.FromException<HttpResponseMessage>(e);
        }

        ContinueAfter(_sending, _onHeaders ??= OnHeaders);
    }

    private Task<HttpResponseMessage> SendOnceAsync()
    {
        var canUseHttp1 = _request!.Version.Major == 1 || _request.VersionPolicy == HttpVersionPolicy.RequestVersionOrLower;
        if (_scenario.Transport is not null || _scenario.Connections.Flow is not { } flow || !canUseHttp1)
        {
            return HandOverAsync();
        }

        _meter.Wire.Send(flow, static exchange => ((HttpExchange)exchange!).HandOver(), this);
        var sending = _handedOver!;
        _handedOver = null;
        return sending;
    }

    private void HandOver() => _handedOver = HandOverAsync();

    private Task<HttpResponseMessage> HandOverAsync() => _hasResent
        ? _scenario.Connections.SendAloneAsync(_request!, http.Login?.ForConnections, _ct)
        : SendAsync(_scenario.Transport ?? http.Connections());

    // A challenge is a part of its request. Its cookie can be a balancer's, which leads the answer to the same server.
    private void OnChallenge(IEnumerable<string> cookies)
    {
        if (KeepsCookies)
        {
            http.KeepCookies(_request!.RequestUri!, cookies);
            _request.Headers.Remove("Cookie");
            AddCookies(_request);
        }

        ConnectionOpener.Untrack(_request!);
    }

    private Task<HttpResponseMessage> SendAsync(HttpMessageInvoker transport)
    {
        // The request would count again, as that of another client.
        using var flow = _scenario.Transport is null ? default : UserLoop.LeaveFlow(ref _outsideUser);
        if (user.Load.Run.Traces is null || Activity.Current is not { } activity)
        {
            return transport.SendAsync(_request!, _ct);
        }

        // A transport of the test would put this activity into the untraced requests, often as "not sampled".
        Activity.Current = null;
        try
        {
            return transport.SendAsync(_request!, _ct);
        }
        finally
        {
            Activity.Current = activity;
        }
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    private void OnHeaders()
    {
        if (_request!.Content is Http2Upload upload)
        {
            _request.Content = upload.Inner;
        }

        // Throwing it again would cost as much as a request.
        if (_sending!.Exception?.InnerException is { } failure)
        {
            ResendOrFail(failure);
            return;
        }

        try
        {
#pragma warning disable RS0030 // It has completed.
            _response = _sending.GetAwaiter().GetResult();
#pragma warning restore RS0030
            _meter.Answered(_response);
            if (KeepsCookies)
            {
                http.KeepCookies(_request!.RequestUri!, _response);
            }

            _loading = BeginBody(_request, _response);
        }
        catch (Exception e)
        {
            ResendOrFail(e);
            return;
        }

        _waitsForBody = _loading is { IsCompleted: false };
        ContinueAfter(_loading ?? Task.CompletedTask, _onBody ??= OnBody);
    }

    /// <summary>Begins to read a body into memory. Returns null if the test is to read it.</summary>
    private Task? BeginBody(HttpRequestMessage request, HttpResponseMessage response)
    {
        if (HasNoBody(request, response))
        {
            return Task.CompletedTask;
        }

        var encodings = _scenario.Settings.Compression ? DecodingStream.EncodingsOf(request, response) : [];

        // With the setting, short bodies are dropped too, so that a test doesn't work only until a body grows.
        var isDiscarded = _scenario.Settings.DiscardBodies && response.IsSuccessStatusCode
            && request is not UserRequest && request.Options.TryGetValue(DiscardsBody, out _);
        if (!isDiscarded && encodings.Length == 0 && _meter is { Messages: null, ChecksGraphQl: false }
            && response.Content.Headers.ContentLength is <= MaxShortBody and long length)
        {
            _meter.ShortLength = length;
            return response.Content.LoadIntoBufferAsync(_ct);
        }

        var body = _meter.WrapBody(encodings);
        var isLeftOpen = http.LeavesEventsOpen && body.Messages is { Measured: not null };
        if (isDiscarded || ((isLeftOpen || request is UserRequest { NeedsBody: false }) && response.IsSuccessStatusCode))
        {
            body.Discard();
            body.IsLeftOpen = isLeftOpen;
        }

        var isShortResult = _meter.ChecksGraphQl && body.Headers.ContentLength <= MaxShortBody;
        return _meter.HasErrorStatus || _meter.IsTrailersOnly || isShortResult ? body.LoadStartAsync(response, MaxErrorBody, _ct) : null;
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    private void OnBody()
    {
        bool isRedirected;
        try
        {
#pragma warning disable RS0030 // It has completed.
            _loading?.GetAwaiter().GetResult();
#pragma warning restore RS0030
            if (_waitsForBody)
            {
                _meter.Loaded();
            }

            isRedirected = RecordOrFollow(_request!, _response!);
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
        else
        {
            Reactor.RunInTurn(this);
        }
    }

    /// <summary>Records a response, unless the test is to read its body. Returns whether the request has become that of a redirect.</summary>
    private bool RecordOrFollow(HttpRequestMessage request, HttpResponseMessage response)
    {
        var follows = _scenario.Settings.Redirects && request is not UserRequest { FollowsRedirects: false };
        var to = follows ? HttpRedirect.Destination(request.RequestUri!, response) : null;
        var isEndless = to is not null && _redirects == MaxRedirects;

        // A long body of a redirect is never read.
        if (_loading is not null || to is not null)
        {
            _meter.Ended();
        }

        if (to is null || isEndless)
        {
            Charsets.MakeReadable(response.Content, _meter.ContentType);
            return false;
        }

        response.Dispose();
        _scenario.CheckAddress(to);
        _ownCookies = Origins.AreSame(request.RequestUri!, to) ? _ownCookies : null;
        http.Recent.Redirecting(request, to);
        var from = request.RequestUri!;
        HttpRedirect.Follow(request, response.StatusCode, to);
        _scenario.Headers.Redirected(request, from);
        (request as UserRequest)?.OnRedirect?.Invoke((UserRequest)request);
        _redirects++;
        return true;
    }

    private void Complete()
    {
        var (result, response) = (_result, _response!);
        _meter.Returned();
        if (_meter.IsRecorded)
        {
            Reset();
        }
        else
        {
            http.AddUnread(_meter);
            _meter.Body!.HandOver(this);
            _meter.HandedOver();
        }

        result.SetResult(response);
    }

    // RFC 9112, section 9.3.1, and RFC 9113, section 8.7.
    private void ResendOrFail(Exception failure)
    {
        var close = failure.GetBaseException() as KeepAliveException;
        var hasMetClose = _scenario.Transport is null && _response is null && !_hasResent && !_ct.IsCancellationRequested
            && (close is not null || (_meter.IsOnUsedHttp2 && KeepAlive.IsEndOfHttp2(failure)));
        var wasSent = close?.WasSent ?? true;
        var isSafe = hasMetClose && CountingContent.CanRepeat(_request!.Content) && (!wasSent || KeepAlive.IsIdempotent(_request.Method));
        if (!isSafe && failure.GetBaseException() is not UnprocessedException)
        {
            Fail(failure, hasMetClose);
            return;
        }

        if (wasSent)
        {
            _hasResent = _meter.IsResent = true;
        }

        // Not a call, because a request can pass over many idle connections in a row.
        ThreadPool.UnsafeQueueUserWorkItem(static exchange => exchange.Transmit(), this, preferLocal: true);
    }

    private void Fail(Exception failure, bool hasMetClose = false)
    {
        _meter.Failed(failure, hasMetClose);
        _response?.Dispose();
        var result = _result;
        Reset();
        result.SetException(failure);
    }

    private string? OwnCookies(HttpRequestMessage request) =>
        !request.Headers.NonValidated.TryGetValues("Cookie", out var values) ? null
        : !_isDirect && request.Options.TryGetValue(Cookies, out var before) && before.Sent == values.ToString() ? before.Own
        : CookieJar.ToBytes(values.ToString());

    private void AddCookies(HttpRequestMessage request)
    {
        var kept = request is UserRequest { UsesCookies: false } ? null : http.CookiesFor(request.RequestUri!);
        var cookies = _ownCookies is null || kept is null ? _ownCookies ?? kept : $"{_ownCookies}; {kept}";
        if (_ownCookies is not null || _redirects > 0 || !_isDirect)
        {
            request.Headers.Remove("Cookie");
        }

        if (cookies is not null)
        {
            request.Headers.TryAddWithoutValidation("Cookie", cookies);
            if (!_isDirect)
            {
                request.Options.Set(Cookies, (_ownCookies, cookies));
            }
        }
    }

    /// <summary>Returns the trace of a request that is chosen for one, and adds its header unless the test has set that.</summary>
    private TraceParent? ChooseTrace(HttpRequestMessage request, TraceShares sampler)
    {
        // After a redirect, or if a handler sends the message again, it still has the header of the last time.
        var own = TraceParent.TextOf(request);
        if (own is not null && request.Options.TryGetValue(AddedTrace, out var added) && added == own)
        {
            request.Headers.Remove(TraceParent.Header);
            own = null;
        }

        // The server's span of a request that carries a stream ends only with the stream.
        if (!Origins.AreSame(request.RequestUri!, _scenario.Target) || http.IsCarrier(request) || _meter.PickTrace(sampler) is not { } trace)
        {
            return null;
        }

        if (own is not null)
        {
            return TraceParent.Parse(own) is { IsSampled: true } ofTest ? ofTest : null;
        }

        added = trace.ToString();
        request.Headers.TryAddWithoutValidation(TraceParent.Header, added);
        request.Options.Set(AddedTrace, added);
        return trace;
    }

    private void Reset()
    {
        (_request, _response, _ct) = (null, null, default);
        (_result, _sending, _loading) = (default, null, null);
        _meter.Close();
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
}
