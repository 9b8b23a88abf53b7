using Orca.Results.Queues;

namespace Orca.Tests.Results;

/// <summary>One consumer gets 12 messages per second for 30 s. Its load is the arrival rate divided by its capacity.</summary>
public sealed class DelayTrendTests
{
    private const int Rate = 12, Seconds = 30, Seeds = 100;

    [Theory]
    [InlineData(0.97, 0)]
    [InlineData(1, 0)]
    [InlineData(1.025, Seeds)]
    [InlineData(1.2, Seeds)]
    public void IsRising_EvenTimes_TellsASmallOverload(double load, int rising) =>
        Assert.Equal(rising, CountRising(load, random => 0.95 + (0.1 * random.NextDouble())));

    [Theory]
    [InlineData(0.7, 0)]
    [InlineData(1.3, Seeds)]
    public void IsRising_ExponentialTimes_TellsOverloadFromChance(double load, int rising) =>
        Assert.Equal(rising, CountRising(load, random => -Math.Log(1 - random.NextDouble())));

    private static int CountRising(double load, Func<Random, double> drawFactor) => Enumerable.Range(1, Seeds).Count(seed =>
    {
        var (random, trend, freeAt) = (new Random(seed), default(DelayTrend), 0.0);
        for (var message = 0; message < Rate * Seconds; message++)
        {
            var sentAt = (double)message / Rate;
            freeAt = Math.Max(freeAt, sentAt) + (drawFactor(random) * load / Rate);
            trend = trend.Plus(sentAt, freeAt - sentAt);
        }

        return trend.IsRising;
    });
}
