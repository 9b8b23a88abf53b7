namespace Orca.Measurement;

/// <summary>What all threads share about a scenario's metrics: the kind of each, set by its first use, and the last value of each gauge.</summary>
internal sealed class MetricDirectory
{
    private const int Unknown = 0;

    private readonly int[] _kinds = new int[NameTable.Other + 1];
    private readonly double[][] _last = [new double[NameTable.Other + 1], new double[NameTable.Other + 1]];

    /// <summary>Returns whether a metric has a kind. The first call sets the kind.</summary>
    public bool Is(int metric, MetricKind kind)
    {
        var wanted = (int)kind + 1;
        ref var known = ref _kinds[metric];
        return known == wanted
            || (known == Unknown && Interlocked.CompareExchange(ref known, wanted, Unknown) is var before && (before == Unknown || before == wanted));
    }

    public MetricKind KindOf(int metric) => (MetricKind)(Math.Max(1, Volatile.Read(ref _kinds[metric])) - 1);

    public void SetLast(MeasuredPart part, int metric, double value) => Volatile.Write(ref _last[(int)part][metric], value);

    public double LastOf(MeasuredPart part, int metric) => Volatile.Read(ref _last[(int)part][metric]);
}
