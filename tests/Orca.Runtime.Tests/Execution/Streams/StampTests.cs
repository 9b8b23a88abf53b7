using System.Text.Json;
using Orca.Execution.Streams;
using Orca.Measurement;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Streams;

public sealed class StampTests
{
    private static string Text =>
        new Stamp { Run = 7, Channel = "room-1", Sender = ulong.MaxValue, Sequence = 3, Time = 99, Error = 5 }.ToString();

    [Fact]
    public void TryFind_InsideJson_ReadsEveryField()
    {
        var json = JsonSerializer.Serialize(new { from = "orca.example.com", text = $"{Text}0 and more" });

        Assert.True(Stamp.TryFind(json, out var stamp, out _));

        Assert.Equal(
            (7u, "room-1", ulong.MaxValue, 3, 99, 5),
            (stamp.Run, $"{stamp.Channel}", stamp.Sender, stamp.Sequence, stamp.Time, stamp.Error));
    }

    [Fact]
    public void TryFind_AnyCharacterChangedOrMissing_FindsNone()
    {
        var damaged = Enumerable.Range(0, Text.Length).SelectMany(
            i => ((string[])["", "0", "f", ".", "é"]).Select(other => Text[..i] + other + Text[(i + 1)..]).Append(Text[..i]));

        Assert.All(damaged.Except([Text]), text => Assert.False(Stamp.TryFind(text, out _, out _), text));
    }

    [Fact]
    public void Window_AnyLossesRepeatsAndSwaps_CountsAsAListOfAllArrivals()
    {
        Seeds.Each(1, Seeds.Count(few: 200, many: 10_000), seed =>
        {
            var random = new Random(seed);
            var arrivals = Enumerable.Range(0, random.Next(1, 400)).SelectMany(number => Enumerable.Repeat(number, random.Next(3)))
                .OrderBy(number => number + (random.Next(4) == 0 ? random.Next(SequenceWindow.Length) : 0)).DefaultIfEmpty().ToList();
            var window = default(SequenceWindow);
            var seen = arrivals.ConvertAll(number => window.Add(number, isWarmUp: false));
            var distinct = arrivals.Distinct().ToList();

            Assert.Equal(
                distinct.Max() - distinct.Min() + 1 - distinct.Count,
                seen.Sum(one => one.Skipped) - seen.Count(one => one.FoundIn is not null));
            Assert.Equal(arrivals.Count - distinct.Count, seen.Count(one => one.IsDuplicate));
            Assert.Equal(
                distinct.Where((number, i) => distinct.Take(i).Any(before => before > number)).Count(), seen.Count(one => one.IsLate));
        });
    }

    [Theory]
    [InlineData("")]
    [InlineData("\",\"")]
    [InlineData(" orca.example.com orca.")]
    public async Task Received_SeveralStampsInOneText_CountsEach(string between)
    {
        var test = new FakeLoadTest
        {
            Run = (user, _) =>
            {
                user.Received(string.Join(between, Text, user.Stamp("chat"), user.Stamp("news"), user.Stamp("chat")));
                user.Received(user.Stamp("chat"));
                return user.ThinkAsync(TimeSpan.FromMinutes(1));
            },
        };
        await using var engine = await new DrivenEngine(test, new UsersStage(1, 1, TimeSpan.FromSeconds(1))).StartedAsync();

        engine.Advance(0.1);

        var (chat, other) = (engine.Measured.Deliveries["chat"], engine.Measured.Deliveries["(other)"]);
        Assert.Equal((3, 0, 0), (chat.Received, chat.Skipped, chat.Duplicates));
        Assert.Equal((1, 1, 0), (engine.Measured.Deliveries["news"].Received, other.Foreign, other.Damaged));
    }

    [Fact]
    public async Task Received_ForeignDamagedAndTooManySenders_CountsEachAndTrustsNone()
    {
        List<string> stamps = [];
        var test = new FakeLoadTest
        {
            Run = (user, _) =>
            {
                stamps.Add(user.Stamp("chat"));
                if (stamps.Count == DeliveryMeasurement.MostSenders + 2)
                {
                    stamps.Concat([Text, stamps[0][..^1], null]).ToList().ForEach(user.Received);
                }

                return user.ThinkAsync(TimeSpan.FromMinutes(1));
            },
        };
        await using var engine = await new DrivenEngine(test, new UsersStage(1_002, 1_002, TimeSpan.FromSeconds(1))).StartedAsync();

        engine.Advance(0.1);

        var (chat, other) = (engine.Measured.Deliveries["chat"], engine.Measured.Deliveries["(other)"]);
        Assert.Equal((1_002, 1_002, 2), (chat.Received, chat.Delay.Count, chat.Unfollowed));
        Assert.Equal((1, 2, 0), (other.Foreign, other.Damaged, other.Delay.Count));
    }
}
