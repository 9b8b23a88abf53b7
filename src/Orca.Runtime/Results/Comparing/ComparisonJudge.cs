using System.Collections.Immutable;
using Orca.Results.Statistics;

namespace Orca.Results.Comparing;

/// <summary>Reads each figure from all runs of a comparison, and decides what its difference means.</summary>
internal sealed class ComparisonJudge
{
    public const int MostRunsToAdvise = 100;

    private readonly RunComparison _sides;
    private readonly int _split;
    private readonly List<OrderedDictionary<Subject, Reading>> _runs;
    private readonly List<OrderedDictionary<Subject, Reading>> _earlier;
    private readonly ILookup<bool, Subject> _isInAll;
    private readonly List<Figure> _figures;

    private ComparisonJudge(RunComparison sides, IEnumerable<RunReport> earlier)
    {
        (_sides, _split) = (sides, sides.Baseline.Length);
        _runs = [.. sides.Baseline.Concat(sides.Candidate).Select(Subject.ReadAll)];
        _earlier = [.. earlier.Select(Subject.ReadAll)];
        _isInAll = _runs.SelectMany(run => run.Keys).Distinct().ToLookup(subject => _runs.TrueForAll(run => run.ContainsKey(subject)));
        _figures = [.. _isInAll[true].SelectMany(ReadFigures)];
    }

    private int RunsOnASide => Math.Min(_split, _sides.Candidate.Length);

    /// <summary>Completes a comparison with its findings.</summary>
    /// <param name="sides">The runs and the tolerance.</param>
    /// <param name="earlier">Further runs that equal the baseline. They show the noise if the sides have too few runs.</param>
    public static RunComparison Judge(RunComparison sides, IReadOnlyList<RunReport> earlier)
    {
        if (Comparability.FindObstacle(sides.Baseline, sides.Candidate) is { } obstacle)
        {
            return Refuse(sides, obstacle);
        }

        var judge = new ComparisonJudge(sides, earlier);
        var rows = judge.ToRows(judge.JudgeFigures());
        if (rows.IsEmpty)
        {
            return Refuse(sides, "They have no scenario in common.");
        }

        var judged = sides with { Rows = rows, Finding = rows.Max(row => row.Finding) };
        return judged with { Sentence = ComparisonWording.Summarize(judged), Notes = [.. ComparisonWording.ListNotes(judged, [.. judge._isInAll[false]], earlier.Count)] };
    }

    public static RunComparison Refuse(RunComparison sides, string reason) => sides with { Finding = Finding.NotComparable, Sentence = $"These runs can't be compared. {reason}" };

    /// <summary>Completes a comparison with its figures only.</summary>
    public static RunComparison Describe(RunComparison sides)
    {
        var judge = new ComparisonJudge(sides, []);
        return sides with
        {
            Rows = judge.ToRows(judge._figures.Select(judge.Measure)),
            Sentence = "Two runs side by side. Equal builds differ from run to run too, so this isn't a judgment.",
            Notes = Comparability.FindObstacle(sides.Baseline, sides.Candidate) is { } obstacle ? [obstacle] : [],
        };
    }

    private IEnumerable<Figure> ReadFigures(Subject subject) => Percentile.All
        .Where(percentile => _runs.TrueForAll(run => run[subject].Times?.Count >= percentile.FewestSamples))
        .Select(percentile => new Figure(subject, percentile, [.. _runs.Select(run => percentile.LogOf(run[subject].Times!))]))
        .Append(new(subject, null, [.. _runs.Select(run => run[subject].Failures.Angle)]));

    private ImmutableArray<ComparedRow> ToRows(IEnumerable<ComparedFigure> results) =>
        [.. _figures.Zip(results).GroupBy(pair => pair.First.Subject, pair => pair.Second).Select(row => new ComparedRow(row.Key.Kind, row.Key.Scenario, row.Key.Name, [.. row]))];

    private IEnumerable<ComparedFigure> JudgeFigures()
    {
        var estimates = Permutation.Suffices(_split, _sides.Candidate.Length) ? Permutation.Compare([.. _figures.Select(figure => figure.Values)], _split) : null;
        var judged = _figures.Select((figure, i) => (figure.Subject, Result:
            figure.Percentile is null ? JudgeFailures(figure, estimates?[i])
            : estimates is null ? JudgeFewRuns(figure, figure.Percentile)
            : JudgeTime(figure, estimates[i]))).ToList();

        // A failure is often quick, and it takes load off the rest of the target. So the side that fails more often never wins.
        var failsMore = judged.Exists(pair => pair.Result.Finding == Finding.MoreFailures);
        var mayFailMore = judged.Where(pair => pair.Result is { Name: ComparedFigure.Failed, Finding: Finding.CannotTell }).Select(pair => pair.Subject.Scenario).ToHashSet();
        return judged.Select(pair => pair.Result.Finding switch
        {
            Finding.Faster when failsMore || mayFailMore.Contains(pair.Subject.Scenario) => pair.Result with { Finding = Finding.CannotTell },
            Finding.Slower when ReadFailures(pair.Subject) is var (before, after) && FailureShare.Sum(before).IsObviouslyAbove(after) => pair.Result with { Finding = Finding.CannotTell },
            _ => pair.Result,
        });
    }

    private ComparedFigure Measure(Figure figure)
    {
        var (before, after) = ReadFailures(figure.Subject);
        return figure.Percentile is { } percentile
            ? new(percentile.Name, Math.Exp(figure.Values[.._split].Average()), Math.Exp(figure.Values[_split..].Average()))
            : new(ComparedFigure.Failed, FailureShare.Sum(before).Share, FailureShare.Sum(after).Share);
    }

    private ComparedFigure JudgeTime(Figure figure, Estimate estimate)
    {
        // JSON can't hold an infinite change.
        const double LargestLog = 30;
        var measured = Measure(figure);
        var tolerance = Math.Log(1 + Math.Max(_sides.Tolerance.Share, _sides.Tolerance.Time.TotalMilliseconds / Math.Min(measured.Baseline, measured.Candidate)));
        var finding = estimate.Judge(tolerance);
        return measured with
        {
            Finding = finding,
            Low = Math.Exp(estimate.Low) - 1,
            High = Math.Exp(Math.Min(estimate.High, LargestLog)) - 1,
            MoreRuns = finding == Finding.CannotTell ? CountMoreRuns(estimate, tolerance) : null,
        };
    }

    private ComparedFigure JudgeFewRuns(Figure figure, Percentile percentile)
    {
        var within = FewRuns.MarginWithin(ReadIntervals(_sides.Baseline), ReadIntervals(_sides.Candidate));
        var between = FewRuns.MarginBetween([.. figure.Values[.._split], .. ToLogs(_earlier.Select(run => run.GetValueOrDefault(figure.Subject)?.Times))]);
        var result = Measure(figure);
        result = (within ?? between) is null ? result : JudgeTime(figure, new(Math.Log(result.Candidate / result.Baseline), (within ?? 0) + (between ?? 0)));

        // One pause of the machine moves the higher percentiles of a run by more than earlier runs can show.
        var isDecided = between is not null && (result.Finding == Finding.Same || (result.Finding != Finding.CannotTell && percentile == Percentile.All[0]));
        return isDecided ? result : result with { Finding = Finding.CannotTell, MoreRuns = CountMoreRuns(null, 0) };

        double[] ReadIntervals(ImmutableArray<RunReport> runs) => ToLogs(runs.SelectMany(run => run.Intervals).Select(figure.Subject.TimesIn));

        double[] ToLogs(IEnumerable<TimeStatistics?> times) => [.. times.OfType<TimeStatistics>().Select(percentile.LogOf)];
    }

    private ComparedFigure JudgeFailures(Figure figure, Estimate? estimate)
    {
        var (measured, (before, after)) = (Measure(figure), ReadFailures(figure.Subject));
        return measured.Candidate - measured.Baseline < FailureShare.Tolerance ? measured with { Finding = Finding.Same }
            : estimate?.Low > 0 || FailureShare.Sum(after).IsObviouslyAbove(before) ? measured with { Finding = Finding.MoreFailures }
            : measured with { Finding = Finding.CannotTell, MoreRuns = CountMoreRuns(estimate, 0) };
    }

    private int CountMoreRuns(Estimate? estimate, double tolerance) =>
        Math.Clamp((int)(estimate?.CountRunsToDecide(RunsOnASide, tolerance) ?? Permutation.FewestRuns) - RunsOnASide, 1, MostRunsToAdvise);

    private (FailureShare[] Baseline, FailureShare[] Candidate) ReadFailures(Subject subject)
    {
        FailureShare[] all = [.. _runs.Select(run => run[subject].Failures)];
        return (all[.._split], all[_split..]);
    }

    /// <summary>The logarithm of a percentile in each run, the baseline first. Without a percentile, the values are the failures.</summary>
    private sealed record Figure(Subject Subject, Percentile? Percentile, double[] Values);
}
