using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Leaks;

/// <summary>Plans the runs of a leak test, each with rows that the service hasn't seen, and reads their reports.</summary>
/// <param name="plan">The plan. Its stages and thresholds don't apply.</param>
/// <param name="iterations">The iterations of each scenario in a round, or null to let the warm-up decide.</param>
/// <param name="users">The users of each scenario, or null for its own.</param>
internal sealed class LeakLoad(RunPlan plan, long? iterations, int? users)
{
    private const int UsualRequests = 500, FewestRequests = 100, UsualUsers = 4, IterationsPerUser = 5;
    private const double MostFailures = 0.01;

    // A leak takes about ten rounds to confirm.
    private const double ShareOfFreeMemory = 0.05;

    private static readonly TimeSpan UsualRound = TimeSpan.FromSeconds(10), LongestRound = TimeSpan.FromHours(24);

    private readonly ExperimentRows _rows = new();
    private RunReport? _warmUp;
    private double _mostRequests = UsualRequests;

    /// <summary>Gets where the feeds of the next run begin.</summary>
    public FeedPositions Rows => _rows.Next;

    /// <summary>Gets whether the test sends fewer HTTP requests than it has iterations, so that those count instead.</summary>
    public bool CountsIterations => _warmUp is { } run && CountHttp(run) < run.Totals.Finished;

    /// <summary>Gets the mean number of requests in an iteration.</summary>
    public double RequestsPerIteration => _warmUp is { } run ? (double)CountRequests(run) / Math.Max(1, run.Totals.Finished) : 1;

    /// <summary>Gets the iterations of each scenario in the next full round.</summary>
    public long Iterations => _warmUp is null ? iterations ?? UsualRequests : CountIterations();

    public static long CountRequests(RunReport run) => Math.Max(CountHttp(run), run.Totals.Finished);

    /// <summary>Says why a run doesn't count, or returns null.</summary>
    public static string? FindFlaw(RunReport run, RunPlan planned)
    {
        var failed = run.Scenarios.Max(scenario => Failures.Of(scenario).Worst.Share);
        if (failed > MostFailures)
        {
            var why = OwnLimit.Find(run)?.Text ?? run.Sentence.Text;
            return $"{Figures.Percent(failed)} of a round failed, so the service didn't do its usual work. {why}";
        }

        var isWhole = run.Totals.Finished >= planned.Iterations && run.Verdict != Verdict.Failed;
        return isWhole ? null : $"A round didn't run as planned. {run.Sentence.Text}";
    }

    public RunPlan CreatePlan(LeakRoundKind kind)
    {
        var isShort = kind == LeakRoundKind.AfterRest || _warmUp is null;
        var scenarios =
            from scenario in plan.Scenarios
            where scenario.Load.Any(stage => stage.HasLoad) && !scenario.IsChore
            let own = CountUsers(scenario)
            let each = isShort ? Math.Min(iterations ?? long.MaxValue, Math.Max(own, UsualUsers * IterationsPerUser)) : CountIterations()
            let count = scenario.Share is { } share ? Math.Max(1, share.OfCount(each * share.Weights.Length)) : each
            select scenario.WithLoad([new IterationsStage(count, (int)Math.Min(own, count), LongestRound)]);
        return plan with { Scenarios = [.. scenarios], Workload = null, Thresholds = [], WarmUp = default };
    }

    /// <summary>Returns the plan of the chores that other scenarios follow, which run once before the rounds; or null.</summary>
    public RunPlan? CreatePreparation() => ScenarioOrder.CreatePreparation(
        plan, plan.Scenarios.Where(one => !one.IsChore).SelectMany(one => ScenarioOrder.ListBefore(plan, one)).Where(one => one.IsChore));

    public void SkipRowsOf(RunReport run)
    {
        _rows.Add(run);
        _rows.BeginRound();
    }

    public void Add(LeakRoundKind kind, RunReport run)
    {
        SkipRowsOf(run);
        _warmUp = kind == LeakRoundKind.WarmUp ? run : _warmUp;
    }

    /// <summary>Sizes the next round by the growth in the last one, so that the service survives the whole test.</summary>
    /// <param name="requests">How many requests would fill the service's free memory at that rate.</param>
    public void LeaveRoom(double requests) => _mostRequests = Math.Clamp(ShareOfFreeMemory * requests, UsualUsers, UsualRequests);

    private static long CountHttp(RunReport run) =>
        run.Scenarios.SelectMany(scenario => scenario.Measured.Steps).Sum(step => step.Http?.Requests ?? 0);

    // A slow service gets shorter rounds, so that the answer comes in time.
    private long CountIterations()
    {
        var run = _warmUp!;
        var inTime = CountRequests(run) * UsualRound.TotalSeconds / Math.Max(run.RunTime.TotalSeconds, 0.001);
        var requests = Math.Min(Math.Max(inTime, FewestRequests), _mostRequests);
        return iterations ?? (long)Math.Ceiling(requests / RequestsPerIteration / run.Scenarios.Length);
    }

    // A rate has no users, but by Little's law, its think time stands for some.
    private int CountUsers(Scenario scenario)
    {
        var work = _warmUp?.Scenarios.FirstOrDefault(run => run.Name == scenario.Name)?.Measured;
        var thinking = (work?.Response?.Mean - work?.Active?.Mean ?? 0) / 1e3;
        return users ?? scenario.Load.Max(stage => stage switch
        {
            UsersStage closed => Math.Max(closed.From, closed.To),
            IterationsStage shared => shared.Users,
            RateStage open => (int)Math.Min(Math.Max((double)Math.Max(open.From, open.To) * thinking, UsualUsers), scenario.MaxUsers),
            _ => 1,
        });
    }
}
