using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Hosting;

/// <summary>The most that some scenarios or runs can send together.</summary>
/// <param name="Rate">The iterations per second, or <see cref="Unlimited"/>.</param>
/// <param name="Users">The users, without those of a rate.</param>
internal readonly record struct PeakLoad(decimal Rate, int Users)
{
    public const decimal Unlimited = decimal.MaxValue;

    public static PeakLoad Of(RunPlan plan) => Sum(plan.Scenarios.Select(Of));

    public static PeakLoad Sum(IEnumerable<PeakLoad> loads) => loads.Aggregate(default(PeakLoad), (sum, load) =>
        new(load.Rate > Unlimited - sum.Rate ? Unlimited : sum.Rate + load.Rate, sum.Users + load.Users));

    private static PeakLoad Of(Scenario scenario)
    {
        var rates = scenario.Load.Select(stage => stage switch
        {
            RateStage rate => Math.Max(rate.From, rate.To),
            UsersStage users => GetRate(Math.Max(users.From, users.To), scenario.Pace),
            IterationsStage iterations => GetRate(iterations.Users, scenario.Pace),
            _ => 0,
        });
        return new(rates.DefaultIfEmpty().Max(), ScenarioSchedule.Create(scenario, 0).PeakUsers);
    }

    private static decimal GetRate(int users, TimeSpan pace)
    {
        if (pace > TimeSpan.Zero)
        {
            return (decimal)users * TimeSpan.TicksPerSecond / pace.Ticks;
        }

        return users == 0 ? 0 : Unlimited;
    }
}

/// <summary>The load of a team's run.</summary>
internal sealed record TeamLoad(string Run, string Team, PeakLoad Load);
