using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Orca.Execution.Tuning;

/// <summary>A local server for <see cref="JitWarmup"/>. It sends the same response to every request.</summary>
internal sealed class JitWarmupServer : IAsyncDisposable
{
    private static readonly byte[] Answer = "HTTP/1.1 200 OK\r\nServer: orca\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nConnection: keep-alive\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\nok"u8.ToArray();

    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _accepting;
    private readonly SslStreamCertificateContext? _certificate;

    public JitWarmupServer(bool usesTls)
    {
        _certificate = usesTls ? SslStreamCertificateContext.Create(CreateCertificate(), null, offline: true) : null;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public Uri Address => new($"{(_certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}/");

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

    // The client sends one short request at a time, so each read returns a whole request.
    private async Task ServeAsync(Socket socket)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        await using Stream stream = _certificate is null ? plain : new SslStream(plain);
        var buffer = new byte[4096];
        try
        {
            if (stream is SslStream tls)
            {
                socket.NoDelay = true;
                await tls.AuthenticateAsServerAsync(new() { ServerCertificateContext = _certificate }, _stop.Token);
            }

            while (await stream.ReadAsync(buffer, _stop.Token) > 0)
            {
                await stream.WriteAsync(Answer, _stop.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or AuthenticationException)
        {
        }
    }
}
