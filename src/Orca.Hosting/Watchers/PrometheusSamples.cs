using Orca.Plans;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Hosting.Watchers;

/// <summary>The values of a plan's queries. Point k is the answer for run time k times the step. Thread-safe.</summary>
internal sealed class PrometheusSamples(RunPlan plan)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Dictionary<string, Dictionary<int, double>>> _series = [];
    private readonly Dictionary<string, string> _units = plan.TargetMetrics.Keys.ToDictionary(name => name, name => FindUnit(name, plan));

    public TimeSpan Step { get; } = TargetGrid.StepOf(plan);

    /// <summary>Adds an answer. It keeps one series more than a query can have, so that the thresholds notice.</summary>
    /// <param name="name">The metric.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="start">The server's time at run time 0.</param>
    /// <param name="isKnown">Says whether a point counts.</param>
    public void Add(string name, List<PrometheusSeries> answer, double start, Func<int, bool> isKnown)
    {
        lock (_lock)
        {
            var lines = _series.TryGetValue(name, out var known) ? known : _series[name] = [];
            foreach (var series in answer.Where(one => lines.ContainsKey(one.Labels) || lines.Count <= PlanLimits.MaxTargetSeries))
            {
                var points = lines.TryGetValue(series.Labels, out var line) ? line : lines[series.Labels] = [];
                foreach (var (at, value) in series.Points)
                {
                    if ((int)Math.Round((at - start) / Step.TotalSeconds) is var point && double.IsFinite(value) && isKnown(point))
                    {
                        points[point] = value;
                    }
                }
            }
        }
    }

    /// <summary>Returns each series' mean of the points after one run time up to another or, without any, the point before.</summary>
    public List<SeriesValue> Read(TimeSpan from, TimeSpan to)
    {
        var last = (int)(to / Step);
        var first = Math.Min((int)(from / Step) + 1, last);
        lock (_lock)
        {
            return
            [
                .. from metric in _series
                   from line in metric.Value
                   let values = Enumerable.Range(first, last - first + 1).Where(line.Value.ContainsKey).Select(k => line.Value[k]).ToList()
                   where values.Count > 0
                   select ToValue(metric.Key, line.Key, values.Average()),
            ];
        }
    }

    public SeriesValue ToValue(string name, string labels, double value) =>
        new(RunSeries.Target, name, _units[name], SeriesKind.Level, value) { Owner = labels.Length == 0 ? null : labels };

    // Prometheus has no units, but a limit such as 80% or 500MB tells them.
    private static string FindUnit(string name, RunPlan plan)
    {
        var limits = plan.Thresholds.Where(threshold => threshold.Statistic.IsOfTarget && threshold.Statistic.Name == name).ToList();
        return limits.Exists(limit => limit.InPercent) ? RunSeries.Share : limits.Exists(limit => limit.IsSize) ? RunSeries.Bytes : "";
    }
}
