using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Connections;

namespace Orca.Tests.Execution.Connections;

public sealed class GoAwayStreamTests
{
    [Fact]
    public async Task Read_FramesInAnyPieces_HoldsTheEndOnlyAfterGoAway()
    {
        var (random, time, ct) = (new Random(1), new FakeTimeProvider(), TestContext.Current.CancellationToken);
        for (var i = 0; i < 200; i++)
        {
            var types = random.GetItems<byte>([0, 1, 3, 4, 7, 8], 4);
            var frames = new MemoryStream([.. types.SelectMany(type => Frame(type, random.Next(3) * random.Next(300)))]);
            await using var stream = new GoAwayStream(frames, time);
            while (frames.Position < frames.Length)
            {
                _ = await stream.ReadAsync(new byte[random.Next(40)], ct);
            }

            var end = stream.ReadAsync(new byte[1], ct).AsTask();

            Assert.Equal(types.Contains((byte)7), !end.IsCompleted);
            time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(0, await end);
        }
    }

    [Fact]
    public async Task Read_FramesInAnyPieces_HidesOnlyPingAcksAfterGoAway()
    {
        var (random, ct) = (new Random(1), TestContext.Current.CancellationToken);
        for (var i = 0; i < 200; i++)
        {
            // The flags of each frame include ACK.
            var types = random.GetItems<byte>([0, 6, 7], 5);
            var frames = new MemoryStream([.. types.SelectMany(type => Frame(type, 8))]);
            await using var stream = new GoAwayStream(frames, TimeProvider.System);
            List<byte> read = [];
            while (frames.Position < frames.Length)
            {
                var piece = new byte[random.Next(40)];
                read.AddRange(piece[..await stream.ReadAsync(piece, ct)]);
            }

            var expected = types.Select((type, index) => type == 6 && types[..index].Contains((byte)7) ? (byte)10 : type);
            Assert.Equal(expected.SelectMany(type => Frame(type, 8)), read);
        }
    }

    // All other bytes look like the type of GOAWAY.
    private static byte[] Frame(byte type, int length) => [0, (byte)(length >> 8), (byte)length, type, .. Enumerable.Repeat((byte)7, 5 + length)];
}
