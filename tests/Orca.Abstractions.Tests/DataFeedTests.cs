using System.Collections.Concurrent;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class DataFeedTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public void Circular_ByIteration_GoesRoundInOrderWhoeverAsksFirst()
    {
        var feed = DataFeed.Circular(["a", "b", "c"]);

        Assert.Equal(["c", "b", "a", "a"], new long[] { 5, 4, 3, 0 }.Select(iteration => feed.Next(new RecordingUser(iteration: iteration))));
        Assert.Equal(["b", "b"], Enumerable.Repeat(new RecordingUser(id: 1), 2).Select(feed.Next));
        Assert.Equal(3, feed.Count);
    }

    [Fact]
    public void Random_OfTheSameSeed_DrawsTheSameRowsAndAllOfThem()
    {
        var feed = DataFeed.Random(Enumerable.Range(0, 10));

        Assert.Equal(Draw(7), Draw(7));
        Assert.NotEqual(Draw(7), Draw(8));
        Assert.Equal(Enumerable.Range(0, 10), Draw(7).Distinct().Order());

        List<int> Draw(int seed)
        {
            var user = new RecordingUser(seed: seed);
            return [.. Enumerable.Range(0, 200).Select(_ => feed.Next(user))];
        }
    }

    [Fact]
    public async Task Unique_OverDronesAndThreads_HandsOutEveryRowOnce()
    {
        var random = new Random(1);
        for (var round = 0; round < 60; round++)
        {
            var (count, drones) = (random.Next(1, 400), random.Next(1, 12));
            var rows = Enumerable.Range(0, count).ToArray();
            var taken = new ConcurrentBag<int>();
            var shared = DataFeed.Unique(rows);
            for (var drone = 0; drone < drones; drone++)
            {
                // Drones in one process share a feed that a program created.
                var feed = drone % 2 == 0 ? shared : DataFeed.Unique(rows);
                var user = new RecordingUser(drone: new(drone, drones));
                await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => TakeAll(feed, user, taken), Ct)));
            }

            Assert.True(rows.SequenceEqual(taken.Order()), $"{count} rows over {drones} drones");
        }
    }

    [Fact]
    public void Unique_WithNothingLeft_SaysWhoseRowsAndHowMany()
    {
        var feed = DataFeed.Unique(["a", "b", "c"]);
        var user = new RecordingUser(drone: new(1, 2));

        Assert.Equal("b", feed.Next(user));
        var error = Assert.Throws<DataFeedExhaustedException>(() => feed.Next(user));

        Assert.StartsWith("Drone 1 has used its 1 row. The feed has 3 rows for 2 drones.", error.Message);
        Assert.Throws<DataFeedExhaustedException>(() => DataFeed.Unique(["a"]).Next(new RecordingUser(drone: new(5, 9))));
    }

    [Fact]
    public void AnyFeed_WithoutRows_IsRefused()
    {
        Assert.Contains("at least one row", Assert.Throws<ArgumentException>(() => DataFeed.Circular<int>([])).Message);
        Assert.Throws<ArgumentException>(() => DataFeed.Random<int>([]));
        Assert.Throws<ArgumentException>(() => DataFeed.Unique<int>([]));
    }

    [Fact]
    public void Next_OfAnyFeed_AllocatesNothing()
    {
        var rows = Enumerable.Range(0, 500_000).Select(i => new object()).ToArray();
        var user = new RecordingUser(3, 4, 5);
        DataFeed<object>[] feeds = [DataFeed.Circular(rows), DataFeed.Random(rows), DataFeed.Unique(rows)];

        Assert.Equal(0, Allocations.LeastOf(() => Take(10_000)));

        void Take(int times)
        {
            foreach (var feed in feeds)
            {
                for (var i = 0; i < times; i++)
                {
                    feed.Next(user);
                }
            }
        }
    }

    private static void TakeAll(DataFeed<int> feed, RecordingUser user, ConcurrentBag<int> taken)
    {
        try
        {
            while (true)
            {
                taken.Add(feed.Next(user));
            }
        }
        catch (DataFeedExhaustedException)
        {
        }
    }
}
