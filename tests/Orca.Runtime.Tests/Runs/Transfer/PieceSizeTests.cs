using Orca.Swarm.Redis;

namespace Orca.Tests.Runs.Transfer;

public sealed class PieceSizeTests
{
    [Theory]
    [InlineData(64, 30)]
    [InlineData(512, 30)]
    [InlineData(512, 250)]
    [InlineData(2_000, 600)]
    [InlineData(5_000, 250)]
    [InlineData(1_000_000, 1)]
    public void Bytes_OnAnyLink_LeaveTimeForHeartbeats(int kilobits, int roundTripMs)
    {
        var size = new PieceSize();

        var times = Enumerable.Range(0, 50).Select(_ => Carry(size, size.Bytes, kilobits, roundTripMs)).ToList();

        Assert.True(times[0] < new RedisOptions().Timeout);
        Assert.All(times.Skip(1), time => Assert.InRange(time.TotalSeconds, 0, 1.1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(250)]
    [InlineData(600)]
    public void Bytes_OnAWideLink_SoonAreAWholeChunk(int roundTripMs)
    {
        var size = new PieceSize();

        for (var piece = 0; piece < 12; piece++)
        {
            Carry(size, size.Bytes, kilobits: 100_000, roundTripMs);
        }

        Carry(size, bytes: 10, kilobits: 100_000, roundTripMs);

        Assert.Equal(PackageChunks.StoredSize, size.Bytes);
    }

    [Fact]
    public void Failed_Repeatedly_ShrinksThePiecesButNotToNothing()
    {
        var size = new PieceSize();

        size.Failed();
        size.Failed();

        Assert.Equal(2_000, size.Bytes);
    }

    private static TimeSpan Carry(PieceSize size, int bytes, int kilobits, int roundTripMs)
    {
        var time = TimeSpan.FromMilliseconds(roundTripMs + (bytes * 8.0 / kilobits));
        size.Carried(bytes, time);
        return time;
    }
}
