using System.IO.Compression;
using Orca.Plans;
using Orca.Tests.Oracles;

namespace Orca.Tests.Execution;

/// <summary>Counts the allocations of the engine, which all happen on the thread that drives the clock.</summary>
public sealed class AllocationTests
{
    [Fact]
    public async Task Iteration_WithoutAwait_AllocatesNothing()
    {
        var before = 0L;
        var (counted, allocated) = (0, 0L);
        var test = new FakeLoadTest
        {
            Run = (user, _) =>
            {
                // Between two iterations of one turn, only the engine's code runs.
                var now = GC.GetAllocatedBytesForCurrentThread();
                if (user.Iteration % 4 != 0)
                {
                    (counted, allocated) = (counted + 1, allocated + now - before);
                }

                before = GC.GetAllocatedBytesForCurrentThread();
                return PauseNowAndThen(user);
            },
        };
        await using var engine = new DrivenEngine(test, new UsersStage(1, 1, TimeSpan.FromSeconds(100)));
        await engine.StartedAsync();

        AssertStopsAllocating(engine, () => (counted, allocated));
    }

    [Fact]
    public async Task Step_WithState_AllocatesNothing()
    {
        var (counted, allocated) = (0, 0L);
        var test = new FakeLoadTest
        {
            Run = (user, _) =>
            {
                var before = GC.GetAllocatedBytesForCurrentThread();
                var outer = user.StepAsync("outer", user, static (user, _, _) =>
                    user.StepAsync("inner", user, static (user, step, _) => { user.Check("named", step.Name.Length > 0); return default; }));
                var result = user.StepAsync("result", 7, static (seven, _, _) => new ValueTask<int>(seven));
                (counted, allocated) = (counted + 1, allocated + GC.GetAllocatedBytesForCurrentThread() - before);
                Assert.True(outer.IsCompletedSuccessfully && result.IsCompletedSuccessfully);
                return PauseNowAndThen(user);
            },
        };
        await using var engine = new DrivenEngine(test, new UsersStage(1, 1, TimeSpan.FromSeconds(100)));
        await engine.StartedAsync();

        AssertStopsAllocating(engine, () => (counted, allocated));
    }

    [Fact]
    public async Task Think_ManyUsers_AllocatesNothing()
    {
        // The driven clock allocates the same for any number of users.
        var one = await AllocatedAsync(users: 1);
        var many = await AllocatedAsync(users: 201);

        Assert.True(many.Wakes - one.Wakes > 10_000, $"{many.Wakes} wakes");
        Assert.Equal(0, (many.Allocated - one.Allocated) / (many.Wakes - one.Wakes));
    }

    [Theory]
    [InlineData("short", 256)]
#if DEBUG // Each call of an async method allocates.
    [InlineData("chunked", 1_088)]
    [InlineData("compressed", 2_488)]
#else
    [InlineData("chunked", 576)]
    [InlineData("compressed", 1_128)]
#endif
    public void Request_EachKindOfBody_AllocatesLittleMoreThanAPlainClient(string kind, int mostBytes)
    {
        var transport = new Answering(kind);
        using var plain = new HttpClient(transport);
        var (address, ofOrca, ofPlain) = (new Uri("http://shop.test/page"), long.MaxValue, long.MaxValue);
        var test = new FakeLoadTest
        {
            Run = (user, ct) =>
            {
                (ofOrca, ofPlain) = (Math.Min(ofOrca, Send(user.Http, ct)), Math.Min(ofPlain, Send(plain, ct)));
                return PauseNowAndThen(user);
            },
        };
        var run = new OracleRun(new([new("shop", [new IterationsStage(200, 1, TimeSpan.FromSeconds(1))], [])], new()))
        {
            Tests = (_, _) => test,
            Transport = transport,
        };

        var work = run.Run().Scenarios[0].Measured;

        Assert.Equal((200, 200 * transport.Bytes.Length), (work.Ok, work.Endpoints.Single().Http.BytesReceived));
        Assert.InRange(ofOrca - ofPlain, 0, mostBytes);

        long Send(HttpClient client, CancellationToken ct)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(client.GetAsync(address, ct).IsCompletedSuccessfully);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    // Code allocates until .NET has optimized it in the background, which takes longer on a busy machine.
    private static void AssertStopsAllocating(DrivenEngine engine, Func<(int Counted, long Allocated)> measure)
    {
        var last = (Counted: 0, Allocated: long.MaxValue);
        for (var second = 0; second < 99 && last.Allocated > 0; second++)
        {
            var before = measure();
            engine.Advance(1);
            var now = measure();
            last = (now.Counted - before.Counted, now.Allocated - before.Allocated);
        }

        Assert.True(last.Counted > 1000, $"{last.Counted} iterations");
        Assert.Equal(0, last.Allocated);
    }

    // The driven clock stands still until the user waits.
    private static ValueTask PauseNowAndThen(VirtualUser user) =>
        user.Iteration % 100 == 99 ? user.ThinkAsync(TimeSpan.FromMilliseconds(1)) : default;

    private static async Task<(long Wakes, long Allocated)> AllocatedAsync(int users)
    {
        var wakes = 0L;
        var test = new FakeLoadTest { Run = (user, _) => { wakes++; return user.ThinkAsync(TimeSpan.FromMilliseconds(5)); } };
        await using var engine = new DrivenEngine(test, new UsersStage(users, users, TimeSpan.FromSeconds(2)));
        await engine.StartedAsync();
        engine.Advance(1);
        var (since, before) = (wakes, GC.GetAllocatedBytesForCurrentThread());
        engine.Advance(0.5);
        return (wakes - since, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    /// <summary>Answers at once, so that a request stays on its thread. Only a short body has a length.</summary>
    private sealed class Answering(string kind) : HttpMessageHandler
    {
        public byte[] Bytes { get; } = kind == "compressed" ? Compress(new byte[100]) : new byte[100];

        /// <summary>Gets the last answer. Unless its task is kept, .NET 11 leaves it out, but only for the plain client.</summary>
        public Task<HttpResponseMessage>? Answer { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            var body = new StreamContent(new MemoryStream(Bytes)) { Headers = { ContentLength = kind == "short" ? Bytes.Length : null } };
            if (kind == "compressed")
            {
                body.Headers.TryAddWithoutValidation("Content-Encoding", "gzip");
            }

            return Answer = Task.FromResult(new HttpResponseMessage { Content = body });
        }

        private static byte[] Compress(byte[] bytes)
        {
            using var packed = new MemoryStream();
            using (var gzip = new GZipStream(packed, CompressionMode.Compress))
            {
                gzip.Write(bytes);
            }

            return packed.ToArray();
        }
    }
}
