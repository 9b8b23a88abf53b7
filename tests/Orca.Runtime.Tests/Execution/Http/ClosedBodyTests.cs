using Orca.Plans;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

public sealed class ClosedBodyTests
{
    // A gRPC client closes a call on its timer's thread. Here, that thread is held up while it names the endpoint.
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Body_AnotherThreadIsClosingIt_IsCountedBeforeItsIterationEnds()
    {
        await using var server = await KestrelAsync(async context =>
        {
            await context.Response.Body.FlushAsync();
            await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
        });
        var recording = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var ended = new ManualResetEventSlim();
        var closing = Task.CompletedTask;
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                var response = await user.Http.GetAsync(new Uri("/long", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, ct);
                closing = Task.Run(response.Dispose, ct);
                await recording.Task.WaitAsync(ct);
            },
        };
        var setting = new Setting { Target = server.Address(), Mask = HoldUp };
        await using var engine = RealEngine.Of(test, setting, new IterationsStage(1, 1, TimeSpan.FromSeconds(60)));

        await engine.RunUntilAsync(() => engine.Measured.Finished == 1);
        var measured = engine.Measured;
        ended.Set();
        await closing;

        Assert.Equal(1, measured.Endpoints["GET /long"].Http.Requests);

        string HoldUp(string text)
        {
            if (text.Contains("/long", StringComparison.Ordinal) && recording.TrySetResult())
            {
                ended.Wait(TimeSpan.FromSeconds(1), CancellationToken.None);
            }

            return text;
        }
    }
}
