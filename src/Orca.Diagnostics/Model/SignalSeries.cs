namespace Orca.Diagnostics.Model;

/// <summary>The values of one signal. In a long run, older ones merge, so their number stays below a limit.</summary>
/// <param name="instrument">The first instrument that gave the signal. A second one would count it twice.</param>
internal sealed class SignalSeries(string instrument)
{
    public const int MaxSamples = 2_048;

    // The live page still has to read these.
    private const int KeptAsTheyAre = 64;

    private List<Sample> _samples = [];

    public string Instrument => instrument;

    public IReadOnlyList<Sample> Samples => _samples;

    /// <summary>Adds a value. Those that end at the same time add up, and one that is out of order is ignored.</summary>
    public void Add(Sample sample)
    {
        if (_samples is [.., var last] && sample.To <= last.To)
        {
            _samples[^1] = sample.To == last.To ? last with { Mean = last.Mean + sample.Mean, Max = last.Max + sample.Max } : last;
            return;
        }

        _samples.Add(_samples is [.., var previous] ? sample with { From = Math.Max(sample.From, previous.To) } : sample);
        if (_samples.Count > MaxSamples)
        {
            MergeOld();
        }
    }

    /// <summary>Removes and returns the values that end by a time.</summary>
    public List<Sample> TakeOut(double until)
    {
        var taken = _samples.FindAll(sample => sample.To <= until);
        _samples.RemoveRange(0, taken.Count);
        return taken;
    }

    private void MergeOld()
    {
        var old = _samples[..^KeptAsTheyAre];
        var width = (old[^1].To - old[0].From) * 2 / MaxSamples;
        var merged = old.GroupBy(sample => (long)((sample.From - old[0].From) / width)).Select(part => Sample.Merge([.. part]));
        _samples = [.. merged, .. _samples[^KeptAsTheyAre..]];
    }
}

/// <summary>A signal's value between two times, in seconds.</summary>
internal readonly record struct Sample(double From, double To, double Mean, double Max)
{
    public double Length => To - From;

    /// <summary>Returns one sample for several that are in order.</summary>
    public static Sample Merge(List<Sample> samples) => new(
        samples[0].From,
        samples[^1].To,
        samples.Sum(sample => sample.Mean * sample.Length) / samples.Sum(sample => sample.Length),
        samples.Max(sample => sample.Max));

    public Sample Shift(double seconds) => this with { From = From + seconds, To = To + seconds };

    public double Overlap(double from, double to) => Math.Max(0, Math.Min(To, to) - Math.Max(From, from));
}
