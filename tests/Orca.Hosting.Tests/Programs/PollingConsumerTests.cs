using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

/// <summary>Two users poll a queue that gets 20 messages.</summary>
[Trait("Duration", "Slow")]
public sealed class PollingConsumerTests
{
    private readonly Channel<string> _queue = Channel.CreateUnbounded<string>();

    [Fact]
    public async Task Poll_WaitsUntilItIsCanceled_GetsAllAndEnds() =>
        AssertAllArrived(await RunAsync(async (user, ct) => user.Received(await _queue.Reader.ReadAsync(ct))));

    [Fact]
    public async Task Poll_NeverWaits_GetsAllAndEnds() => AssertAllArrived(await RunAsync((user, _) =>
    {
        if (_queue.Reader.TryRead(out var message))
        {
            user.Received(message);
        }

        return Task.CompletedTask;
    }));

    [Fact]
    public async Task Poll_IsALongRequest_GetsAllAndEnds()
    {
        await using var server = new LoopbackServer(
            async context => await context.Response.WriteAsync(await _queue.Reader.ReadAsync(context.RequestAborted)));

        AssertAllArrived(await RunAsync(async (user, ct) => user.Received(await user.Http.GetStringAsync(server.Address, ct))));
    }

    [Fact]
    public async Task Poll_LastLongRequestIsCanceled_NoUserIsStuck()
    {
        using var folder = new TempFolder();
        await using var server = new LoopbackServer(
            async context => await context.Response.WriteAsync(await _queue.Reader.ReadAsync(context.RequestAborted)));

        var result = await LoadTest.Create(["--out", folder.Path, "--quiet"])
            .Queue("jobs", TimeSpan.FromMinutes(1))
            .Scenario("send", Load.Iterations(200, 1).For(seconds: 3), (user, ct) => _queue.Writer.WriteAsync(user.Stamp("jobs"), ct))
            .Scenario("work", Load.Users(2).For(seconds: 3), (user, ct) =>
                user.ListenAsync(async token => user.Received(await user.Http.GetStringAsync(server.Address, token)), ct))
            .Threshold("work stuck < 1%")
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, result.Report!.Thresholds[0].Value);
    }

    [Fact]
    public async Task Poll_ThrowsOnce_FailsOneIteration()
    {
        var polls = 0;

        var report = await RunAsync(async (user, ct) =>
            user.Received(Interlocked.Increment(ref polls) == 3 ? throw new IOException() : await _queue.Reader.ReadAsync(ct)));

        Assert.Equal((Verdict.Failed, 1, 20), (report.Verdict, report.Totals.Failed, report.Queues!.Value[0].Delivered));
    }

    [Fact]
    public async Task Poll_IterationsAreLeftAfterTheLastMessage_IsNotCalledAgain()
    {
        var polls = 0;

        var report = await RunAsync(PollAsync, iterations: 20);

        Assert.Equal((40, 20 + 2), (report.Scenarios[1].Measured.Ok, polls));

        async Task PollAsync(VirtualUser user, CancellationToken ct)
        {
            Interlocked.Increment(ref polls);
            user.Received(await _queue.Reader.ReadAsync(ct));
        }
    }

    private static void AssertAllArrived(RunReport report)
    {
        Assert.True(report.Verdict == Verdict.Passed, report.Sentence.ToString());
        Assert.Equal((20, 2), (report.Queues!.Value[0].Delivered, report.Scenarios[1].Measured.Ok));
        Assert.Equal(0, report.Scenarios[1].Measured.Endpoints.Sum(endpoint => endpoint.Http.Failed));
    }

    private async Task<RunReport> RunAsync(Func<VirtualUser, CancellationToken, Task> poll, int iterations = 1)
    {
        using var folder = new TempFolder();
        var result = await LoadTest.Create(["--out", folder.Path, "--quiet"])
            .Queue("jobs", TimeSpan.FromMinutes(1))
            .Scenario("send", Load.Iterations(20, 1).For(minutes: 1), (user, ct) => _queue.Writer.WriteAsync(user.Stamp("jobs"), ct))
            .Scenario("work", Load.Users(2, iterations), (user, ct) => user.ListenAsync(token => poll(user, token), ct))
            .RunAsync(TestContext.Current.CancellationToken);
        return result.Report!;
    }
}
