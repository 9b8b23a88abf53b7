using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Dashboards;
using Orca.TestKit.Servers;

namespace Orca.Tests.Elasticsearch;

/// <summary>Failures of the server. Those that a real one can be brought to are tested with one, in Orca.Integration.Tests.</summary>
public sealed class ElasticsearchSinkTests
{
    private static readonly SyntheticRun Run = new(drones: 5, steps: 6, intervals: 30);
    private static readonly SyntheticRun ShortRun = new(drones: 2, steps: 2, intervals: 5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_ServerWithoutTemplates_StoresEachDocumentOnce()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());

        var sink = await setting.StoreAsync(Run);

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run), server.Documents);
        Assert.Empty(setting.Files);
    }

    [Fact]
    public async Task IntervalAsync_CheckpointOfAnEarlierLeader_ReplacesNoneOfItsIntervals()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());
        var checkpoint = ShortRun.IntervalAt(0) with { To = ShortRun.IntervalAt(2).To, Merged = 3 };
        var report = ShortRun.Report() with { Intervals = [checkpoint, ShortRun.IntervalAt(3), ShortRun.IntervalAt(4)] };
        var successor = setting.CreateSink();
        await successor.BeginAsync(ShortRun.Started, Token);

        await successor.IntervalAsync(checkpoint, Token);
        await successor.StoreAsync(report, Token);
        await successor.EndAsync(report, Token);

        // The earlier leader's documents can arrive last, from its buffer.
        await setting.StoreAsync(ShortRun);

        Assert.Equal(StoreSetting.Expect(ShortRun), server.Documents);
    }

    [Fact]
    public async Task EndAsync_IntervalsArriveAfterReport_StoresTheirDetails()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());
        var intervals = Enumerable.Range(0, ShortRun.Intervals).Select(ShortRun.IntervalAt).ToList();
        var report = ShortRun.Report() with { Intervals = [.. intervals.SkipLast(1).Select(interval => interval with { Detail = null }), intervals[^1]] };
        var sink = setting.CreateSink();
        await sink.BeginAsync(ShortRun.Started, Token);

        await sink.StoreAsync(report, Token);
        foreach (var interval in intervals)
        {
            await sink.IntervalAsync(interval, Token);
        }

        await sink.EndAsync(report, Token);

        Assert.Equal(StoreSetting.Expect(ShortRun), server.Documents);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_LargeRequestsRejected_SendsSmallerOnes()
    {
        using var isEnding = new ManualResetEventSlim();
        await using var server = await FakeElasticsearch.StartAsync();
        server.Fault = (_, ids) =>
        {
            isEnding.Wait(CancellationToken.None);
            return ids.Count > 40 ? new() { Status = 429 } : null;
        };
        await using var setting = new StoreSetting(server.Url, new FastClock());

        // All documents wait before the first response. A sink that keeps up with the run would send each interval alone.
        var storing = setting.StoreAsync(Run);
        isEnding.Set();
        var sink = await storing;

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run), server.Documents);
        Assert.InRange(server.BulkRequests, 1, 60);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_RequestsTooLarge_SendsSmallerOnes()
    {
        await using var server = new FakeElasticsearch { MostBytes = 20_000 };
        await server.StartListeningAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());

        var sink = await setting.StoreAsync(Run);

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run), server.Documents);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_SomeDocumentsRejectedForNow_SendsOnlyThoseAgain()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        var random = new Random(7);
        server.Fault = (_, _) => new() { Document = _ => random.Next(10) < 3 ? 429 : null };
        await using var setting = new StoreSetting(server.Url, new FastClock());

        var sink = await setting.StoreAsync(Run);

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run), server.Documents);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_ResponsesLostAndStreamRolledOver_StoresNothingTwice()
    {
        using var requests = new SemaphoreSlim(0);
        await using var server = await FakeElasticsearch.StartAsync();
        server.Fault = (number, ids) =>
        {
            requests.Release();
            if (number is not (1 or 3))
            {
                return null;
            }

            // The documents of this request are stored in the earlier backing index. RollOver waits until they are.
            _ = Task.Run(() => server.RollOver("orca-intervals-default"), Token);
            return new() { LosesResponse = true };
        };
        await using var setting = new StoreSetting(server.Url, new FastClock());

        // The run waits for a request three times, so that the third one exists.
        var sink = await setting.StoreAsync(
            Run, before: interval => interval % 10 == 5 ? requests.WaitAsync(TimeSpan.FromMinutes(1), Token) : Task.CompletedTask);

        Assert.InRange(server.BulkRequests, 3, int.MaxValue);
        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(Run), server.Documents);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_ConnectionBreaksLateInARequest_TriesAgain()
    {
        var clock = new FastClock();
        using var isEnding = new ManualResetEventSlim();
        await using var server = await FakeElasticsearch.StartAsync();
        server.Fault = (number, _) =>
        {
            isEnding.Wait(CancellationToken.None);
            clock.Advance(TimeSpan.FromSeconds(number == 1 ? 5 : 0));
            return new() { LosesResponse = number == 1 };
        };
        await using var setting = new StoreSetting(server.Url, clock);

        // This returns its task only when the end of the run has begun.
        var storing = setting.StoreAsync(ShortRun);
        isEnding.Set();
        var sink = await storing;

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(ShortRun), server.Documents);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_OneDocumentNeverAccepted_KeepsItWithReasonAndStoresOthers(bool spoilsRequest)
    {
        await using var server = await FakeElasticsearch.StartAsync();
        var expected = StoreSetting.Expect(Run);
        var bad = expected.Keys.ElementAt(100);
        server.Fault = (_, ids) => !ids.Contains(bad) ? null : spoilsRequest ? new() { Status = 400 } : new() { Document = id => id == bad ? 400 : null };
        await using var setting = new StoreSetting(server.Url, new FastClock());

        var sink = await setting.StoreAsync(Run);

        Assert.Contains("rejected 1 of the run's documents", Assert.Single(sink.Problems).What, StringComparison.Ordinal);
        Assert.Equal(expected.Keys.Except([bad]), server.Documents.Keys);
        var kept = JsonNode.Parse(Assert.Single(await File.ReadAllLinesAsync(Path.Combine(setting.Folder, Assert.Single(setting.Files)), Token)))!;
        Assert.Equal((bad, 400, expected[bad]), (kept["id"]!.ToString(), kept["status"]!.GetValue<int>(), kept["document"]!.ToJsonString()));
        Assert.Contains("\"dead_letters\":1", server.Documents[Run.Started.RunId], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_CredentialsRejected_KeepsDocumentsForReplay()
    {
        await using var server = new FakeElasticsearch { Authorization = "ApiKey aWQ6a2V5" };
        await server.StartListeningAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());

        var problem = Assert.Single((await setting.StoreAsync(ShortRun)).Problems);

        Assert.Contains($"of the run's documents, because it rejects the credentials. They are in ", problem.What, StringComparison.Ordinal);
        Assert.Empty(server.Documents);
        setting.Options.ApiKey = "id:key";
        Assert.True((await ElasticsearchStore.ReplayAsync(setting.Options, setting.Folder, Token)).TryGet(out var text, out _));
        Assert.Equal($"Stored documents: {StoreSetting.Expect(ShortRun).Count + 1}.", text);
        Assert.Equal(StoreSetting.Expect(ShortRun), server.Documents);
        Assert.Empty(setting.Files);
    }

    [Fact]
    public async Task EndAsync_Kibana_ImportsDashboardsAndLinksToRun()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());
        setting.Options.Kibana = $"{server.Url}/s/load";
        var sink = setting.CreateSink();
        await sink.BeginAsync(ShortRun.Started, Token);

        Assert.True((await sink.StoreAsync(ShortRun.Report(), Token)).TryGet(out var report, out _));
        await sink.EndAsync(report, Token);

        Assert.Empty(sink.Problems);
        Assert.Equal(new SavedObjects(DashboardServer.Kibana).Write(), server.Imported!.TrimEnd().Split('\n'));
        Assert.Equal(
            $"{server.Url}/s/load/app/dashboards#/view/orca-run?_g=(time:(from:'2026-03-01T11:59:55Z',to:'2026-03-01T12:00:10Z'))&_a=(query:(language:kuery,query:'orca.run.id:%22{report.RunId}%22'))",
            Assert.Single(report.Links));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_NobodyListens_EndsSoonAndSaysHowToStoreTheRest()
    {
        var url = $"http://127.0.0.1:{Ports.Free()}";
        var isEnding = new TaskCompletionSource();
        var clock = new FastClock(isEnding.Task);
        await using var setting = new StoreSetting(url, clock);

        // This returns its task only when the end of the run has begun. The longer pauses before that don't count.
        var storing = setting.StoreAsync(ShortRun);
        isEnding.SetResult();
        var problem = Assert.Single((await storing).Problems);

        Assert.InRange(clock.GetElapsedTime(0).TotalSeconds, 2, 6);
        Assert.Contains("Connection refused", problem.What, StringComparison.Ordinal);
        Assert.Equal($"Store them with 'orca elastic replay {setting.Folder} --elastic {url}'.", problem.Advice);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_SeveralNodesAndOneDown_UsesOthers()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting($"http://127.0.0.1:{Ports.Free()}, {server.Url}/", new FastClock());

        var sink = await setting.StoreAsync(ShortRun);

        Assert.Empty(sink.Problems);
        Assert.Equal(StoreSetting.Expect(ShortRun), server.Documents);
    }

    [Theory]
    [InlineData(true, "127.0.0.1", true)]
    [InlineData(true, "192.0.2.1", false)]
    [InlineData(false, "127.0.0.1", false)]
    [Trait("Duration", "Slow")]
    public async Task EndAsync_OwnAuthority_TrustsItsCertificatesForTheirAddresses(bool isTrusted, string address, bool stores)
    {
        using var authority = Certificates.Authority();
        using var served = Certificates.Issue(authority, IPAddress.Parse(address));
        using var other = Certificates.Authority();
        await using var server = new FakeElasticsearch { Certificate = served };
        await server.StartListeningAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());
        using var folder = new TestKit.TempFolder();
        setting.Options.CaFile = folder.Write("ca.pem", (isTrusted ? authority : other).ExportCertificatePem());

        await setting.StoreAsync(ShortRun);

        Assert.Equal(stores, server.Documents.Count > 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task EndAsync_Fingerprint_TrustsOnlyThatCertificate(bool isTrusted)
    {
        using var authority = Certificates.Authority();
        using var served = Certificates.Issue(authority, IPAddress.Loopback);
        await using var server = new FakeElasticsearch { Certificate = served };
        await server.StartListeningAsync();
        await using var setting = new StoreSetting(server.Url, new FastClock());
        setting.Options.Fingerprint = isTrusted ? string.Join(':', Convert.ToHexString(served.GetCertHash(HashAlgorithmName.SHA256)).Chunk(2).Select(pair => new string(pair))) : new string('a', 64);

        await setting.StoreAsync(ShortRun);

        Assert.Equal(isTrusted, server.Documents.Count > 0);
    }
}
