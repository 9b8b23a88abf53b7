using StackExchange.Redis;

[LoadTest("cache")]
public sealed class CacheLoadTest : LoadTest<ConnectionMultiplexer>
{
    protected override async ValueTask<ConnectionMultiplexer> StartUserAsync(VirtualUser user, CancellationToken ct) =>
        await ConnectionMultiplexer.ConnectAsync(user.Context.Parameters["redis"]!);

    protected override async ValueTask RunAsync(VirtualUser user, ConnectionMultiplexer state, CancellationToken ct) =>
        await state.GetDatabase().StringIncrementAsync($"test {MajorOf(this)}, client {MajorOf(state)}");

    private static int MajorOf(object value) =>
        System.Diagnostics.FileVersionInfo.GetVersionInfo(value.GetType().Assembly.Location).FileMajorPart;
}
