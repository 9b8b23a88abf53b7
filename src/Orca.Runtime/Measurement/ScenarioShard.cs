using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>What one thread has recorded for one scenario.</summary>
internal sealed class ScenarioShard(int precision)
{
    private WaitTimes?[] _waits = [];

    public PartShard WarmUp { get; } = new(precision);

    public PartShard Measured { get; } = new(precision);

    public NameCache Checks { get; } = new();

    public NameCache Metrics { get; } = new();

    public NameCache ErrorKinds { get; } = new();

    /// <summary>Gets or sets how many measurements had a name beyond the limit.</summary>
    public long NamesOverCap { get; set; }

    /// <summary>Gets or sets the only thread that writes. After it has ended, another one can take over.</summary>
    public Thread Owner { get; set; } = Thread.CurrentThread;

    public PartShard this[MeasuredPart part] => part == MeasuredPart.Measured ? Measured : WarmUp;

    /// <summary>Gets the waits. Each step has two places: one without think time, and then one with it.</summary>
    public WaitTimes?[] AllWaits => Volatile.Read(ref _waits);

    public WaitTimes Waits(int step, bool hasThink) =>
        FindWaits(step, hasThink) ?? PartShard.Put(ref _waits, IndexOfWaits(step, hasThink), new());

    public WaitTimes? FindWaits(int step, bool hasThink)
    {
        var all = AllWaits;
        var index = IndexOfWaits(step, hasThink);
        return (uint)index < (uint)all.Length ? all[index] : null;
    }

    private static int IndexOfWaits(int step, bool hasThink) => (2 * step) + (hasThink ? 1 : 0);
}

/// <summary>What one thread has recorded for one scenario during the warm-up, or after it.</summary>
internal sealed class PartShard(int precision) : ScenarioMeasurement(precision)
{
    private StepShard?[] _steps = [];
    private MetricShard?[] _metrics = [];
    private HttpShard?[] _endpoints = [];
    private StreamShard?[] _streams = [];
    private DeliveryMeasurement?[] _deliveries = [];
    private StageShard?[] _stages = [];
    private long[] _passed = [];
    private long[] _failed = [];

    public CountsByNumber ErrorKinds { get; } = new();

    public ReadOnlySpan<StepShard?> StepShards => Volatile.Read(ref _steps);

    public ReadOnlySpan<MetricShard?> MetricShards => Volatile.Read(ref _metrics);

    public ReadOnlySpan<HttpShard?> EndpointShards => Volatile.Read(ref _endpoints);

    public ReadOnlySpan<StreamShard?> StreamShards => Volatile.Read(ref _streams);

    public ReadOnlySpan<DeliveryMeasurement?> DeliveryShards => Volatile.Read(ref _deliveries);

    public ReadOnlySpan<StageShard?> StageShards => Volatile.Read(ref _stages);

    public ReadOnlySpan<long> ChecksPassed => Volatile.Read(ref _passed);

    public ReadOnlySpan<long> ChecksFailed => Volatile.Read(ref _failed);

    public StepShard Step(int number) =>
        ((uint)number < (uint)_steps.Length ? _steps[number] : null) ?? Put(ref _steps, number, new(Precision));

    public MetricShard Metric(int number) =>
        ((uint)number < (uint)_metrics.Length ? _metrics[number] : null) ?? Put(ref _metrics, number, new(Precision));

    public HttpShard Endpoint(int number) =>
        ((uint)number < (uint)_endpoints.Length ? _endpoints[number] : null) ?? Put(ref _endpoints, number, new(Precision));

    public StreamShard Stream(int number, int level) =>
        ((uint)number < (uint)_streams.Length ? _streams[number] : null) ?? Put(ref _streams, number, new(Precision) { Level = level });

    public DeliveryMeasurement Delivery(int number) =>
        ((uint)number < (uint)_deliveries.Length ? _deliveries[number] : null) ?? Put(ref _deliveries, number, new(Precision));

    public StageShard Stage(int number) =>
        ((uint)number < (uint)_stages.Length ? _stages[number] : null) ?? Put(ref _stages, number, new(Precision));

    public void Check(int number, bool passed)
    {
        ref var counts = ref passed ? ref _passed : ref _failed;
        if (number >= counts.Length)
        {
            Volatile.Write(ref counts, Grown(counts, number));
        }

        counts[number]++;
    }

    /// <summary>Moves the values of all histograms to a shard that only the calling thread writes to. The counters stay.</summary>
    public void MoveValuesTo(PartShard to)
    {
        Figures.MoveValues(this, to, Precision);
        Each(StepShards, (step, number) => StepMeasurement.Figures.MoveValues(step, to.Step(number), Precision));
        Each(EndpointShards, (endpoint, number) => endpoint.MoveValuesTo(to.Endpoint(number)));
        Each(MetricShards, (metric, number) => metric.Distribution?.MoveTo(to.Metric(number).DistributionOrNew()));
        Each(StreamShards, (stream, number) => StreamMeasurement.Figures.MoveValues(stream, to.Stream(number, stream.Level), Precision));
        Each(DeliveryShards, (channel, number) => DeliveryMeasurement.Figures.MoveValues(channel, to.Delivery(number), Precision));
        Each(StageShards, (stage, number) => stage.MoveValuesTo(to.Stage(number)));
    }

    public static void Each<T>(ReadOnlySpan<T?> shards, Action<T, int> visit)
        where T : class
    {
        for (var number = 0; number < shards.Length; number++)
        {
            if (shards[number] is { } shard)
            {
                visit(shard, number);
            }
        }
    }

    public static T Put<T>(ref T?[] shards, int number, T shard)
        where T : class
    {
        if (number >= shards.Length)
        {
            Volatile.Write(ref shards, Grown(shards, number));
        }

        Volatile.Write(ref shards[number], shard);
        return shard;
    }

    // Copies the array, so that readers of the old one see a consistent earlier state.
    private static T[] Grown<T>(T[] array, int number)
    {
        var grown = new T[Math.Max(8, Math.Max(number + 1, array.Length * 2))];
        array.CopyTo(grown, 0);
        return grown;
    }
}

/// <summary>What one thread has recorded for one step. Errors are kept by number, and get their names in a snapshot.</summary>
internal sealed class StepShard(int precision) : StepMeasurement(precision)
{
    public CountsByNumber ErrorKinds { get; } = new();

    /// <summary>Returns the figures of HTTP requests, and creates them for the first one.</summary>
    public HttpShard HttpOrNew() => (HttpShard?)Http ?? AddHttp(ref Http);

    public HttpShard InnerOrNew() => (HttpShard?)Inner ?? AddHttp(ref Inner);

    private HttpShard AddHttp(ref HttpMeasurement? place)
    {
        var http = new HttpShard(Service.Precision);
        Volatile.Write(ref place, http);
        return http;
    }
}

/// <summary>What one thread has recorded for one metric.</summary>
internal sealed class MetricShard(int precision)
{
    private long _values;
    private Histogram? _distribution;

    /// <summary>Gets how many values were recorded.</summary>
    public long Values => Volatile.Read(ref _values);

    /// <summary>Gets the sum of a counter.</summary>
    public long Sum { get; private set; }

    public double Min { get; private set; } = double.PositiveInfinity;

    public double Max { get; private set; } = double.NegativeInfinity;

    public long Rejected { get; set; }

    public Histogram? Distribution => Volatile.Read(ref _distribution);

    public void Count(long amount)
    {
        Sum += amount;
        Recorded();
    }

    public void Gauge(double value)
    {
        Min = Math.Min(Min, value);
        Max = Math.Max(Max, value);
        Recorded();
    }

    public void Record(long value)
    {
        DistributionOrNew().Record(value);
        Recorded();
    }

    public Histogram DistributionOrNew()
    {
        if (_distribution is null)
        {
            Volatile.Write(ref _distribution, new(precision));
        }

        return _distribution;
    }

    /// <summary>Adds the values to a sum. All threads share the last value of a gauge.</summary>
    public void AddTo(MetricMeasurement sum, double last)
    {
        var values = Values;
        sum.Rejected += Rejected;
        sum.Recorded += values;
        switch (sum.Kind)
        {
            case MetricKind.Counter:
                sum.Count += Sum;
                break;
            case MetricKind.Gauge when values > 0:
                sum.Min = sum.Count == 0 ? Min : Math.Min(sum.Min, Min);
                sum.Max = sum.Count == 0 ? Max : Math.Max(sum.Max, Max);
                sum.Last = last;
                sum.Count += values;
                break;
            case MetricKind.Distribution or MetricKind.Decimals or MetricKind.Times when Distribution is { } distribution:
                sum.Values!.Add(distribution);
                break;
        }
    }

    // Written last, so that a reader that sees this number also sees the values.
    private void Recorded() => Volatile.Write(ref _values, _values + 1);
}
