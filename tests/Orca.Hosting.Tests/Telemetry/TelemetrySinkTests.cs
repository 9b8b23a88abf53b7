using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Orca.Hosting;
using Orca.Hosting.Telemetry;
using Orca.Measurement;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Hosting.Telemetry;

/// <summary>The samples that monitoring gets from the counters.</summary>
public sealed class TelemetrySinkTests
{
    private static readonly RunStarted Started = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 100, 5))).Started;
    private static readonly RunReport Report = SampleReport.Make() with { RunId = Started.RunId };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Export_AnyIntervalsAndOutages_EachSeriesGoesFromZeroToItsCount()
    {
        await Seeds.EachAsync(0, 50, async seed =>
        {
            var random = new Random(seed);
            using var monitor = new Monitoring(exports: true);
            var intervals = Enumerable.Range(0, random.Next(1, 6))
                .Select(number => Interval(number, ok: random.Next(3), failed: 20 * random.Next(2)))
                .Select(interval => interval with { Correction = random.Next(4) == 0 })
                .ToList();
            var lost = 0;

            await monitor.Sink.BeginAsync(Started, Ct);
            foreach (var interval in intervals)
            {
                if (random.Next(3) == 0)
                {
                    lost++;
                    await monitor.Sink.EventAsync(new(RunEventKind.DroneLost, Started.StartTime, "lost"), Ct);
                }

                monitor.IsAway = random.Next(3) == 0;
                await monitor.Sink.IntervalAsync(interval, Ct);
            }

            monitor.IsAway = false;
            await monitor.Sink.EndAsync(Report, Ct);

            Assert.All(monitor.Samples.Values, samples => Assert.Equal(0, samples[0]));
            Assert.Equal(
                [intervals.Sum(interval => interval.Scenarios[0].Ok), intervals.Sum(interval => interval.Scenarios[0].Failed), lost],
                ((string[])["ok", "failed", "lost"]).Select(series => monitor.Samples.GetValueOrDefault(series)?[^1] ?? 0));
        });
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task End_CollectorWasAwayEarlier_WarnsOnlyIfCountsAreLost(bool sendsDeltas, bool wasAway, bool warns)
    {
        using var monitor = new Monitoring(exports: true) { SendsDeltas = sendsDeltas, IsAway = wasAway };
        await monitor.Sink.BeginAsync(Started, Ct);
        await monitor.Sink.IntervalAsync(Interval(0, ok: 5), Ct);
        monitor.IsAway = false;

        await monitor.Sink.EndAsync(Report, Ct);

        Assert.Equal(warns, monitor.Sink.Problems.Any(problem => problem.What.Contains("too low", StringComparison.Ordinal)));
    }

    [Fact]
    public void Scrape_DronesWithLocations_HasTheFiguresOfEachLocation()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 30, 2)), drones: 2, locations: ["eu", "asia"]);
        using var meter = new Meter("locations");
        using var listener = new MeterListener();
        Dictionary<string, double> values = [];
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            var named = tags.ToArray().ToDictionary();
            values[$"{named["name"]} in {named.GetValueOrDefault("location")}"] = Math.Round(value);
        });
        listener.Start();
        var (series, labels) = (new SeriesInstruments(meter), new RunLabels("run-1", run.Started.Plan));

        for (var second = 1; second <= 2; second++)
        {
            run.Drones[0].Iterate(20, 10);
            run.Drones[1].Iterate(10, 250);
            series.Add(labels, run.Report(second)[0]);
        }

        listener.RecordObservableInstruments();
        Assert.Equal((40, 20), (values["iterations in eu"], values["iterations in asia"]));
        Assert.Equal((10, 250), (values["response time p95 in eu"], values["response time p95 in asia"]));
    }

    [Fact]
    public async Task Scrape_AfterEachInterval_SeesZeroBeforeTheCount()
    {
        using var monitor = new Monitoring(exports: false);

        await monitor.Sink.BeginAsync(Started, Ct);
        foreach (var interval in (RunInterval[])[Interval(0, ok: 5), Interval(1, ok: 5, failed: 20), Interval(2, ok: 5)])
        {
            await monitor.Sink.IntervalAsync(interval, Ct);
            monitor.Sample();
        }

        Assert.Equal([0, 10, 15], monitor.Samples["ok"]);
        Assert.Equal([0, 20], monitor.Samples["failed"]);
    }

    [Fact]
    public async Task Leader_EndsWithoutAReport_TheCountersHaveAllIntervals()
    {
        using var monitor = new Monitoring(exports: false);
        using var leading = new CancellationTokenSource();
        await monitor.Sink.BeginAsync(Started, leading.Token);
        await monitor.Sink.IntervalAsync(Interval(0, ok: 5), leading.Token);

        await leading.CancelAsync();

        monitor.Sample();
        Assert.Equal([5], monitor.Samples["ok"]);
    }

    // The first leader has sent 10. A total must not fall below that, and deltas must not repeat it.
    [Theory]
    [InlineData(false, 15)]
    [InlineData(true, 5)]
    [Trait("Duration", "Slow")]
    public async Task Export_RunIsTakenOver_ContinuesFromTheEarlierLeader(bool sendsDeltas, long expected)
    {
        using var monitor = new Monitoring(exports: true) { SendsDeltas = sendsDeltas };

        await monitor.Sink.BeginAsync(Started with { TakenOver = true, EarlierIntervals = 2 }, Ct);
        foreach (var interval in (RunInterval[])[Interval(0, ok: 5), Interval(1, ok: 5), Interval(2, ok: 5, failed: 20)])
        {
            await monitor.Sink.IntervalAsync(interval, Ct);
        }

        await monitor.Sink.EndAsync(Report, Ct);

        Assert.Equal([expected, expected], monitor.Samples["ok"]);
        Assert.Equal([0, 20], monitor.Samples["failed"]);
    }

    [Fact]
    public async Task HostsOwnExporter_RunIsTakenOver_CountsOnlyItsOwnPart()
    {
        using var monitor = new Monitoring(exports: false);

        await monitor.Sink.BeginAsync(Started with { TakenOver = true, EarlierIntervals = 2 }, Ct);
        foreach (var interval in (RunInterval[])[Interval(0, ok: 5), Interval(1, ok: 5), Interval(2, ok: 7)])
        {
            await monitor.Sink.IntervalAsync(interval, Ct);
        }

        await monitor.Sink.EndAsync(Report, Ct);
        monitor.Sample();

        Assert.Equal([7], monitor.Samples["ok"]);
    }

    // The endpoints of the successor's first interval include the 10 requests that the first leader has sent.
    [Theory]
    [InlineData(false, 15, 20)]
    [InlineData(true, 0, 5)]
    public async Task Export_EndpointsOfARunThatIsTakenOver_NeitherFallNorRepeat(bool sendsDeltas, long first, long second)
    {
        using var monitor = new Monitoring(exports: true) { SendsDeltas = sendsDeltas };
        await monitor.Sink.BeginAsync(Started with { TakenOver = true, EarlierIntervals = 2 }, Ct);

        foreach (var (number, requests) in new[] { (2, 15), (3, 5) })
        {
            var work = new ScenarioMeasurement(2) { Endpoints = { ["GET /"] = new(2) { Http = { Requests = requests } } } };
            await monitor.Sink.IntervalAsync(Interval(number, ok: 5) with { Detail = new([work], [new(2)]) }, Ct);
        }

        Assert.Equal([first, second], monitor.Samples["orca.endpoint.requests"]);
    }

    [Theory]
    [InlineData(2_000, false)]
    [InlineData(2_001, true)]
    public async Task Export_MoreSeriesThanOpenTelemetryKeeps_SaysSo(int series, bool warns)
    {
        using var monitor = new Monitoring(exports: true);
        var scenarios = Enumerable.Range(0, series).Select(number => new IntervalFigures { Name = $"s{number}", Ok = 1 });
        await monitor.Sink.BeginAsync(Started, Ct);

        await monitor.Sink.IntervalAsync(Interval(0, ok: 0) with { Scenarios = [.. scenarios] }, Ct);
        await monitor.Sink.EndAsync(null!, Ct);

        Assert.Equal(warns, monitor.Sink.Problems.Any(problem => problem.What.Contains("orca.iterations has over 2,000 series")));
    }

    private static RunInterval Interval(int number, long ok, long failed = 0) => new()
    {
        Number = number,
        From = TimeSpan.FromSeconds(number),
        To = TimeSpan.FromSeconds(number + 1),
        Scenarios = [new() { Name = "shop", Ok = ok, Failed = failed }],
    };

    /// <summary>Listens to the meter of one host, and keeps the totals of each export or scrape, by outcome.</summary>
    private sealed class Monitoring : IMetricsExporter, IDisposable
    {
        private readonly IHost _host;
        private readonly MeterListener _listener = new();
        private readonly Dictionary<string, long> _totals = [];

        public Monitoring(bool exports)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            builder.AddOrcaSwarm();
            if (exports)
            {
                builder.Services.AddSingleton<IMetricsExporter>(this);
            }

            _host = builder.Build();
            Sink = new(_host.Services.GetRequiredService<OrcaTelemetry>(), new FakeTimeProvider());
            var meters = _host.Services.GetRequiredService<IMeterFactory>();
            _listener.InstrumentPublished = (instrument, listener) =>
            {
                if (instrument is Counter<long> && instrument.Meter.Scope == meters)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            _listener.SetMeasurementEventCallback<long>((instrument, count, tags, _) =>
            {
                var series = instrument.Name switch
                {
                    "orca.drones.lost" => "lost",
                    "orca.endpoint.requests" => instrument.Name,
                    _ => $"{tags[1].Value}",
                };
                _totals[series] = _totals.GetValueOrDefault(series) + count;
            });
            _listener.Start();
        }

        public TelemetrySink Sink { get; }

        public Dictionary<string, List<long>> Samples { get; } = [];

        public bool IsAway { get; set; }

        public bool SendsDeltas { get; init; }

        public string Address => "test";

        public Problem? Start() => null;

        public Task<bool> ExportAsync()
        {
            if (!IsAway)
            {
                Sample();
            }

            return Task.FromResult(!IsAway);
        }

        public void Sample()
        {
            foreach (var (series, total) in _totals)
            {
                Samples[series] = [.. Samples.GetValueOrDefault(series) ?? [], total];
            }
        }

        public void Dispose()
        {
            _listener.Dispose();
            _host.Dispose();
        }
    }
}
