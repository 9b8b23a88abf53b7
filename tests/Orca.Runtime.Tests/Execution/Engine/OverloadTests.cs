using Microsoft.Extensions.Time.Testing;
using Orca.Execution;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Execution.Engine;

[Trait("Duration", "Slow")]
public sealed class OverloadTests
{
    [Fact]
    public void Advance_NoThreadTakesUsers_MissesArrivalsInsteadOfAddingUsers()
    {
        var (time, recorder, setting) = (new FakeTimeProvider(), new Recorder(3, [DrivenEngine.Scenario]), new Setting { MaxUsers = 100_000 });
        var clock = new RunClock(time);
        var run = new RunState(clock, CancellationToken.None, new DrivenDispatcher(time));
        var plan = DrivenEngine.PlanOf(setting, new RateStage(50_000, 50_000, TimeSpan.FromSeconds(1)));
        using var load = new ScenarioLoad(DrivenEngine.OptionsOf(plan, new FakeLoadTest(), setting, recorder, time), 0, run);
        var scheduler = new OpenLoadScheduler(load);
        clock.StartAt(clock.Now);
        run.Lease.Extend(long.MaxValue);
        scheduler.Begin(new(new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1))));

        // Nothing flushes the queue, so no user ever runs.
        for (var millisecond = 0; millisecond < 2_100; millisecond++)
        {
            time.Advance(TimeSpan.FromMilliseconds(1));
            scheduler.Advance(clock.Now);
        }

        var (users, measured) = (scheduler.Users.All.Count, recorder[0].Cut().Measured);
        Assert.Equal((64 * Environment.ProcessorCount, 50_000 - users, 0, true), (users, measured.Missed, measured.Dropped, scheduler.IsOver));
    }

    [Fact]
    public async Task Rate_SlowTarget_GetsAllTheUsersThatItNeeds()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(2)) };
        await using var engine = await new DrivenEngine(test, new Setting { MaxUsers = 100_000 }, new RateStage(20_000, 20_000, TimeSpan.FromSeconds(1))).StartedAsync();

        engine.Advance(1.1);

        Assert.Equal((20_000, 20_000, 0), (engine.Recorder[0].Users, engine.Measured.Started, engine.Measured.Missed));
    }
}
