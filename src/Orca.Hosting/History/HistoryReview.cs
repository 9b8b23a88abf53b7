using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>Collects the changes of some tests for <c>orca history</c>, and decides its check.</summary>
internal sealed class HistoryReview(RunCatalog catalog)
{
    // Times the longest recent pause between two runs.
    private const double OverdueAfter = 1.5;

    private readonly List<VariantDocument> _histories = [];
    private readonly List<Problem?> _problems = [];
    private readonly List<HistoryChange> _failures = [];
    private readonly List<string> _doubts = [];
    private readonly List<string> _remarks = [];

    /// <summary>Reviews the runs of a test and a branch, or with null those of all.</summary>
    public static async Task<Outcome<HistoryReview>> ReadAsync(
        RunCatalog catalog, FinishedRuns all, string? test, string? branch, CancellationToken ct)
    {
        if (!Choose(all.Runs, test, branch).TryGet(out var runs, out var problems))
        {
            return all.Problem is null ? problems : problems.Insert(0, all.Problem);
        }

        var review = new HistoryReview(catalog);
        review._problems.Add(all.Problem);

        // An older report can't hide a recent change. The folder's name could be another team's.
        var since = runs.Take(HistoryChange.RecentRuns).Last().Summary.Time;
        if (all.Damaged.Count(report => report.Time >= since) is > 0 and var damaged)
        {
            review._problems.Add(new($"Orca can't read {Figures.Count(damaged, "recent report")}. Restore or delete each damaged one."));
        }

        var plans = runs.ToLookup(run => run.Summary.Name);
        foreach (var ofTest in runs.GroupBy(run => run.Test))
        {
            await review.AddAsync(ofTest, [.. plans[ofTest.First().Summary.Name]], ct);
        }

        return review;
    }

    public static string Write(HistoryDocument document)
    {
        List<string> lines = [];
        foreach (var history in document.Histories)
        {
            lines.AddRange($"{history.Test} ({history.Variant})", $" {history.Sentence}");
            foreach (var change in history.Changes)
            {
                lines.Add($" {Mark(change)} {change.Sentence}");
                lines.AddRange(change.Details.Select(detail => $"   {detail}"));
            }

            lines.Add("");
        }

        lines.AddRange(document.Warnings.Select(warning => $"Warning: {warning}"));
        return string.Join(Environment.NewLine, lines.Append(document.Check ?? "").Select(PlainText.OneLine)).TrimEnd();
    }

    public HistoryDocument ToDocument(bool isCheck)
    {
        List<string> warnings = [.. _problems.OfType<Problem>().Select(problem => problem.What).Distinct()];
        var recent = $"within the last {_failures.Select(change => change.Age).Append(HistoryChange.RecentRuns).Max()} runs";
        var namesTests = _histories.DistinctBy(history => history.Test).Count() > 1;
        var headlines = _failures.Select(change => change.Headline + (namesTests ? $" in {change.First.Test}" : "")).Distinct();
        var (exitCode, check) = (isCheck, _failures.Count, warnings.Count, _doubts.Count) switch
        {
            (false, _, _, _) => (ExitCode.Passed, (string?)null),
            (_, > 0, _, _) => (ExitCode.Failed, $"FAILED: {Phrases.List(headlines)} {recent}."),
            (_, _, > 0, _) => (ExitCode.Invalid, "INCONCLUSIVE: Some runs are missing, so Orca could overlook a change."),
            (_, _, _, > 0) => (ExitCode.Invalid, $"INCONCLUSIVE: {string.Join(' ', _doubts)}"),
            _ => (ExitCode.Passed, $"PASSED: No lasting change for the worse began {recent}."),
        };
        return new(exitCode, check, [.. warnings, .. _remarks], _histories);
    }

    private static Outcome<List<FinishedRun>> Choose(List<FinishedRun> all, string? test, string? branch)
    {
        if (all.Count == 0)
        {
            return new Problem("The history has no finished runs.");
        }

        var isName = all.Exists(IsNamed);
        var ofPackage = all.Where(run => run.Summary.Package == test).Select(run => run.Test).ToHashSet();
        var ofTest = all.FindAll(run => test is null || (isName ? IsNamed(run) : ofPackage.Contains(run.Test)));
        if (ofTest.Count == 0)
        {
            return Reject("test", test!, all.Select(run => run.Test));
        }

        var ofBranch = ofTest.FindAll(run => branch is null || run.Branch == branch);
        return ofBranch.Count == 0 ? Reject("branch", branch!, ofTest.Select(run => run.Branch)) : ofBranch;

        // A plan has a history for each package and team that has run it.
        bool IsNamed(FinishedRun run) => run.Test == test || run.Summary.Name == test;
    }

    private static Problem Reject(string kind, string name, IEnumerable<string?> names)
    {
        var known = names.OfType<string>().Select(PlainText.OneLine).Distinct().ToList();
        var advice = known.Count == 0 ? $"No run has a {kind}." : $"It has runs of {Phrases.List(known.Select(one => $"'{one}'"), 10)}.";
        return new($"The history has no runs of the {kind} '{PlainText.OneLine(name)}'.")
        {
            Advice = NearestName.Find(name, known) is { } near ? $"Did you mean '{near}'?" : advice,
        };
    }

    private static char Mark(LastingChangeDocument change) => change switch
    {
        { IsWorse: false } => '✓',
        { Metrics: [{ Metric: MetricChange.Accepted }, ..] } => '!',
        _ => '✗',
    };

    // The longest pause between the recent runs covers weekends.
    private static bool HaveStopped(List<FinishedRun> runs, FinishedRun newest)
    {
        var inWeek = runs.Count(run => runs[0].Summary.Time - run.Summary.Time < TimeSpan.FromDays(7));
        var recent = runs.Take(Math.Max(HistoryChanges.FewestToPass, inWeek + 1)).Select(run => run.Summary.Time).ToList();
        var pauses = recent.Zip(recent.Skip(1), (later, earlier) => later - earlier).ToList();
        return pauses.Count > 0 && newest.Summary.Time - recent[0] > OverdueAfter * pauses.Max();
    }

    private async Task AddAsync(IGrouping<string, FinishedRun> test, List<FinishedRun> ofPlan, CancellationToken ct)
    {
        var branch = TestHistory.FindMainBranch(test);
        var runs = test.Where(run => run.Branch == branch).ToList();
        var latest = runs[0];
        var ofBranch = ofPlan.FindAll(run => run.Branch == branch);
        if (ofPlan.TakeWhile(run => run.Branch != branch).Count() is > 0 and var later && latest == ofBranch[0])
        {
            (HaveStopped(ofBranch, ofPlan[0]) ? _doubts : _remarks).Add($"The compared runs of {test.Key} end with {latest.Summary.Id}. "
                + $"Orca left out {Figures.Count(later, "later run")} with another branch or none: check their tag, or use --branch.");
        }

        // A job can run several variants in turn. One that it no longer runs, or whose package was renamed, must not fail it forever.
        var variants = runs.Where(run => run == latest || run.Load is not null)
            .GroupBy(run => run.Load, (_, same) => same.ToList()).ToList();
        var running = variants.FindAll(same => !HaveStopped(same.Count > 1 ? same : ofBranch[ofBranch.IndexOf(same[0])..], ofBranch[0]));

        // Runs in quick succession have no rhythm that could show an end, so a change counts for at least a day.
        var current = variants
            .Where(same => running.Contains(same) || ofBranch[0].Summary.Time - same[0].Summary.Time < TimeSpan.FromDays(1))
            .Select(same => same[0]).ToList();

        // One run by hand with another load doesn't make the check undecided.
        var regular = running.Where(same => same[0] == ofBranch[0] || same.Count > 1).Select(same => same[0]).ToList();
        foreach (var run in regular.Where(run => run.Flaw is not null))
        {
            var name = run == latest ? test.Key : $"a variant of {test.Key}";
            _doubts.Add($"The latest run of {name}, {run.Summary.Id}, can't be compared: {run.Flaw}.");
        }

        foreach (var variant in TestVariant.List(test))
        {
            var found = await catalog.FindChangesAsync(new(variant, branch), ct);
            var changes = found.Changes.ConvertAll(LastingChangeDocument.From);
            _histories.Add(new(test.Key, variant.Name, found.Branch, found.Runs, found.Sentence, changes));
            _problems.Add(found.Problem);
            if (!current.Exists(run => run.Load == variant.Latest.Load))
            {
                _remarks.AddRange(found.Changes.Where(change => change.FailsCheck).Take(1)
                    .Select(_ => $"{test.Key} ({variant.Name}) no longer runs, so the check leaves its changes out."));
                continue;
            }

            _failures.AddRange(found.Changes.Where(change => change.FailsCheck));
            _remarks.AddRange(found.Changes.Where(change => change is { Lead.IsWarning: true, IsRecent: true })
                .Select(change => change.Lead.IsOfOtherHost
                    ? $"{change.Headline}, but that host isn't the target."
                    : $"{change.Headline}, so its times say less about its speed."));
            _doubts.AddRange(found.Changes.Where(change => change is { IsRecentlyWorse: true, IsOfUpgrade: true })
                .Select(change =>
                    $"{change.Headline}, which sends and counts requests differently. So this may not be the target's doing."));
            if (!found.CanPassCheck && regular.Exists(run => run.Load == variant.Latest.Load))
            {
                var hasOthers = variant.Runs.Exists(run => run.Branch != branch);
                _doubts.Add($"{test.Key} ({variant.Name}) has too few runs: a pass needs {HistoryChanges.FewestToPass}."
                    + (hasOthers ? " Its runs of other branches don't count: choose one with --branch." : ""));
            }
        }
    }
}
