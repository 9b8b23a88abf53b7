using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Statistics;

namespace Orca.Analysis.Comparing;

/// <summary>The changes that are so large that they count without a shuffle.</summary>
internal static class LargeChanges
{
    private const double FailureRise = 0.05;
    private const double FailureErrors = 4;
    private const double StuckShare = 0.1;
    private const double MedianFactor = 3;
    private const double MedianRiseMilliseconds = 100;
    private const int FewestForMedian = 10;

    /// <summary>Returns whether a scenario mostly failed in any run of the new build, or was stuck as the baseline never was.</summary>
    public static bool StoppedWorking(FailureFigure figure) => figure switch
    {
        { Subject.Kind: Subject.ScenarioKind, Kind.IsTotal: true } => figure.Shares.Candidate.Any(run => run.IsMost),
        { Kind.Source: FailureSource.Stuck } =>
            figure.Shares.Candidate.Any(run => run.Share > StuckShare) && figure.Shares.Baseline.All(run => run.Share == 0),
        _ => false,
    };

    /// <summary>Returns whether the new build fails far more than the baseline's worst run, or always than its other runs.</summary>
    public static bool FailsMore(Sides<FailureShare> shares)
    {
        if (shares.Runs == 0)
        {
            return false;
        }

        FailureShare[] baseline = [.. shares.Baseline.OrderBy(run => run.Share)];
        return IsFarAbove(FailureShare.Mean(shares.Candidate), baseline)
            || (shares.Runs >= Permutation.FewestRuns && IsAlwaysFarAbove(shares.Candidate, baseline[..^1]));
    }

    /// <summary>Returns whether each run of the baseline failed far more than those of the new build.</summary>
    public static bool WasRepaired(Sides<FailureShare> shares) => shares.Runs > 0 && IsAlwaysFarAbove(shares.Baseline, shares.Candidate);

    /// <summary>Returns whether the new build's best median is three times the baseline's worst, and 100 ms more.</summary>
    public static bool IsSlower(Sides<TimeStatistics> times)
    {
        var (best, worst) = (times.Candidate.Min(run => run.P50), times.Baseline.Max(run => run.P50));

        // Between equal builds, a median jumps that far if it has few samples, or if about half of the requests hit a cache.
        var isSteady = times.Both(side => side.Sum(run => run.Count) >= FewestForMedian) && best >= times.Baseline.Max(run => run.P75);
        return isSteady && best >= MedianFactor * worst && best >= worst + MedianRiseMilliseconds;
    }

    /// <summary>Lists the thresholds that the baseline always holds and the new build always breaks, as of its last run.</summary>
    public static List<ThresholdResult> ListBrokenThresholds(Sides<RunReport> runs)
    {
        var clocksDiffer = Comparability.ClocksDiffer(runs.All);
        return [.. runs.Candidate[^1].Thresholds.Where(threshold =>
            (runs.Runs >= Permutation.FewestRuns || LimitsWork(threshold))
            && !(clocksDiffer && LimitsRequestTime(threshold, runs.Candidate[^1]))
            && runs.Baseline.All(run => Find(run, threshold.Text) is { Passed: true })
            && runs.Candidate.All(run => Find(run, threshold.Text) is { Passed: false, Undecided: false }))];

        static ThresholdResult? Find(RunReport run, string text) => run.Thresholds.FirstOrDefault(threshold => threshold.Text == text);
    }

    /// <summary>Returns whether a threshold is on the target's work, which is so steady that one run decides.</summary>
    public static bool LimitsWork(ThresholdResult threshold) =>
        ThresholdText.Parse(threshold.Text).TryGet(out var planned, out _) && planned.Statistic.Work is not null;

    public static bool LimitsTarget(ThresholdResult threshold) =>
        ThresholdText.Parse(threshold.Text).TryGet(out var planned, out _) && planned.Statistic.IsOfTarget;

    private static bool LimitsRequestTime(ThresholdResult threshold, RunReport run) =>
        threshold.Unit == "ms" && ThresholdText.Parse(threshold.Text).TryGet(out var planned, out _)
        && (planned.Statistic.OfRequests is not null || planned.IsOfEachStep
            || run.Scenarios.SelectMany(scenario => scenario.Measured.Endpoints).Any(endpoint => endpoint.Name == planned.Step));

    private static bool IsAlwaysFarAbove(FailureShare[] runs, FailureShare[] others) =>
        runs.Min(run => run.Share) >= others.Max(run => run.Share) + FailureRise && IsFarAbove(FailureShare.Mean(runs), others);

    private static bool IsFarAbove(FailureShare share, FailureShare[] others) =>
        share.Share >= others.Max(run => run.Share) + FailureRise && share.CountErrorsAbove(FailureShare.Mean(others)) >= FailureErrors;
}
