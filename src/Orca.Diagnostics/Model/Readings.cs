namespace Orca.Diagnostics.Model;

/// <summary>The series, the longest pauses, and the sums of reasons that observations add up to. Bounded in memory.</summary>
internal sealed class Readings(int maxPauses)
{
    private const int MaxReasons = 100;

    public Dictionary<(string Instance, Signal Signal), SignalSeries> Series { get; } = [];

    public PriorityQueue<Observation.Pause, double> Pauses { get; } = new();

    /// <summary>Gets the sum of each reason. The keys have no amount.</summary>
    public Dictionary<Observation.Reason, double> Reasons { get; } = [];

    public void Add(Observation.Level level)
    {
        var key = (level.Instance, level.Signal);
        var series = Series[key] = Series.GetValueOrDefault(key) ?? new(level.Instrument);
        if (series.Instrument == level.Instrument)
        {
            series.Add(level.Sample);
        }
    }

    public void Add(Observation.Pause pause)
    {
        Pauses.Enqueue(pause, pause.Sample.Length);
        if (Pauses.Count > maxPauses)
        {
            Pauses.Dequeue();
        }
    }

    public void Add(Observation.Reason reason)
    {
        var key = reason with { Amount = 0 };
        if (Reasons.TryGetValue(key, out var sum) || Reasons.Count < MaxReasons)
        {
            Reasons[key] = sum + reason.Amount;
        }
    }
}
