using System.Collections.Immutable;
using System.CommandLine;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.Results;

namespace Orca.Tool.Servers;

/// <summary>Calls a dashboard's API, and repeats a call while its replicas or its Redis are away.</summary>
internal sealed class ServerClient : IDisposable
{
    public const string TokenVariable = "ORCA_TOKEN";

    private const int LargestResponse = 512 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // A replica that is being replaced needs no mention.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(3);

    private readonly HttpClient _http;
    private readonly TimeProvider _clock;
    private bool _wasReached;

    private ServerClient(Uri address, string? token, TimeProvider clock)
    {
        // A redirect or a proxy could take the token, or a secret in the request, to another machine.
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !address.IsLoopback,
            AutomaticDecompression = DecompressionMethods.All,
            ConnectTimeout = TimeSpan.FromSeconds(10),
        };
        _http = new(handler) { BaseAddress = address, MaxResponseContentBufferSize = LargestResponse };
        _http.DefaultRequestHeaders.Authorization = string.IsNullOrEmpty(token) ? null : new("Bearer", token);
        _clock = clock;
    }

    public Uri Address => _http.BaseAddress!;

    public static Outcome<ServerClient> Create(ParseResult parsed, TimeProvider clock) =>
        Create(parsed.Get(RunOptions.Server)!, Environment.GetEnvironmentVariable(TokenVariable), parsed.Has(RunOptions.AllowHttp), clock);

    public static Outcome<ServerClient> Create(string server, string? token, bool allowsHttp, TimeProvider clock)
    {
        var address = new Uri(new Uri(server).GetLeftPart(UriPartial.Path).TrimEnd('/') + "/");
        if (address is { Scheme: "http", IsLoopback: false } && !allowsHttp)
        {
            return new Problem($"Over plain HTTP, others can read the token on its way to {address.Host}.")
            {
                Advice = "Use https://, or add --allow-http if you trust the network.",
            };
        }

        token = token?.Trim();
        return token.AsSpan().ContainsAnyExceptInRange(' ', '~')
            ? new Problem($"{TokenVariable} has a character that an HTTP header can't carry.") { Advice = "Set it to the token alone." }
            : new ServerClient(address, token, clock);
    }

    /// <summary>Posts a body, or else gets the path. Returns the first response that is final, or the last one within a time.</summary>
    public async Task<ServerResponse> CallAsync(
        string path, JsonObject? body, Func<ServerResponse, bool> isRepeated, TimeSpan timeout, CancellationToken ct)
    {
        var (began, hasWarned) = (_clock.GetTimestamp(), false);
        while (true)
        {
            // A command that is on its way takes effect, so the caller needs its response.
            var response = await SendAsync(path, body, body is null ? ct : CancellationToken.None).ConfigureAwait(false);
            if (!isRepeated(response) || _clock.GetElapsedTime(began) >= timeout)
            {
                return response;
            }

            if (!hasWarned && _clock.GetElapsedTime(began) >= QuietFor)
            {
                hasWarned = true;
                var warning = $"Warning: {response.Problems[0].What} Orca tries again for up to {timeout.TotalSeconds:0} s.";
                await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
            }

            await Task.Delay(Pause, _clock, ct).ConfigureAwait(false);
        }
    }

    /// <summary>Posts an empty command once, and waits a limited time for its response, which it ignores.</summary>
    public async Task NotifyAsync(string path, TimeSpan timeout, CancellationToken ct)
    {
        using var limit = new CancellationTokenSource(timeout, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        await ((Task)SendAsync(path, [], either.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose() => _http.Dispose();

    private static JsonElement Parse(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body, new() { MaxDepth = 1000 });
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private async Task<ServerResponse> SendAsync(string path, JsonObject? body, CancellationToken ct)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path);
        request.Content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        try
        {
            using var response = await _http.SendAsync(request, ct).ConfigureAwait(false);
            _wasReached = true;
            var (status, json) = ((int)response.StatusCode, Parse(await response.Content.ReadAsByteArrayAsync(ct).ConfigureAwait(false)));
            return response.IsSuccessStatusCode && json.ValueKind is JsonValueKind.Object or JsonValueKind.Array
                ? new(status, json, [], IsTransient: false)
                : new(status, json, Explain(status, json), status is 408 or 429 or >= 500 || response.Headers.RetryAfter is not null);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            var isMistake = !_wasReached && e is HttpRequestException
            {
                HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError,
            };
            var cause = e is OperationCanceledException ? "it didn't respond in time" : e.GetBaseException().Message.TrimEnd('.');
            return new(0, default, [new($"Can't reach {Address}: {cause}.") { Advice = "Check --server." }], !isMistake);
        }
    }

    private ImmutableArray<Problem> Explain(int status, JsonElement json)
    {
        var texts = json.Member("problems") is { ValueKind: JsonValueKind.Array } problems
            ? problems.EnumerateArray().Select(problem => $"{problem.Member("text")}").ToList()
            : [];
        if (texts.Exists(text => text.Contains("isn't valid at $.", StringComparison.Ordinal)))
        {
            return [new($"{Address} doesn't understand the request.") { Advice = $"Update the server to Orca {OrcaVersion.Number}." }];
        }

        if (texts.Count > 0 && status != 401)
        {
            return [.. texts.Select(text => new Problem(PlainText.OneLine(text)))];
        }

        var advice = status switch
        {
            401 or 403 => $"Set {TokenVariable} to a token that the server accepts, and that lasts until the command ends.",
            >= 300 and < 400 => $"Orca follows no redirect. Check {TokenVariable}, and give --server the dashboard's final address.",
            >= 500 => "Check the server's log.",
            _ => $"Give --server the address of the dashboard's home page, or update the server to Orca {OrcaVersion.Number}.",
        };
        return [new($"{Address} responded with status {status}{(status < 300 ? ", but not with JSON" : "")}.") { Advice = advice }];
    }
}

/// <summary>What a server has responded.</summary>
/// <param name="Status">The status code, or 0 without a response.</param>
/// <param name="Json">The body, if it's JSON.</param>
/// <param name="Problems">Why the call failed; empty if it didn't.</param>
/// <param name="IsTransient">Whether the same call may succeed later.</param>
internal sealed record ServerResponse(int Status, JsonElement Json, ImmutableArray<Problem> Problems, bool IsTransient);
