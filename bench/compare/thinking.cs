// The load tests of the benchmarks whose users think. In load.cs, they would keep Orca from waiting for the compiler.
using System.Diagnostics;

var test = LoadTest.Create(args);
var (users, rate, seconds) = (test.Parameter("users", 64), test.Parameter("rate", 0), test.Parameter("seconds", 10));
Func<VirtualUser, CancellationToken, ValueTask> iteration = test.Parameter("work", "idle") switch
{
    "block" => BlockAsync,
    "browse" => BrowseAsync,
#if STREAMS
    "listen" => ListenAsync,
#endif
    _ => IdleAsync,
};
await test.Target("http://127.0.0.1/")
    .Scenario("load", rate > 0 ? Load.Rate(rate).For(seconds: seconds) : Load.Users(users).For(seconds: seconds), iteration)
    .RunAsync();

static async ValueTask BlockAsync(VirtualUser user, CancellationToken ct)
{
    var began = Stopwatch.GetTimestamp();
    await user.Http.GetStringAsync("/", ct);
    if (user.Id % 17 == 0)
    {
        Thread.Sleep(100);
    }
    else
    {
        // With a pause, the few iterations that meet a blocked thread don't vanish among a great many fast ones.
        await user.ThinkAsync(TimeSpan.FromMilliseconds(10));
        user.Record("others", Stopwatch.GetElapsedTime(began).TotalMilliseconds - 10);
    }
}

static async ValueTask BrowseAsync(VirtualUser user, CancellationToken ct)
{
    await user.Http.GetStringAsync("/", ct);
    await user.ThinkAsync(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(9));
}

static async ValueTask IdleAsync(VirtualUser user, CancellationToken ct)
{
    await user.ThinkAsync(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
    await user.Http.GetStringAsync("/", ct);
}

#if STREAMS
static async ValueTask ListenAsync(VirtualUser user, CancellationToken ct)
{
    await user.ConnectWebSocketAsync("/echo", ct);
    await user.ListenAsync(ct);
}
#endif
