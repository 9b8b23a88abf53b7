using Orca.Results;
using Orca.Results.Profiles;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>What all outputs say about the profiles of a run.</summary>
internal static class ProfileTables
{
    // With fewer requests in the samples, a share can be off by more than five points.
    private const int FewestRequests = 100;
    private const int PathsOfService = 5;
    private const double SmallestShare = 0.03;

    /// <summary>For the console and the summary. The page has each service's paths beside its graph.</summary>
    public static Table Hottest(RunReport report) =>
        Hottest(report.Diagnosis?.Profiles ?? []) with { For = ShownIn.Console | ShownIn.Markdown };

    public static Table Hottest(IReadOnlyList<ServiceProfile> profiles)
    {
        var rows = from profile in profiles
                   let paths = HotPath.List(CallTree.Paths(profile.Calls))
                   let all = paths.Sum(path => path.Time)
                   from path in Choose(paths, all)
                   select (profile.Service, Path: path, Share: path.Time / all);
        var table = Table.Of("Hottest paths", rows,
        [
            new("hottest paths", row => profiles.Count > 1 ? $"{row.Service} {Name(row.Path.Spent)}" : Name(row.Path.Spent)),
            new("share", row => Cell.Share(Math.Round(row.Share, 2))),
            new($"each {(profiles is [var first, ..] ? first.Per : "")}", row => Cell.Time(row.Path.Time), Priority.High),
            new("where", row => new(row.Path.Text) { IsCode = true }),
        ]);
        return table with { KeepsOrder = true, Notes = [.. profiles.Select(profile => new TableNote(DescribeSamples(profile)))] };
    }

    public static string Name(Spent spent) => spent switch { Spent.Ran => "ran", Spent.Blocked => "blocked", _ => "awaited" };

    private static string DescribeSamples(ServiceProfile profile)
    {
        var awaits = profile.AwaitsSampled > TimeSpan.Zero
            ? $"its awaits for {Figures.Time(profile.AwaitsSampled.TotalMilliseconds)}"
            : "not its awaits";
        var few = profile.Count < FewestRequests && profile.Per != "second"
            ? $" That met only about {Figures.Count(profile.Count, profile.Per)}, so the shares are rough."
            : "";
        return $"Orca sampled the threads of {profile.Service} for {Figures.Time(profile.Sampled.TotalMilliseconds)}, and {awaits}.{few}";
    }

    // Behind a long queue, nearly all time is waiting. What ran is then still of interest.
    private static IEnumerable<HotPath> Choose(List<HotPath> paths, double all) => paths
        .Where(path => path.Time >= SmallestShare * all).Take(PathsOfService - 1)
        .Union(paths.Where(path => path.Spent == Spent.Ran).Take(1));
}
