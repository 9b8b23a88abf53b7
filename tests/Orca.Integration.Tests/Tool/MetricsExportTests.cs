using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;
using Orca.Tests.Swarm;

namespace Orca.Tests.Tool;

/// <summary>Compares what a real Prometheus has stored with the report.</summary>
[Collection(MachineAlone.Name)]
public sealed class MetricsExportTests : IDisposable
{
    private const string Body = """
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            await user.ThinkAsync(TimeSpan.FromMilliseconds(50));
            await user.StepAsync("list", async token => await user.Http.GetStringAsync("/", token));
            await user.StepAsync("buy", async token => await user.Http.GetStringAsync((user.Iteration % 7) switch { 0 => "/busy", 1 => "/gone", _ => "/" }, token));
        }
        """;

    private readonly Workshop _shop = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _shop.Dispose();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Otlp_FromThreeDronesOverRedis_PrometheusHasTheReportsFigures()
    {
        await using var prometheus = await PrometheusServer.StartAsync();
        await using var redis = await RedisServer.StartAsync();
        await using var target = await NginxServer.StartAsync("location / { return 200 ok; } location /busy { return 503; } location /gone { return 444; }");
        using var drones = new HostedSwarm(_shop.Add(TestPackage.WithTest("Acme.Watched", body: Body)), redis).Drones(3);
        await drones.StartAsync(Ct);
        await File.WriteAllTextAsync(Path.Combine(_shop.Folder, "orca.json"), $$"""
            {
              "package": "Acme.Watched@1.0.0", "quorum": 3, "target": "http://127.0.0.1:{{target.Port}}/", "warmUp": "2s",
              "scenarios": {
                "open": { "test": "sample", "maxUsers": 6, "load": [ { "rate": 150, "for": "5s" }, { "pause": "3s" }, { "rate": 30, "for": "4s" } ] },
                "closed": { "test": "sample", "load": [ { "users": 4, "for": "12s" } ] }
              }
            }
            """, Ct);

        var report = ReportOf(await OrcaProcess.RunAsync(
            _shop.Folder, "run", "orca.json", "--redis", redis.PatientAddress, "--feed", _shop.Feed, "--cache", _shop.Cache,
            "--otlp", prometheus.OtlpAddress, "--json"));
        await drones.StopAsync(Ct);
        await prometheus.FlushAsync();

        Assert.True(report.Totals is { Ok: > 0, Failed: > 0, Dropped: > 0 });
        await AssertFiguresAsync(prometheus, report);
        Assert.Equal((await target.StopAsync()).Count(line => line.EndsWith(" 503", StringComparison.Ordinal)), await prometheus.SumAsync("orca_requests_total{status='503'}"));
        Assert.Equal(0, await prometheus.SumAsync("orca_users"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Recipe_Scraped_PrometheusHasTheReportsFigures()
    {
        var address = $"127.0.0.1:{Ports.Free()}";
        await using var prometheus = await PrometheusServer.StartAsync($$"""scrape_configs: [ { job_name: orca, scrape_interval: 1s, static_configs: [ { targets: [ "{{address}}" ] } ] } ]""");

        var report = ReportOf(await OrcaProcess.RunProgramAsync(
            "run", _shop.Folder, [Repository.PathOf("samples", "recipes", "prometheus.cs"), "--", "--metrics", $"http://{address}", "--for", "12s", "--json"]));

        await AssertCountsAsync(prometheus, $"run='{report.RunId}'", report.Scenarios[0].Measured);
        var scraped = Assert.Single(await prometheus.QueryAsync("orca_iteration_duration_seconds{quantile='0.99'}"));
        Assert.All(scraped, sample => Assert.Contains(sample.Value, report.Intervals.Select(interval => interval.Total.Response?.P99 / 1000)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Duration", "Long")]
    public async Task Otlp_TenThousandPaths_StayWithinTheStatedSeriesAndHaveTheTags(int drones)
    {
        await using var prometheus = await PrometheusServer.StartAsync();
        await using var target = await NginxServer.StartAsync("return 200 ok;");
        _shop.Add(TestPackage.WithTest("Acme.Paths", body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
                await user.Http.GetStringAsync($"/page{user.Iteration}", ct);
            """));
        await File.WriteAllTextAsync(Path.Combine(_shop.Folder, "orca.json"), $$"""
            {
              "package": "Acme.Paths@1.0.0", "target": "http://127.0.0.1:{{target.Port}}/",
              "tags": { "test-id": "nightly42", "run": "mine", "apiKey": "S3cretValue" },
              "scenarios": { "sample": { "load": [ { "iterations": 10000, "users": 6, "for": "5m" } ] } }
            }
            """, Ct);

        var report = ReportOf(await OrcaProcess.RunAsync(
            _shop.Folder, "run", "orca.json", "--drones", $"{drones}", "--feed", _shop.Feed, "--cache", _shop.Cache,
            "--otlp", prometheus.OtlpAddress, "--json"));
        await prometheus.FlushAsync();

        var labels = $"run='{report.RunId}',tag_test_id='nightly42',tag_run='mine',tag_apiKey='***'";
        Assert.Equal(10_000, (await target.StopAsync()).Length);
        Assert.Equal(10_000, await prometheus.SumAsync($"orca_requests_total{{{labels}}}"));
        Assert.Equal(10_000, await prometheus.SumAsync($"orca_endpoint_requests_total{{{labels}}}"));
        Assert.InRange((await prometheus.QueryAsync("orca_endpoint_requests_total")).Length, 200, 201);
        Assert.InRange((await prometheus.QueryAsync("{__name__=~'orca_endpoint_.+'}")).Length, 202, 1_407);
        if (drones == 1)
        {
            await AssertCountsAsync(prometheus, labels, report.Scenarios[0].Measured);
        }
    }

    // Of 500 requests in 5 s, 20 fail: in the first interval, in the middle, or in the last one.
    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(0)]
    [InlineData(240)]
    [InlineData(480)]
    public async Task Otlp_BurstOfErrors_TheDocumentedQueryShowsIt(int passedBefore)
    {
        await using var prometheus = await PrometheusServer.StartAsync();
        var received = 0;
        await using var target = await StartServerAsync(context =>
        {
            context.Response.StatusCode = Interlocked.Increment(ref received) - passedBefore is > 0 and <= 20 ? 500 : 200;
            return Task.CompletedTask;
        });

        var report = ReportOf(await OrcaProcess.RunAsync(
            _shop.Folder, "run", target.Urls.Single(), "--rate", "100", "--for", "5s", "--otlp", prometheus.OtlpAddress, "--json"));
        await prometheus.FlushAsync();

        await AssertCountsAsync(prometheus, $"run='{report.RunId}'", report.Scenarios[0].Measured);
        Assert.Equal(20, await prometheus.SumAsync("orca_requests_total{status='500'}"));
        Assert.All(await prometheus.QueryAsync("{__name__=~'orca_.+_total'}"), series => Assert.Equal(0, series[0].Value));

        // The query has a window of 10 s. At the time of a sample, Prometheus has nothing to extrapolate.
        var query = File.ReadLines(Repository.PathOf("docs", "guide", "export.md"))
            .Single(line => line.StartsWith("sum by (status)", StringComparison.Ordinal));
        var counted = Assert.Single(await prometheus.QueryAsync("orca_requests_total{status='500'}")).First(sample => sample.Value == 20);
        var rates = await prometheus.EvaluateAsync(query, counted.Time, "status");
        Assert.Equal(20, 10 * rates["500"], tolerance: 0.001);
    }

    [Fact]
    public async Task Otlp_VariablesForMetrics_OverrideThoseForAllSignals()
    {
        await using var target = await NginxServer.StartAsync("return 200 ok;");
        var exports = new ConcurrentQueue<(string Request, byte[] Body)>();
        await using var collector = await StartServerAsync(async context =>
        {
            var (request, body) = (context.Request, new MemoryStream());
            await new GZipStream(request.Body, CompressionMode.Decompress).CopyToAsync(body);
            exports.Enqueue(($"{request.Path} {request.Headers.Authorization} {request.Headers.ContentEncoding}", body.ToArray()));
        });

        var report = ReportOf(await RunWithVariablesAsync(
            $"http://127.0.0.1:{target.Port}/",
            collector.Urls.Single(),
            ("HEADERS", "Authorization=all"),
            ("METRICS_HEADERS", "Authorization=metrics"),
            ("PROTOCOL", "grpc"),
            ("METRICS_PROTOCOL", "http/protobuf"),
            ("TIMEOUT", "1"),
            ("METRICS_TIMEOUT", "30000"),
            ("METRICS_COMPRESSION", "gzip"),
            ("METRICS_TEMPORALITY_PREFERENCE", "delta")));

        Assert.All(exports, export => Assert.Equal("/v1/metrics metrics gzip", export.Request));
        var points = exports.SelectMany(export => OtlpMessage.ReadCounter(export.Body, "orca.requests")).ToList();
        Assert.All(points, point => Assert.True(point.IsDelta));
        Assert.Equal((await target.StopAsync()).Length, points.Sum(point => point.Value));
        Assert.Equal(report.Totals.Finished, points.Sum(point => point.Value));
    }

    [Theory]
    [InlineData("METRICS_TEMPORALITY_PREFERENCE", "1", "must be one of cumulative, delta, lowmemory.")]
    [InlineData("METRICS_COMPRESSION", "zip", "must be one of none, gzip.")]
    [InlineData("METRICS_TIMEOUT", "10s", "must be a number of milliseconds, such as 10000.")]
    public async Task Otlp_InvalidVariable_NamesItBeforeTheLoad(string name, string value, string expected)
    {
        await using var target = await NginxServer.StartAsync("return 200 ok;");

        var ended = await RunWithVariablesAsync($"http://127.0.0.1:{target.Port}/", $"http://127.0.0.1:{target.Port}/", (name, value));

        Assert.True(ended.ExitCode == ExitCode.BadInput, ended.ToString());
        Assert.Contains($"OTEL_EXPORTER_OTLP_{name} {expected}", ended.Error);
        Assert.Empty(await target.StopAsync());
    }

    [Fact]
    public async Task Otlp_CollectorNeverAnswers_RunPassesAndSaysSo()
    {
        await using var target = await NginxServer.StartAsync("return 200 ok;");
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();

        var ended = await OrcaProcess.RunAsync(_shop.Folder, "run", $"http://127.0.0.1:{target.Port}/", "--rate", "20", "--for", "3s", "--otlp", $"http://{silent.LocalEndpoint}");

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(60, (await target.StopAsync()).Length);
        Assert.Contains($"The collector at http://{silent.LocalEndpoint}/ didn't take the run's final metrics.", ended.Error);
    }

    private Task<OrcaProcess> RunWithVariablesAsync(string target, string collector, params (string Name, string Value)[] variables) =>
        OrcaProcess.RunProgramAsync(
            OrcaProcess.Program,
            _shop.Folder,
            ["run", target, "--rate", "20", "--for", "3s", "--otlp", collector, "--json"],
            [.. variables.Select(variable => ($"OTEL_EXPORTER_OTLP_{variable.Name}", variable.Value))]);

    private static async Task<WebApplication> StartServerAsync(RequestDelegate respond)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var server = builder.Build();
        server.Run(respond);
        await server.StartAsync(Ct);
        return server;
    }

    private static RunReport ReportOf(OrcaProcess ended)
    {
        Assert.True(RunReportJson.Read(ended.Output).TryGet(out var report, out _), ended.ToString());
        Assert.DoesNotContain("collector", ended.Error);
        return report;
    }

    private static async Task AssertFiguresAsync(PrometheusServer prometheus, RunReport report)
    {
        // On a busy machine, an export can take so long that the next interval has none. The last export ends the run.
        var exports = Assert.Single(await prometheus.QueryAsync("orca_run_time_seconds"));
        var intervals = exports.SkipLast(1)
            .Select(export => report.Intervals.Single(interval => !interval.Correction && interval.To.TotalSeconds == export.Value))
            .ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"{intervals.Count} of {report.Intervals.Length} intervals, {report.Totals.Finished} iterations");
        Assert.NotEmpty(intervals);
        foreach (var (index, scenario) in report.Scenarios.Index())
        {
            var (labels, figures) = ($"run='{report.RunId}',scenario='{scenario.Name}'", intervals.Select(interval => interval.Scenarios[index]).ToList());
            await AssertCountsAsync(prometheus, $"{labels},part='warm-up'", scenario.WarmUp!);
            await AssertCountsAsync(prometheus, $"{labels},part='measured'", scenario.Measured);
            await AssertSamplesAsync($"orca_users{{{labels}}}", [.. figures.Select(interval => (double)interval.Users), 0]);
            await AssertTimesAsync($"orca_iteration_duration_seconds{{{labels}", figures.Select(interval => interval.Response));
            await AssertTimesAsync($"orca_step_duration_seconds{{{labels},step='buy'", figures.Select(interval => interval.Steps.FirstOrDefault(step => step.Name == "buy")?.Service));
        }

        async Task AssertTimesAsync(string selector, IEnumerable<TimeStatistics?> all)
        {
            foreach (var (index, quantile) in ((string[])["0.5", "0.9", "0.95", "0.99", "1"]).Index())
            {
                await AssertSamplesAsync($"{selector},part='measured',quantile='{quantile}'}}", all.OfType<TimeStatistics>().Select(times => new[] { times.P50, times.P90, times.P95, times.P99, times.Max }[index] / 1000));
            }
        }

        async Task AssertSamplesAsync(string selector, IEnumerable<double> expected) => Assert.Equal(expected, Assert.Single(await prometheus.QueryAsync(selector)).Select(sample => sample.Value));
    }

    private static async Task AssertCountsAsync(PrometheusServer prometheus, string labels, WorkStatistics work)
    {
        List<(string Name, string Labels, long Count)> expected =
        [
            ("iterations", "outcome='ok'", work.Ok), ("iterations", "outcome='failed'", work.Failed), ("iterations", "outcome='dropped'", work.Dropped), ("iterations", "outcome='missed'", work.Missed),
            .. work.Errors.Select(error => ("iteration_errors", $"error='{error.Kind}'", error.Count)),
        ];
        foreach (var step in work.Steps)
        {
            var (name, http) = ($"step='{step.Name}'", step.Http!);
            expected.AddRange([("steps", $"{name},outcome='ok'", step.Ok), ("steps", $"{name},outcome='failed'", step.Failed), ("requests", name, http.Requests), ("request_errors", name, http.Failed)]);
            expected.AddRange(http.Statuses.Select(status => ("requests", $"{name},status='{status.Status}'", status.Count)));
        }

        foreach (var endpoint in work.Endpoints)
        {
            var name = $"endpoint='{endpoint.Name}'";
            expected.AddRange([("endpoint_requests", name, endpoint.Http.Requests), ("endpoint_errors", name, endpoint.Http.Failed)]);
        }

        await Assert.AllAsync(expected, async counter => Assert.Equal(counter.Count, await prometheus.SumAsync($"orca_{counter.Name}_total{{{labels},{counter.Labels}}}")));
    }
}
