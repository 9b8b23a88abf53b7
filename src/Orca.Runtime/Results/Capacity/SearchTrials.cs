using Orca.Plans;

namespace Orca.Results.Capacity;

/// <summary>Plans the runs of a search, each with rows that the target hasn't seen, and judges their reports.</summary>
internal sealed class SearchTrials(RunPlan plan, TrialRules rules, RateSearch search)
{
    private readonly SeriesRows _rows = new();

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

        Search = Search.After(judged);
        return judged;
    }

    public CapacityReport Conclude() =>
        Search.Conclude() with { Scenario = Rules.Scenario.Name, Conditions = [.. Rules.Conditions.Select(condition => condition.Text)] };
}
