using System.Collections.Immutable;
using System.Globalization;

namespace Orca.Plans.Schedule;

/// <summary>Gives each scenario the slot of its first user and arrival, so that small scenarios land on different drones.</summary>
/// <remarks>
/// The shifts travel with the states of the swarm's setup, under keys that no scenario can have. Every drone gets those before it starts
/// a user, and a leader before Orca 2.3 that takes over keeps them, while it would drop a new field.
/// </remarks>
internal static class ScenarioShifts
{
    /// <summary>The key with which the swarm's setup says that the tests can have unique feeds.</summary>
    /// <remarks>
    /// That rules out shifts. No drone knows which scenarios share a feed, so <see cref="RowDeal"/> must serve all with the same deal.
    /// </remarks>
    public const string UniqueRowsKey = "(unique rows)";

    private const string Prefix = "(shift) ";

    /// <summary>Lets the users of each scenario continue round the drones where those before it ended, and arrivals likewise.</summary>
    public static ImmutableSortedDictionary<string, string> AddTo(ImmutableSortedDictionary<string, string> state, RunPlan plan, int drones)
    {
        if (state.ContainsKey(UniqueRowsKey))
        {
            return state;
        }

        var (nextUser, nextArrival) = (0L, 0L);
        foreach (var scenario in plan.Scenarios.OrderBy(scenario => scenario.StartAfter))
        {
            var users = ScenarioSchedule.Create(scenario, 0).PeakUsers;
            ref var next = ref users > 0 ? ref nextUser : ref nextArrival;
            if (next > 0)
            {
                state = state.SetItem(Prefix + scenario.Name, next.ToString(CultureInfo.InvariantCulture));
            }

            next = (next + (users > 0 ? users : ExpectArrivals(scenario))) % drones;
        }

        return state;
    }

    public static int Read(IReadOnlyDictionary<string, string> state, string scenario) =>
        int.TryParse(state.GetValueOrDefault(Prefix + scenario), NumberStyles.None, CultureInfo.InvariantCulture, out var by) ? by : 0;

    // Counting the arrivals of a long Poisson stage would take seconds.
    private static long ExpectArrivals(Scenario scenario) => (long)decimal.Ceiling(
        scenario.Load.OfType<RateStage>().Sum(stage => (stage.From + stage.To) / 2 * stage.Duration.Ticks / TimeSpan.TicksPerSecond));
}
