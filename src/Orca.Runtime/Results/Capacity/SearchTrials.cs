using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Results.Capacity;

/// <summary>Plans the runs of a search, each with rows that the target hasn't seen, and judges their reports.</summary>
internal sealed class SearchTrials(RunPlan plan, TrialRules rules, RateSearch search)
{
    private readonly SeriesRows _rows = new();
    private VerdictReason? _ambiguous;

    public TrialRules Rules { get; private set; } = rules;

    public RateSearch Search { get; private set; } = search;

    public RunPlan CreatePlan(CapacityTrial trial) => _rows.Next.AddTo(Rules.CreatePlan(plan, Search, trial));

    /// <summary>Judges a trial. Returns null if it must run again, because think time may have broken the default condition.</summary>
    public CapacityTrial? Add(CapacityTrial trial, RunReport report)
    {
        _rows.Add(report);
        _rows.BeginRound();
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
            _ambiguous = report.Remarks.FirstOrDefault(remark => remark.Code == "threshold-ambiguous");
        }

        Search = Search.After(judged);
        return judged;
    }

    /// <summary>Answers the search, and warns if its last passed trial may have kept a condition only as it is written.</summary>
    public CapacityReport Conclude()
    {
        var found = Search.Conclude();
        var ambiguous = Phrases.Join(_ambiguous?.Text, _ambiguous?.Advice);
        var sentence = Phrases.Join(found.Sentence, ambiguous)!;
        var warnings = found.Trials.Select(trial => trial.Saturation).Append(ambiguous).OfType<string>().Distinct();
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
        var hasUsers = Rules.Scenario.Load.Any(stage => stage is UsersStage);
        if (!hasUsers || report.Scenarios[0].Measured is not { Active: not null, Response: { } response })
        {
            return null;
        }

        var (seconds, pace) = (response.Mean / 1e3, Rules.Scenario.Pace.TotalSeconds);
        var length = Rules.CreatePlan(plan, Search, trial).Scenarios[0].Load[0].Duration.TotalSeconds;
        return 2 * seconds <= length ? (int)Math.Round((double)trial.Rate * Math.Max(seconds, pace)) : null;
    }
}
