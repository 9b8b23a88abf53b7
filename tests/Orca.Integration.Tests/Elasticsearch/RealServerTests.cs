using System.Diagnostics;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;
using Orca.Tests.Runs;

namespace Orca.Tests.Elasticsearch;

/// <summary>Runs stored on a real server, each in the data streams of its own swarm.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class RealServerTests
{
    private static readonly SyntheticRun Run = new(drones: 5, steps: 6, intervals: 30);

    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task RunOrcaAsync_ServerWithoutSetup_StoresEachFigureOfReport()
    {
        using var shop = new Workshop();
        shop.Add(TestPackage.WithTest("Acme.Tests", body: "public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await user.ThinkAsync(TimeSpan.FromMilliseconds(5));").File("orca.json", """
            { "quorum": 1, "limits": { "lateness": "10s", "notStarted": 1, "delivered": 0 }, "scenarios": { "sample": { "load": [ { "iterations": 500, "users": 4, "for": "20s" } ] } } }
            """));
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaSwarm(options =>
        {
            (options.Package, options.Console, options.Drones, options.Swarm) = ("Acme.Tests", ConsoleOutput.None, 2, _swarm);
            (options.NuGetConfigRoot, options.Cache, options.Out) = (shop.Folder, shop.Cache, Path.Combine(shop.Folder, "reports"));
            options.Feeds.Add(shop.Feed);
        });
        builder.Configuration.AddInMemoryCollection([new("Orca:Elasticsearch:Url", await StoreServer.GetUrlAsync())]);
        builder.AddOrcaSwarm().AddElasticsearch();

        var result = await builder.Build().RunOrcaAsync(Token);

        Assert.Empty(result.Problems);
        Assert.Equal(500, result.Report!.Totals.Finished);
        await CheckFiguresAsync(result.Report);
        Assert.Empty(Directory.GetFiles(Path.Combine(shop.Folder, "reports")));
    }

    [Fact]
    public async Task EndAsync_RunWithManyResults_StoresEachFigureOfReport()
    {
        await using var setting = new StoreSetting(await StoreServer.GetUrlAsync(), new PatientClock());
        var (started, intervals, report) = SampleReport.MakeWithIntervals();
        var sink = setting.CreateSink();
        await sink.BeginAsync(started with { Swarm = _swarm }, Token);
        foreach (var interval in intervals)
        {
            await sink.IntervalAsync(interval, Token);
        }

        await StoreSetting.EndAsync(sink, report with { Swarm = _swarm });

        Assert.Empty(sink.Problems);
        await CheckFiguresAsync(report);
    }

    [Fact]
    public async Task SetUpAsync_Twice_ChangesNothingTheSecondTime()
    {
        var options = new ElasticsearchOptions { Url = await StoreServer.GetUrlAsync() };

        Assert.True((await ElasticsearchStore.SetUpAsync(options, _swarm, Token)).TryGet(out var first, out _));
        Assert.True((await ElasticsearchStore.SetUpAsync(options, _swarm, Token)).TryGet(out var second, out _));

        Assert.Contains($"Created _data_stream/orca-intervals-{_swarm}.", first, StringComparison.Ordinal);
        Assert.Equal("Everything already exists.", second);
    }

    [Fact]
    public async Task EndAsync_IndexNotCreatedByOrca_WritesNothingAndSaysSo()
    {
        await StoreServer.SendAsync(HttpMethod.Put, $"other-{_swarm}", $"{{\"aliases\":{{\"orca-intervals-{_swarm}\":{{}}}}}}");
        await StoreServer.SendAsync(HttpMethod.Post, $"other-{_swarm}/_doc", """{"orca":{"run":{"id":"one"}}}""");
        await using var setting = new StoreSetting(await StoreServer.GetUrlAsync(), new PatientClock(), _swarm);

        var problem = Assert.Single((await setting.StoreAsync(Run)).Problems);

        Assert.Contains($"Orca didn't create its 'orca-intervals-{_swarm}'", problem.What, StringComparison.Ordinal);
        await StoreServer.SendAsync(HttpMethod.Post, $"other-{_swarm}/_refresh");
        Assert.Equal(1, (await StoreServer.SendAsync(HttpMethod.Get, $"other-{_swarm}/_count"))["count"]!.GetValue<int>());
        await StoreServer.SendAsync(HttpMethod.Delete, $"other-{_swarm}");
        await ReplayAndCheckAsync(setting);
    }

    [Fact]
    public async Task ReplayAsync_ServerAwayForWholeRun_StoresEachDocumentOnce()
    {
        await using var proxy = await StoreProxy.StartAsync();
        await proxy.CloseAsync();
        await using var setting = new StoreSetting(proxy.Url, TimeProvider.System, _swarm);

        Assert.Single((await setting.StoreAsync(Run)).Problems);

        setting.Options.Url = await StoreServer.GetUrlAsync();
        await ReplayAndCheckAsync(setting);
    }

    [Fact]
    public async Task EndAsync_ServerAwayInTheMiddle_StoresEachDocumentOnce()
    {
        await using var proxy = await StoreProxy.StartAsync();
        await using var setting = new StoreSetting(proxy.Url, new PatientClock(), _swarm);

        var sink = await setting.StoreAsync(Run, async interval =>
        {
            await Task.Delay(100, Token);
            await (interval == 12 ? proxy.CloseAsync() : Task.CompletedTask);
            if (interval == 25)
            {
                proxy.Open();
            }
        });

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task EndAsync_ResponseLostBeforeRollover_StoresEachDocumentOnce()
    {
        await using var proxy = await StoreProxy.StartAsync();
        await using var setting = new StoreSetting(proxy.Url, new PatientClock(), _swarm);

        var sink = await setting.StoreAsync(Run, async interval =>
        {
            await Task.Delay(100, Token);
            await (interval == 10 ? StoreServer.WaitForStreamAsync($"orca-intervals-{_swarm}") : Task.CompletedTask);
            proxy.LosesResponses = interval is > 10 and < 25;
            if (interval == 24)
            {
                await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{_swarm}/_rollover");
            }
        });

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task BeginAsync_LeaderLostAndStreamRolledOver_StoresEachDocumentOnce()
    {
        var url = await StoreServer.GetUrlAsync();
        await using (var lost = new StoreSetting(url, new PatientClock(), _swarm))
        {
            var first = lost.CreateSink();
            await first.BeginAsync(Run.Started with { Swarm = _swarm }, Token);
            for (var i = 0; i < 20; i++)
            {
                await first.IntervalAsync(Run.IntervalAt(i), Token);
                await Task.Delay(150, Token);
            }

            // With the asterisk, the server responds even while the stream is missing.
            while ((int?)(await StoreServer.SendAsync(HttpMethod.Get, $"orca-intervals-{_swarm}*/_stats/indexing"))["_all"]!["primaries"]!["indexing"]?["index_total"] is null or 0)
            {
                await Task.Delay(150, Token);
            }
        }

        await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{_swarm}/_rollover");
        await using var setting = new StoreSetting(url, new PatientClock(), _swarm);

        var sink = await setting.StoreAsync(Run, takenOver: true);

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task EndAsync_DiskOfServerFull_WaitsUntilItHasRoom()
    {
        await using var setting = new StoreSetting(await StoreServer.GetUrlAsync(), new PatientClock(), _swarm);

        var sink = await setting.StoreAsync(Run, async interval =>
        {
            await Task.Delay(200, Token);
            if (interval is 10 or 25)
            {
                await StoreServer.WaitForStreamAsync($"orca-intervals-{_swarm}");

                // This is what the server does when its disk is nearly full, and when it has room again.
                await StoreServer.SendAsync(HttpMethod.Put, $"orca-intervals-{_swarm}/_settings", $$"""{"index.blocks.read_only_allow_delete":{{(interval == 10 ? "true" : "null")}}}""");
            }
        });

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
    }

    [Fact]
    public async Task EndAsync_ServerDoesNotRespond_EndsWithinSeconds()
    {
        await using var proxy = await StoreProxy.StartAsync();
        await using var setting = new StoreSetting(proxy.Url, TimeProvider.System, _swarm);

        // Making up the results takes a busy machine seconds, which aren't the sink's.
        var (intervals, report) = (Enumerable.Range(0, Run.Intervals - 1).Select(Run.IntervalAt).ToList(), Run.Report());
        var sink = setting.CreateSink();
        await sink.BeginAsync(Run.Started with { Swarm = _swarm }, Token);
        foreach (var interval in intervals[..^1])
        {
            await sink.IntervalAsync(interval, Token);
            await Task.Delay(75, Token);
        }

        proxy.IsFrozen = true;
        var stopped = Stopwatch.GetTimestamp();
        await sink.IntervalAsync(intervals[^1], Token);
        await StoreSetting.EndAsync(sink, report with { Swarm = _swarm });

        Assert.InRange(Stopwatch.GetElapsedTime(stopped).TotalSeconds, 0, 9);
        Assert.Contains("because no response in time", Assert.Single(sink.Problems).What, StringComparison.Ordinal);
        setting.Options.Url = await StoreServer.GetUrlAsync();
        await ReplayAndCheckAsync(setting);
    }

    [Fact]
    public async Task EndAsync_DocumentThatServerRejects_StoresOthersAndKeepsIt()
    {
        await using var setting = new StoreSetting(await StoreServer.GetUrlAsync(), new PatientClock(), _swarm);
        var sink = setting.CreateSink();
        await sink.BeginAsync(Run.Started with { Swarm = _swarm }, Token);
        var interval = Run.IntervalAt(0);

        // The field for the processor is too small for this figure.
        await sink.IntervalAsync(interval with { Drones = [interval.Drones[0] with { Cpu = 1e300 }, .. interval.Drones[1..]] }, Token);
        await StoreSetting.EndAsync(sink, Run.Report() with { Swarm = _swarm });

        Assert.Contains("rejected 1 of the run's documents", Assert.Single(sink.Problems).What, StringComparison.Ordinal);
        var (expected, stored) = (StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
        Assert.Contains("\"dead_letters\":1", stored[Run.Started.RunId], StringComparison.Ordinal);
        Assert.Single(expected.Keys.Where(id => expected[id].Contains("\"interval_number\":0,", StringComparison.Ordinal)).Except(stored.Keys));
    }

    private async Task ReplayAndCheckAsync(StoreSetting setting)
    {
        Assert.True((await ElasticsearchStore.ReplayAsync(setting.Options, setting.Folder, Token)).TryGet(out _, out var problems), string.Join(' ', problems));
        Assert.Equal(StoreSetting.Expect(Run, _swarm), await StoreServer.GetDocumentsAsync(_swarm));
        Assert.Empty(setting.Files);
    }

    /// <summary>Lets the server add up the intervals, and compares the sums with the report.</summary>
    private async Task CheckFiguresAsync(RunReport report)
    {
        await StoreServer.SendAsync(HttpMethod.Post, $"orca-*-{_swarm}/_refresh");
        foreach (var scenario in report.Scenarios)
        {
            await CheckAsync(scenario.Name, "measured", scenario.Measured);
            if (scenario.WarmUp is { } warmUp)
            {
                await CheckAsync(scenario.Name, "warm-up", warmUp);
            }
        }

        var events = await StoreServer.SendAsync(HttpMethod.Get, $"orca-events-{_swarm}/_count");
        Assert.Equal(report.Events.Length, events["count"]!.GetValue<int>());
        var run = await StoreServer.SendAsync(HttpMethod.Get, $"orca-runs-{_swarm}/_doc/{report.RunId}");
        Assert.Equal(report.Totals.Finished, run["_source"]!["orca"]!["iterations"]!["total"]!.GetValue<long>());
    }

    private async Task CheckAsync(string scenario, string phase, WorkStatistics work)
    {
        string[] about = [$"orca.phase:{phase}", $"orca.scenario.name:{scenario}"];
        await CheckSumsAsync([.. about, "orca.scope:scenario"], new()
        {
            ["orca.iterations.started"] = work.Started,
            ["orca.iterations.total"] = work.Finished,
            ["orca.iterations.failed"] = work.Failed,
            ["orca.load.dropped"] = work.Dropped,
            ["orca.load.missed"] = work.Missed,
            ["orca.load.interrupted"] = work.Interrupted,
            ["orca.latency.sum_ms"] = (work.Response?.Mean * work.Response?.Count) ?? 0,
            ["orca.service.sum_ms"] = (work.Service?.Mean * work.Service?.Count) ?? 0,
        });
        foreach (var step in work.Steps)
        {
            await CheckSumsAsync([.. about, "orca.scope:step", $"orca.step.name:{step.Name}"], new()
            {
                ["orca.requests.total"] = step.Ok + step.Failed,
                ["orca.requests.failed"] = step.Failed,
                ["orca.http.requests"] = step.Http?.Requests ?? 0,
                ["orca.bytes.received"] = step.Http?.BytesReceived ?? 0,
                ["orca.service.sum_ms"] = (step.Service?.Mean * step.Service?.Count) ?? 0,
            });
            foreach (var status in step.Http?.Statuses ?? [])
            {
                await CheckSumsAsync([.. about, "orca.scope:status", $"orca.step.name:{step.Name}", $"http.response.status_code:{status.Status}"], new() { ["orca.http.responses"] = status.Count });
            }
        }

        foreach (var error in work.Errors)
        {
            await CheckSumsAsync([.. about, "orca.scope:error", $"error.type:{error.Kind}"], new() { ["orca.errors.count"] = error.Count }, ["orca.step.name"]);
        }

        foreach (var check in work.Checks)
        {
            await CheckSumsAsync([.. about, "orca.scope:check", $"orca.check.name:{check.Name}"], new() { ["orca.check.passed"] = check.Passed, ["orca.check.failed"] = check.Failed });
        }
    }

    private async Task CheckSumsAsync(string[] terms, Dictionary<string, double> expected, string[]? without = null)
    {
        var query = new JsonObject
        {
            ["size"] = 0,
            ["query"] = new JsonObject
            {
                ["bool"] = new JsonObject
                {
                    ["filter"] = new JsonArray([.. terms.Select(term => (JsonNode)new JsonObject { ["term"] = new JsonObject { [term.Split(':', 2)[0]] = term.Split(':', 2)[1] } })]),
                    ["must_not"] = new JsonArray([.. (without ?? []).Select(field => (JsonNode)new JsonObject { ["exists"] = new JsonObject { ["field"] = field } })]),
                },
            },
            ["aggs"] = new JsonObject(expected.Keys.Select(field => KeyValuePair.Create<string, JsonNode?>(field, new JsonObject { ["sum"] = new JsonObject { ["field"] = field } }))),
        };
        var sums = (await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{_swarm}/_search", query.ToJsonString()))["aggregations"]!;
        foreach (var (field, value) in expected)
        {
            var stored = sums[field]!["value"]!.GetValue<double>();
            Assert.True(Math.Abs(stored - value) <= Math.Abs(value) * 1e-9, $"{string.Join(", ", terms)}: {field} is {stored}, and {value} in the report");
        }
    }
}
