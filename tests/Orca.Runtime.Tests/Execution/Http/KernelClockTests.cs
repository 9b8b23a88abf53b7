using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Execution.Platform;
using Orca.Measurement;
using Orca.Plans;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>The times of requests leave out their waits inside Orca, and nothing of the server's time.</summary>
[Trait("Duration", "Slow")]
public sealed class KernelClockTests : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(60);
    private static readonly HttpSettings TrustsAny = new() { Trust = HttpSettings.TrustAny };

    private readonly X509Certificate2 _certificate = CreateCertificate();

    public KernelClockTests() => Assert.SkipUnless(Epoll.IsSupported, "The kernel's clock needs Linux.");

    public void Dispose() => _certificate.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Body_LiesUnread_CountsNeitherAsTheRequestsTimeNorAsOrcasWait(bool usesTls)
    {
        var (http, usual) = await LeaveUnreadAsync(usesTls, TrustsAny);

        Assert.Equal((3, 0), (http.ByKernel, http.StreamWaits));
        AssertAtLeast(Pause, http.Total.Min);
        AssertAtLeast(Pause, usual - (long)(http.Total.Sum + http.Waited.Sum));
        Assert.InRange(http.FirstByte.Max, 1, http.Total.Max - Nanoseconds(Pause / 2));
    }

    [Fact]
    public async Task Body_LiesUnreadWithoutTheReactor_CountsAsTheRequestsTime()
    {
        var (http, _) = await LeaveUnreadAsync(usesTls: false, new() { Reactor = false });

        Assert.Equal((0, 0), (http.ByKernel, http.Waited.Count));
        AssertAtLeast(2 * Pause, http.Total.Min);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Upload_ComesSlowly_IsPartOfTheTime(bool usesTls)
    {
        await using var server = await StartAsync(usesTls, context => context.Request.Body.CopyToAsync(Stream.Null));

        var measured = await RunAsync(
            server.Address(), (user, ct) => user.Http.PostAsync("/", new SlowContent(), ct), TrustsAny, iterations: 3);

        AssertAtLeast(2 * Pause, ByKernel(measured, 3).Total.Min);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Connection_IsAcceptedLate_IsPartOfTheTime(bool usesTls)
    {
        await using var server = await StartAsync(usesTls, _ => Task.CompletedTask, () => WaitAsync(Pause));

        var measured = await PassAsync(server.Address(), (user, ct) => user.Http.GetAsync("/", ct), TrustsAny);

        AssertAtLeast(Pause, ByKernel(measured, 1).Total.Min);
    }

    [Fact]
    public async Task Request_GetsAKeptConnectionWhileItsOwnIsOpened_KeepsThatWait()
    {
        var connections = 0;
        var (first, opening, ended) = (Signal(), Signal(), Signal());
        await using var server = await StartAsync(
            usesTls: true,
            async context =>
            {
                if (first.TrySetResult())
                {
                    await opening.Task;
                    await WaitAsync(Pause);
                }
            },
            () => Interlocked.Increment(ref connections) > 1 && opening.TrySetResult() ? ended.Task : Task.CompletedTask);

        var measured = await PassAsync(server.Address(), http: TrustsAny, run: async (user, ct) =>
        {
            var slow = user.Http.GetAsync("/slow", ct);
            await first.Task;
            await Task.WhenAll(slow, user.Http.GetAsync("/quick", ct));
            ended.SetResult();
        });

        AssertAtLeast(Pause, ByKernel(measured, 2).Total.Min);
    }

    [Fact]
    public async Task Requests_ShareConnections_EachHasItsOwnEnd()
    {
        await using var server = await StartAsync(
            usesTls: false, context => WaitAsync(context.Request.Path == "/slow" ? Pause : TimeSpan.Zero));

        var measured = await RunAsync(server.Address(), iterations: 24, users: 8, run: (user, ct) => Task.WhenAll(
            user.Http.GetAsync("/quick", ct), user.Http.GetAsync("/slow", ct), user.Http.GetAsync("/quick", ct)));

        ByKernel(measured, 72);
        AssertAtLeast(Pause, measured.Endpoints["GET /slow"].Times.Min);
    }

    [Fact]
    public async Task Request_ThroughAProxyWithARedirect_HasTheProxysTimeForEach()
    {
        await using var proxy = new LoopbackServer(request =>
        {
            Thread.Sleep(Pause);
            return request.Path == "http://shop.test/old" ? LoopbackServer.Redirect(302, "/new") : LoopbackServer.Ok("ok");
        });

        var measured = await PassAsync(
            new("http://shop.test/"), (user, ct) => user.Http.GetAsync("/old", ct), new() { Proxy = proxy.Address.ToString() });

        AssertAtLeast(Pause, ByKernel(measured, 2).Total.Min);
    }

    [Fact]
    public async Task Request_AnswersAChallenge_HasBothRounds()
    {
        await using var server = new LoopbackServer(request =>
        {
            Thread.Sleep(Pause);
            return request.Path == "/open" || request.Header("Authorization") is not null
                ? LoopbackServer.Ok("ok")
                : "HTTP/1.1 401 No\r\nWWW-Authenticate: Digest realm=\"r\", nonce=\"n\", qop=\"auth\"\r\nContent-Length: 0\r\n\r\n";
        });

        var measured = await PassAsync(server.Address, http: new() { Auth = new(AuthScheme.Digest) }, run: async (user, ct) =>
        {
            user.UseAccount("ann", "secret");
            await user.Http.GetAsync("/open", ct);
            await user.Http.GetAsync("/closed", ct);
        });

        ByKernel(measured, 2);
        AssertAtLeast(2 * Pause, measured.Endpoints["GET /closed"].Times.Min);
    }

    [Fact]
    public async Task Request_IsResent_HasBothAttempts()
    {
        var requests = 0;
        await using var server = new LoopbackServer(_ =>
        {
            Thread.Sleep(Pause);
            return Interlocked.Increment(ref requests) == 2 ? null : LoopbackServer.Ok("ok");
        });

        var measured = await RunAsync(server.Address, async (user, ct) =>
        {
            await user.Http.GetAsync("/first", ct);
            await user.Http.GetAsync("/second", ct);
        });

        // On a slow machine, the close can come too late to have crossed the request, which then fails.
        var second = measured.Endpoints["GET /second"].Http;
        Assert.Equal((1, second.Resent), (second.Resent + second.Broken, second.ByKernel));
        AssertAtLeast((1 + second.Resent) * Pause, second.Total.Min);
    }

    [Fact]
    public async Task Http2_Always_KeepsTheUsualClock()
    {
        await using var server = await StartAsync(usesTls: true, _ => Task.CompletedTask);

        var measured = await PassAsync(
            server.Address(), (user, ct) => user.Http.GetAsync("/", ct), TrustsAny with { Version = HttpVersion.Version20 });

        Assert.Equal((0, 1), (measured.Requests().ByKernel, measured.Requests().StreamWaits));
    }

    [Fact]
    public async Task Events_Always_KeepTheUsualClock()
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok("data: 1\n\n", "Content-Type: text/event-stream\r\n"));

        var measured = await PassAsync(server.Address, (user, ct) => user.Http.GetStringAsync("/", ct));

        Assert.Equal((1, 0), (measured.Requests().Requests, measured.Requests().Waited.Count));
    }

    private static HttpMeasurement ByKernel(ScenarioMeasurement measured, int requests)
    {
        var http = measured.Requests();
        Assert.Equal((requests, requests, requests), (http.Requests, http.ByKernel, http.Waited.Count));
        Assert.True(http.FirstByte.Max <= http.Total.Max && http.FirstByte.Sum <= http.Total.Sum);
        return http;
    }

    private static void AssertAtLeast(TimeSpan least, long nanoseconds) => Assert.InRange(nanoseconds, Nanoseconds(least), long.MaxValue);

    private static long Nanoseconds(TimeSpan time) => (long)time.TotalNanoseconds;

    private static TaskCompletionSource Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // A timer can fire early.
    private static async Task WaitAsync(TimeSpan time)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(began) < time)
        {
            await Task.Delay(5);
        }
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    /// <summary>The body comes a pause after the headers, and is read a pause later. Also returns the iterations' time.</summary>
    private async Task<(HttpMeasurement Http, long Usual)> LeaveUnreadAsync(bool usesTls, HttpSettings http)
    {
        using SemaphoreSlim hasHeaders = new(0), isSent = new(0);
        await using var server = await StartAsync(usesTls, async context =>
        {
            // Orca itself reads a shorter one at once.
            context.Response.Headers.TransferEncoding = "chunked";
            await context.Response.Body.FlushAsync();
            await hasHeaders.WaitAsync();
            await WaitAsync(Pause);
            await context.Response.WriteAsync("2\r\nok\r\n0\r\n\r\n");
            isSent.Release();
        });

        var measured = await RunAsync(server.Address(), http: http, iterations: 3, run: async (user, ct) =>
        {
            using var response = await user.Http.GetAsync("/", HttpCompletionOption.ResponseHeadersRead, ct);
            hasHeaders.Release();
            await isSent.WaitAsync(ct);
            await WaitAsync(Pause);
            Assert.Equal("ok", await response.Content.ReadAsStringAsync(ct));
        });

        return (measured.Requests(), (long)measured.ResponseOk.Sum);
    }

    private Task<WebApplication> StartAsync(bool usesTls, RequestDelegate answer, Func<Task>? accept = null) =>
        KestrelAsync(answer, listen =>
        {
            listen.Protocols = usesTls ? HttpProtocols.Http1AndHttp2 : HttpProtocols.Http1;
            listen.Use(next => async connection =>
            {
                await (accept?.Invoke() ?? Task.CompletedTask);
                await next(connection);
            });
            if (usesTls)
            {
                listen.UseHttps(_certificate);
            }
        });

    private sealed class SlowContent : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            for (var part = 0; part < 2; part++)
            {
                await WaitAsync(Pause);
                await stream.WriteAsync(new byte[100_000]);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 200_000;
            return true;
        }
    }
}
