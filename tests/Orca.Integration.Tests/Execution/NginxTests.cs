using System.Diagnostics;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Execution.Connections;
using Orca.Plans;
using Orca.TestKit;
using Orca.TestKit.Servers;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution;

/// <summary>Compares <c>user.Http</c> with nginx's log, and with curl.</summary>
public class NginxTests
{
    [Fact]
    public async Task WebSocket_ServerHasNoneOverHttp2_FallsBackInOneRequest()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var chat = builder.Build();
        chat.UseWebSockets().Run(async context =>
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            await socket.ReceiveAsync(new byte[1], context.RequestAborted);
            await socket.CloseAsync(socket.CloseStatus!.Value, null, context.RequestAborted);
        });
        await chat.StartAsync(TestContext.Current.CancellationToken);
        using var data = new TempFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=me", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        data.Write("me.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        await using var nginx = await NginxServer.StartAsync(
            $"ssl_certificate {data.Path}/me.pem; ssl_certificate_key {data.Path}/me.pem; location / {{ proxy_pass {chat.Address()}; "
            + "proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; }",
            "ssl http2");
        var address = new Uri($"https://127.0.0.1:{nginx.Port}/");
        var http = new HttpSettings { Version = new(2, 0), Trust = HttpSettings.TrustAny };

        var exact = await RunAsync(address, http: http, run: (user, ct) =>
            user.ConnectWebSocketAsync("/chat", options => options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact, ct));
        var usual = await PassAsync(
            address, async (user, ct) => await (await user.ConnectWebSocketAsync("/chat", ct)).DisposeAsync(), http);

        Assert.Equal(1, Assert.Single(exact.Errors).Value.Count);
        Assert.Equal((1L, 0L), (usual.Requests().Requests, usual.Requests().Failed));
        Assert.Equal(["GET /chat"], usual.Streams.Keys);
    }

    [Fact]
    public async Task Tls_NewVisitors_ResumeSessionsOnlyIfThePlanSaysSo()
    {
        using var data = new TempFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        data.Write("me.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        await using var nginx = await NginxServer.StartAsync(
            $"ssl_certificate {data.Path}/me.pem; ssl_certificate_key {data.Path}/me.pem; return 200 ok;",
            "ssl",
            "$uri $ssl_session_reused");

        // .NET keeps sessions only for a host name.
        var address = new Uri($"https://localhost:{nginx.Port}/");
        var http = new HttpSettings
        {
            Connections = ConnectionMode.PerIteration,
            Trust = HttpSettings.TrustAny,
            Resolve = [$"localhost:{nginx.Port}:127.0.0.1"],
        };

        await RunAsync(address, (user, ct) => user.Http.GetAsync("/chosen", ct), http with { TlsResumption = true }, iterations: 20);
        await RunAsync(address, (user, ct) => user.Http.GetAsync("/default", ct), http, iterations: 20, users: 4);

        var log = await nginx.StopAsync();
        Assert.Contains("/chosen r", log);
        Assert.Equal(Enumerable.Repeat("/default .", 20), log.Where(line => line.StartsWith("/default", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("GET", "1.1", ConnectionMode.PerUser)]
    [InlineData("GET", "1.1", ConnectionMode.Shared)]
    [InlineData("GET", "2.0", ConnectionMode.PerUser)]
    [InlineData("POST", "1.1", ConnectionMode.PerUser)]
    public async Task Requests_DistantServerClosesIdleConnections_AreAnsweredOnce(string method, string version, ConnectionMode mode)
    {
        await using var nginx = await NginxServer.StartAsync("keepalive_timeout 1s; return 200 ok;", version == "2.0" ? "http2" : "");
        await using var distance = new TcpProxy(nginx.Port) { Latency = TimeSpan.FromMilliseconds(20) };
        var (sent, answered) = (0, new bool[1000]);

        var measured = await RunAsync(new($"http://{distance.Endpoint}/"), http: new() { Version = new(version), Connections = mode }, iterations: 1000, users: 100, run: async (user, ct) =>
        {
            var number = Interlocked.Increment(ref sent) - 1;
            await user.Http.SendAsync(new(new(method), "/") { Content = method == "POST" ? JsonContent.Create(1) : null }, ct);
            answered[number] = true;
            await user.ThinkAsync(TimeSpan.FromSeconds(0.9), TimeSpan.FromSeconds(1.1));
        });

        // A POST can fail until the server has shown its timeout, in the first rounds. Otherwise, a fifth would cross the close.
        var http = measured.Requests();
        var crossed = method == "POST" && http.Errors.TryGetValue("KeepAlive", out var error) ? error.Count : 0;
        TestContext.Current.TestOutputHelper!.WriteLine($"{http.Resent} resent, {http.Failed} failed: {http.Errors.Text()}");
        Assert.DoesNotContain(false, answered[400..]);
        Assert.Equal((1000L, crossed, 1000 - crossed), (http.Requests, http.Failed, (await nginx.StopAsync()).Length));
    }

    [Theory]
    [InlineData("text", "1.1", false)]
    [InlineData("none", "2.0", false)]
    [InlineData("text", "2.0", false)]
    [InlineData("text", "2.0", true)]
    [InlineData("json", "2.0", false)]
    [InlineData("json", "2.0", true)]
    [InlineData("file", "2.0", false)]
    [InlineData("file", "2.0", true)]
    public async Task Requests_ServerEndsConnectionsAfterSomeRequests_AreAnsweredOnce(string body, string version, bool answersEarly)
    {
        // As a proxy, nginx reads a request's body before it answers.
        await using var application = await NginxServer.StartAsync("return 200 ok;");
        var answer = answersEarly ? "return 200 ok;" : $"proxy_pass http://127.0.0.1:{application.Port};";
        await using var nginx = await NginxServer.StartAsync(
            $"keepalive_requests 10; client_body_buffer_size 128k; location / {{ {answer} }}", version == "2.0" ? "http2" : "");
        var (method, sent) = (body == "none" ? HttpMethod.Get : HttpMethod.Post, 0);

        var measured = await RunAsync(new($"http://127.0.0.1:{nginx.Port}/"), http: new() { Version = new(version) }, iterations: 1000, users: 100, run: (user, ct) =>
            user.Http.SendAsync(new(method, $"/{Interlocked.Increment(ref sent):0000}") { Content = Content() }, ct));

        Assert.Empty(measured.Requests().Errors);
        Assert.Equal(1000, measured.Requests().Requests);
        Assert.Equal(Enumerable.Range(1, 1000).Select(i => $"{method} /{i:0000} 200"), (await nginx.StopAsync()).Order());

        HttpContent? Content() => body switch
        {
            "text" => new StringContent("x"),
            "json" => JsonContent.Create(1),
            "file" => new MultipartFormDataContent { new StreamContent(new MemoryStream(new byte[70_000])) },
            _ => null,
        };
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Requests_ServerDropsThem_AreSentOnce(string version)
    {
        await using var nginx = await NginxServer.StartAsync("return 444;", version == "2.0" ? "http2" : "");

        var measured = await RunAsync(new($"http://127.0.0.1:{nginx.Port}/"), (user, ct) => user.Http.GetAsync("/", ct), new() { Version = new(version) }, iterations: 100, users: 5);

        Assert.Equal((100, 0, 100), (measured.Requests().Failed, measured.Requests().Resent, (await nginx.StopAsync()).Length));
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("POST")]
    public async Task Requests_ServerTakesThemWithGoAwayAndDropsThem_AreSentOnce(string method)
    {
        await using var nginx = await NginxServer.StartAsync("keepalive_requests 1; return 444;", "http2");

        var measured = await RunAsync(
            new($"http://127.0.0.1:{nginx.Port}/"), (user, ct) => user.Http.SendAsync(new(new(method), "/"), ct), new() { Version = new(2, 0) }, iterations: 50, users: 10);

        Assert.Equal((50, 50), (measured.Requests().Failed, (await nginx.StopAsync()).Length));
    }

    [Fact]
    public async Task Post_ServerResetsBusyConnections_IsNeverProcessedTwice()
    {
        // The reset discards what nginx's socket hasn't sent yet, so some responses in its log reach no client.
        await using var application = await NginxServer.StartAsync("return 200 ok;");
        await using var nginx = await NginxServer.StartAsync($"keepalive_requests 10; lingering_close off; location / {{ proxy_pass http://127.0.0.1:{application.Port}; }}", "http2");
        var sent = 0;

        var measured = await RunAsync(new($"http://127.0.0.1:{nginx.Port}/"), http: new() { Version = new(2, 0) }, iterations: 1000, users: 100, run: (user, ct) =>
            user.Http.PostAsync($"/{Interlocked.Increment(ref sent)}", new StringContent("x"), ct));

        var log = await application.StopAsync();
        Assert.Distinct(log);
        Assert.InRange(measured.Requests().Statuses[200], 1, log.Length);
    }

    [Fact]
    public async Task Post_RedirectsAndCookies_ArrivesAsFromCurl()
    {
        const string Echo = "gzip on; gzip_types *; location /echo { return 200 '$request_method $content_length|$http_authorization|$http_x_key|$http_accept|$http_cookie'; }";
        string[] cookies =
        [
            "a=1,2,3", "a=Köln", "a=\"x y\"", "a=", "a=1; Secure", "a=1; Path=/ech", "a=1; Domain=shop.test", "a=1; Max-Age=0", "__Host-a=1",
            "a=1; Expires=Wed, 01 Jan 2070 00:00:00 UTC", "a=1; Expires=Sun Nov  6 08:49:37 1994",
        ];
        await using var other = await NginxServer.StartAsync(Echo);
        string[] cases =
        [
            .. cookies.Select(cookie => $"add_header Set-Cookie '{cookie}'; return 302 /echo;"),
            .. ((int[])[301, 302, 303, 307, 308]).SelectMany(status => (string[])[$"return {status} /echo;", $"return {status} http://127.0.0.1:{other.Port}/echo;"]),
        ];
        await using var nginx = await NginxServer.StartAsync(Echo + string.Concat(cases.Select((directives, i) => $"location = /{i} {{ {directives} }}")));
        var (program, target) = (Installed.Program("curl"), $"http://me:p%40w@127.0.0.1:{nginx.Port}/");

        await PassAsync(new(target), async (user, ct) =>
        {
            user.Http.DefaultRequestHeaders.Add("X-Key", "é");
            foreach (var (i, directives) in cases.Index())
            {
                user.Cookies.Clear();
                string[] arguments = ["-sL", "--noproxy", "*", "--compressed", "-b", "", "-u", "me:p@w", "-H", "X-Key: é", "-d", "x=1", $"{target}{i}"];
                using var curl = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
                using var response = await user.Http.PostAsync($"{i}", new StringContent("x=1"), ct);
                Assert.Equal((directives, await curl.StandardOutput.ReadToEndAsync(ct)), (directives, await response.Content.ReadAsStringAsync(ct)));
            }
        });
    }

    [Theory]
    [InlineData("both.pem", null, null, true)]
    [InlineData("me.pem", "me.key", null, true)]
    [InlineData("me.pfx", null, "pw", true)]
    [InlineData("me.pfx", null, "wrong", false)]
    [InlineData("me.pem", null, null, false)]
    [InlineData("missing.pem", null, null, false)]
    public async Task Certificate_EachFormat_IsPresentedOrExplained(string file, string? keyFile, string? password, bool isUsable)
    {
        using var data = new TempFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=me", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var ct = TestContext.Current.CancellationToken;
        data.Write("me.pem", certificate.ExportCertificatePem());
        data.Write("me.key", key.ExportPkcs8PrivateKeyPem());
        data.Write("both.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        await File.WriteAllBytesAsync(Path.Combine(data.Path, "me.pfx"), certificate.Export(X509ContentType.Pkcs12, "pw"), ct);
        await using var nginx = await NginxServer.StartAsync(
            $"ssl_certificate {data.Path}/me.pem; ssl_certificate_key {data.Path}/me.key; ssl_client_certificate {data.Path}/me.pem; ssl_verify_client on; return 200 $ssl_client_s_dn;", "ssl");
        using var connections = new HttpConnections(new() { Trust = HttpSettings.TrustAny, Certificate = file, CertificateKey = keyFile }, data.Path, TimeProvider.System, password);

        var outcome = connections.CheckCertificates()?.What
            ?? await (await connections.Take().SendAsync(new(HttpMethod.Get, $"https://127.0.0.1:{nginx.Port}/"), ct)).Content.ReadAsStringAsync(ct);

        Assert.StartsWith(isUsable ? "CN=me" : $"The client certificate '{file}' can't be read", outcome);
    }
}
