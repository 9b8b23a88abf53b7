using Orca.Analysis.Leaks;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Analysis;

public sealed class LeakLoadTests
{
    [Fact]
    public void Rounds_EachRequestKeepsAMegabyteOf512_FindTheLeakBelowTheHeapsLimit()
    {
        var load = new LeakLoad(FakeRun.Plan(FakeRun.Fixed("shop", 20, 1)), iterations: null, users: null);
        var search = new LeakSearch(isTimed: true);
        var megabytes = 80L;
        while (search.Next is { } kind)
        {
            var requests = load.CreatePlan(kind).Iterations!.Value;
            megabytes += requests;
            load.Add(kind, CountedRuns.Run(work: null));
            load.LeaveRoom(512 - megabytes);
            search.Add(new(kind, requests, megabytes << 20));
        }

        Assert.Equal(LeakResult.Leaks, search.Result);
        Assert.InRange(megabytes, 100, 384);
    }
}
