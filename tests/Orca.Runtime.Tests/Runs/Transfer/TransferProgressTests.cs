using Microsoft.Extensions.Time.Testing;
using Orca.Runs.Leading;

namespace Orca.Tests.Runs.Transfer;

public sealed class TransferProgressTests
{
    private const long MiB = 1 << 20;

    private readonly FakeTimeProvider _clock = new();
    private readonly TransferProgress _progress;

    public TransferProgressTests() => _progress = new(8 * MiB, _clock);

    [Fact]
    public void GetStatus_DronesHaveThePackages_IsNull()
    {
        _progress.SetReceiving([]);

        Assert.Equal((null, null), (_progress.GetStatus(), _progress.News));
    }

    [Fact]
    public void GetStatus_LeaderSends_SaysHowFarAndSinceWhen()
    {
        _progress.Begin();
        Wait(4);
        _progress.Wrote("a", MiB);
        Wait(1);
        _progress.Wrote("b", MiB);
        Wait(2);

        Assert.Equal(new(TimeSpan.FromSeconds(2), "The leader has sent 2 MiB of at most 8 MiB"), _progress.GetStatus());
        Assert.Equal("The leader has sent 1 MiB of at most 8 MiB.", _progress.News);
    }

    [Fact]
    public void GetStatus_DronesReceive_NamesTheSlowestUntilAllAreDone()
    {
        _progress.SetReceiving([("eu", 3 * MiB), ("asia", MiB)]);
        var during = _progress.GetStatus();
        _progress.SetReceiving([]);

        Assert.Equal("Drone asia has received 1 MiB of at most 8 MiB, the least of 2 drones", during!.Unfinished);
        Assert.Null(_progress.GetStatus()!.Unfinished);
    }

    [Fact]
    public void GetStatus_SameBytesTravelAgain_StaysQuiet()
    {
        _progress.Wrote("a", MiB);
        _progress.SetReceiving([("eu", 3 * MiB)]);
        Wait(10);

        _progress.Wrote("a", MiB);
        _progress.SetReceiving([("eu", 2 * MiB)]);

        Assert.Equal(TimeSpan.FromSeconds(10), _progress.GetStatus()!.Quiet);
    }

    [Fact]
    public void News_InAnHour_ChangesSomeDozenTimes()
    {
        HashSet<string?> lines = [];

        for (var second = 1; second <= 3600; second++)
        {
            Wait(1);
            _progress.SetReceiving([("eu", second * 2000)]);
            lines.Add(_progress.News);
        }

        Assert.InRange(lines.Count, 20, 40);
    }

    private void Wait(int seconds) => _clock.Advance(TimeSpan.FromSeconds(seconds));
}
