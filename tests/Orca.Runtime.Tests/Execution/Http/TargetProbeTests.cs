using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Orca.Execution.Connections;
using Orca.Execution.Http;
using Orca.Measurement;
using Orca.Plans;
using Orca.TestKit.Servers;

namespace Orca.Tests.Execution.Http;

/// <summary>The check before the load, against a socket that shows every byte that arrives.</summary>
[Trait("Duration", "Slow")]
public sealed class TargetProbeTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public TargetProbeTests() => _listener.Start();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Address => $"{_listener.LocalEndpoint}";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Check_TargetListens_OpensOneConnectionAndSendsNothing(int version)
    {
        var check =
            await CheckAsync($"http://{Address}/", new() { Version = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20 });

        using var client = await _listener.AcceptTcpClientAsync(Token);
        Assert.Equal((true, null), (check.ConnectMs >= 0, check.Failure));
        Assert.Equal((0, false), (await client.GetStream().ReadAsync(new byte[1], Token), _listener.Pending()));
    }

    [Fact]
    public async Task Check_NothingListens_SaysWhy()
    {
        var check = await CheckAsync($"http://127.0.0.1:{Ports.Free()}/", new());

        Assert.Equal(("HttpRequestException.ConnectionError", null), (check.Kind, check.ConnectMs));
        Assert.NotEmpty(check.Failure!);
    }

    [Theory]
    [InlineData(HttpSettings.TrustAny, 1, null)]
    [InlineData(HttpSettings.TrustMachine, 3, "HttpRequestException.SecureConnectionError")]
    public async Task Check_SelfSignedCertificate_FollowsThePlansTrust(string trust, int attempts, string? kind)
    {
        using var key = RSA.Create(2048);
        using var made = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        using var certificate = X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);

        var checking = CheckAsync($"https://{Address}/", new() { Trust = trust });
        for (var i = 0; i < attempts; i++)
        {
            using var client = await _listener.AcceptTcpClientAsync(Token);
            await using var tls = new SslStream(client.GetStream());
            var received = 0;
            _ = await Record.ExceptionAsync(async () =>
            {
                await tls.AuthenticateAsServerAsync(certificate);
                received = await tls.ReadAsync(new byte[1], Token);
            });
            Assert.Equal(0, received);
        }

        Assert.Equal(kind, (await checking).Kind);
    }

    [Fact]
    public async Task Check_ProxyRefusesTheTunnel_SaysSo()
    {
        var checking = CheckAsync("https://shop.test/", new() { Proxy = $"http://{Address}" });
        for (var i = 0; i < 3; i++)
        {
            using var client = await _listener.AcceptTcpClientAsync(Token);
            using var reader = new StreamReader(client.GetStream());
            Assert.Equal("CONNECT shop.test:443 HTTP/1.1", await reader.ReadLineAsync(Token));
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.1 403 No\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"), Token);
            await reader.ReadToEndAsync(Token);
        }

        Assert.Equal(HttpMeasurement.NoTunnel, (await checking).Kind);
    }

    public void Dispose() => _listener.Dispose();

    private static async Task<ConnectionCheck> CheckAsync(string target, HttpSettings settings)
    {
        settings = settings with { Reactor = false, Proxy = settings.Proxy.StartsWith("http", StringComparison.Ordinal) ? settings.Proxy : "none" };
        using var connections = new HttpConnections(settings, ".", TimeProvider.System, target: new(target));
        return await TargetProbe.CheckAsync(connections, new(target), TimeProvider.System, Token);
    }
}
