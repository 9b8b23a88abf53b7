using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Execution;

/// <summary>An engine with one scenario that runs on the thread that advances its clock.</summary>
internal sealed class DrivenEngine : IAsyncDisposable
{
    public const string Scenario = "browse";

    private readonly DrivenDispatcher _dispatcher;

    public DrivenEngine(ILoadTest test, params LoadStage[] load)
        : this(test, new Setting(), load)
    {
    }

    public DrivenEngine(ILoadTest test, Setting setting, params LoadStage[] load)
    {
        Setting = setting;
        Clock = setting.Clock ?? new FakeTimeProvider();
        Plan = PlanOf(setting, load);
        Recorder = new Recorder(3, [Scenario]);
        _dispatcher = new(Clock) { HasOneThread = setting.HasOneThread };
        Options = OptionsOf(Plan, test, setting, Recorder, Clock) with { Dispatcher = _dispatcher, Rows = setting.Rows };
        if (setting.RunLasts is { } time)
        {
            Options = Options with { Plan = Plan with { Scenarios = Plan.Scenarios.Add(Plan.Scenarios[0] with { Name = "other", Load = [Load.Pause(time)] }) } };
        }

        Engine = new LoadEngine(Options);
    }

    public Setting Setting { get; }

    public FakeTimeProvider Clock { get; }

    public RunPlan Plan { get; }

    public LoadEngineOptions Options { get; }

    public Recorder Recorder { get; }

    public LoadEngine Engine { get; }

    public TimeSpan RunTime => Engine.RunTime;

    public ScenarioMeasurement Measured => Recorder[0].Cut().Measured;

    public ScenarioMeasurement WarmUp => Recorder[0].Cut().WarmUp;

    public Share Share => new(0, TimeSpan.Zero, SlotSet.ForRank(Setting.Rank, Setting.Drones));

    public static RunPlan PlanOf(Setting setting, params LoadStage[] load) => new()
    {
        Name = "plan",
        Scenarios = [new Scenario { Name = Scenario, Test = "fake", Load = [.. load], MaxUsers = setting.MaxUsers, Http = setting.Http, Pace = setting.Pace }],
        Target = setting.Target,
        Traces = setting.Traces,
        Seed = 42,
        WarmUp = setting.WarmUp,
        Grace = setting.Grace,
    };

    public static LoadEngineOptions OptionsOf(RunPlan plan, ILoadTest test, Setting setting, Recorder recorder, TimeProvider clock) => new()
    {
        RunId = "run-1",
        Plan = plan,
        Tests = [.. plan.Scenarios.Select(s => new ScenarioTest(s, test, setting.Parameters ?? new ConfigurationBuilder().Build(), NullLogger.Instance) { Services = setting.Services })],
        Drone = new DroneInfo(setting.Rank, setting.Drones),
        Recorder = recorder,
        Clock = clock,
        Logger = setting.Logger,
        DataFolder = setting.DataFolder,
        Secrets = new Dictionary<string, string> { [Setting.SecretName] = $"{Setting.Secret}\n" },
    };

    /// <summary>Sets the engine up and starts it now, with an unlimited lease.</summary>
    public async Task<DrivenEngine> StartedAsync(bool withLease = true)
    {
        Assert.Null(await Engine.SetUpAsync(Share, TestContext.Current.CancellationToken));
        if (withLease)
        {
            Engine.ExtendLease(long.MaxValue);
        }

        OffContext(() => Engine.Start(Share, Clock.GetTimestamp()));
        return this;
    }

    /// <summary>Advances the clock in steps, as everything due within a step happens at its end.</summary>
    public void Advance(double seconds, double stepMs = 0.5) => OffContext(() =>
    {
        var step = TimeSpan.FromMilliseconds(stepMs);
        for (var left = TimeSpan.FromSeconds(seconds); left > TimeSpan.Zero; left -= step)
        {
            // A canceled Task.Delay continues on the thread pool. If the engine runs there, the clock must not leave it behind.
            Assert.True(_dispatcher.IsIdle || SpinWait.SpinUntil(() => _dispatcher.IsIdle, TimeSpan.FromMinutes(1)));
            Clock.Advance(left < step ? left : step);
        }
    });

    /// <summary>Runs the engine's code without the test framework's synchronization context, so that it stays on this thread.</summary>
    public static void OffContext(Action action)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            action();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    public ValueTask DisposeAsync() => Engine.DisposeAsync();
}
