using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Statistics;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>Puts a comparison of work into words.</summary>
internal static partial class CountWording
{
    public const string NoSureRise = "No count of the new build's work rose beyond chance.";

    private const int MostChanges = 5;

    /// <summary>Such as <c>GET /orders went from 3 queries to 41. New: SELECT …, 20 times, in Orders.Load (Orders.cs:18).</c></summary>
    public static ComparedWork Describe(ComparedWork row, Sides<ImmutableArray<WorkItem>> items)
    {
        var (kind, each) = (row.Kind, row.Kind == WorkKind.Allocated ? " for each request" : "");
        var (before, after) = (CountText.Amount(kind, CountText.Value(kind, row.Baseline)), CountText.Value(kind, row.Candidate));
        var accepted = row.AcceptedBy is null ? "" : $", which '{row.AcceptedBy}' accepts";
        var rises = row.Finding is Finding.MoreWork or Finding.AcceptedWork ? ListRises(kind, items) : [];
        return row with
        {
            Text = Phrases.Join([$"{row.Name} went from {before} to {after}{each}{accepted}.", .. rises.Select(rise => Word(kind, rise))])!,
            Cause = rises is [{ Item: var item }, ..] ? new(item.Name, 0) { Method = item.Method } : null,
        };
    }

    /// <summary>Describes each change once. Further endpoints that got it from the same code are only listed.</summary>
    public static IEnumerable<string> ListChanges(IEnumerable<ComparedWork> rows)
    {
        var changed = rows.Where(row => row.Finding > Finding.SameWork);
        foreach (var same in changed.GroupBy(row => (row.Kind, row.Finding, row.Cause ?? new(row.Name, 0))).Take(MostChanges))
        {
            yield return same.First().Text;
            var others = same.Skip(1)
                .Select(row => $"{row.Name} ({CountText.Value(row.Kind, row.Baseline)} to {CountText.Value(row.Kind, row.Candidate)})");
            if (same.Count() > 1)
            {
                yield return $"The same code also affects {Phrases.List(others)}.";
            }
        }
    }

    /// <summary>Says that the queries outside requests have at least doubled, or returns null. They also grow with a run's time.</summary>
    public static string? NoteBackground(Sides<RunReport> runs)
    {
        var queries = runs.Select(run => run.Work!.BackgroundQueries);
        return queries.Baseline.Max() is { } before && queries.Candidate.Min() is { } after && after >= Math.Max(2 * before, before + 10)
            ? $"Queries outside any request went from {Figures.Count(before)} to {Figures.Count(after)}, which fails no comparison."
            : null;
    }

    public static string SayTheSame(List<WorkKind> kinds, int endpoints) =>
        $"The new build does the same work as the baseline: as many {Phrases.List(kinds.Select(CountLimits.NameOf))} "
        + $"for each request to {(endpoints == 2 ? "both endpoints" : Phrases.All(endpoints, "endpoint"))}.";

    public static string WhyUnproven(ComparedWork row) => row.Candidate > row.Baseline
        ? "With so few requests, that can be chance. Run more iterations."
        : "But most requests have more than before. If the first ones fill a cache, add a warm-up.";

    public static string WhyBytesAreNotJudged(bool inTurn) => inTurn
        ? "That isn't judged, because the sides aren't known to be equally warm. Restart both services."
        : "That isn't judged, because bytes depend on how warm a service is. To judge them, use --against.";

    public static string? In(RunReport run, string? gap) => gap is null ? null : $"In run {run.RunId}: {gap}";

    public static string? ListLeftOut(List<string> names) =>
        names is [] ? null : $"The work of {Phrases.List(names)} isn't compared, because only one side has it.";

    public static string? NoteOtherPlan(Sides<RunReport> runs) =>
        PlanFingerprint.FindDifference(runs.Baseline[0].Plan, runs.Candidate[0].Plan) is { } setting
            ? $"The plans differ, which can change the work: {setting}."
            : null;

    // Lines move from build to build, so names decide what has grown. Bytes have few types, so their methods do.
    private static List<Rise> ListRises(WorkKind kind, Sides<ImmutableArray<WorkItem>> runs)
    {
        var (before, after) = (Mean(runs.Baseline).ToLookup(KeyOf), Mean(runs.Candidate));
        var rises = from item in after
                    group item by KeyOf(item) into same
                    let old = before[same.Key].ToList()
                    let place = same.MaxBy(one => (one.Method is not null, one.Each - MostIn(old, one.Method), one.Each))
                    select new Rise(place, Before: old.Sum(one => one.Each), After: same.Sum(one => one.Each));
        return CountText.Largest(rises, rise => rise.After - rise.Before);

        (string, string?) KeyOf(WorkItem item) => kind switch
        {
            WorkKind.Allocated => (item.Name, WithoutLine(item.Method)),
            WorkKind.Calls => (LocalPort().Replace(item.Name, ""), null),
            _ => (item.Name, null),
        };
    }

    private static string Word(WorkKind kind, Rise rise)
    {
        var name = CountText.Shorten(rise.Item.Name);
        var often = CountText.Often(kind, rise.After);
        var place = CountText.Place(rise.Item) is { } method ? $", in {method}" : "";
        return rise.Before == 0
            ? $"New: {name}, {often}{place}."
            : $"More: {name}, {often} instead of {CountText.Often(kind, rise.Before)}{place}.";
    }

    // A stub on the same machine often has another port in each run.
    [GeneratedRegex(@"(?<=localhost|127\.0\.0\.1|\[::1\]):\d+")]
    private static partial Regex LocalPort();

    private static double MostIn(List<WorkItem> items, string? method) =>
        items.Where(item => WithoutLine(item.Method) == WithoutLine(method)).Select(item => item.Each).DefaultIfEmpty().Max();

    private static string? WithoutLine(string? method) => method?.Split(" (")[0];

    private static IEnumerable<WorkItem> Mean(ImmutableArray<WorkItem>[] runs) => runs.SelectMany(items => items)
        .GroupBy(item => (item.Name, item.Method), (_, same) => same.First() with { Each = same.Sum(item => item.Each) / runs.Length });

    private sealed record Rise(WorkItem Item, double Before, double After);
}
