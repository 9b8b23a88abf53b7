using System.Collections.Immutable;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Statistics;

namespace Orca.Analysis.Comparing;

/// <summary>Reads each figure from all runs of a comparison, and decides what its difference means.</summary>
internal sealed class ComparisonJudge
{
    public const int MostRunsToAdvise = 100;

    private readonly Tolerance _tolerance;
    private readonly Sides<RunReport> _runs;
    private readonly List<OrderedDictionary<Subject, Reading>> _earlier;
    private readonly bool _canShuffle;
    private readonly bool _withTimes;
    private readonly bool _clocksDiffer;
    private readonly List<Figure> _figures = [];
    private readonly List<Subject> _notInAllRuns = [];
    private readonly List<(Subject Subject, Percentile Percentile)> _tooFewSamples = [];

    private ComparisonJudge(RunComparison sides, IEnumerable<RunReport> earlier, bool withTimes = true)
    {
        _withTimes = withTimes;
        var rename = RenamedEndpoints.For([.. sides.Baseline, .. sides.Candidate]);
        (_tolerance, _runs) = (sides.Tolerance, new([.. sides.Baseline.Select(rename)], [.. sides.Candidate.Select(rename)]));
        var thinking = Subject.FindThinking(_runs.All);
        _clocksDiffer = Comparability.ClocksDiffer(_runs.All);
        var alike = earlier.Where(run => !Comparability.ClocksDiffer([run, _runs.Baseline[0]]));
        _earlier = [.. alike.Select(run => Subject.ReadAll(rename(run), thinking))];
        _canShuffle = Permutation.Suffices(sides.Baseline.Length, sides.Candidate.Length);
        var readings = _runs.Select(run => Subject.ReadAll(run, thinking));
        foreach (var subject in readings.All.SelectMany(run => run.Keys).Distinct())
        {
            AddFigures(subject, readings.Select(run => run.GetValueOrDefault(subject, Reading.None)));
        }
    }

    /// <summary>Compares runs of one plan. A finding on times takes four runs on each side, best made in turn.</summary>
    public static RunComparison Compare(IEnumerable<RunReport> baseline, IEnumerable<RunReport> candidate, Tolerance? tolerance = null) =>
        Judge(new([.. baseline], [.. candidate], tolerance ?? new()), earlier: []);

    /// <summary>Completes a comparison with its findings.</summary>
    /// <param name="sides">The runs and the tolerance.</param>
    /// <param name="earlier">Further runs that equal the baseline. They show the noise if the sides have too few runs.</param>
    /// <param name="inTurn">Whether the runs are known to have been made in turn.</param>
    public static RunComparison Judge(RunComparison sides, IReadOnlyList<RunReport> earlier, bool inTurn = false) =>
        Judge(sides, earlier, inTurn, new());

    /// <summary>Completes a comparison whose terms accept some counts, or leave some out.</summary>
    public static RunComparison Judge(RunComparison sides, IReadOnlyList<RunReport> earlier, bool inTurn, CountTerms terms)
    {
        if (sides.Baseline.Concat(sides.Candidate).Any(run => run.Work is not null))
        {
            return ComparisonWarnings.AddTo(DatabaseChecks.Apply(CountComparison.Judge(sides, inTurn, terms)));
        }

        return Comparability.FindObstacle(sides.Baseline, sides.Candidate) is { } obstacle
            ? Refuse(sides, obstacle)
            : ComparedProfiles.Explain(ComparisonWarnings.AddTo(JudgeRuns(sides, earlier, withTimes: true)));
    }

    /// <summary>Judges the failures and thresholds of runs that can be compared, and maybe their times.</summary>
    public static RunComparison JudgeRuns(RunComparison sides, IReadOnlyList<RunReport> earlier, bool withTimes)
    {
        var judge = new ComparisonJudge(sides, earlier, withTimes);
        var rows = judge.ToRows(judge.JudgeFigures());
        if (rows.IsEmpty)
        {
            return Refuse(sides, "They have no scenario in common.");
        }

        var broken =
            LargeChanges.ListBrokenThresholds(judge._runs).FindAll(threshold => withTimes || FindingOf(threshold) != Finding.Slower);
        var judged = sides with { Rows = rows, Finding = rows.Select(row => row.Finding).Concat(broken.Select(FindingOf)).Max() };
        var decisive = rows.Any(row => row.Finding == judged.Finding) ? null : broken.MaxBy(FindingOf);
        return judged with
        {
            Sentence = decisive is null ? ComparisonWording.Summarize(judged) : ComparisonWording.Describe(judged, decisive),
            Notes =
            [
                .. broken.Where(threshold => threshold != decisive).Select(threshold => ComparisonWording.Describe(judged, threshold)),
                .. ComparisonWording.ListFailedRuns(judged),
                .. ComparisonWording.ListNotes(judged, judge._earlier.Count),
                .. withTimes && judge._clocksDiffer ? [ComparisonWording.OtherClocks] : Array.Empty<string>(),
                .. withTimes ? ComparisonWording.ListLeftOut(judge._notInAllRuns, judge._tooFewSamples) : [],
            ],
        };
    }

    public static RunComparison Refuse(RunComparison sides, string reason) =>
        sides with { Finding = Finding.NotComparable, Sentence = $"These runs can't be compared. {reason}" };

    private static Finding FindingOf(ThresholdResult broken) => broken switch
    {
        _ when LargeChanges.LimitsWork(broken) || LargeChanges.LimitsTarget(broken) => Finding.MoreWork,
        { Unit: "ms" } => Finding.Slower,
        _ => broken.Unit == "/s" && broken.Value < broken.Limit ? Finding.Slower : Finding.MoreFailures,
    };

    private void AddFigures(Subject subject, Sides<Reading> readings)
    {
        if (readings.All.Contains(Reading.None))
        {
            _notInAllRuns.Add(subject);
        }
        else if (_withTimes && !(_clocksDiffer && subject.Kind == Subject.EndpointKind))
        {
            AddTimes(subject, readings.Select(run => run.Times ?? new()));
        }

        foreach (var kind in readings.All.SelectMany(run => run.Failures.Kinds).Distinct())
        {
            _figures.Add(new FailureFigure(subject, kind, readings.Select(run => run.Failures[kind])));
        }
    }

    private void AddTimes(Subject subject, Sides<TimeStatistics> times)
    {
        var fewest = times.All.Min(run => run.Count);
        foreach (var percentile in Percentile.All)
        {
            if (fewest >= percentile.FewestSamples)
            {
                _figures.Add(new TimeFigure(subject, percentile, times));
            }
            else if (_canShuffle && fewest > 0 && times.Both(side => side.Sum(run => run.Count) >= percentile.FewestSamples))
            {
                _figures.Add(new TailFigure(subject, percentile, times));
            }
            else
            {
                _tooFewSamples.Add((subject, percentile));
            }
        }
    }

    // A row shows its gravest kind of failure. A subject that some runs lack gets a row only if it fails more.
    private ImmutableArray<ComparedRow> ToRows(IEnumerable<ComparedFigure> results) =>
    [
        .. from pair in _figures.Zip(results)
           group pair.Second by pair.First.Subject into figures
           let failed = figures.Where(figure => figure.Name == ComparedFigure.Failed)
               .MaxBy(figure => (figure.Finding, figure.Failure is null, Math.Max(figure.Baseline, figure.Candidate)))!
           where failed.Finding == Finding.MoreFailures || !_notInAllRuns.Contains(figures.Key)
           let times = figures.Where(figure => figure.Name != ComparedFigure.Failed)
           select new ComparedRow(figures.Key.Kind, figures.Key.Scenario, figures.Key.Name, [.. times, failed]),
    ];

    private IEnumerable<ComparedFigure> JudgeFigures()
    {
        var values = _figures.Select(figure => figure.ListValues());
        var estimates = _canShuffle ? Permutation.Compare([.. values], _runs.Baseline.Length) : null;
        var judged = _figures.Select((figure, i) => (Figure: figure, Result: Judge(figure, estimates?[i]))).ToList();

        // A failure is often quick, and it takes load off the rest of the target. So the side that fails more often never wins.
        var failsMore = judged.Exists(pair => pair.Result.Finding == Finding.MoreFailures);
        var mayFailMore = judged.Where(pair => pair is { Figure: FailureFigure, Result.Finding: Finding.CannotTell })
            .Select(pair => pair.Figure.Subject.Scenario).ToHashSet();
        return judged.Select(pair => pair.Result.Finding switch
        {
            Finding.Faster when failsMore || mayFailMore.Contains(pair.Figure.Subject.Scenario) =>
                pair.Result with { Finding = Finding.CannotTell },
            Finding.Slower when IsExplainedByRepair(pair.Figure) => pair.Result with { Finding = Finding.CannotTell },
            _ => pair.Result,
        });
    }

    private ComparedFigure Judge(Figure figure, Estimate? estimate) => figure switch
    {
        FailureFigure failures => JudgeFailures(failures, estimate),
        TailFigure tail => JudgeTail(tail, estimate!.Value),
        _ => JudgeTime((TimeFigure)figure, estimate),
    };

    private static bool IsObviouslySlower(Figure figure) =>
        figure is TimeFigure time && time.Percentile == Percentile.Median && LargeChanges.IsSlower(time.Times);

    // Quick failures explain an obvious rise of the median only if the baseline's median was the time of a failure.
    private bool IsExplainedByRepair(Figure slower) => _figures.OfType<FailureFigure>()
        .Where(failures => failures.Subject == slower.Subject && failures.Kind.IsTotal && LargeChanges.WasRepaired(failures.Known))
        .Any(failures => !IsObviouslySlower(slower) || FailureShare.Mean(failures.Known.Baseline).IsMost);

    private ComparedFigure JudgeTime(TimeFigure figure, Estimate? estimate)
    {
        var result = estimate is null ? JudgeFewRuns(figure) : JudgeInterval(figure.Measure(), estimate.Value);
        var matters = Math.Log(result.Candidate / result.Baseline) >= LogToleranceOf(result);
        return matters && IsObviouslySlower(figure) ? result with { Finding = Finding.Slower, MoreRuns = null } : result;
    }

    private ComparedFigure JudgeInterval(ComparedFigure measured, Estimate estimate)
    {
        // JSON can't hold an infinite change.
        const double LargestLog = 30;
        var tolerance = LogToleranceOf(measured);
        var finding = estimate.Judge(tolerance);
        return measured with
        {
            Finding = finding,
            Low = Math.Exp(estimate.Low) - 1,
            High = Math.Exp(Math.Min(estimate.High, LargestLog)) - 1,
            MoreRuns = finding == Finding.CannotTell ? CountMoreRuns(estimate, tolerance) : null,
        };
    }

    private ComparedFigure JudgeFewRuns(TimeFigure figure)
    {
        var (subject, percentile) = (figure.Subject, figure.Percentile);
        var within = FewRuns.MarginWithin(ReadIntervals(_runs.Baseline), ReadIntervals(_runs.Candidate));
        var earlier = _earlier.Select(run => run.GetValueOrDefault(subject)?.Times);
        var between = FewRuns.MarginBetween(ToLogs([.. figure.Times.Baseline, .. earlier]));
        var result = figure.Measure();
        if ((within ?? between) is not null)
        {
            result = JudgeInterval(result, new(Math.Log(result.Candidate / result.Baseline), (within ?? 0) + (between ?? 0)));
        }

        // One pause of the machine moves the higher percentiles of a run by more than earlier runs can show.
        var isDecided = result.Finding == Finding.Same || (result.Finding != Finding.CannotTell && percentile == Percentile.Median);
        return isDecided && between is not null ? result : result with { Finding = Finding.CannotTell, MoreRuns = CountMoreRuns(null, 0) };

        double[] ReadIntervals(RunReport[] runs) => ToLogs(runs.SelectMany(run => run.Intervals).Select(subject.TimesIn));

        double[] ToLogs(IEnumerable<TimeStatistics?> times) => [.. times.OfType<TimeStatistics>().Select(percentile.LogOf)];
    }

    // The estimate is of the share of slow times. It says whether the change is certain, and the percentiles say whether it matters.
    private ComparedFigure JudgeTail(TailFigure figure, Estimate estimate)
    {
        var measured = figure.Measure();
        var change = Math.Log(measured.Candidate / measured.Baseline);
        return change switch
        {
            _ when Math.Abs(change) < LogToleranceOf(measured) => measured with { Finding = Finding.Same },
            > 0 when estimate.Low > 0 => measured with { Finding = Finding.Slower },
            < 0 when estimate.High < 0 => measured with { Finding = Finding.Faster },
            _ => measured with { Finding = Finding.CannotTell, MoreRuns = CountMoreRuns(estimate, 0) },
        };
    }

    private ComparedFigure JudgeFailures(FailureFigure figure, Estimate? estimate)
    {
        var (measured, shares) = (figure.Measure(), figure.Known);
        var rose = shares.Runs > 0 && measured.Candidate - measured.Baseline >= FailureShare.Tolerance;
        if (LargeChanges.StoppedWorking(figure) || (rose && (estimate?.Low > 0 || LargeChanges.FailsMore(shares))))
        {
            return measured with { Finding = Finding.MoreFailures };
        }

        // One bad run of the baseline can outweigh a rise in all runs of the new build.
        var mayHaveRisen = rose || (shares.Runs > 0 && Median(shares.Candidate) - Median(shares.Baseline) >= FailureShare.Tolerance);
        return mayHaveRisen
            ? measured with { Finding = Finding.CannotTell, MoreRuns = CountMoreRuns(estimate, 0) }
            : measured with { Finding = Finding.Same };

        static double Median(FailureShare[] runs) => runs.Select(run => run.Share).Order().ElementAt((runs.Length - 1) / 2);
    }

    private double LogToleranceOf(ComparedFigure time) =>
        Math.Log(1 + Math.Max(_tolerance.Share, _tolerance.Time.TotalMilliseconds / Math.Min(time.Baseline, time.Candidate)));

    private int CountMoreRuns(Estimate? estimate, double tolerance) =>
        Math.Clamp((int)(estimate?.CountRunsToDecide(_runs.Runs, tolerance) ?? Permutation.FewestRuns) - _runs.Runs, 1, MostRunsToAdvise);
}
