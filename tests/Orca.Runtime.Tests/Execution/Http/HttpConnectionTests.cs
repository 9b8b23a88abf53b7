using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Execution.Connections;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Tests.Execution.Http;

/// <summary>Checks how <c>user.Http</c> uses connections, with real servers.</summary>
[Trait("Duration", "Slow")]
public class HttpConnectionTests
{
    [Fact]
    public async Task Request_ServerClosesWithoutAnswer_IsSentAndCountedOnce()
    {
        await using var server = new LoopbackServer(_ => null);

        var measured = await RunAsync(server.Address, 10, async (user, ct) => await user.Http.GetStringAsync("/", ct));

        var http = measured.Steps["(http)"].Http!;
        Assert.Equal((10, 10, 10), (server.Requests.Count, http.Requests, http.Broken));
        Assert.Equal(10, measured.Errors["HttpRequestException.ResponseEnded"].Count);
    }

    [Fact]
    public async Task Connection_Idle_DoesNotKeepItsLastResponse()
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok("ok"));
        List<WeakReference> responses = [];

        var measured = await RunAsync(server.Address, 5, async (user, ct) =>
        {
            // The thread that ended the last request may still be returning.
            for (var tries = 0; tries < 100 && responses.Exists(response => response.IsAlive); tries++)
            {
                await user.ThinkAsync(TimeSpan.FromMilliseconds(5));
                GC.Collect();
            }

            Assert.DoesNotContain(responses, response => response.IsAlive);
            responses.Add(await GetAsync(user, ct));
        });

        Assert.Empty(measured.Errors);

        static async Task<WeakReference> GetAsync(VirtualUser user, CancellationToken ct) => new(await user.Http.GetAsync("/", ct));
    }

    [Fact]
    public async Task Post_ServerClosesKeptConnectionWithoutAnswer_IsSentOnce()
    {
        await using var server = new LoopbackServer(request => request.Path == "/first" ? LoopbackServer.Ok("ok") : null);

        var measured = await RunAsync(server.Address, 10, async (user, ct) =>
        {
            await user.Http.GetStringAsync("/first", ct);
            await user.Http.PostAsync("/second", null, ct);
        });

        Assert.Equal(10, server.Requests.Count(request => request.Path == "/second"));
        Assert.Equal((20, 10), (measured.Steps["(http)"].Http!.Requests, measured.Steps["(http)"].Http!.Broken));
    }

    [Fact]
    public async Task Request_ServerClosedKeptConnectionWhileIdle_IsSentOnAnother()
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok("ok"), answersOnce: true);

        var measured = await RunAsync(server.Address, 10, async (user, ct) =>
        {
            await user.Http.GetStringAsync("/", ct);
            while (server.ClosedConnections < server.Connections)
            {
                await Task.Delay(1, ct);
            }
        });

        Assert.Equal((10, 10), (server.Requests.Count, server.Connections));
        Assert.Equal((10, 0), (measured.ResponseOk.Count, measured.Steps["(http)"].Http!.Broken));
    }

    [Fact]
    public async Task Request_ServerClosesTlsConnectionWithoutAnswer_IsSentOnce()
    {
        using var certificate = CreateCertificate();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var requests = 0;
        using var stop = new CancellationTokenSource();
        var serving = Task.Run(async () =>
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync(stop.Token);
                await using var tls = new SslStream(client.GetStream());
                await tls.AuthenticateAsServerAsync(certificate);
                requests += await tls.ReadAsync(new byte[4096], stop.Token) > 0 ? 1 : 0;
            }
        });
        using var connections = new HttpConnections(new() { Trust = HttpSettings.TrustAny }, "", TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{listener.LocalEndpoint}/");

        var failure = await Assert.ThrowsAsync<HttpRequestException>(
            () => connections.Take().SendAsync(request, TestContext.Current.CancellationToken));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        Assert.Equal((HttpRequestError.ResponseEnded, 1), (failure.HttpRequestError, requests));
    }

    [Fact]
    public async Task Http2_MoreRequestsThanStreamsOfAConnection_RunAtTheSameTime()
    {
        const int Users = 6;
        var arrived = 0;
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await StartAsync(
            HttpProtocols.Http2,
            app => app.Run(async context =>
            {
                if (Interlocked.Increment(ref arrived) == Users)
                {
                    all.SetResult();
                }

                // With a single connection, only two requests would arrive.
                await all.Task.WaitAsync(TimeSpan.FromSeconds(20), context.RequestAborted);
            }));

        var measured = await RunAsync(AddressOf(server), Users, users: Users, run: async (user, ct) =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/") { Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using var response = await user.Http.SendAsync(request, ct);
            response.EnsureSuccessStatusCode();
        });

        Assert.Equal((Users, 0), (measured.ResponseOk.Count, measured.ResponseFailed.Count));
    }

    [Fact]
    public async Task Http2_AllStreamsInUse_CountsTheWaitForAnotherConnectionSeparately()
    {
        const int Requests = 3;
        var handshake = TimeSpan.FromMilliseconds(50);
        var (sent, arrived) = (new TaskCompletionSource(), 0);
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var certificate = CreateCertificate();
        await using var server = await StartAsync(
            HttpProtocols.Http2,
            app => app.Run(async context =>
            {
                if (Interlocked.Increment(ref arrived) == Requests)
                {
                    all.SetResult();
                }

                await all.Task.WaitAsync(TimeSpan.FromSeconds(20), context.RequestAborted);
            }),
            streams: 1,
            listen =>
            {
                listen.Use(next => async connection =>
                {
                    await sent.Task;
                    await Task.Delay(handshake);
                    await next(connection);
                });
                listen.UseHttps(certificate);
            });

        var measured = await RunAsync(AddressOf(server), 1, http: new() { Trust = HttpSettings.TrustAny, Version = HttpVersion.Version20 }, run: async (user, ct) =>
        {
            var responses = Enumerable.Range(0, Requests).Select(_ => user.Http.GetStringAsync("/", ct)).ToList();
            sent.SetResult();
            await Task.WhenAll(responses);
        });

        // The handshakes follow each other. Each request waits for its own, which is the target's time, and for those before it.
        var http = measured.Steps["(http)"].Http!;
        var least = (handshake - TimeSpan.FromMilliseconds(2)).TotalNanoseconds;
        Assert.Equal((Requests, 0, Requests), (http.Requests, http.Broken, http.Waited.Count));
        Assert.InRange((double)http.Waited.Max, 2 * least, (double)measured.ResponseOk.Max - least);
        Assert.InRange((double)http.Waited.Sum, 3 * least, double.MaxValue);
        Assert.InRange((double)http.FirstByte.Min, least, (double)measured.ResponseOk.Max - (2 * least));
    }

    [Fact]
    public async Task WebSocket_OverTheUsersClient_ConnectsAndEchoes()
    {
        await using var server = await StartAsync(HttpProtocols.Http1, app =>
        {
            app.UseWebSockets();
            app.Run(async context =>
            {
                using var socket = await context.WebSockets.AcceptWebSocketAsync();
                var buffer = new byte[100];
                while (await socket.ReceiveAsync(buffer, context.RequestAborted) is { MessageType: WebSocketMessageType.Text } received)
                {
                    await socket.SendAsync(buffer.AsMemory(0, received.Count), WebSocketMessageType.Text, endOfMessage: true, context.RequestAborted);
                }

                await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
            });
        });

        var measured = await RunAsync(AddressOf(server), 2, async (user, ct) =>
        {
            using var socket = new ClientWebSocket();
            await socket.ConnectAsync(new Uri($"ws://{AddressOf(server).Authority}/"), user.Http, ct);
            foreach (var word in (string[])["one", "two"])
            {
                await socket.SendAsync(Encoding.UTF8.GetBytes(word), WebSocketMessageType.Text, endOfMessage: true, ct);
                var buffer = new byte[100];
                var received = await socket.ReceiveAsync(buffer, ct);
                Assert.Equal(word, Encoding.UTF8.GetString(buffer, 0, received.Count));
            }

            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, ct);
            Assert.Equal(WebSocketState.Closed, socket.State);
        });

        Assert.Equal((2, 0), (measured.ResponseOk.Count, measured.ResponseFailed.Count));
        Assert.Equal([(101, 2L)], measured.Steps["(http)"].Http!.Statuses.Select(status => (status.Key, status.Value)));
    }

    [Fact]
    public async Task Body_ReadAsStreamWithoutAwait_IsReadAndCounted()
    {
        await using var server = new LoopbackServer(
            _ => "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nHello\r\n6\r\nworld!\r\n0\r\n\r\n");

        var measured = await RunAsync(server.Address, 1, async (user, ct) =>
        {
            using var response = await user.Http.GetAsync("/", HttpCompletionOption.ResponseHeadersRead, ct);
            using var reader = new StreamReader(response.Content.ReadAsStream(ct));
            Assert.Equal("Helloworld!", reader.ReadToEnd());
        });

        Assert.Equal((1, 11), (measured.ResponseOk.Count, measured.Steps["(http)"].Http!.BytesReceived));
    }

    private static async Task<ScenarioMeasurement> RunAsync(
        Uri target, int iterations, Func<VirtualUser, CancellationToken, Task> run, int users = 1, HttpSettings? http = null)
    {
        var test = new FakeLoadTest { Run = async (user, ct) => await run(user, ct) };
        await using var engine = RealEngine.Of(test, new Setting { Target = target, Http = http ?? new() }, new IterationsStage(iterations, users, TimeSpan.FromSeconds(60)));
        await engine.RunUntilAsync(() => engine.Measured.Finished == iterations);
        return engine.Measured;
    }

    private static async Task<WebApplication> StartAsync(
        HttpProtocols protocols, Action<WebApplication> configure, int streams = 2, Action<ListenOptions>? listen = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = streams;
            kestrel.Listen(IPAddress.Loopback, 0, options =>
            {
                options.Protocols = protocols;
                listen?.Invoke(options);
            });
        });
        var app = builder.Build();
        configure(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return app;
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = RSA.Create(2048);
        using var created = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

        // TLS on Windows can't use a key that exists only in memory.
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), null);
    }

    private static Uri AddressOf(WebApplication server) =>
        new(server.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single());
}
