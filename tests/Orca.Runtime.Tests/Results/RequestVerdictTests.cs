using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Orca.Measurement;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Tests.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Results;

/// <summary>What a leader makes of the requests that a real engine has measured.</summary>
public sealed class RequestVerdictTests
{
    [Theory]
    [InlineData("text/plain", false, true)]
    [InlineData("text/plain", true, true)]
    [InlineData("text/event-stream", false, true)]
    [InlineData("text/event-stream", true, false)]
    [Trait("Duration", "Slow")]
    public async Task Bodies_ClosedEarlyBesideAQuickFailure_KeepTheirTimes(string type, bool readsSome, bool isNoted)
    {
        await using var server = await KestrelAsync(async context =>
        {
            var fails = context.Request.QueryString.Value == "?2";
            (context.Response.StatusCode, context.Response.ContentType) = (fails ? 503 : 200, type);
            await Task.Delay(fails ? 0 : 60, context.RequestAborted);
            await context.Response.WriteAsync("data: 1\n\n", context.RequestAborted);
        });

        var measured = await RunAsync(server.Address(), ReadAsync, iterations: 3);

        var report = Judge(measured, "shop/'GET /feed' p50 < 50ms");
        Assert.False(report.Thresholds[0].Passed);
        Assert.Equal(3, measured.Endpoints["GET /feed"].Http.Total.Count);
        Assert.Equal(isNoted ? "GET /feed" : null, report.Remarks.SingleOrDefault(remark => remark.Code == "bodies-unread")?.Subject);

        async Task ReadAsync(VirtualUser user, CancellationToken ct)
        {
            await using var body = await user.Http.GetStreamAsync($"/feed?{user.Iteration}", ct);
            await body.ReadExactlyAsync(new byte[readsSome ? 1 : 0], ct);
        }
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(1, 0, false)]
    [InlineData(0, 1, false)]
    public void IsTargetUnreachable_AllEndedRequestsWereRefused_OnlyIfNothingConnected(int connections, int streams, bool expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("shop", 12, 60)));
        var work = run.Drones[0].Requests("join", 1, "HttpRequestException.ConnectionError")[0];
        (work.Connections = new(work.Precision)).Connect.RecordIfKnown(connections - 1);
        work.Streams["GET /chat"] = new(work.Precision) { Level = StreamMeasurement.Connection, Opened = streams };

        run.Report(1);

        Assert.Equal(expected, run.Ledger.IsTargetUnreachable());
    }

    [Theory]
    [InlineData(199, false)]
    [InlineData(201, true)]
    public async Task Names_OfMessagesAndChannels_AreNotedBeyondTheirLimit(int count, bool isNoted)
    {
        var measured = await PassAsync(new("http://shop.test/"), (user, _) =>
        {
            using var hub = user.OpenStream("hub");
            for (var i = 0; i < count; i++)
            {
                hub.Part($"method{i}").Received(user.Stamp($"room{i}").Length);
            }

            return Task.CompletedTask;
        });

        var codes = Judge(measured).Remarks.Select(remark => remark.Code).ToList();
        Assert.Equal((isNoted, isNoted), (codes.Contains("too-many-streams"), codes.Contains("too-many-channels")));
    }

    [Theory]
    [InlineData(SocketError.ConnectionRefused, "Der Zielcomputer verweigerte die Verbindung.", "start-target")]
    [InlineData(SocketError.HostUnreachable, "No route to host (refused.test:80)", "check-network")]
    public async Task Connection_Fails_TheAdviceFollowsTheSocketError(SocketError error, string message, string advice)
    {
        var failure = new HttpRequestException(HttpRequestError.ConnectionError, message, new SocketException((int)error, message));

        var measured = await RunAsync(new("http://shop.test/"), (user, ct) => user.Http.GetAsync("/", ct),
            setUp: context => context.UseHttpTransport(new Failing(failure)));

        Assert.Equal(advice, Judge(measured).Sentence.AdviceCode);
    }

    [Fact]
    public async Task Exception_HasAStatusAndMentionsAnother_BlamesTheRequestWithItsStatus()
    {
        await using var server = await KestrelAsync(
            context => Task.FromResult(context.Response.StatusCode = context.Request.Path == "/pay" ? 403 : 404));

        var measured = await RunAsync(server.Address(), async (user, ct) =>
        {
            await Task.WhenAll(user.Http.GetAsync("/ad", ct), user.Http.GetAsync("/ad", ct), user.Http.GetAsync("/pay", ct));
            throw new HttpRequestException("Betrag: 404", null, HttpStatusCode.Forbidden);
        });

        Assert.Equal(403, Judge(measured).Sentence.Request!.Status);
    }

    [Fact]
    public async Task Exception_WithALongMessage_KeepsItsPlace()
    {
        var measured = await RunAsync(new("http://shop.test/"), (_, _) => throw new FormatException($"due\nat noon{new string('!', 999)}"));

        Assert.Matches(@"at RequestVerdictTests.cs:\d+ with FormatException: due", Judge(measured).Sentence.Text);
    }

    [Theory]
    [InlineData(116, "set-certificate")]
    [InlineData(48, "set-certificate")]
    [InlineData(40, "check-tls")]
    public async Task Tls_AlertAboutTheClientsCertificate_NamesTheSetting(byte alert, string advice)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only OpenSSL names the alert.");
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();

        var measured = await RunAsync(new($"https://{server.LocalEndpoint}/"), async (user, ct) =>
        {
            var sending = user.Http.GetAsync("/", ct);
            using var connection = await server.AcceptSocketAsync(ct);
            await connection.SendAsync(new byte[] { 21, 3, 3, 0, 2, 2, alert }, ct);
            await sending;
        });

        var sentence = Judge(measured).Sentence;
        Assert.Equal(advice, sentence.AdviceCode);
        Assert.Contains("http.certificate", sentence.Advice, StringComparison.Ordinal);
    }

    internal static RunReport Judge(ScenarioMeasurement measured, string? threshold = null)
    {
        var plan = FakeRun.Plan(FakeRun.Fixed("shop", Math.Max(1, measured.Finished), 60)) with { Precision = measured.Precision };
        if (threshold is not null)
        {
            Assert.True(ThresholdText.Parse(threshold).TryGet(out var limit, out _));
            plan = plan with { Thresholds = [limit] };
        }

        var run = new FakeRun(plan);
        run.Drones[0][0].Add(measured);
        return run.Finish(60);
    }

    private sealed class Failing(Exception failure) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromException<HttpResponseMessage>(failure);
    }
}
