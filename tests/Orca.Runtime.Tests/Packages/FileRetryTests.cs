using Orca.Packages;

namespace Orca.Tests.Packages;

public sealed class FileRetryTests
{
    [Theory]
    [InlineData(4, true)]
    [InlineData(6, false)]
    public async Task Run_FolderIsHeldForAWhile_SucceedsWithinFiveSeconds(int seconds, bool succeeds)
    {
        var clock = new HastyClock();

        var error = await Record.ExceptionAsync(() => FileRetry.RunAsync(Move, clock, TestContext.Current.CancellationToken));

        Assert.Equal(succeeds, error is null);

        void Move()
        {
            if (++clock.Seconds <= seconds)
            {
                throw new UnauthorizedAccessException();
            }
        }
    }

    // A second passes with each attempt.
    private sealed class HastyClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
