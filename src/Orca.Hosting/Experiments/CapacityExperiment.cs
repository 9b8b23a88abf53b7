using Orca.Analysis.Capacity;
using Orca.Hosting.Leaders;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting.Experiments;

/// <summary>Runs the trials that find the highest rate of a scenario, or of the workload. What is null has its default.</summary>
internal sealed record CapacityExperiment(string? Until, string? Scenario, decimal? From, decimal? Max, TimeSpan? Length) : IExperiment
{
    private const decimal DefaultFrom = 10;
    private const decimal DefaultMax = 10_000;
    private const decimal LowestRate = 0.01m;

    private static readonly TimeSpan DefaultLength = TimeSpan.FromSeconds(5);

    public async Task<LoadTestResult> RunAsync(RunSpec spec, ITestSource? tests, Func<RunSpec, string, Task<LoadTestResult>> run, ExperimentOutput output)
    {
        var plan = spec.Plan;
        if (!CreateSearch().TryGet(out var search, out var problems) || !TrialRules.Create(plan, Scenario, Until).TryGet(out var rules, out problems)
            || !output.CreateFolder(plan.Name, "find").TryGet(out var folder, out problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        var trials = new SearchTrials(plan, rules, search);
        if (rules.CreatePreparation(plan) is { } first
            && await Preparation.RunAsync(spec with { Plan = first, Rows = trials.Rows }, run, output, folder, trials.SkipRowsOf)
                .ConfigureAwait(false) is { } end)
        {
            return end;
        }

        var range = $"from {Show(search.From)} up to {Show(search.Max)}";
        output.WriteLine($"Searching {range} for the highest rate of '{rules.Scenario.Name}' with {Show(rules)}");
        int? stopped = null;
        var left = EstimateTimeLeft();
        while (trials.Search.Next is { } trial)
        {
            var title = $"{trial.Kind.ToString().ToLowerInvariant(),-7} {Show(trial.Rate),9} ";
            var running = run(spec with { Plan = trials.CreatePlan(trial), Rows = trials.Rows }, Path.Combine(folder, "trials"));
            var result = await output.WatchAsync(title, left, running).ConfigureAwait(false);
            if (result.Report is not { Verdict: not Verdict.Aborted } report)
            {
                stopped = result.ExitCode;
                break;
            }

            var judged = trials.Add(trial, report);
            left = EstimateTimeLeft();
            if (trials.Rules != rules)
            {
                rules = trials.Rules;
                output.WriteLine($"The scenario thinks, so the search leaves think time out, and continues with {Show(rules)}");
            }

            if (judged is not null)
            {
                output.WriteLine($"{title} {CapacityExperimentResult.Describe(judged, rules)}", left);
            }
        }

        if (stopped is not null && trials.Search.Trials.IsEmpty)
        {
            return output.GiveUp(folder, stopped.Value);
        }

        var capacity = trials.Conclude();
        var answer = new CapacityExperimentResult(capacity, trials.Rules);
        var finished = await output.FinishAsync(answer, folder, stopped ?? capacity.ExitCode).ConfigureAwait(false);
        return finished with { Capacity = capacity };

        // Each run also takes time to start, above all on a swarm.
        TimeLeft EstimateTimeLeft()
        {
            var soFar = trials.Search;
            var start = soFar.Trials is [_, .., var last] ? output.LastDuration - last.Duration : TimeSpan.Zero;
            var warmUp = trials.CreatePlan(new(TrialKind.Search, soFar.From)).WarmUp - soFar.Pause;
            return new SearchForecast(start + warmUp, plan.Grace).Estimate(soFar);
        }
    }

    private static string Show(TrialRules rules) => string.Join(", ", rules.Conditions.Select(condition => condition.Text));

    private static string Show(decimal rate) => Figures.Rate((double)rate);

    private Outcome<RateSearch> CreateSearch()
    {
        // A plan has rates with at most six decimals.
        var max = decimal.Round(Max ?? DefaultMax, 6, MidpointRounding.ToZero);
        var (from, length) = (decimal.Round(From ?? Math.Min(DefaultFrom, max), 6, MidpointRounding.ToZero), Length ?? DefaultLength);
        return from > max ? new Problem($"The search would start at {Show(from)}, above its maximum of {Show(max)}.") { Advice = "Lower --from, or raise --max." }
            : from < LowestRate || max > PlanLimits.MaxRate ? new Problem($"A search takes rates from {Show(LowestRate)} to {Show(PlanLimits.MaxRate)}.") { Advice = "Change --from or --max." }
            : length < TimeSpan.FromMilliseconds(100) || length > TimeSpan.FromHours(1) ? new Problem("A trial must last from 100 ms to 1 hour.") { Advice = "Change --for." }
            : new RateSearch(from, max, length);
    }
}
