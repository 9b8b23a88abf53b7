using Microsoft.Extensions.Time.Testing;
using Orca.Execution;
using Orca.Execution.Http;
using Orca.Measurement;

namespace Orca.Tests.Execution.Http;

public sealed class TraceSharesTests
{
    [Fact]
    public void Pick_OneRequestInAThousandIsRare_TracesAllOfThoseWithinTheLimit()
    {
        var time = new FakeTimeProvider();
        var shares = new TraceShares(new RunClock(time), seed: 1, isPerEndpoint: true);
        Dictionary<string, int> traced = new() { ["rare"] = 0, ["usual"] = 0 };

        for (var i = 0; i < 30_000; i++)
        {
            var name = i % 1000 == 7 ? "rare" : "usual";
            traced[name] += shares.Pick("shop", name, MeasuredPart.Measured) is null ? 0 : 1;
            time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(30, traced["rare"]);
        Assert.InRange(traced["usual"], 29 * TraceShares.PerSecond / 2, 32 * TraceShares.PerSecond / 2);
    }

    [Fact]
    public void Pick_WarmUpHasUsedTheShare_StillTracesTheFirstMeasuredRequests()
    {
        var shares = new TraceShares(new RunClock(new FakeTimeProvider()), seed: 1, isPerEndpoint: true);

        Assert.Contains(null, Pick(1000, MeasuredPart.WarmUp));
        Assert.Equal(TraceShares.First, Pick(1000, MeasuredPart.Measured).Count(trace => trace is not null));

        List<TraceParent?> Pick(int count, MeasuredPart part) => [.. Enumerable.Range(0, count).Select(_ => shares.Pick("a", "b", part))];
    }
}
