using System.Net.Http.Json;

namespace Orca.Execution.Warmup;

/// <summary>The warm-up of a test that reads or writes JSON: a visit with a cookie, a list, and an order.</summary>
internal sealed class JsonWarmupTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        var text = await user.StepAsync("text", ct => user.Http.GetStringAsync(JitWarmupServer.ListPath, ct));
        var items = await user.StepAsync("list", ct => user.Http.GetFromJsonAsync<Item[]>(JitWarmupServer.ListPath, ct));
        user.Check("has items", text.Contains(items![0].Name, StringComparison.Ordinal));
        using var response = await user.StepAsync("order", ct => user.Http.PostAsJsonAsync("/orders", items[0], ct));
    }

    private sealed record Item(int Id, string Name, decimal Price);
}
