using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orca.Execution.Http;

namespace Orca.Diagnostics.Otlp;

/// <summary>Answers OTLP over gRPC and over HTTP on one port.</summary>
/// <remarks>It is Kestrel without a host, so it reads no settings and has no spans.</remarks>
internal sealed class OtlpServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>The most bytes of a message, both as it is sent and decompressed.</summary>
    public const int MaxMessage = 64 << 20;

    private const int MaxConnections = 256, MaxStreams = 16, MaxReaders = 4, GrpcPrefix = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _readers = new(MaxReaders);
    private readonly KestrelServer _kestrel;
    private readonly OtlpReceiver _receiver;
    private readonly byte[]? _token;
    private readonly TimeProvider _clock;
    private ListenOptions? _listening;

    public OtlpServer(Uri address, string? token, OtlpReceiver receiver, TimeProvider clock)
    {
        (_receiver, _clock, _token) = (receiver, clock, token is null ? null : Hash(token));
        var options = new KestrelServerOptions { AddServerHeader = false, AllowAlternateSchemes = true };
        options.Limits.MaxConcurrentConnections = MaxConnections;
        options.Limits.Http2.MaxStreamsPerConnection = MaxStreams;
        options.Limits.MaxRequestBodySize = MaxMessage + GrpcPrefix;

        // A service that is overloaded sends slowly. The timeout ends a request that never completes.
        options.Limits.MinRequestBodyDataRate = null;
        options.ConfigureEndpointDefaults(listen =>
            (_listening = listen).Use(next => connection => ChooseProtocolAsync(connection, next)));
        if (IPAddress.TryParse(address.Host, out var ip))
        {
            options.Listen(ip, address.Port);
        }
        else
        {
            options.ListenLocalhost(address.Port);
        }

        var sockets = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        _kestrel = new(Options.Create(options), sockets, NullLoggerFactory.Instance);
    }

    /// <summary>Begins to listen, and returns the port.</summary>
    public async Task<int> StartAsync(CancellationToken ct)
    {
        await _kestrel.StartAsync(this, ct).ConfigureAwait(false);
        return _listening!.IPEndPoint!.Port;
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public async Task ProcessRequestAsync(HttpContext context)
    {
        var type = context.Request.ContentType?.Split(';')[0].Trim().ToUpperInvariant();
        var format = type switch
        {
            "APPLICATION/GRPC" or "APPLICATION/GRPC+PROTO" when context.Response.SupportsTrailers() => Format.Grpc,
            "APPLICATION/X-PROTOBUF" => Format.Protobuf,
            "APPLICATION/JSON" => Format.Json,
            _ => Format.Unknown,
        };
        using var timeout = new CancellationTokenSource(Timeout, _clock);
        await using var aborting = timeout.Token.Register(context.Abort).ConfigureAwait(false);
        var refusal = await TakeAsync(context.Request, format, context.RequestAborted).ConfigureAwait(false);
        if (refusal is not null)
        {
            _receiver.Note(refusal);
        }

        await AnswerAsync(context.Response, format, refusal, context.RequestAborted).ConfigureAwait(false);
    }

    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // A context holds nothing to release.
    }

    public async ValueTask DisposeAsync()
    {
        await _kestrel.StopAsync(new(canceled: true)).ConfigureAwait(false);
        _kestrel.Dispose();
        _readers.Dispose();
    }

    // Hashes have one length, so the time of a comparison tells nothing about the token.
    private static byte[] Hash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private static ExportKind? KindOf(HttpRequest request) => !HttpMethods.IsPost(request.Method) ? null : request.Path.Value switch
    {
        "/v1/traces" or "/opentelemetry.proto.collector.trace.v1.TraceService/Export" => ExportKind.Spans,
        "/v1/metrics" or "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export" => ExportKind.Metrics,
        "/v1/logs" or "/opentelemetry.proto.collector.logs.v1.LogsService/Export" => ExportKind.Logs,
        _ => null,
    };

    private static async Task<ReadOnlyMemory<byte>> ReadMessageAsync(HttpRequest request, Format format, CancellationToken ct)
    {
        string? encoding = request.Headers.ContentEncoding;
        var length = request.ContentLength;
        if (format == Format.Grpc)
        {
            var prefix = new byte[GrpcPrefix];
            await request.Body.ReadExactlyAsync(prefix, ct).ConfigureAwait(false);
            encoding = prefix[0] == 0 ? null : request.Headers["grpc-encoding"].ToString();
            length = BinaryPrimitives.ReadUInt32BigEndian(prefix.AsSpan(1));
        }

        if (length > MaxMessage)
        {
            throw new RefusalException(Refusal.TooLarge);
        }

        var isCompressed = "gzip".Equals(encoding, StringComparison.OrdinalIgnoreCase);
        if (!isCompressed && encoding is not (null or "" or "identity"))
        {
            throw new RefusalException(Refusal.WrongFormat);
        }

        using var gzip = isCompressed ? new DecodingStream(request.Body, "gzip") : null;
        var (source, message) = (gzip ?? request.Body, new ArrayBufferWriter<byte>());
        while (await source.ReadAsync(message.GetMemory(16_384), ct).ConfigureAwait(false) is > 0 and var count)
        {
            message.Advance(message.WrittenCount + count <= MaxMessage ? count : throw new RefusalException(Refusal.TooLarge));
        }

        var isWhole = gzip is not { EncodedBytes: 0 } && (length is null || length == (gzip?.EncodedBytes ?? message.WrittenCount));
        return isWhole ? message.WrittenMemory : throw new RefusalException(Refusal.Invalid);
    }

    // Success is an empty message. Over HTTP, a failure is a message whose field 2 has the text.
    private static async Task AnswerAsync(HttpResponse response, Format format, Refusal? refusal, CancellationToken ct)
    {
        if (format == Format.Grpc)
        {
            response.ContentType = "application/grpc";
            response.Headers["grpc-accept-encoding"] = "gzip";
            if (refusal is not null)
            {
                (response.Headers.GrpcStatus, response.Headers.GrpcMessage) = ($"{refusal.GrpcStatus}", refusal.Text);
                return;
            }

            await response.Body.WriteAsync(new byte[GrpcPrefix], ct).ConfigureAwait(false);
            response.AppendTrailer("grpc-status", "0");
            return;
        }

        using var body = new MemoryStream();
        if (format != Format.Protobuf)
        {
            body.Write(Encoding.UTF8.GetBytes(refusal is null ? "{}" : new JsonObject { ["message"] = refusal.Text }.ToJsonString()));
        }
        else if (refusal is not null)
        {
            using var output = new CodedOutputStream(body, leaveOpen: true);
            output.WriteTag(2, WireFormat.WireType.LengthDelimited);
            output.WriteString(refusal.Text);
        }

        (response.StatusCode, response.ContentLength) = (refusal?.HttpStatus ?? 200, body.Length);
        response.ContentType = format == Format.Protobuf ? "application/x-protobuf" : "application/json";
        await response.Body.WriteAsync(body.ToArray(), ct).ConfigureAwait(false);
    }

    private async Task<Refusal?> TakeAsync(HttpRequest request, Format format, CancellationToken ct)
    {
        var given = request.Headers[OtlpReceiver.TokenHeader].ToString();
        if (_token is not null && !CryptographicOperations.FixedTimeEquals(_token, Hash(given)))
        {
            return Refusal.WrongToken;
        }

        // Any web page can reach loopback.
        if (request.Headers.Origin.Count > 0)
        {
            return Refusal.FromBrowser;
        }

        if (KindOf(request) is not { } kind)
        {
            return Refusal.WrongPath;
        }

        if (format == Format.Unknown)
        {
            return Refusal.WrongFormat;
        }

        var arrival = _clock.GetUtcNow();
        await _readers.WaitAsync(ct).ConfigureAwait(false);
        try
        {
            // Exporters send logs to the same address, and would report each failure.
            var message = await ReadMessageAsync(request, format, ct).ConfigureAwait(false);
            if (kind != ExportKind.Logs)
            {
                _receiver.Take(ExportReader.Read(kind, message, format == Format.Json, request.Host.Port ?? 0), arrival);
            }

            return null;
        }
        catch (RefusalException e)
        {
            return e.Refusal;
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException e) when (e.StatusCode == Refusal.TooLarge.HttpStatus)
        {
            return Refusal.TooLarge;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            return Refusal.Invalid;
        }
        finally
        {
            _readers.Release();
        }
    }

    // Without TLS, Kestrel serves only one version of HTTP on a port. So the first bytes choose, as the handshake would have.
    private async Task ChooseProtocolAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using (var timeout = new CancellationTokenSource(Timeout, _clock))
        {
            var first = (await connection.Transport.Input.ReadAtLeastAsync(3, timeout.Token).ConfigureAwait(false)).Buffer;
            if (first.Length >= 3 && first.Slice(0, 3).ToArray().AsSpan().SequenceEqual("PRI"u8))
            {
                var http2 = new Http2Choice();
                connection.Features.Set<ITlsConnectionFeature>(http2);
                connection.Features.Set<ITlsApplicationProtocolFeature>(http2);
            }

            connection.Transport.Input.AdvanceTo(first.Start);
        }

        await next(connection).ConfigureAwait(false);
    }

    private enum Format
    {
        Unknown,
        Grpc,
        Protobuf,
        Json,
    }

    private sealed class Http2Choice : ITlsConnectionFeature, ITlsApplicationProtocolFeature
    {
        public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

        public X509Certificate2? ClientCertificate { get; set; }

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
            Task.FromResult(ClientCertificate);
    }
}
