using Orca.Plans.FileFormat;

namespace Orca.Plans.Schedule;

/// <summary>The load of a scenario from the start of the run, or from a change, to the scenario's end. A schedule follows it until the next change.</summary>
/// <remarks>A stretch doesn't depend on the others. So a change never moves an earlier arrival, and costs the same however long the run has lasted.</remarks>
internal sealed class ScheduleStretch(LoadChange? change, RateTimeline rates, UserTimeline users, int maxUsers)
{
    /// <summary>The change that begins the stretch, or null for the start of the run.</summary>
    public LoadChange? Change => change;

    /// <summary>The run time at which the stretch begins, in ticks.</summary>
    public long From => change?.From.Ticks ?? 0;

    public RateTimeline Rates => rates;

    public UserTimeline Users => users;

    /// <summary>Whether the change asks for load, which then also fills the plan's pauses.</summary>
    public bool FillsPauses => change is { Load: not (ManualLoad.Pause or ManualLoad.Planned) };

    /// <inheritdoc cref="Scenario.MaxUsers"/>
    public int MaxUsers => maxUsers;

    public static ScheduleStretch Create(Scenario scenario, long seed) => new(null, new(scenario, seed), new(scenario), scenario.MaxUsers);

    public static ScheduleStretch Create(Scenario scenario, long seed, LoadChange change)
    {
        var from = change.From > scenario.StartAfter ? change.From : scenario.StartAfter;

        // Otherwise, each stretch would repeat the same random gaps.
        seed ^= change.From.Ticks;
        var load = change.LoadOf(scenario);
        if (load.Text == ManualLoad.Planned)
        {
            return new(change, new(scenario with { StartAfter = from, Load = [.. RatesFrom(scenario, from)] }, seed), new(scenario), scenario.MaxUsers);
        }

        var pattern = RatesFrom(scenario, from).Concat(scenario.Load.Reverse()).OfType<RateStage>().FirstOrDefault()?.Arrivals ?? default;
        var left = scenario.End - from;
        var changed = scenario with
        {
            StartAfter = from,
            Load = [load.Rate > 0 ? new RateStage(load.Rate, load.Rate, left) { Arrivals = pattern } : new UsersStage(load.Users, load.Users, left)],
        };
        return new(change, new(changed, seed), new(changed), ScenarioReader.MaxUsersUnder(scenario, changed.Load));
    }

    // What is left of the plan's rate stages at a run time, with pauses for the other stages. A rate rounded up could add an arrival.
    private static IEnumerable<LoadStage> RatesFrom(Scenario scenario, TimeSpan from)
    {
        var end = scenario.StartAfter;
        foreach (var stage in scenario.Load)
        {
            end += stage.Duration;
            var left = end - from < stage.Duration ? end - from : stage.Duration;
            if (left > TimeSpan.Zero)
            {
                yield return stage is RateStage rate
                    ? rate with { From = decimal.Round(rate.To + ((rate.From - rate.To) * left.Ticks / rate.Duration.Ticks), 6, MidpointRounding.ToZero), Duration = left }
                    : new PauseStage(left);
            }
        }
    }
}
