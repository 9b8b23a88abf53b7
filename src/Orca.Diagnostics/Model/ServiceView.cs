using System.Collections.Immutable;

namespace Orca.Diagnostics.Model;

/// <summary>What is known about one service at the end of a run. Times are run times in seconds.</summary>
internal sealed record ServiceView(string Name, string How, bool SharesProcess)
{
    /// <summary>Gets the name that this instance shares with its replicas.</summary>
    public string Service { get; init; } = Name;

    public ImmutableDictionary<Signal, ImmutableArray<Sample>> Series { get; init; } = [];

    /// <summary>Gets the longer pauses of garbage collection, in order.</summary>
    public ImmutableArray<Sample> Pauses { get; init; } = [];

    public ImmutableArray<StackCapture> Captures { get; init; } = [];

    public ImmutableArray<AwaitCapture> Awaits { get; init; } = [];

    /// <summary>Gets what the runtime names for most of a signal: the policy of a limiter, or the reason of collections.</summary>
    public ImmutableDictionary<Signal, string> Reasons { get; init; } = [];

    /// <summary>Gets the application's methods that run queries or make calls, by the name of the query or call.</summary>
    public ImmutableDictionary<string, string> Callers { get; init; } = [];

    /// <summary>Returns the mean of samples that are in order, or null if none is in the period.</summary>
    public static double? Mean(IReadOnlyList<Sample> samples, double from, double to)
    {
        to = Math.Max(to, from + 1e-4);
        var (sum, known) = (0.0, 0.0);
        foreach (var sample in Between(samples, from, to))
        {
            sum += sample.Mean * sample.Overlap(from, to);
            known += sample.Overlap(from, to);
        }

        return known > 0 ? sum / known : null;
    }

    public bool Has(Signal signal) => Series.ContainsKey(signal);

    public double? Mean(Signal signal, double from, double to) => Mean(Of(signal), from, to);

    public double? Max(Signal signal, double from, double to) => Between(Of(signal), from, to).Max(sample => (double?)sample.Max);

    public double? Min(Signal signal, double from, double to) => Between(Of(signal), from, to).Min(sample => (double?)sample.Mean);

    /// <summary>Returns the area under a signal, such as the seconds that all threads together waited.</summary>
    public double Total(Signal signal, double from, double to) =>
        Between(Of(signal), from, to).Sum(sample => sample.Mean * sample.Overlap(from, to));

    public IEnumerable<Sample> PausesIn(double from, double to) => Between(Pauses, from, to);

    private static IEnumerable<Sample> Between(IReadOnlyList<Sample> samples, double from, double to)
    {
        var (first, last) = (0, samples.Count);
        while (first < last)
        {
            var middle = (first + last) / 2;
            (first, last) = samples[middle].To <= from ? (middle + 1, last) : (first, middle);
        }

        for (; first < samples.Count && samples[first].From < to; first++)
        {
            yield return samples[first];
        }
    }

    private ImmutableArray<Sample> Of(Signal signal) => Series.GetValueOrDefault(signal, []);
}
