using System.Collections.Immutable;
using Orca.Results;

namespace Orca.Hosting.Live;

/// <summary>Finds the rates of scenarios whose iterations outlast an interval, and of their steps.</summary>
/// <remarks>Ten users with iterations of 8 s finish none in most seconds. So their rate covers the time of one iteration.</remarks>
internal sealed class SlowRates
{
    private const int MostIntervals = 600;

    private readonly Dictionary<string, Timeline> _scenarios = new(StringComparer.Ordinal);

    /// <summary>Gets the rates by scenario and step, with a null step for iterations. A rate is null while the first ones run.</summary>
    public ImmutableDictionary<(string Scenario, string? Step), double?> Rates { get; private set; } =
        ImmutableDictionary<(string Scenario, string? Step), double?>.Empty;

    public void Add(RunInterval interval)
    {
        var rates = Rates.Clear().ToBuilder();
        foreach (var parts in interval.Scenarios.Concat(interval.WarmUp).GroupBy(figures => figures.Name, StringComparer.Ordinal))
        {
            var timeline = _scenarios.GetValueOrDefault(parts.Key) ?? (_scenarios[parts.Key] = new());
            timeline.Add(interval.Seconds, [.. parts]);
            foreach (var (step, rate) in timeline.ListRates())
            {
                rates[(parts.Key, step)] = rate;
            }
        }

        Rates = rates.ToImmutable();
    }

    private sealed class Timeline
    {
        // The latest comes first.
        private readonly List<(double Seconds, long Finished, ILookup<string, long> Steps)> _intervals = [];
        private double? _iterationSeconds;

        public void Add(double seconds, IntervalFigures[] parts)
        {
            if (_intervals.Count == 0 && parts.All(part => part.Started == 0))
            {
                return;
            }

            var steps = parts.SelectMany(part => part.Steps).ToLookup(step => step.Name, step => step.Ok + step.Failed);
            _intervals.Insert(0, (seconds, parts.Sum(part => part.Ok + part.Failed), steps));
            _intervals.RemoveRange(Math.Min(_intervals.Count, MostIntervals), Math.Max(0, _intervals.Count - MostIntervals));
            _iterationSeconds = (parts.Max(part => part.Service?.P50) / 1000) ?? _iterationSeconds;
        }

        public IEnumerable<(string? Step, double? Rate)> ListRates()
        {
            var count = (int)Math.Round(_iterationSeconds / _intervals.FirstOrDefault().Seconds ?? _intervals.Count);
            if (_intervals.Count == 0 || (count <= 1 && _iterationSeconds is not null))
            {
                yield break;
            }

            yield return (null, _iterationSeconds is null ? null : GetRate(count, index => _intervals[index].Finished));
            foreach (var step in _intervals.Take(2 * count).SelectMany(interval => interval.Steps).Select(step => step.Key).Distinct())
            {
                yield return (step, GetRate(count, index => _intervals[index].Steps[step].Sum()));
            }
        }

        // An iteration can take a little longer than the last one, so one more interval counts before the rate is 0.
        private double GetRate(int count, Func<int, long> finished)
        {
            var latest = Enumerable.Range(0, _intervals.Count).Take(count).ToList();
            var range = latest.Sum(finished) > 0 ? latest : [.. Enumerable.Range(0, _intervals.Count).Take(count + 1)];
            return range.Sum(finished) / range.Sum(index => _intervals[index].Seconds);
        }
    }
}
