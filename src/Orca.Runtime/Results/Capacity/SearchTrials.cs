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
        var judged = Rules.Judge(trial, report);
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
        return found with
        {
            Sentence = Phrases.Join(found.Sentence, _ambiguous?.Text, _ambiguous?.Advice)!,
            Scenario = Rules.Scenario.Name,
            Conditions = [.. Rules.Conditions.Select(condition => condition.Text)],
        };
    }
}
