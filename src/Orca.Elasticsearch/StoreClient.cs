using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Elastic.Clients.Elasticsearch;
using Elastic.Transport;
using HttpMethod = Elastic.Transport.HttpMethod;

namespace Orca.Elasticsearch;

/// <summary>Sends requests to Elasticsearch, OpenSearch, or Kibana through Elastic's transport.</summary>
/// <remarks>It sends plain JSON. Elastic's typed requests have a media type with a version, which older servers and OpenSearch reject.</remarks>
internal sealed class StoreClient : IDisposable
{
    private const string Json = "application/json";

    private static readonly TimeSpan TimeoutAtEnd = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _clock;
    private readonly ElasticsearchClientSettings _settings;
    private readonly ITransport _transport;
    private readonly CancellationTokenSource _ending = new();

    public StoreClient(string addresses, ElasticsearchOptions options, TimeProvider clock)
    {
        (_clock, Options) = (clock, options);
        var nodes = ElasticsearchOptions.Split(addresses).Select(address => new Uri(address.TrimEnd('/') + "/")).ToList();
        Address = string.Join(", ", nodes.Select(node => node.AbsoluteUri.TrimEnd('/')));
        _settings = new ElasticsearchClientSettings(new StickyNodePool(nodes)).DisablePing().MaximumRetries(0);
        if (!string.IsNullOrEmpty(options.ApiKey))
        {
            _settings.Authentication(new ApiKey(options.ApiKey.Contains(':', StringComparison.Ordinal) ? Convert.ToBase64String(Encoding.UTF8.GetBytes(options.ApiKey)) : options.ApiKey));
        }
        else if (!string.IsNullOrEmpty(options.UserName))
        {
            _settings.Authentication(new BasicAuthentication(options.UserName, options.Password!));
        }
        else if (!string.IsNullOrEmpty(options.BearerToken))
        {
            _settings.Authentication(new BearerToken(options.BearerToken));
        }

        if (!string.IsNullOrWhiteSpace(options.Fingerprint))
        {
            _settings.CertificateFingerprint(options.Fingerprint);
        }
        else if (!string.IsNullOrWhiteSpace(options.CaFile))
        {
            var trusted = options.ReadAuthorities().Select(authority => CertificateValidations.AuthorityIsRoot(authority)).ToList();
            _settings.ServerCertificateValidationCallback((sender, certificate, chain, errors) =>
                (errors & System.Net.Security.SslPolicyErrors.RemoteCertificateNameMismatch) == 0 && trusted.Any(isTrusted => isTrusted(sender, certificate, chain, errors)));
        }

        _transport = new ElasticsearchClient(_settings).Transport;
    }

    /// <summary>Gets the addresses of all nodes, for messages.</summary>
    public string Address { get; }

    public ElasticsearchOptions Options { get; }

    public ITransportConfiguration Settings => _settings;

    public Task<StoreResponse> GetAsync(string path, CancellationToken ct) => SendAsync(HttpMethod.GET, path, null, Json, ct);

    public Task<StoreResponse> PutAsync(string path, JsonNode? body, CancellationToken ct) =>
        SendAsync(HttpMethod.PUT, path, body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString()), Json, ct);

    public Task<StoreResponse> PostAsync(string path, ReadOnlyMemory<byte>? body, CancellationToken ct, string contentType = Json) => SendAsync(HttpMethod.POST, path, body, contentType, ct);

    /// <summary>Gives the server only 5 s from now on for each response, also for the one that is expected now.</summary>
    public void HurryUp() => _ending.Cancel();

    public void Dispose()
    {
        ((IDisposable)_settings).Dispose();
        _ending.Dispose();
    }

    private async Task<StoreResponse> SendAsync(HttpMethod method, string path, ReadOnlyMemory<byte>? body, string contentType, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(Options.RequestTimeout, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        await using var ending = _ending.Token.Register(() => timeout.CancelAfter(TimeoutAtEnd));
        Exception? cause;
        try
        {
            // Kibana and OpenSearch Dashboards each require their header, and the others ignore them. Their uploads aren't compressed.
            var request = new RequestConfiguration { Accept = Json, ContentType = contentType, EnableHttpCompression = Options.Gzip && contentType.StartsWith("application/", StringComparison.Ordinal), Headers = new() { { "kbn-xsrf", "true" }, { "osd-xsrf", "true" } } };
            var response = await _transport.RequestAsync<BytesResponse>(new EndpointPath(method, path), body is { } bytes ? PostData.ReadOnlyMemory(bytes) : null, null, request, either.Token);
            cause = response.ApiCallDetails.OriginalException;
            if (response.ApiCallDetails.HttpStatusCode is { } status and > 0 && cause is not (IOException or HttpRequestException))
            {
                return new(status, Parse(response.Body));
            }
        }
        catch (Exception error) when (error is TransportException or OperationCanceledException)
        {
            cause = error;
        }

        ct.ThrowIfCancellationRequested();
        if (timeout.IsCancellationRequested)
        {
            return StoreResponse.TimedOut;
        }

        var wasSent = true;
        while (true)
        {
            wasSent &= cause is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError };
            if (cause?.InnerException is not { } inner)
            {
                break;
            }

            cause = inner;
        }

        var reason = cause?.Message.TrimEnd('.') ?? "no response";
        return StoreResponse.None(reason.Contains("frame size", StringComparison.Ordinal) ? "the server doesn't use TLS, so its address begins with http://" : reason, wasSent);
    }

    private static JsonNode? Parse(byte[]? body)
    {
        try
        {
            return body is { Length: > 0 } ? JsonNode.Parse(body) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A response, or why there was none.</summary>
/// <param name="Status">The status code, or 0 if there was no response.</param>
/// <param name="Body">The body, or null if it isn't JSON.</param>
internal sealed record StoreResponse(int Status, JsonNode? Body)
{
    private static readonly string[] ReasonFields = ["reason", "message"];

    private readonly string? _reason;

    public static StoreResponse TimedOut { get; } = None("no response in time");

    /// <summary>Gets whether the server may have carried out the request, although it didn't say so.</summary>
    public bool MayHaveSucceeded { get; private init; } = Status >= 500;

    public bool IsSuccess => Status is >= 200 and < 300;

    /// <summary>Gets whether the same request can succeed later.</summary>
    public bool IsTemporary => IsTemporaryStatus(Status);

    /// <summary>Gets why the request failed, in a part of a sentence.</summary>
    public string Reason
    {
        get => _reason ?? (Status == 401 ? "it rejects the credentials" : $"status {Status}{(FindReason(Body) is { } reason ? $", {reason}" : "")}");
        init => _reason = value;
    }

    public static StoreResponse None(string reason, bool wasSent = true) => new(0, null) { Reason = reason, MayHaveSucceeded = wasSent };

    /// <summary>No response, too many requests, or a server that is broken or overloaded.</summary>
    public static bool IsTemporaryStatus(int status) => status is 0 or 408 or 429 or >= 500;

    /// <summary>Finds the innermost reason in an error of Elasticsearch, OpenSearch, or Kibana.</summary>
    public static string? FindReason(JsonNode? error)
    {
        string? reason = null;
        for (var part = error; part is not null; part = part is JsonObject fields ? fields["error"] ?? fields["caused_by"] : null)
        {
            reason = (part is JsonObject all ? ReasonFields.Select(name => all[name]).FirstOrDefault(value => value is JsonValue) : part)?.ToString() ?? reason;
        }

        return reason is null ? null : string.Join(' ', reason.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries)).TrimEnd('.');
    }
}
