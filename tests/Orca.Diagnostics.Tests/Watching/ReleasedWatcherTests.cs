using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.Diagnostics.Watching;
using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Watching;

/// <summary>What a leader and a watcher of a release exchanged is still read and written, so each can work with one of today.</summary>
public sealed class ReleasedWatcherTests
{
    [Theory]
    [InlineData("2.4")]
    [InlineData("2.5")]
    public void Entry_ReadAndWritten_KeepsEveryFieldAndNamesTheSameKeys(string release)
    {
        var stored = ReadLines("watcher/entry.json", release).Single();

        var watcher = SwarmJson.Read<ListedWatcher>(new Register("entry", 1, Encoding.UTF8.GetBytes(stored)))!;

        Faults.None(ReleasedRecord.FindLosses(JsonNode.Parse(stored), JsonNode.Parse(SwarmJson.Write(watcher))));
        Assert.Equal(WatchMessages.Format, watcher.Format);
        Assert.True(SwarmNames.Of("", "shop").TryGet(out var names, out _));
        string[] keys = [names.Batch(watcher.Id), names.Order(watcher.Id), names.Watchers];
        Assert.Equal(ReadLines("watcher/keys.txt", release), keys);
    }

    [Theory]
    [InlineData("2.4", 0)]
    [InlineData("2.5", 14)]
    public void Orders_ReadAndWritten_KeepEveryField(string release, int tentative)
    {
        var stored = ReadLines("watcher/orders.jsonl", release);

        var orders = stored.Select(order => Assert.IsType<WatchOrder>(WatchMessages.ReadOrder(Encoding.UTF8.GetBytes(order)))).ToList();

        Assert.Equal([WatchPhase.Watching, WatchPhase.Finishing, WatchPhase.Ended], orders.Select(order => order.Phase).Distinct());
        Assert.Equal(tentative, orders.Count(order => order.IsTentative));
        Faults.None(stored.Zip(orders).SelectMany(order =>
            ReleasedRecord.FindLosses(JsonNode.Parse(order.First), JsonNode.Parse(WatchMessages.Write(order.Second)))));
    }

    [Theory]
    [InlineData("2.4")]
    [InlineData("2.5")]
    public void Batches_ReadAndWritten_KeepEveryObservation(string release)
    {
        var batches = ReadBatches(release);

        Assert.Equal(WatchPhase.Ended, Read(batches[^1]).Phase);
        Faults.None(batches.SelectMany(batch => ReleasedRecord.FindLosses(Unpack(batch), Unpack(WatchMessages.Write(Read(batch))))));

        static JsonNode? Unpack(byte[] message)
        {
            using var json = new BrotliStream(new MemoryStream(message), CompressionMode.Decompress);
            return JsonNode.Parse(json);
        }
    }

    [Fact]
    public void Batches_GivenToALeader_ShowTheCircuitsAndTheLockOfTheStoredReport()
    {
        Assert.True(RunReportJson.Read(ReleasedRecord.Read("blazor/report.json", "2.4")).TryGet(out var report, out _));
        var model = new TargetModel();

        new WatcherFeed(model, "shop", isNamed: true).Add(ReadObservations("2.4"));

        var service = Assert.Single(model.Complete(DateTimeOffset.UnixEpoch).Services);
        var (reported, measured) = (report.Diagnosis!.Circuits.Single(), CircuitMemory.Measure(service)!);
        Assert.Equal((reported.Service, reported.Most, reported.BytesEach), (measured.Service, measured.Most, measured.BytesEach));
        var waiting = service.Captures.SelectMany(capture => capture.Threads).Where(threads => threads.Activity == ThreadActivity.Locked);
        Assert.Contains(waiting, threads => threads.Method.StartsWith("OrdersSite.Reserve (OrdersSite.cs:", StringComparison.Ordinal));
    }

    [Fact]
    public void Batches_CheckedAtTheLeader_LoseOnlyTheTwoValuesFromTheYearOne()
    {
        var observations = ReadObservations("2.4");
        var start = DateTimeOffset.UnixEpoch.AddSeconds(observations.OfType<Observation.Level>().First().Sample.To);

        Assert.Equal([observations[0], .. observations[3..]], new Bounds(start, start).Keep(observations));
    }

    [Fact]
    public void BatchesWithCounts_GivenToALeader_LoseNothingAndNameTheCodeBehindTheWork()
    {
        var observations = ReadObservations("2.5");
        var start = DateTimeOffset.UnixEpoch.AddSeconds(observations.OfType<Observation.Level>().First().Sample.To);
        var model = new TargetModel();
        model.BeginCounting(new CountTally(TimeSpan.Zero));

        var kept = new Bounds(start, start).Keep(observations).ToList();
        new WatcherFeed(model, "shop", isNamed: true).Add(kept);

        Assert.Equal(observations.Count, kept.Count);
        Assert.NotEmpty(Assert.Single(model.Complete(start).Services).Captures);
        var work = model.ReadCountEvidence(start);
        Assert.Null(work.Loss);
        Assert.Contains(
            Assert.Single(work.Instances).Value.Sites,
            site => site is { Method: "BooksSite.Query", CalledBy: "BooksSite.ReadShelfAsync (BooksSite.cs:80)" });
    }

    [Fact]
    public void OrdersForLeaks_ReadAndWritten_KeepEveryFieldAndAskForTwoSnapshots()
    {
        var stored = ReadLines("leaks/orders.jsonl", "2.5");

        var orders = stored.Select(order => Assert.IsType<WatchOrder>(WatchMessages.ReadOrder(Encoding.UTF8.GetBytes(order)))).ToList();

        Assert.Equal([10, 13], orders.Where(order => order.Heap!.TakesSnapshot).Select(order => order.Heap!.Number).Distinct());
        Faults.None(stored.Zip(orders).SelectMany(order =>
            ReleasedRecord.FindLosses(JsonNode.Parse(order.First), JsonNode.Parse(WatchMessages.Write(order.Second)))));
    }

    [Fact]
    public void RepliesForLeaks_ReadAndWritten_KeepEveryFieldAndNameTheHolder()
    {
        var stored = ReadLines("leaks/replies.jsonl", "2.5");

        var replies = stored.Select(reply => Assert.IsType<HeapReply>(HeapReply.Read(Encoding.UTF8.GetBytes(reply)))).ToList();

        Assert.Equal(new("Receipt", "the static field Receipts", 400, 4_019_200), Assert.Single(replies[^1].Heaps.Single().Kept!.Value));
        Faults.None(stored.Zip(replies).SelectMany(reply =>
            ReleasedRecord.FindLosses(JsonNode.Parse(reply.First), JsonNode.Parse(reply.Second.Write()))));
    }

    private static List<Observation> ReadObservations(string release) =>
        [.. ReadBatches(release).SelectMany(batch => Read(batch).Observations)];

    private static byte[][] ReadBatches(string release) => [.. ReadLines("watcher/batches.txt", release).Select(Convert.FromBase64String)];

    private static WatchBatch Read(byte[] message) => Assert.IsType<WatchBatch>(WatchMessages.ReadBatch(message));

    private static string[] ReadLines(string file, string release) => File.ReadAllLines(ReleasedRecord.PathOf(file, release));
}
