namespace Orca.Tests.Oracles;

/// <summary>Starts one sender on first use. Each iteration waits until that has sent its message.</summary>
internal sealed class BackgroundSender(HttpClient client) : ILoadTest
{
    private TaskCompletionSource<TaskCompletionSource>? _next;

    public static OracleRun Create(Case shop)
    {
        OracleRun? run = null;
        return run = new(shop) { Tests = (_, _) => new BackgroundSender(OtherClient.Of(run!.Target)) };
    }

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        if (_next is null)
        {
            _ = SendAllAsync();
        }

        var sent = new TaskCompletionSource();
        _next!.SetResult(sent);
        await sent.Task;
    }

    private async Task SendAllAsync()
    {
        while (true)
        {
            _next = new();
            var sent = await _next.Task;
            using var response = await client.GetAsync("/messages", CancellationToken.None);
            sent.SetResult();
        }
    }
}
