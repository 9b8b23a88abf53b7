using Orca.Analysis.Comparing;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>The laws of streams: the report of a simulated room against the room's own log.</summary>
public sealed class StreamOracleTests
{
    [Fact]
    public void Seeds_OneAfterAnother_ReportWhatTheRoomDelivered()
    {
        Seeds.Each(1, Seeds.Count(few: 20, many: 1_000), seed =>
        {
            var random = new Random(seed);
            var room = new SimulatedRoom(seed)
            {
                Drones = random.Next(1, 4),
                Listeners = random.Next(1, 8),
                Speakers = random.Next(1, 4),
                Length = random.Next(4, 8),
                WarmUp = random.Next(2) * 1.5,
                Delay = random.Next(1, 200) / 1000.0 + 0.0005,
                Faults = random.Next(2) * 0.05,
                Batch = random.Next(1, 4),
                Door = random.Next(2) == 0 ? new() : null,
            };
            var (report, log) = room.Run();
            var work = report.Scenarios[0].Measured;
            var (stream, channel) = (work.Streams!.Value.Single(), work.Deliveries!.Value.Single());

            Assert.True(report.Verdict == Verdict.Passed, $"{room}: {report.Sentence}");
            Assert.Equal((room, 0, 0, room.Listeners), (room, work.Interrupted, work.Stuck, stream.Count));

            // Law 1: a message has its own time. Law 2: a rate covers the measured time.
            var measured = log.Arrivals.Count(arrival => arrival.Arrived >= room.WarmUp);
            Assert.Equal((room, measured), (room, stream.Received));
            Assert.Equal(measured / (room.Length - room.WarmUp), stream.ReceivedRate, 1e-6);
            Assert.Equal((room, log.Arrivals.Count), (room, SumOf(report, "streams", "messages", "received")));
            Assert.Equal((room, room.Listeners), (room, report.Intervals[1].Series.Single(value => value.Name == "open").Value));

            var firsts = log.Arrivals.DistinctBy(arrival => arrival with { Arrived = 0 }).ToList();
            var pairs = firsts.GroupBy(arrival => (arrival.Listener, arrival.Speaker), arrival => arrival.Number)
                .Select(Enumerable.ToList).ToList();
            var delays = firsts.Where(arrival => arrival.Sent >= room.WarmUp).Select(arrival => 1000 * (arrival.Arrived - arrival.Sent))
                .ToList();
            Assert.Equal((room, room.Batch * delays.Count), (room, channel.Delay!.Count));
            Assert.Equal(delays.Average(), channel.Delay.Mean, 0.001);
            var (lost, repeated) = (pairs.Sum(got => got.Max() - got.Min() + 1 - got.Count), log.Arrivals.Count - firsts.Count);
            Assert.Equal(
                (room, room.Batch * lost, room.Batch * repeated, room.Batch * pairs.Sum(CountLate)),
                (room, (long)Delivery("lost"), (int)Delivery("duplicates"), (int)Delivery("reordered")));
            Assert.Equal(Delivery("lost"), channel.Lost + (report.Scenarios[0].WarmUp?.Deliveries?.Single().Lost ?? 0));

            double Delivery(string figure) => SumOf(report, "delivery", "messages of chat", figure);
        });

        static int CountLate(List<long> got) => got.Where((number, i) => got.Take(i).Any(before => before > number)).Count();
    }

    [Fact]
    public void Seeds_SomeHandshakesRefused_RunToTheEndAndTimeThemAll()
    {
        Seeds.Each(1, Seeds.Count(few: 8, many: 500), seed =>
        {
            var random = new Random(seed);
            var door = new TargetKind { Latency = 0.2, Jitter = 0.4, Failing = "*", FailsFrom = -1e6, FailsAtOnce = true };
            var room = new SimulatedRoom(seed)
            {
                Drones = random.Next(1, 4),
                Listeners = random.Next(6, 13),
                Length = 6,
                JoinsInIteration = random.Next(2) == 0,
                Door = door with { Status = random.Next(2) * 503, FailsEvery = random.Next(4, 7) },
            };

            var (report, log) = room.Run("listen/'GET /room' p90 < 100ms");

            var http = report.Scenarios[0].Measured.Endpoints.Single().Http;
            Assert.Equal(
                (room, room.Length, log.Handshakes.Count, log.Handshakes.Count(line => line.Status != 200)),
                (room, report.RunTime.TotalSeconds, http.Requests, http.Failed));
            var p90 = Reference.Statistic([.. log.Handshakes.Select(line => 1000 * (line.Answered - line.Arrived) ?? 0).Order()], "p90");
            Assert.True(report.Thresholds[0].Value / p90 is > 0.99999 and < 1.001, $"{room}: {report.Thresholds[0].Value} for {p90}.");
        });
    }

    [Fact]
    public void Seeds_RoomGoesSilent_NeverPass()
    {
        Seeds.Each(1, Seeds.Count(few: 10, many: 500), seed =>
        {
            var random = new Random(seed);
            var room = new SimulatedRoom(seed) { Drones = random.Next(1, 4), WarmUp = random.Next(3), SilentFrom = random.Next(7) };

            var report = room.Run(random.Next(2) == 0 ? [] : ["listen gap.p50 < 1m"]).Report;

            Assert.True(report.Verdict == Verdict.Failed, $"{room}: {report.Sentence}");
            Assert.True(report.Sentence.Code is "no-messages" or "messages-stopped", $"{room}: {report.Sentence}");
        });
    }

    [Theory]
    [InlineData("listen gap.max < 7s", Verdict.Passed)]
    [InlineData("listen/room gap.max < 5s", Verdict.Failed)]
    public void Silence_ToTheEnd_CountsAsAGap(string threshold, Verdict verdict) =>
        Assert.Equal(verdict, new SimulatedRoom(1) { SilentFrom = 4 }.Run(threshold).Report.Verdict);

    [Fact]
    public void Silence_WhileUsersStillSend_FailsAThresholdOnDelivery()
    {
        var report = new SimulatedRoom(1) { SilentFrom = 4 }.Run("gap.max < 1m", "delivery.chat.lost == 0").Report;

        Assert.StartsWith("No message of 'chat' arrived that was sent after ", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Silence_AfterThePublisherHasEnded_Passes()
    {
        var (report, log) = new SimulatedRoom(1) { Speaking = 4 }.Run("delivery.chat.lost == 0", "streams.errors == 0");

        Assert.Equal($"4 users received {log.Arrivals.Count} messages while listening. Both thresholds passed.", report.Sentence.Text);
        Assert.Equal(["end of run × 4"], StreamTables.Ends(report).Rows.Select(row => row.Cells[5]!.Text));
    }

    [Fact]
    public void Restart_OfTheRoom_UsersComeBackWithoutAStorm()
    {
        var (report, log) = new SimulatedRoom(1) { Listeners = 60, Drones = 3, RestartsAt = 3 }.Run();

        var again = log.Connects.Where(at => at >= 3).ToList();
        Assert.Equal("'listen' lost 60 connections at 3s: room broke.", report.Sentence.Text);
        Assert.StartsWith("Users connected again 60 times.", report.Sentence.Effect, StringComparison.Ordinal);
        Assert.Equal((60, 120), (report.Scenarios[0].Measured.Failed, again.Count));
        Assert.InRange(again.CountBy(at => Math.Floor(at * 10)).Max(tenth => tenth.Value), 1, 15);
    }

    [Theory]
    [InlineData("delivery.chat.p99 < 25ms", 3, Verdict.Passed)]
    [InlineData("delivery.chat.p99 < 22ms", 3, Verdict.Invalid)]
    [InlineData("delivery.chat.p99 < 18ms", 3, Verdict.Invalid)]
    [InlineData("delivery.chat.p99 < 15ms", 3, Verdict.Failed)]
    [InlineData("delivery.chat.p99 < 22ms", 1, Verdict.Passed)]
    [InlineData("delivery.other.p99 < 1s", 1, Verdict.Failed)]
    [InlineData("listen first.p95 < 1s", 1, Verdict.Passed)]
    [InlineData("messages.received.rate > 30/s", 1, Verdict.Passed)]
    [InlineData("messages.received.rate > 50/s", 1, Verdict.Failed)]
    [InlineData("listen messages.sent > 0", 1, Verdict.Failed)]
    public void Threshold_OnARoom_DecidesUnlessWithinTheErrorOfTheClocks(string threshold, int drones, Verdict verdict) =>
        Assert.Equal(verdict, new SimulatedRoom(1) { Drones = drones, ClockError = 0.002 }.Run(threshold).Report.Verdict);

    [Theory]
    [InlineData(0.02, 0, 99, Finding.Same)]
    [InlineData(0.05, 0, 99, Finding.Slower)]
    [InlineData(0.02, 0.05, 99, Finding.MoreFailures)]
    [InlineData(0.02, 0, 0, Finding.MoreFailures)]
    [Trait("Duration", "Slow")]
    public void Comparison_OfRooms_FindsSlowerLossyAndSilentOnes(double delay, double faults, double silentFrom, Finding finding)
    {
        var rooms = Enumerable.Range(1, 4).Select(seed => new SimulatedRoom(seed) { Length = 5 }).ToList();
        var sides = new RunComparison(
            [.. rooms.Select(room => Stored(room.Run().Report))],
            [.. rooms.Select(room => Change(room).Run().Report)],
            new());

        Assert.Equal(finding, ComparisonJudge.Judge(sides, []).Finding);

        SimulatedRoom Change(SimulatedRoom room) =>
            room with { Seed = -room.Seed, Delay = delay, Faults = faults, SilentFrom = silentFrom };

        static RunReport Stored(RunReport report) =>
            RunReportJson.Read(RunReportJson.Write(report)).TryGet(out var read, out var problems)
                ? read
                : throw new FormatException($"{problems[0]}");
    }

    private static double SumOf(RunReport report, string group, string name, string figure) => report.Intervals
        .SelectMany(interval => interval.Series)
        .Where(value => (value.Group, value.Name, value.Figure) == (group, name, figure)).Sum(value => value.Value);
}
