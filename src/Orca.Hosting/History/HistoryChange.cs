using Orca.Analysis.Trends;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>A lasting change in the history of a test, with all metrics that show it, and its wording.</summary>
/// <param name="metrics">The changed metrics. The first names the change.</param>
/// <param name="runs">The compared runs, the oldest first.</param>
internal sealed class HistoryChange(List<MetricChange> metrics, List<FinishedRun> runs)
{
    public const int RecentRuns = 5;

    public List<MetricChange> Metrics => metrics;

    public MetricChange Lead => metrics[0];

    public FinishedRun LastBefore => runs[Lead.LastBefore];

    public FinishedRun First => runs[Lead.First];

    /// <summary>Gets the number of runs from <see cref="First"/> to the latest, with both.</summary>
    public int Age => runs.Count - Lead.First;

    // A change that took long to prove must still fail the check: in the run that found it, and in the next.
    public bool IsRecent => Age <= RecentRuns
        || metrics.Where(one => one == Lead || one.Metric != MetricChange.FailedRuns).Min(one => one.Proof) >= runs.Count - 2;

    /// <summary>Gets whether it began with the first run of Orca 3.0, or one beside that. Noise can misplace a change.</summary>
    public bool IsOfUpgrade =>
        runs[Math.Max(0, Lead.LastBefore - 1)].IsBefore3 && !runs[Math.Min(Lead.First + 1, runs.Count - 1)].IsBefore3;

    public bool IsRecentlyWorse => Lead is { IsWorse: true, IsWarning: false } && IsRecent;

    public bool FailsCheck => IsRecentlyWorse && !IsOfUpgrade;

    /// <summary>Gets a text such as <c>checkout/pay became slower</c>.</summary>
    public string Headline => (Lead.Metric, Lead.IsWorse) switch
    {
        _ when IsOfUpgrade => $"{Lead.Title} changed with the upgrade to Orca 3.0",
        (MetricChange.Failures, var isWorse) => $"{Lead.Title} began to fail {(isWorse ? "more" : "less")} often",
        (MetricChange.Lost, var isWorse) => $"{Lead.Title} began to lose {(isWorse ? "more" : "fewer")} messages",
        (MetricChange.Unfinished, var isWorse) => $"{Lead.Title} began to leave {(isWorse ? "more" : "less")} work unfinished",
        (MetricChange.Accepted, var isWorse) => $"{Lead.Title} began to answer with {(isWorse ? "more" : "fewer")} expected errors",
        (MetricChange.FailedRuns, var isWorse) => $"The runs began to {(isWorse ? "fail" : "pass")}",
        ([.., '_', 'm', 's'], var isWorse) => $"{Lead.Title} became {(isWorse ? "slower" : "faster")}",
        (_, var isWorse) => $"{Lead.Title} began to do {(isWorse ? "more" : "less")} work",
    };

    public string Day => First.SayDay(runs[^1]);

    public string Size => SaySize(Lead);

    public string Commits => (LastBefore.Commit, First.Commit) switch
    {
        (_, null) when Lead.IsGradual => $"gradually, around run {First.Summary.Id}",
        (_, var first) when Lead.IsGradual => $"gradually, around commit {first}",
        (null, null) => $"between runs {LastBefore.Summary.Id} and {First.Summary.Id}",
        (null, var first) => $"by commit {first}",
        (var last, null) => $"after commit {last}",
        var (last, first) when last == first => $"while the commit stayed {last}",
        var (last, first) => $"between commits {last} and {first}",
    };

    public string Sentence => $"{Headline} on {Day}: {Size}, {Commits}.";

    /// <summary>Gets a sentence that says which end of <see cref="Commits"/> is which, or null if they are no range.</summary>
    public string? Suspect => (LastBefore.Commit, First.Commit) is ({ } last, { } first) && last != first && !Lead.IsGradual
        ? $"It first showed at commit {first}, and not yet at {last}."
        : null;

    /// <summary>Gets what else was new in the first run, such as the package's version.</summary>
    public List<string> Differences => First.ListDifferences(LastBefore);

    /// <summary>Lists the sentences that follow <see cref="Sentence"/>.</summary>
    public IEnumerable<string> ListDetails()
    {
        var own = metrics.Skip(1).Where(metric => Lead.IsAbout(metric.Subject)).Select(SaySize);
        var others = metrics.DistinctBy(metric => metric.Title).Skip(1).Select(metric => $"{Name(metric)} ({SaySize(metric)})");
        if (own.Any())
        {
            yield return $"Its other metrics: {string.Join(", ", own)}.";
        }

        if (others.Any())
        {
            yield return $"It also shows in {Phrases.List(others)}.";
        }

        if (Differences is [_, ..] differences)
        {
            yield return $"Also new in that run: {string.Join("; ", differences)}.";
        }

        string Name(MetricChange other) => other.Subject.Kind == SubjectKind.Run
            ? "the verdict"
            : $"the {other.Subject.Kind} {(other.Subject.Scenario == Lead.Subject.Scenario ? other.Subject.Name : other.Title)}";
    }

    private static string SaySize(MetricChange change)
    {
        if (change.Metric.EndsWith("_share", StringComparison.Ordinal))
        {
            var what = change.Metric == MetricChange.Failures ? "failures" : FigureNames.GetLabel(change.Metric).TrimEnd(' ', '%');
            return $"{what} {Figures.Percent(change.Before)} → {Figures.Percent(change.After)}";
        }

        var unit = FigureNames.GetUnit(change.Subject, change.Metric);
        var label = FigureNames.GetLabel(FigureNames.GetStatistic(change.Metric));
        return $"{label} {Figures.InUnit(change.Before, unit)} → {Figures.InUnit(change.After, unit)}";
    }
}

/// <summary>The lasting changes in the comparable runs of one variant and branch.</summary>
/// <param name="Changes">The changes, the latest first.</param>
/// <param name="Runs">The number of compared runs.</param>
/// <param name="Branch">Their branch, or null if they have none.</param>
/// <param name="Problem">Why some runs couldn't be read, or null.</param>
internal sealed record HistoryChanges(List<HistoryChange> Changes, int Runs, string? Branch, Problem? Problem)
{
    public const int FewestToPass = ChangePoints.FewestBefore + HistoryChange.RecentRuns;

    public bool HasEnoughRuns => Runs >= ChangePoints.FewestRuns;

    /// <summary>Gets whether a change in any of the recent runs would have enough runs before it.</summary>
    public bool CanPassCheck => Runs >= FewestToPass;

    public string Sentence => (HasEnoughRuns, Changes.Count) switch
    {
        (false, _) => $"Too few runs to find a change: {Scope}. Orca needs {ChangePoints.FewestRuns} for that, "
            + $"and {FewestToPass} to pass a check.",
        (_, 0) => $"No lasting change in {Scope}.",
        (_, var count) => $"{Figures.Count(count, "lasting change")} in {Scope}.",
    };

    private string Scope => Figures.Count(Runs, "valid run") + (Branch is null ? "" : $" of {Branch}");

    /// <param name="history">The history.</param>
    /// <param name="read">The figures of at least its compared runs.</param>
    public static HistoryChanges Find(TestHistory history, FiguresOfRuns read)
    {
        var runs = history.Compared.FindAll(run => read.Figures[run].Count > 0);
        var causes = MetricChange.FindByCause(runs.ConvertAll(run => read.Figures[run]), runs.ConvertAll(run => run.Clock));
        return new(causes.ConvertAll(cause => new HistoryChange(cause, runs)), runs.Count, history.ComparedBranch, read.Problem);
    }
}
