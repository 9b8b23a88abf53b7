using System.Text.Json;
using Orca.Plans;

namespace Orca.Results;

/// <summary>
/// Lets the feeds of an experiment go on where its last run stopped, so that no run finds its rows in the target's cache.
/// </summary>
internal sealed class ExperimentRows
{
    private FeedPositions _furthest = FeedPositions.Start;
    private FeedPositions _round = FeedPositions.Start;

    /// <summary>Gets where the next run begins. The runs of a round get the same circular rows, but never the same unique ones.</summary>
    public FeedPositions Next => _round with { Unique = _furthest.Unique };

    /// <summary>Moves on to circular rows that no run has used.</summary>
    public void BeginRound() => _round = _furthest;

    /// <summary>Notes how far the drones of a run came.</summary>
    public void Add(RunReport run)
    {
        var reported = run.Attachments.Where(attached => attached.Name == FeedPositions.Name).ToLookup(attached => attached.Scenario);
        _furthest = new(
            _furthest.Unique + run.Scenarios.Sum(scenario => Most(scenario, "unique")),
            [.. run.Scenarios.Select((scenario, i) => Math.Max(_furthest.Circular.ElementAtOrDefault(i), Most(scenario, "circular")))]);

        long Most(ScenarioReport scenario, string feed) => reported[scenario.Name].Select(attached => attached.Value.Member(feed))
            .Select(value => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var rows) ? rows : 0).DefaultIfEmpty().Max();
    }
}
