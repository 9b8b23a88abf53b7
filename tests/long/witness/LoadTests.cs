using Orca;

namespace Witness.LoadTests;

[LoadTest("visit")]
public sealed class VisitLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        var page = await user.StepAsync("home", ct => user.Http.GetStringAsync("/", ct));
        user.Check("greets", page.StartsWith("Hello", StringComparison.Ordinal));
        user.Count("pages");
    }
}

/// <summary>Reads a page that answers 500.</summary>
[LoadTest("broken-page")]
public sealed class BrokenPageLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
        await user.StepAsync("basket", ct => user.Http.GetStringAsync("/broken", ct));
}

[LoadTest("throws")]
public sealed class ThrowingLoadTest : ILoadTest
{
    public ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
        user.Iteration % 2 == 0 ? throw new InvalidOperationException("The basket is empty.") : default;
}

/// <summary>Does one request, then ignores that it is cancelled.</summary>
[LoadTest("hangs")]
public sealed class HangingLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        await user.Http.GetStringAsync("/", ct);
        await Task.Delay(Timeout.Infinite, CancellationToken.None);
    }
}

[LoadTest("set-up-throws")]
public sealed class SetUpThrowsLoadTest : ILoadTest
{
    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => throw new InvalidOperationException("The catalog is missing.");

    public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;
}
