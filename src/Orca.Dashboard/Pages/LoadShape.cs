using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>The load of some scenarios together, as lines of points. A point is a run time in seconds and a level.</summary>
/// <param name="IsRate">Whether the levels are arrivals per second. Otherwise they are users.</param>
/// <param name="Planned">The load of the plan.</param>
/// <param name="Asked">The load with its changes.</param>
internal sealed record LoadShape(bool IsRate, double[][] Planned, double[][] Asked)
{
    private const int MostCorners = 500;

    /// <summary>Returns the shape, or null if the scenarios have neither rates nor users over time.</summary>
    public static LoadShape? Of(IReadOnlyList<Scenario> scenarios, IReadOnlyList<LoadChange> changes)
    {
        var stages = scenarios.SelectMany(scenario => scenario.Load).ToList();
        if (!stages.Exists(stage => stage is RateStage or UsersStage))
        {
            return null;
        }

        var isRate = stages.Exists(stage => stage is RateStage);
        var corners = scenarios.Concat(scenarios.Select(scenario => scenario.After(changes))).SelectMany(GetCorners)
            .Concat(changes.Select(change => change.From)).Where(at => at > TimeSpan.Zero).Distinct().Order().ToList();

        // The load can jump at a corner, so it gets a point on both sides.
        List<TimeSpan> times = [TimeSpan.Zero, .. corners.Chunk((corners.Count / MostCorners) + 1).SelectMany(some => (TimeSpan[])[some[^1] - TimeSpan.FromTicks(1), some[^1]]).SkipLast(1)];
        var planned = scenarios.Select(scenario => ScenarioSchedule.Create(scenario, seed: 0)).ToList();
        return new(isRate, Sample(planned), Sample(planned.ConvertAll(schedule => schedule.With(changes))));

        double[][] Sample(List<ScenarioSchedule> schedules) =>
            [.. times.Select(at => (double[])[Math.Round(at.TotalSeconds, 3), Math.Round(schedules.Sum(schedule => isRate ? schedule.RateAt(at) : schedule.UsersAt(at)), 3)])];
    }

    /// <summary>Draws the load: filled up to a run time, and dashed from there on.</summary>
    public void Draw(TimeSpan now, Markup page)
    {
        var (end, peak) = (Math.Max(Asked[^1][0], 1e-3), Math.Max(Asked.Max(point => point[1]), 1e-3));
        var points = Asked.Select(point => (100 * point[0] / end, 98 - (90 * point[1] / peak))).ToList();
        page.Add($"""
            <svg class="shape" {Svg.Stretched} aria-hidden="true">{Svg.Area(points, new(" class=\"ahead\""))}
            <svg width="{Math.Clamp(100 * now.TotalSeconds / end, 0, 100):0.##}" height="100">{Svg.Area(points)}</svg></svg>
            """);
    }

    private static IEnumerable<TimeSpan> GetCorners(Scenario scenario)
    {
        var at = scenario.StartAfter;
        yield return at;
        foreach (var stage in scenario.Load)
        {
            yield return at += stage.Duration;
        }
    }
}
