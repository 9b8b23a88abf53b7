using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Orca.TestKit;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

/// <summary>Versions, certificates, uploads, and streams of URLs and .http files. All runs have a heap of 192 MiB.</summary>
public sealed class HttpTransferTests : IDisposable
{
    private const string Curl = "curl http://localhost/ ";
    private const string Post = "POST http://localhost/\n";

    private static readonly (string, string) SmallHeap = ("DOTNET_GCHeapHardLimit", "0xC000000");

    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _seen = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(HttpProtocols.Http1, "", false)]
    [InlineData(HttpProtocols.Http1, "--cacert server.pem --cert ann.pem --key ann.key", false)]
    [InlineData(HttpProtocols.Http1AndHttp2, "--cacert server.pem -E ann.p12:S3cret --cert-type P12", false)]
    [InlineData(HttpProtocols.Http1AndHttp2, "--cacert server.pem -E ann.p12 --pass S3cret --cert-type P12", true)]
    public async Task Run_VersionsAndCertificates_ArriveAsFromCurl(HttpProtocols protocols, string tls, bool asProgram)
    {
        using X509Certificate2 own = CreateCertificate("server"), client = CreateCertificate("ann");
        await using var server = await HttpRun.KestrelAsync(NoteAsync, listen =>
        {
            listen.Protocols = protocols;
            if (tls.Length > 0)
            {
                listen.UseHttps(own, https =>
                {
                    https.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
                    https.AllowAnyClientCertificate();
                });
            }
        });
        string[] options = ["--http2 -I", "--http2 -d a=1", "--http2 --http1.1", tls.Length > 0 ? "--http1.1 --http2" : "-0"];
        string[] commands = [.. options.Select(option => $"curl {option} {tls} {server.Address()}")];
        _folder.Write("a.http", string.Join("\n###\n", commands));
        var curl = await OrcaProcess.RunCommandAsync(["bash", "-ec", string.Join('\n', commands)], _folder.Path);
        Assert.True(curl.ExitCode == 0, curl.ToString());
        string[] expected = [.. _seen];
        _seen.Clear();

        var ended = await RunAsync("a.http", "-n 1 --set http.version=2", asProgram);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(expected, _seen);
        var written = Directory.GetFiles(_folder.At("orca-reports"), "*", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(_folder.Path, "*.cs"));
        Assert.All(written, file => Assert.DoesNotContain("S3cret", File.ReadAllText(file)));

        Task NoteAsync(HttpContext context)
        {
            _seen.Enqueue($"{context.Request.Method} {context.Request.Protocol} {context.Connection.ClientCertificate?.Subject}");

            // If the answer ends before the body arrives, Kestrel resets the stream, which curl 7 takes for an error.
            return context.Request.Body.CopyToAsync(Stream.Null);
        }
    }

    [Theory]
    [InlineData("URL --body @scan.pdf", "", false)]
    [InlineData("a.http", "PUT URLmoved HTTP/2\n\n< ./scan.pdf", false)]
    [InlineData("a.http", "curl -F id={{$guid}} -F scan=@scan.pdf URL", false)]
    [InlineData("a.http", "curl -F id={{$guid}} -F scan=@scan.pdf URL", true)]
    public async Task Run_UploadsThatTogetherExceedTheHeap_ArriveWhole(string source, string text, bool asProgram)
    {
        var scan = new byte[25_000_001];
        new Random(1).NextBytes(scan);
        await File.WriteAllBytesAsync(_folder.At("scan.pdf"), scan, TestContext.Current.CancellationToken);
        var protocols = text.Contains("HTTP/2") ? HttpProtocols.Http2 : HttpProtocols.Http1;
        await using var server = await HttpRun.KestrelAsync(HashAsync, listen => listen.Protocols = protocols);
        _folder.Write("a.http", text.Replace("URL", $"{server.Address()}"));

        var ended = await RunAsync(source.Replace("URL", $"{server.Address()}"), "-n 8 --users 8 --set http.timeout=2m", asProgram);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(Enumerable.Repeat(Convert.ToHexString(SHA256.HashData(scan)), 8), _seen);

        async Task HashAsync(HttpContext context)
        {
            var (request, ct) = (context.Request, context.RequestAborted);
            var body = request.HasFormContentType ? (await request.ReadFormAsync(ct)).Files[0].OpenReadStream() : request.Body;
            var hash = Convert.ToHexString(await SHA256.HashDataAsync(body, ct));
            if (request.Path == "/moved")
            {
                context.Response.Redirect("/", permanent: false, preserveMethod: true);
                return;
            }

            _seen.Enqueue(hash);
        }
    }

    [Theory]
    [InlineData(int.MaxValue, false, "--users 3 --for 3s --threshold first.p95<1m", ExitCode.Passed, "end of run × 3")]
    [InlineData(0, false, "--users 3 --for 3s", ExitCode.Failed, "end of run × 3")]
    [InlineData(4, true, "--users 3 -n 6 --threshold active.min>150ms", ExitCode.Passed, "server × 6")]
    public async Task Run_Events_AreReadUntilTheServerOrThePlanEnds(int events, bool ends, string options, int exitCode, string expected)
    {
        await using var server = await HttpRun.KestrelAsync(async context =>
        {
            var (response, ct) = (context.Response, context.RequestAborted);
            response.ContentType = "text/event-stream";
            await response.Body.FlushAsync(ct);
            for (var i = 0; i < events; i++)
            {
                await response.WriteAsync("data: x\n\n", ct);
                await Task.Delay(50, ct);
            }

            await Task.Delay(ends ? 0 : Timeout.Infinite, ct);
        });

        var ended = await RunAsync($"{server.Address()}", options, asProgram: false);

        Assert.True(ended.ExitCode == exitCode, ended.ToString());
        Assert.Contains(expected, Regex.Replace(ended.Output, @"\s+", " "));
    }

    [Theory]
    [InlineData(Curl + "-d ", "a,", "", 0)]
    [InlineData(Curl + "-d $'", @"\1", "'", 2)]
    [InlineData("curl.exe http://localhost/ -d ", "a", "", 0)]
    [InlineData(Curl, "-ba= ", "", 2)]
    [InlineData(Post, "###\n", "", 0)]
    [InlineData(Post + "\n", "a\n", "", 0)]
    [InlineData(Post, "a:b\n", "", 2)]
    [InlineData(Post + "> {%", ";", "%}", 2)]
    [InlineData(Post, "> a.js\n", "", 2)]
    [InlineData("GRAPHQL http://localhost/\n\n", "\"", "", 2)]
    public async Task Validate_AnyShapeOfOneMebibyte_FitsIntoTheHeap(string start, string piece, string end, int exitCode)
    {
        _folder.Write("a.js", string.Concat(Enumerable.Repeat("client.assert(1);", 1_000)));
        _folder.Write("a.http", start + string.Concat(Enumerable.Repeat(piece, 1_040_000 / piece.Length)) + end);

        var ended = await OrcaProcess.RunAsync(_folder.Path, SmallHeap, "validate", "a.http");

        Assert.True(ended.ExitCode == exitCode, ended.ToString());
    }

    private async Task<OrcaProcess> RunAsync(string source, string options, bool asProgram)
    {
        var plan = $"{options} {RunOptionsTests.AnySpeed}".Split(' ');
        if (!asProgram)
        {
            return await OrcaProcess.RunAsync(_folder.Path, SmallHeap, ["run", .. source.Split(' '), .. plan]);
        }

        await OrcaProcess.RunAsync(_folder.Path, "new", "--from", source);
        var program = CompiledProgram.Create(_folder, await File.ReadAllTextAsync(_folder.At("load.cs")));
        return await OrcaProcess.RunProgramAsync(program, _folder.Path, plan, SmallHeap, ("Orca__Secrets__certificatePassword", "S3cret"));
    }

    private X509Certificate2 CreateCertificate(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var bundle = certificate.Export(X509ContentType.Pkcs12, "S3cret");
        _folder.Write($"{name}.pem", certificate.ExportCertificatePem());
        _folder.Write($"{name}.key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllBytes(_folder.At($"{name}.p12"), bundle);
        return X509CertificateLoader.LoadPkcs12(bundle, "S3cret");
    }
}
