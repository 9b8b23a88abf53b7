using Orca.Plans;
using Orca.Results;
using Orca.Results.Findings;
using Orca.Results.Text;

namespace Orca.Analysis.Capacity;

/// <summary>Plans the runs of a search, each with rows that the target hasn't seen, and judges their reports.</summary>
internal sealed class SearchTrials(RunPlan plan, TrialRules rules, RateSearch search)
{
    private readonly ExperimentRows _rows = new();
    private string?[] _warnings = [];

    public TrialRules Rules { get; private set; } = rules;

    public RateSearch Search { get; private set; } = search;

    /// <summary>Gets where the feeds of the next run begin.</summary>
    public FeedPositions Rows => _rows.Next;

    public RunPlan CreatePlan(CapacityTrial trial) => Rules.CreatePlan(plan, Search, trial);

    /// <summary>Moves on past the rows that a run has used.</summary>
    public void SkipRowsOf(RunReport report)
    {
        _rows.Add(report);
        _rows.BeginRound();
    }

    /// <summary>Judges a trial. Returns null if it must run again, because think time may have broken the default condition.</summary>
    public CapacityTrial? Add(CapacityTrial trial, RunReport report)
    {
        SkipRowsOf(report);
        var judged = Rules.Judge(trial, report) with { Users = CountUsers(trial, report) };
        if (Rules.LeaveOutThinking(report) is { } active)
        {
            Rules = active;
            if (judged is { Verdict: not Verdict.Passed, MetLimit: null })
            {
                return null;
            }
        }

        if (judged.Verdict == Verdict.Passed)
        {
            var remarks = report.Remarks.Where(one => one.Code is "threshold-ambiguous" or PartRules.InputIgnored);
            _warnings = [.. remarks.DistinctBy(remark => remark.Code).Select(remark => Phrases.Join(remark.Text, remark.Advice))];
        }

        Search = Search.After(judged);
        return judged;
    }

    /// <summary>Answers the search, with the warnings that can make its last passed trial meaningless.</summary>
    public CapacityReport Conclude()
    {
        var found = Search.Conclude();
        var inUnit = plan.RateUnit is { } unit && found.Rate is { } rate
            ? $"{Figures.Rate((double)rate)} is {Figures.Rate((double)rate, unit)}."
            : null;
        var sentence = Phrases.Join([found.Sentence, inUnit, .. _warnings])!;
        var warnings = found.Trials.Select(trial => trial.Saturation).Concat(_warnings).OfType<string>().Distinct();
        return found with
        {
            Sentence = sentence,
            Warnings = [.. warnings.Where(warning => sentence.Contains(warning, StringComparison.Ordinal))],
            Scenario = Rules.Scenario.Name,
            Conditions = [.. Rules.Conditions.Select(condition => condition.Text)],
        };
    }

    // By Little's law. Users pile up until the first iterations end, so a trial has to be longer than those.
    private int? CountUsers(CapacityTrial trial, RunReport report)
    {
        var hasUsers = Rules.Scenario.Load.Any(stage => stage is UsersStage) && report.Workload is null;
        if (!hasUsers || report.Scenarios[0].Measured is not { Active: not null, Response: { } response })
        {
            return null;
        }

        var (seconds, pace) = (response.Mean / 1e3, Rules.Scenario.Pace.TotalSeconds);
        var length = Rules.CreatePlan(plan, Search, trial).Scenarios[0].Load[0].Duration.TotalSeconds;
        return 2 * seconds <= length ? (int)Math.Round((double)trial.Rate * Math.Max(seconds, pace)) : null;
    }
}
