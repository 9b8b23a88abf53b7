using Orca.Plans;
using Orca.Results.Trends;

namespace Orca.Hosting.History;

/// <summary>A run in the history of its test.</summary>
/// <param name="Summary">The summary.</param>
/// <param name="Report">Its report in the folder, or null if only the store has the run.</param>
internal sealed record FinishedRun(RunSummary Summary, PastRun? Report = null)
{
    private const int ShortHash = 8, FullHash = 40;

    /// <summary>Gets what the runs of a test share if a line may join them: the load and the target. Null if those are unknown.</summary>
    public string? Load { get; } = Summary.Fingerprint is null ? null : $"{Summary.Fingerprint} {Summary.Target}".TrimEnd();

    /// <summary>Gets why no line joins the run with others, or null.</summary>
    public string? Flaw => Summary.Flaw ?? (Load is null ? "load and target unknown" : null);

    public string Verdict => Summary.Verdict.ToString().ToLowerInvariant();

    /// <summary>Gets the verdict, and the flaw if that is something else.</summary>
    public string State => Flaw is null || Flaw == Verdict ? Verdict : $"{Verdict}, {Flaw}";

    public string? Branch => Summary.Tags.GetValueOrDefault(RevisionTags.Branch);

    /// <summary>Gets the commit, shortened if it is a hash.</summary>
    public string? Commit => Summary.Tags.GetValueOrDefault(RevisionTags.Commit) switch
    {
        { Length: >= FullHash } hash when hash.All(char.IsAsciiHexDigit) => hash[..ShortHash],
        var other => other,
    };

    public string GetLink(string root) => Report?.GetLink(root) ?? $"{root}history/runs/{Uri.EscapeDataString(Summary.Id)}";

    public string GetHistoryLink(string root) =>
        $"{root}history?test={Uri.EscapeDataString(Summary.Name)}&load={Uri.EscapeDataString(Load ?? "")}";
}

/// <summary>Runs, the latest first, and why others are missing.</summary>
internal sealed record FinishedRuns(List<FinishedRun> Runs, Problem? Problem);

/// <summary>The figures of some runs, in the order of those runs, and why some have none.</summary>
internal sealed record FiguresOfRuns(List<List<FinalFigures>> Figures, Problem? Problem);
