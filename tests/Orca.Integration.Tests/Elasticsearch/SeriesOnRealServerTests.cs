using System.Globalization;
using System.Text.Json.Nodes;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Dashboard;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using Orca.Tests.Swarm;
using Orca.Tests.Tool;

namespace Orca.Tests.Elasticsearch;

/// <summary>Compares a gauge and a check on every output, after the run's first leader was killed.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class SeriesOnRealServerTests(Chromium chromium) : IClassFixture<Chromium>, IDisposable
{
    private const string Body = """
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            user.Gauge("queue", System.Environment.TickCount64 / 100 % 900);
            user.Check("found", user.Random.Next(4) > 0);
            return default;
        }
        """;

    private readonly Workshop _shop = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task GaugeAndCheck_OnTwoDronesWithTwoLeaders_AreEqualEverywhere()
    {
        var (store, swarm) = (await StoreServer.GetUrlAsync(), $"test-{Guid.NewGuid():n}");
        await using var prometheus = await PrometheusServer.StartAsync();
        await using var redis = await RedisServer.StartAsync();
        using var drones = new HostedSwarm(_shop.Add(TestPackage.WithTest("Acme.Series", body: Body)), redis)
            .Drones(2, more: builder => builder.Configuration["Orca:Swarm"] = swarm);
        await drones.StartAsync(Ct);
        await File.WriteAllTextAsync(Path.Combine(_shop.Folder, "orca.json"), """
            { "package": "Acme.Series@1.0.0", "quorum": 2, "leaderTimeout": "5m",
              "scenarios": { "sample": { "load": [ { "rate": 40, "for": "5m" } ] } } }
            """, Ct);
        string[] options = ["--redis", redis.PatientAddress, "--swarm", swarm, "--otlp", prometheus.OtlpAddress, "--elastic", store];
        string[] run = ["run", "orca.json", "--feed", _shop.Feed, "--cache", _shop.Cache, "--out", "first"];

        await using (var first = new RunningOrca(_shop.Folder, ["dotnet", RunningOrca.Built, .. run, .. options]))
        {
            for (var attempt = 0; await prometheus.SumAsync("orca_run_time_seconds") < 4; attempt++)
            {
                Assert.True(attempt < 900, first.Output);
                await Task.Delay(100, Ct);
            }
        }

        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var id = (await prometheus.EvaluateAsync("orca_run_time_seconds", now, "run")).Keys;
        var resumed = OrcaProcess.RunAsync(_shop.Folder, ["resume", id.Single(), "--out", "second", "--json", .. options]);

        // The run lasts until the second leader has exported enough, however long it takes to start.
        while (!resumed.IsCompleted && (await prometheus.QueryAsync("orca_run_time_seconds"))[0].Count(time => time.Value >= 20) < 8)
        {
            await Task.Delay(500, Ct);
        }

        await OrcaProcess.RunAsync(_shop.Folder, "stop", id.Single(), "--redis", redis.PatientAddress, "--swarm", swarm);
        var second = await resumed;
        await drones.StopAsync(Ct);
        await prometheus.FlushAsync();

        Assert.True(RunReportJson.Read(second.Output).TryGet(out var report, out _), second.ToString());
        Assert.Contains(report.Intervals.Skip(4), interval => interval.Wide);
        var folder = Assert.Single(Directory.GetDirectories(Path.Combine(_shop.Folder, "second")));
        var (gauge, failed) = (Of(report, "queue", null), Of(report, "found", "failed"));
        Assert.Equal(report.Scenarios[0].Measured.Checks[0].Failed, failed.Values.Sum());
        Assert.InRange(gauge.Count, 8, Math.Ceiling(report.RunTime.TotalSeconds) + 1);

        Assert.Equal([gauge, failed], [ReadCsv(folder, "metrics,queue,sample,,"), ReadCsv(folder, "checks,found,sample,failed,")]);
        Assert.Equal([gauge, failed], [await ReadStoreAsync(swarm, "queue", "level"), await ReadStoreAsync(swarm, "found", "failed")]);
        await AssertPrometheusAsync(prometheus, report, gauge, failed);
        await AssertPageAsync(folder, report, gauge, failed);
    }

    private static SortedDictionary<int, double> Of(RunReport report, string name, string? figure) => new((
        from interval in report.Intervals
        from value in interval.Series
        where (value.Name, value.Figure) == (name, figure)
        select KeyValuePair.Create(interval.Number, value.Value)).ToDictionary());

    private static SortedDictionary<int, double> ReadCsv(string folder, string series) =>
        new(File.ReadLines(Path.Combine(folder, "series.csv")).Where(line => line.Contains(series, StringComparison.Ordinal))
            .Select(line => line.Split(',')).ToDictionary(cells => (int)Number(cells[0]), cells => Number(cells[^1])));

    // A query shows that the server has indexed the fields.
    private static async Task<SortedDictionary<int, double>> ReadStoreAsync(string swarm, string name, string kindOrFigure)
    {
        await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{swarm}/_refresh");
        var query = $"orca.series.name:{name} AND (orca.series.kind:{kindOrFigure} OR orca.series.figure:{kindOrFigure})";
        var found = await StoreServer.SendAsync(
            HttpMethod.Get, $"orca-intervals-{swarm}/_search?size=1000&q={Uri.EscapeDataString(query)}");
        IEnumerable<JsonNode> documents = found["hits"]!["hits"]!.AsArray().Select(hit => hit!["_source"]!["orca"]!);
        return new(documents.ToDictionary(orca => (int)orca["interval_number"]!, orca => (double)orca["series"]!["value"]!));
    }

    private static async Task AssertPrometheusAsync(
        PrometheusServer prometheus, RunReport report, SortedDictionary<int, double> gauge, SortedDictionary<int, double> failed)
    {
        var runTimes = Assert.Single(await prometheus.QueryAsync("orca_run_time_seconds"));
        var samples = Assert.Single(await prometheus.QueryAsync("orca_series_latest{name='queue',owner='sample'}"));
        var exported = samples.Select(sample => (sample.Value, Interval: report.Intervals.Single(interval => !interval.Correction
            && interval.To.TotalSeconds == runTimes.MinBy(time => Math.Abs(time.Time - sample.Time)).Value))).ToList();
        Assert.All(exported, sample => Assert.Equal(gauge[sample.Interval.Number], sample.Value));
        Assert.True(exported[0].Interval.To.TotalSeconds <= 4 && exported[^1].Interval.To.TotalSeconds >= 20);
        Assert.Equal(failed.Values.Sum(), await prometheus.SumAsync("orca_series_cumulative{name='found',figure='failed'}"));
    }

    private async Task AssertPageAsync(
        string folder, RunReport report, SortedDictionary<int, double> gauge, SortedDictionary<int, double> failed)
    {
        var page = await chromium.NewPageAsync();
        await page.GotoAsync(new Uri(Path.Combine(folder, "report.html")).AbsoluteUri);
        await page.UntilAsync("document.documentElement?.dataset.ready === 'yes'");
        var intervals = report.Intervals.Where(interval => !interval.Correction).ToList();

        Assert.Equal(gauge.Where(value => value.Key < intervals.Count).Select(value => value.Value), await ReadAsync("metrics"));
        Assert.Equal(
            intervals.Select(interval => failed.GetValueOrDefault(interval.Number) / interval.Seconds),
            await ReadAsync("checks"),
            (expected, shown) => Math.Abs(expected - shown) < 0.01);

        async Task<IEnumerable<double>> ReadAsync(string chart)
        {
            await page.ClickAsync($"#chart-{chart} ~ details summary");
            await page.UntilAsync($"document.querySelector('#chart-{chart} ~ details td')");
            var column = await page.EvaluateAsync<int>(
                $"[...document.querySelectorAll('#chart-{chart} ~ details thead th')]"
                + ".findIndex(th => /failed|sample/.test(th.textContent))");
            var cells = await page.Locator($"#chart-{chart} ~ details td:nth-child({column + 1})").AllTextContentsAsync();
            return cells.Where(cell => cell != "–").Select(cell => Number(cell.Split('/')[0]));
        }
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
