using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Orca.Execution.Warmup;

/// <summary>A local server for <see cref="JitWarmup"/>. It has a list in JSON, and one short response for all else.</summary>
internal sealed class JitWarmupServer : IAsyncDisposable
{
    public const string ListPath = "/list";

    private static readonly byte[] ListRequest = Encoding.ASCII.GetBytes($"GET {ListPath} ");
    private static readonly string Items = $"[{string.Join(',', Enumerable.Repeat("""{"id":1,"name":"tea","price":2.5}""", 8))}]";
    private static readonly byte[] List = Encoding.ASCII.GetBytes(
        $"HTTP/1.1 200 OK\r\nSet-Cookie: a=b\r\nContent-Type: application/json\r\nContent-Length: {Items.Length}\r\n\r\n{Items}");

    private static readonly byte[] Answer = "HTTP/1.1 200 OK\r\nServer: orca\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nConnection: keep-alive\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\nok"u8.ToArray();

    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _accepting;
    private readonly SslStreamCertificateContext? _certificate;
    private readonly bool _usesHttp2;
    private int _answers;

    public JitWarmupServer(WarmupWork work)
    {
        _usesHttp2 = work.UsesHttp2;
        _certificate = work.UsesTls ? SslStreamCertificateContext.Create(CreateCertificate(), null, offline: true) : null;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public Uri Address => new($"{(_certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}/");

    public int Answers => Volatile.Read(ref _answers);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Stop();
        _stop.Dispose();
        _certificate?.TargetCertificate.Dispose();
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var created = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddHours(-1), now.AddHours(1));

        // Windows serves TLS only with a key that was imported.
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), password: null);
    }

    private void CountAnswer() => Interlocked.Increment(ref _answers);

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptSocketAsync(_stop.Token)));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
        }

        await Task.WhenAll(connections);
    }

    // The client sends one short request at a time, so each read returns a whole request, or one without its last chunk.
    private async Task ServeAsync(Socket socket)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        await using Stream stream = _certificate is null ? plain : new SslStream(plain);
        var buffer = new byte[4096];
        try
        {
            socket.NoDelay = true;
            if (stream is SslStream tls)
            {
                List<SslApplicationProtocol>? protocols = _usesHttp2 ? [SslApplicationProtocol.Http2] : null;
                await tls.AuthenticateAsServerAsync(
                    new() { ServerCertificateContext = _certificate, ApplicationProtocols = protocols }, _stop.Token);
            }

            if (_usesHttp2)
            {
                await Http2WarmupConnection.ServeAsync(stream, Items, CountAnswer, _stop.Token);
                return;
            }

            while (await stream.ReadAsync(buffer, _stop.Token) is > 0 and var read)
            {
                if (buffer.AsSpan(0, read).EndsWith("\r\n\r\n"u8))
                {
                    CountAnswer();
                    await stream.WriteAsync(buffer.AsSpan().StartsWith(ListRequest) ? List : Answer, _stop.Token);
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or SocketException or AuthenticationException)
        {
        }
    }
}
