using Orca.Execution.Engine;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Execution;

/// <summary>An engine with the real clock and its own threads.</summary>
internal sealed class RealEngine : IAsyncDisposable
{
    private RealEngine(LoadEngine engine, Recorder recorder) => (Engine, Recorder) = (engine, recorder);

    public LoadEngine Engine { get; }

    public Recorder Recorder { get; }

    public ScenarioMeasurement Measured => Recorder[0].Cut().Measured;

    public static RealEngine Of(FakeLoadTest test, params LoadStage[] load) => Of(test, new Setting(), load);

    public static RealEngine Of(ILoadTest test, Setting setting, params LoadStage[] load)
    {
        setting = TestContext.Current.TestClassInstance is IWithoutReactor ? setting with { Http = setting.Http with { Reactor = false } } : setting;
        var plan = DrivenEngine.PlanOf(setting, load);
        var recorder = new Recorder(3, [DrivenEngine.Scenario], setting.Mask);
        return new(new LoadEngine(DrivenEngine.OptionsOf(plan, test, setting, recorder, TimeProvider.System)), recorder);
    }

    /// <summary>Starts the engine and waits for its end.</summary>
    public async Task RunAsync()
    {
        await StartAsync();
        await Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Starts the engine, and stops it when a condition is met.</summary>
    public async Task RunUntilAsync(Func<bool> condition)
    {
        await StartAsync();
        while (!condition() && !Engine.Completion.IsCompleted)
        {
            await Task.Delay(5, TestContext.Current.CancellationToken);
        }

        Engine.Stop();
        await Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync() => Engine.DisposeAsync();

    private async Task StartAsync()
    {
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        Assert.Null(await Engine.SetUpAsync(share, TestContext.Current.CancellationToken));
        Engine.ExtendLease(long.MaxValue);
        Engine.Start(share, TimeProvider.System.GetTimestamp());
    }
}

/// <summary>Marks a test class whose engines use .NET's own sockets.</summary>
internal interface IWithoutReactor;
