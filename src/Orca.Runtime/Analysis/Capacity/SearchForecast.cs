using Orca.Outputs.Console;
using Orca.Results;

namespace Orca.Analysis.Capacity;

/// <summary>Estimates how long a search still takes, by playing it through against targets that fit its trials so far.</summary>
/// <param name="Overhead">What each trial takes beyond its measured time: its start and its warm-up.</param>
/// <param name="Grace">How long a trial waits for the queue of an overloaded target.</param>
internal sealed record SearchForecast(TimeSpan Overhead, TimeSpan Grace)
{
    // A queue or a burst allowance lets short trials pass above the true limit. The upper end allows for this factor.
    private const double Flattery = 1.5;
    private const int Samples = 6;

    public TimeLeft Estimate(RateSearch search)
    {
        var targets = ListTargets(search).ToList();
        var least = targets.Min(target => Play(search, target, TimeSpan.Zero));
        return new(least, targets.Max(target => Play(search, target, Grace)));
    }

    private static IEnumerable<Limits> ListTargets(RateSearch search)
    {
        var isConfirming = search.Trials.Exists(trial => trial.Kind == TrialKind.Confirm);
        var high = search.Ceiling is { } ceiling ? (double)ceiling.Rate * 0.999 : (double)search.Max;
        var low = isConfirming && search.Floor?.Kind != TrialKind.Confirm ? high / Flattery : (double)(search.Floor?.Rate ?? search.From);

        // The quickest search ends just below the next doubling, because then no further trial fails.
        var limits = Enumerable.Range(0, Samples + 1).Select(i => low * Math.Pow(high / low, (double)i / Samples))
            .Append(Math.Min(low * 1.999, high));
        foreach (var limit in limits)
        {
            yield return new(limit, limit);
            if (!isConfirming)
            {
                yield return new(limit, limit / Flattery);
            }
        }
    }

    private TimeSpan Play(RateSearch search, Limits target, TimeSpan longestQueue)
    {
        var total = TimeSpan.Zero;
        while (search.Next is { } trial)
        {
            var length = Overhead + search.LengthOf(trial);
            var queue = length * Math.Max(((double)trial.Rate / target.Long) - 1, 0);
            total += search.Pause + length + (queue < longestQueue ? queue : longestQueue);
            var passes = trial.Rate <= search.From || (double)trial.Rate <= (trial.Kind == TrialKind.Confirm ? target.Long : target.Short);
            search = search.After(trial with { Verdict = passes ? Verdict.Passed : Verdict.Failed });
        }

        return total;
    }

    /// <summary>The highest rates at which a target passes short and long trials.</summary>
    private readonly record struct Limits(double Short, double Long);
}
