using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orca.Execution.Connections;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Http;

/// <summary>The plan's HTTP settings, with a server that has a self-signed certificate and compresses its responses.</summary>
[Trait("Duration", "Slow")]
public class HttpSettingsTests
{
    private static readonly string _text = string.Concat(Enumerable.Range(0, 1000));

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("machine", false)]
    [InlineData("any", true)]
    [InlineData("ca.pem", true)]
    [InlineData("ca.cer", true)]
    public async Task Trust_SelfSignedCertificate_IsAcceptedAsPlanned(string trust, bool isAccepted)
    {
        using var certificate = CreateCertificate();
        using var data = new TempFolder();
        data.Write("ca.pem", certificate.ExportCertificatePem());
        await File.WriteAllBytesAsync(data.At("ca.cer"), certificate.RawData, Ct);
        await using var server = await StartAsync(certificate);
        using var connections = new HttpConnections(new() { Trust = trust }, data.Path, TimeProvider.System);

        var failure = await Record.ExceptionAsync(() => GetAsync(connections, server));

        Assert.Equal(isAccepted, failure is null);
    }

    [Theory]
    [InlineData(true, "gzip", 200)]
    [InlineData(true, "br", 200)]
    [InlineData(true, "gzip", 500)]
    [InlineData(false, "gzip", 200)]
    public async Task Compression_Response_IsDecompressedAndCountedBothWays(bool compression, string encoding, int status)
    {
        using var certificate = CreateCertificate();
        await using var server = await StartAsync(certificate);
        var settings = new Setting { Target = new(server.Urls.Single()), Http = new() { Trust = HttpSettings.TrustAny, Compression = compression } };
        var body = "";
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                using var response = await user.Http.GetAsync($"/{encoding}/{status}", ct);
                body = await response.Content.ReadAsStringAsync(ct);
            },
        };
        await using var engine = RealEngine.Of(test, settings, new IterationsStage(1, 1, TimeSpan.FromSeconds(60)));

        await engine.RunUntilAsync(() => engine.Measured.Finished == 1);

        var http = engine.Measured.Steps["(http)"].Http!;
        Assert.Equal(_text, body);
        Assert.Equal((1, compression ? Compress(encoding).Length : _text.Length, _text.Length), (http.Statuses[status], http.BytesReceived, http.BytesDecompressed));
    }

    private static async Task<string> GetAsync(HttpConnections connections, WebApplication server)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, server.Urls.Single());
        using var response = await connections.Take().SendAsync(request, Ct);
        return await response.Content.ReadAsStringAsync(Ct);
    }

    private static async Task<WebApplication> StartAsync(X509Certificate2 certificate)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)));
        var app = builder.Build();
        app.MapGet("/", () => "ok");
        app.MapGet("/{encoding}/{status:int}", async (HttpContext context, string encoding, int status) =>
        {
            context.Response.StatusCode = status;
            if (!context.Request.Headers.AcceptEncoding.ToString().Contains(encoding, StringComparison.Ordinal))
            {
                await context.Response.WriteAsync(_text);
                return;
            }

            context.Response.Headers.ContentEncoding = encoding;
            await context.Response.Body.WriteAsync(Compress(encoding));
        });
        await app.StartAsync(Ct);
        return app;
    }

    private static byte[] Compress(string encoding)
    {
        var compressed = new MemoryStream();
        using (Stream stream = encoding == "br" ? new BrotliStream(compressed, CompressionLevel.Fastest) : new GZipStream(compressed, CompressionLevel.Fastest))
        {
            stream.Write(Encoding.UTF8.GetBytes(_text));
        }

        return compressed.ToArray();
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var created = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

        // TLS on Windows can't use a key that exists only in memory.
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
    }
}
