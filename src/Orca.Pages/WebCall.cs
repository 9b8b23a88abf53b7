using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Orca.Pages.Failures;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca;

/// <summary>A request that a page's script would send. It is immutable, so one with common headers can begin many calls.</summary>
/// <remarks>A call is a step, and goes through <see cref="VirtualUser.Http"/>. Its response is a page that loads no assets.</remarks>
public sealed class WebCall
{
    private readonly VirtualUser _user;
    private readonly Settings _call;

    internal WebCall(VirtualUser user)
        : this(user, new Settings([], Body: null, [], Pause: 0))
    {
    }

    internal WebCall(VirtualUser user, Referrer from)
        : this(user, new Settings([], Body: null, [], Pause: 0) { From = from })
    {
    }

    private WebCall(VirtualUser user, Settings call) => (_user, _call) = (user, call);

    /// <summary>Returns the call with another calling page, which decides its <c>Origin</c> and <c>Referer</c>.</summary>
    /// <param name="address">The address of the calling page, which may be relative to the target.</param>
    public WebCall From(string address) => new(_user, _call with { From = new(WebPage.Resolve(_user, address)) });

    /// <summary>Returns the call with think time before it, which isn't a part of its step.</summary>
    /// <inheritdoc cref="WebPage.Think(double)" path="/param"/>
    public WebCall Think(double seconds) => new(_user, _call with { Pause = seconds, LongestPause = null });

    /// <summary>Returns the call with a random think time before it, so that users don't march in step.</summary>
    /// <param name="seconds">The shortest time.</param>
    /// <param name="upTo">The longest time, in seconds.</param>
    public WebCall Think(double seconds, double upTo) => new(_user, _call with { Pause = seconds, LongestPause = upTo });

    /// <summary>Returns a call that is sent until its JSON has a value. That is one step, whose time includes the waits.</summary>
    /// <param name="path">The value's place, as for <see cref="WebPage.Json"/>.</param>
    /// <param name="value">The value as text, such as <c>done</c>. Default: any but null.</param>
    /// <param name="everySeconds">The wait between two calls.</param>
    /// <param name="timeoutSeconds">The time after which the step fails.</param>
    /// <remarks>The step has a name such as <c>Poll /jobs/{id}</c>. See <see cref="VirtualUser.PollAsync"/>.</remarks>
    public WebCall Poll(string path, string? value = null, double everySeconds = 1, double timeoutSeconds = 100) =>
        new(_user, _call with { Until = (path, value, everySeconds), PollTimeout = TimeSpan.FromSeconds(timeoutSeconds) });

    /// <summary>Returns a call that is sent again, at most 100 times, until its JSON has a value. Each call is a step.</summary>
    /// <remarks>To measure the whole wait, use <see cref="Poll"/>.</remarks>
    /// <param name="path">The value's place, as for <see cref="WebPage.Json"/>.</param>
    /// <param name="value">The value as text, such as <c>done</c>. Default: any but null.</param>
    /// <param name="everySeconds">The think time between two calls.</param>
    public WebCall Until(string path, string? value = null, double everySeconds = 1) =>
        new(_user, _call with { Until = (path, value, everySeconds), PollTimeout = null });

    /// <summary>Returns the call with a header, which replaces one of the same name.</summary>
    /// <param name="name">The name. It can be <c>Content-Type</c>.</param>
    /// <param name="value">The value. A header with an empty one isn't sent.</param>
    public WebCall Header(string name, string value) => new(_user, _call with { Headers = _call.Headers.Add((name, value)) });

    /// <summary>Returns the call with a body of JSON. Names stay as they are written.</summary>
    /// <param name="value">The value, such as <c>new { title }</c>.</param>
    public WebCall Json(object? value) => Body(JsonSerializer.SerializeToUtf8Bytes(value), "application/json");

    /// <summary>Returns the call with a URL-encoded form as its body, in the charset of an earlier <c>Content-Type</c>.</summary>
    /// <param name="fields">The fields, in their order.</param>
    public WebCall Form(params (string Name, string Value)[] fields)
    {
        var type = _call.Headers.FindLast(header => header.Name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase)).Value;
        return With(FormBody.Of(EntriesOf(fields), enctype: null, EncodingOf(type)), []);
    }

    /// <summary>Returns the call with further fields in a multipart form.</summary>
    /// <param name="fields">The fields, in their order.</param>
    public WebCall Multipart(params (string Name, string Value)[] fields) => WithParts([.. _call.Parts, .. EntriesOf(fields)]);

    /// <summary>Returns the call with a further file in a multipart form.</summary>
    /// <param name="field">The field's name.</param>
    /// <param name="fileName">The file's name, such as <c>photo.png</c>, or null for a part that only has a type.</param>
    /// <param name="content">The file's bytes.</param>
    /// <param name="contentType">The file's media type, such as <c>image/png</c>.</param>
    public WebCall File(string field, string? fileName, ReadOnlyMemory<byte> content, string contentType = Upload.AnyType) =>
        WithParts(
            [.. _call.Parts, new(field, fileName ?? "", fileName is null ? "text" : "file", new(fileName ?? "", content, contentType))]);

    /// <summary>Returns the call with any other body.</summary>
    /// <param name="content">The body. Text is sent in the type's charset, or as UTF-8.</param>
    /// <param name="contentType">Its media type, or an empty text for none.</param>
    public WebCall Body(string content, string contentType) => Body(Charset.Encode(content, EncodingOf(contentType)), contentType);

    /// <inheritdoc cref="Body(string, string)"/>
    public WebCall Body(ReadOnlyMemory<byte> content, string contentType) => With(new(contentType, content), []);

    /// <summary>Sends the call as a GET.</summary>
    /// <inheritdoc cref="SendAsync"/>
    public Task<WebPage> GetAsync(string address, CancellationToken ct) => SendAsync("GET", address, ct);

    /// <summary>Sends the call. Unless it names a calling page, it comes from the target.</summary>
    /// <param name="method">The method, such as <c>POST</c>.</param>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="HttpRequestException">The response has an error status that the test doesn't expect.</exception>
    /// <exception cref="PageException">The call was redirected to a log-in page.</exception>
    public Task<WebPage> SendAsync(string method, string address, CancellationToken ct) => _call switch
    {
        { Until: null } => RunAsync(method, address, isCall: true, ct),
        { PollTimeout: { } timeout } => PollAsync(method, address, timeout, ct),
        _ => RepeatAsync(method, address, ct),
    };

    /// <summary>Sends it as a navigation in a new tab, with assets, for a form that a script has built.</summary>
    /// <inheritdoc cref="SendAsync" path="/param"/>
    public Task<WebPage> OpenAsync(string method, string address, CancellationToken ct) => RunAsync(method, address, isCall: false, ct);

    private async Task<WebPage> PollAsync(string method, string address, TimeSpan timeout, CancellationToken ct)
    {
        var (path, value, seconds) = _call.Until!.Value;
        WebPage? reply = null;
        await _user.ThinkAsync(TimeSpan.FromSeconds(_call.Pause), TimeSpan.FromSeconds(_call.LongestPause ?? _call.Pause));
        await _user.PollAsync($"Poll {NameOf(address)}", IsDoneAsync, TimeSpan.FromSeconds(seconds), timeout);
        return reply!;

        async ValueTask<bool> IsDoneAsync(CancellationToken limit)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit);
            reply = await Think(0).RunAsync(method, address, isCall: true, either.Token);
            return reply.HasJson(path, value);
        }
    }

    private string NameOf(string address) => _user.PageMeter.NameOf(WebPage.Resolve(_user, address));

    private async Task<WebPage> RepeatAsync(string method, string address, CancellationToken ct)
    {
        var (path, value, seconds) = _call.Until!.Value;
        var reply = await RunAsync(method, address, isCall: true, ct);
        for (var calls = 1; calls < Limits.Polls && !reply.HasJson(path, value); calls++)
        {
            _user.PageMeter.RepeatedCall($"{HttpMethod.Parse(method)} {NameOf(address)}");
            reply = await Think(seconds).RunAsync(method, address, isCall: true, ct);
        }

        return reply.EnsureJson(path, value);
    }

    private async Task<WebPage> RunAsync(string method, string address, bool isCall, CancellationToken ct)
    {
        var reply = new WebPage(_user).Think(_call.Pause, _call.LongestPause ?? _call.Pause);
        var to = WebPage.Resolve(_user, address);
        var from = _call.From ?? new Referrer(_user.Http.BaseAddress ?? to);
        var call = new Navigation(to, from) { Body = _call.Body, Script = new(HttpMethod.Parse(method), _call.Headers), IsCall = isCall };
        await reply.NavigateAsync($"{call.Script.Method} {_user.PageMeter.NameOf(to)}", "call", call, until: null, ct);
        return reply;
    }

    private static Encoding EncodingOf(string? contentType) => Charset.OfContentType(contentType) ?? Encoding.UTF8;

    private static List<Entry> EntriesOf((string Name, string Value)[] fields) =>
        [.. fields.Select(field => new Entry(field.Name, field.Value, "text"))];

    private WebCall WithParts(List<Entry> parts) => With(FormBody.Of(parts, "multipart/form-data", Encoding.UTF8), parts);

    private WebCall With(FormBody body, List<Entry> parts) => new(_user, _call with { Body = body, Parts = parts });

    private sealed record Settings(ImmutableList<(string Name, string Value)> Headers, FormBody? Body, List<Entry> Parts, double Pause)
    {
        public Referrer? From { get; init; }

        public double? LongestPause { get; init; }

        public (string Path, string? Value, double Seconds)? Until { get; init; }

        public TimeSpan? PollTimeout { get; init; }
    }
}
