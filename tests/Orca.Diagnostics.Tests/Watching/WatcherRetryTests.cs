using Orca.Diagnostics.Watching;

namespace Orca.Tests.Diagnostics.Watching;

public sealed class WatcherRetryTests
{
    [Theory]
    [InlineData(true, 0, "0-5")]
    [InlineData(false, 0, "0-30")]
    [InlineData(true, 100, "0-5 100-105 200-205 300-305 400-405 500-505 665-670")]
    [InlineData(false, 1, "0-30 60-90 150-180 300-330 570-600")]
    public void Update_LeadsComeAtAPace_LooksAreShortAndEverRarer(bool isSettled, int secondsForLead, string expected)
    {
        var (look, looks) = (new WatcherRetry(), "0");
        for (var now = 0; now < 800; now++)
        {
            var wasOn = look.IsOn;
            look.Update(now, leads: secondsForLead == 0 ? 0 : now / secondsForLead, isAttached: wasOn, isSettled);
            looks += look.IsOn == wasOn ? "" : $"{(wasOn ? '-' : ' ')}{now}";
        }

        Assert.Equal(expected, looks);
    }

    [Fact]
    public void Update_WatcherWasBusyAllTheTime_NeedsNoPause()
    {
        var look = new WatcherRetry();
        look.Update(0, leads: 0, isAttached: false, isSettled: false);
        look.Update(30, leads: 0, isAttached: false, isSettled: false);
        Assert.False(look.IsOn);

        look.Update(31, leads: 1, isAttached: false, isSettled: false);

        Assert.True(look.IsOn);
    }
}
