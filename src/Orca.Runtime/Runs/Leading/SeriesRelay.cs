using System.Collections.Immutable;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.Results.Series;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Brings the values of the leader's sources into its intervals, and through the store into those of its followers.</summary>
/// <remarks>The store has only the latest samples. Older ones are in the closed intervals, which a successor reads.</remarks>
internal sealed class SeriesRelay(LeaderOptions options, RunLedger ledger, TimeSpan length, long version)
{
    private const int SamplesKept = 32;

    private readonly string _hash = options.Names.Series(options.RunId);
    private readonly List<ISeriesSource> _sources = [.. options.Sinks.OfType<ISeriesSource>()];
    private TimeSpan? _readTo;
    private long _published;
    private long _seen;

    /// <summary>Gets how long the slowest source needs, or null without a source.</summary>
    public TimeSpan? Delay => _sources.Max(source => (TimeSpan?)source.Delay);

    /// <summary>Reads the sources for each interval whose values are complete at a run time, but not beyond the end of the run.</summary>
    /// <returns>What went wrong with a source, which isn't read again.</returns>
    public async Task<IReadOnlyList<string>> PublishAsync(TimeSpan runTime, TimeSpan end, CancellationToken ct)
    {
        if (Delay is not { } delay)
        {
            return [];
        }

        List<SeriesSample> samples = [];
        List<string> failures = [];
        if (_readTo is not { } from)
        {
            from = Math.Max(0, Math.Floor((runTime - delay) / length)) * length;
            samples.Add(new(from, from, []));
        }

        for (var to = TimeSpan.Min(from + length, end); from < to && to + delay <= runTime; to = TimeSpan.Min(to + length, end))
        {
            samples.Add(new(from, to, Read(from, to, failures)));
            from = to;
        }

        _readTo = from;
        samples.ForEach(ledger.Add);
        if (samples.Count > 0)
        {
            await options.Store.PutAsync(_hash, [.. samples.TakeLast(SamplesKept).Select(ToRegister)], [], null, ct);
        }

        return failures;
    }

    /// <summary>Lets the sources of the target's metrics finish, and reads their thresholds. Null if there are none of either.</summary>
    public async Task<TargetReading[]?> ReadTargetAsync(EndedLoad load, CancellationToken ct)
    {
        var sources = _sources.OfType<ITargetSource>().ToList();
        List<SeriesValue> after = [];
        foreach (var source in sources)
        {
            after.AddRange(await source.CompleteAsync(load, ct));
        }

        return sources.Count > 0 && load.Plan.Thresholds.Any(threshold => threshold.Statistic.IsOfTarget)
            ? TargetReadings.Read(ledger.GetWork(load), sources, [.. after])
            : null;
    }

    /// <summary>Reads the samples that the leader has published since the last call.</summary>
    public async Task FollowAsync(CancellationToken ct)
    {
        if (!(await options.Store.ReadAsync(_hash, null, ct)).TryGet(out var registers, out _))
        {
            return;
        }

        foreach (var register in registers.Values.Where(register => register.Version > _seen).OrderBy(register => register.Version))
        {
            _seen = register.Version;
            if (StoredResults.DecodeSample(register.Value).TryGet(out var sample, out _))
            {
                ledger.Add(sample);
            }
        }
    }

    private Register ToRegister(SeriesSample sample) =>
        new($"{++_published % SamplesKept}", RunVersion.Count(version, _published), StoredResults.Encode(sample));

    private ImmutableArray<SeriesValue> Read(TimeSpan from, TimeSpan to, List<string> failures)
    {
        List<SeriesValue> values = [];
        foreach (var source in _sources.ToList())
        {
            try
            {
                values.AddRange(source.Read(from, to).Where(value => double.IsFinite(value.Value)));
            }
            catch (Exception error)
            {
                _sources.Remove(source);
                failures.Add($"The series of '{source.Name}' end early: {error.GetType().Name}: {error.Message}");
            }
        }

        return [.. values];
    }
}
