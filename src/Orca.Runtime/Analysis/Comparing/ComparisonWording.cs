using System.Globalization;
using Orca.Results;
using Orca.Results.Statistics;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Puts a comparison into words.</summary>
internal static class ComparisonWording
{
    public const string OtherClocks =
        "Not compared, because the runs timed their requests by different clocks: the times of endpoints, and thresholds on them.";

    private const int MostNames = 3;

    public static string Summarize(RunComparison comparison)
    {
        // A slow endpoint also slows its step and its scenario, so name the smallest parts.
        var rows = comparison.Rows.Where(row => row.Finding == comparison.Finding).GroupBy(row => row.Scenario).SelectMany(all => all.Where(row => row.Kind == all.Last().Kind))
            .OrderByDescending(row => Math.Abs(row.Decisive.Change ?? row.Decisive.Candidate - row.Decisive.Baseline)).ToList();
        var (name, figure) = (Name(comparison, rows[0]), rows[0].Decisive);
        var values = $"from {Value(figure, figure.Baseline)} to {Value(figure, figure.Candidate)}";
        var others = rows.Count == 1 ? "" : $" The same is true of {List([.. rows.Skip(1).Select(row => Name(comparison, row))])}.";
        var down = comparison.Candidate.Count(Comparability.MostlyFailed);
        return comparison.Finding switch
        {
            Finding.MoreFailures when down > 0 && down < comparison.Candidate.Length =>
                $"The new build mostly failed in {down} of {Figures.Count(comparison.Candidate.Length, "run")}.",
            Finding.MoreFailures => $"{name} fails more often: its failures{InParentheses(figure.Failure)} went {values}.{others}",
            Finding.Slower or Finding.Faster => $"{name} is {Word(comparison.Finding)}: its {figure.Name} went {values}, {Change(figure)}.{others}",
            Finding.Same => $"The new build is as fast as the baseline, within {Figures.Percent(comparison.Tolerance.Share)} or {Figures.Time(comparison.Tolerance.Time.TotalMilliseconds)}.",
            _ => ExplainDoubt(comparison),
        };
    }

    public static string Describe(RunComparison comparison, ThresholdResult broken)
    {
        var results =
            comparison.Candidate.Select(run => run.Thresholds.First(one => one.Text == broken.Text)).OrderBy(one => one.Value).ToList();
        var (least, most) = (Figures.Value(results[0]), Figures.Value(results[^1]));
        var values = least == most ? least : $"{least} to {most}";
        var detail = results.Exists(one => one.Value is null || one.Unknown) ? broken.Reason : $"In those runs, it was {values}.";
        return results is [var only]
            ? $"The new build broke '{broken.Text}' with {Figures.Value(only)}, and the baseline didn't."
            : $"The new build broke '{broken.Text}' in all {results.Count} runs, and the baseline in none. {detail}".TrimEnd();
    }

    public static IEnumerable<string> ListFailedRuns(RunComparison comparison)
    {
        foreach (var (side, runs) in new[] { ("baseline", comparison.Baseline), ("new build", comparison.Candidate) })
        {
            if (runs.Where(HadFailures).ToList() is [var first, ..] troubled)
            {
                yield return $"The {side} had failures or broke a threshold in {troubled.Count} of {Figures.Count(runs.Length, "run")}"
                    + $"{(troubled.Count > 1 ? ". In the first of them" : "")}: {first.Sentence.Text}";
            }
        }
    }

    public static IEnumerable<string> ListNotes(RunComparison comparison, int earlier)
    {
        var (baseline, candidate) = (comparison.Baseline, comparison.Candidate);
        if (comparison.Rows.All(row => row.Figures.Length == 1) && baseline[0].Work is not null)
        {
            yield break;
        }

        if (Subject.FindThinking([.. baseline, .. candidate]) is { Count: > 0 } thinking)
        {
            yield return $"The times of {List([.. thinking])} are active times: they leave out think time.";
        }

        if (comparison.Finding is Finding.Slower or Finding.Faster
            && (baseline.Max(run => run.EndTime) < candidate.Min(run => run.EndTime) || candidate.Max(run => run.EndTime) < baseline.Min(run => run.EndTime)))
        {
            yield return "One build ran before the other, so the machine may have changed instead of the code. With --against, they run in turn.";
        }

        if (!Permutation.Suffices(baseline.Length, candidate.Length) && comparison.Rows.Any(row => row.Figures[0].Low is not null))
        {
            yield return $"With so few runs, the intervals are rough. They are based on the noise within the runs{(earlier == 0 ? "" : $", and on {Figures.Count(earlier, "earlier run")} of the baseline")}.";
        }
    }

    public static IEnumerable<string> ListLeftOut(List<Subject> notInAllRuns, List<(Subject Subject, Percentile Percentile)> tooFewSamples)
    {
        if (notInAllRuns.Count > 0)
        {
            var names = List([.. notInAllRuns.Select(subject => $"{subject.Kind} {subject.Name}")]);
            yield return $"Not compared, because some runs lack them: {names}.";
        }

        var parts = tooFewSamples.GroupBy(pair => pair.Subject, pair => pair.Subject.NameOf(pair.Percentile))
            .GroupBy(percentiles => List([.. percentiles]), percentiles => percentiles.Key.Name)
            .Select(names => $"{names.Key} of {List([.. names.Distinct()])}").ToList();
        if (parts.Count > 0)
        {
            yield return $"Not compared, because the runs have too few samples: {string.Join("; ", parts)}.";
        }
    }

    /// <summary>Names a kind of failure; null for all failures together.</summary>
    public static string? Name(FailureKind kind) => kind switch
    {
        { Source: FailureSource.Dropped } => "dropped",
        { Source: FailureSource.Stuck } => "stuck",
        { Source: FailureSource.Listeners } => "silent",
        { Source: FailureSource.OtherClients } => kind.Name is null ? "other clients" : $"{kind.Name} of other clients",
        { Source: FailureSource.Checks, Name: { } check } => $"check '{check}'",
        _ => kind.Name,
    };

    public static string Name(ComparedFigure figure) => figure.Name + InParentheses(figure.Failure);

    public static string Name(RunComparison comparison, ComparedRow row) =>
        row.Kind == Subject.ScenarioKind || comparison.Baseline[0].Scenarios.Length == 1 ? row.Name : $"{row.Scenario}: {row.Name}";

    public static string Word(Finding finding) => finding switch
    {
        Finding.NotJudged => "side by side",
        Finding.CannotTell => "cannot tell",
        Finding.MoreFailures => "more failures",
        Finding.NotComparable => "not comparable",
        Finding.SameWork => "same work",
        Finding.LessWork => "less work",
        Finding.AcceptedWork => "accepted",
        Finding.MoreWork => "more work",
        _ => finding.ToString().ToLowerInvariant(),
    };

    public static string Word(ComparedFigure figure, Tolerance tolerance) => figure switch
    {
        { Finding: Finding.NotJudged } => "",
        { Finding: Finding.Same, Change: null } => "no more failures",
        { Finding: Finding.Same } => $"same within {(tolerance.Share * Math.Min(figure.Baseline, figure.Candidate) < tolerance.Time.TotalMilliseconds ? Figures.Time(tolerance.Time.TotalMilliseconds) : Figures.Percent(tolerance.Share))}",
        { MoreRuns: { } runs } => $"cannot tell ({MoreRuns(runs)})",
        _ => Word(figure.Finding),
    };

    public static string Value(ComparedFigure figure, double value) => figure.Change is null ? Figures.Percent(value) : Figures.Time(value);

    public static string? Interval(ComparedFigure figure) => figure.Low is null ? null : $"{Signed(figure.Low)} to {Signed(figure.High)}";

    /// <summary>Such as <c>+20% (+18% to +22%)</c>, or from three times on, <c>46 times as long (28 to 76)</c>.</summary>
    private static string Change(ComparedFigure figure)
    {
        if (figure.Change is not >= 2)
        {
            return Signed(figure.Change) + InParentheses(Interval(figure));
        }

        var interval = figure.Low is null ? null : $"{Factor(figure.Low)} to {Factor(figure.High)}";
        return $"{Factor(figure.Change)} times as long{InParentheses(interval)}";

        static string? Factor(double? change) => (1 + change)?.ToString(change < 9 ? "0.#" : "#,0", CultureInfo.InvariantCulture);
    }

    private static string ExplainDoubt(RunComparison comparison)
    {
        var figures = comparison.Rows.SelectMany(row => row.Figures).ToList();
        if (figures.Max(figure => figure.MoreRuns) is not { } more)
        {
            return "The times differ, but so do the failures, and a failure is often quick.";
        }

        if (!Permutation.Suffices(comparison.Baseline.Length, comparison.Candidate.Length))
        {
            return $"These are too few runs to tell a change from noise. It takes {Permutation.FewestRuns} of each build, which is {more} more.";
        }

        var isSame = figures.GroupBy(figure => figure.Name).ToLookup(named => named.All(figure => figure.Finding == Finding.Same), named => named.Key);
        var same = isSame[true].Except([ComparedFigure.Failed]).ToList();
        return $"Nothing is clearly slower{(same.Count == 0 ? "" : $", and {List(same)} stayed the same")}. "
            + $"The runs vary too much in {List([.. isSame[false].Select(name => name == ComparedFigure.Failed ? "failures" : name)])}: to tell, it takes {(more < ComparisonJudge.MostRunsToAdvise ? "about " : "")}{MoreRuns(more)} of each build.";
    }

    private static bool HadFailures(RunReport run) =>
        run.Verdict == Verdict.Failed || (run.Sentence.IsWarning && !ComparisonWarnings.Cover(run.Sentence));

    private static string InParentheses(string? text) => text is null ? "" : $" ({text})";

    private static string MoreRuns(int runs) => runs < ComparisonJudge.MostRunsToAdvise ? Figures.Count(runs, "more run") : $"{runs}+ more runs";

    public static string Signed(double? share) => share?.ToString("+#,0%;-#,0%;0%", CultureInfo.InvariantCulture) ?? "";

    private static string List(List<string> names) =>
        ListText.Join(names.Count <= MostNames + 1 ? names : [.. names[..MostNames], $"{Figures.Count(names.Count - MostNames)} more"]);
}
