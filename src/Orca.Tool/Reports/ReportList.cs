using Orca.Analysis.Comparing;
using Orca.Outputs.Files;
using Orca.Results;

namespace Orca.Tool.Reports;

/// <summary>Reads the reports of one side of a comparison.</summary>
internal static class ReportList
{
    private const int MostRuns = 200;
    private const int MostEarlierRuns = 10;

    /// <summary>Reads at least one report from files, folders, and run IDs, with commas between them. IDs are looked up in <paramref name="root"/> and in the default folder.</summary>
    public static async Task<Outcome<List<RunReport>>> ReadAsync(string text, string root, CancellationToken ct)
    {
        List<string> files = [];
        foreach (var name in Path.Exists(text) ? [text] : text.TrimEnd(',').Split(',', StringSplitOptions.TrimEntries))
        {
            if (Find(name, root) is not [_, ..] found)
            {
                return new Problem($"No report found for '{name}': pass a run's folder, a folder of runs, or the ID of a run in '{root}'.");
            }

            files.AddRange(found);
        }

        if (files.Count > MostRuns)
        {
            return new Problem($"'{text}' has {files.Count} runs, but a comparison takes at most {MostRuns} of each build.");
        }

        List<RunReport> reports = [];
        foreach (var file in files)
        {
            if (!(await ReportSearch.ReadAsync(file, ct).ConfigureAwait(false)).TryGet(out var report, out var problems))
            {
                return problems;
            }

            reports.Add(report with { Folder = Path.GetDirectoryName(Path.GetFullPath(file)) });
        }

        return reports;
    }

    /// <summary>Reads the latest runs that are stored beside the baseline, ended before it, and have its plan, target, and drones.</summary>
    public static async Task<List<RunReport>> ReadEarlierAsync(List<RunReport> baseline, List<RunReport> candidate, CancellationToken ct)
    {
        var first = baseline.MinBy(run => run.EndTime)!;
        var alike = StoredRun.ListAlike(Path.GetDirectoryName(first.Folder) ?? "", first)
            .Where(run => run.Head.EndTime < first.EndTime && run.Head.Plan.Target() == first.Plan.Target())
            .Where(run => !candidate.Exists(other => other.RunId == run.Head.RunId));
        List<RunReport> earlier = [];
        foreach (var run in alike.Take(MostEarlierRuns))
        {
            if ((await ReportSearch.ReadAsync(run.File, ct).ConfigureAwait(false)).TryGet(out var report, out _) && Comparability.FindObstacle([report], [first]) is null)
            {
                earlier.Add(report);
            }
        }

        return earlier;
    }

    private static string[] Find(string name, string root)
    {
        if (File.Exists(name))
        {
            return [name];
        }

        if (!Directory.Exists(name))
        {
            return ReportSearch.FindById(name, root) is { } stored ? [stored] : [];
        }

        return ReportFolder.FindReport(name) is var own && File.Exists(own)
            ? [own]
            : [.. Directory.EnumerateDirectories(name, "*", new EnumerationOptions()).Where(IsOfARun).Order(StringComparer.Ordinal).Select(ReportFolder.FindReport)];
    }

    // A run that has lost its report must not be left out silently.
    private static bool IsOfARun(string folder) => File.Exists(ReportFolder.FindReport(folder)) || File.Exists(Path.Combine(folder, ReportFiles.IntervalsName));
}
