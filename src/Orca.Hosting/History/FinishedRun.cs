using System.Globalization;
using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>A run in the history of its test.</summary>
/// <param name="Summary">The summary.</param>
/// <param name="Report">Its report in the folder, or null if only the store has the run.</param>
internal sealed record FinishedRun(RunSummary Summary, PastRun? Report = null)
{
    private const int ShortHash = 8, FullHash = 40;

    /// <summary>Gets the name of its history: that of its plan, and of its team and package if an earlier run has others.</summary>
    public string Test { get; init; } = Summary.Name;

    /// <summary>Gets what the runs of a test share if a line may join them: load, target, and requests. Null if unknown.</summary>
    public string? Load { get; init; } = Summary.Fingerprint is null ? null : $"{Summary.Fingerprint} {Summary.Target}".TrimEnd();

    public bool IsBefore3 => Results.RunSetup.IsBefore3(Summary.Setup);

    public Results.RequestClock? Clock => Results.RunSetup.ClockOf(Summary.Setup);

    /// <summary>Gets why no line joins the run with others, or null.</summary>
    public string? Flaw => Summary.Flaw ?? (Load is null ? "load and target unknown" : null);

    public string Verdict => Summary.Verdict.ToString().ToLowerInvariant();

    /// <summary>Gets the verdict, and the flaw if that is something else.</summary>
    public string State => Flaw is null || Flaw == Verdict ? Verdict : $"{Verdict}, {Flaw}";

    public string? Branch => Summary.Tags.GetValueOrDefault(RevisionTags.Branch) is { Length: > 0 } name ? name : null;

    /// <summary>Gets the commit, shortened if it is a hash.</summary>
    public string? Commit => ShortenHash(Summary.Tags.GetValueOrDefault(RevisionTags.Commit));

    public static string? ShortenHash(string? text) => text switch
    {
        { Length: >= FullHash } hash when hash.All(char.IsAsciiHexDigit) => hash[..ShortHash],
        var other => other,
    };

    /// <summary>Returns the day in UTC, with its year if that isn't the year of a later run.</summary>
    public string SayDay(FinishedRun later) => Summary.Time.UtcDateTime.ToString(
        Summary.Time.UtcDateTime.Year == later.Summary.Time.UtcDateTime.Year ? "MMM d" : "MMM d, yyyy", CultureInfo.InvariantCulture);

    /// <summary>Lists what is known to differ from an earlier run on the side of the test, such as <c>package 1.0.0 → 2.0.0</c>.</summary>
    public List<string> ListDifferences(FinishedRun earlier)
    {
        List<string> differences = [];
        Compare("package ", run => run.PackageVersion);
        Compare("", run => run.Setup is { } setup ? $"{Figures.Count(setup.Drones, "drone")} with {SayProcessors(setup)}" : null);
        Compare("Orca ", run => run.Setup?.OrcaVersion ?? "2.6 or earlier");
        Compare("clock ", run => Results.RunSetup.ClockOf(run.Setup)?.ToString().ToLowerInvariant());
        return differences;

        void Compare(string label, Func<RunSummary, string?> read)
        {
            if (read(earlier.Summary) is { } before && read(Summary) is { } after && before != after)
            {
                differences.Add($"{label}{before} → {after}");
            }
        }

        static string SayProcessors(Results.RunSetup setup) => Figures.Count(setup.Processors, "CPU");
    }

    public string GetLink(string root) => Report?.GetLink(root) ?? $"{root}history/runs/{Uri.EscapeDataString(Summary.Identity)}";

    public string GetHistoryLink(string root) =>
        $"{root}history?test={Uri.EscapeDataString(Test)}&load={Uri.EscapeDataString(Load ?? "")}";
}

/// <summary>Runs, the latest first, and why others are missing.</summary>
internal sealed record FinishedRuns(List<FinishedRun> Runs, Problem? Problem)
{
    /// <summary>Gets the reports that can't be read. They could be of any test.</summary>
    public List<PastRun> Damaged { get; init; } = [];
}

/// <summary>The figures of some runs, and why some have none.</summary>
internal sealed record FiguresOfRuns(Dictionary<FinishedRun, List<FinalFigures>> Figures, Problem? Problem);
