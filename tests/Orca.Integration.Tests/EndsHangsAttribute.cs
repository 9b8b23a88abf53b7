using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Xunit.v3;

namespace Orca.Tests;

/// <summary>Cancels a test that hangs, so that it fails at the line where it waits. If it still doesn't end, the process does.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class EndsHangsAttribute(int seconds) : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<IXunitTest, Timer> Timers = new();

    public int Seconds => seconds;

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        var context = TestContext.Current;
        var limit = Debugger.IsAttached ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(Seconds);
        Timers[test] = new(_ => End(test, context), null, limit, limit);
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        Timers.TryRemove(test, out var timer);
        timer?.Dispose();
        Assert.False(TestContext.Current.CancellationToken.IsCancellationRequested, $"The test was canceled. Its limit is {Seconds} s.");
    }

    private static void End(IXunitTest test, ITestContext context)
    {
        if (context.CancellationToken.IsCancellationRequested)
        {
            Environment.FailFast($"{test.TestDisplayName} hangs, and ignores its cancellation.");
        }

        context.CancelCurrentTest();
    }
}
