using Orca;

namespace Hello.LoadTests;

[LoadTest("hello")]
public sealed class HelloLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
        await user.Http.GetStringAsync($"hello?name={Uri.EscapeDataString(user.Context.Parameters["name"] ?? "")}", ct);
}
