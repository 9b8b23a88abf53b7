using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Diagnostics.Watching;
using Orca.Results;
using Orca.Results.Profiles;
using Orca.Tests.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Profiling;

public sealed class PathsTests
{
    private const string Pool = "System.Threading.ThreadPoolWorkQueue:Dispatch";

    [Fact]
    public void ThreadPaths_RoundsAreRarerWhileAThreadRuns_CountsTimeAndNotRounds()
    {
        var (running, sleeping) = (Frames.Parse($"Shop.A:Sum {Pool}"), Frames.Parse($"System.Threading.Thread:Sleep Shop.A:Nap {Pool}"));

        var paths = Sum([.. Enumerable.Range(0, 11).Select(at => new ThreadSample(1, at, sleeping, true)), new(1, 20, running, false)]);

        Assert.Equal([(Spent.Blocked, 0.5), (Spent.Ran, 0.5)], paths.Select(path => (path.Spent, path.Time)));
    }

    [Theory]
    [InlineData("SSSSR", true)]
    [InlineData("SRSRS", false)]
    [InlineData("SS", false)]
    public void ThreadPaths_NativeCall_IsBlockedIfTheThreadNearlyAlwaysSlept(string states, bool isBlocked)
    {
        var stack = Frames.Parse($"Shop.A:CallDriver:7 {Pool}");
        List<ThreadSample> samples = [.. Enumerable.Range(0, 20).Select(at => new ThreadSample(1, at, stack, IsNative: true))];
        var waits = new NativeWaits();

        waits.Add(states.Select((state, index) => new ThreadStatus(1, index + 5.5, IsAsleep: state == 'S')), samples);

        Assert.Equal(isBlocked ? Spent.Blocked : Spent.Ran, Assert.Single(Sum(waits.Mark(samples))).Spent);
    }

    [Fact]
    public void ThreadPaths_ThreadCompiles_SaysSo()
    {
        var sample = new ThreadSample(1, 0, Frames.Parse($"Shop.A:Filter {Pool}"), IsNative: false) { IsCompiling = true };

        Assert.Equal("JIT compilation", HotPath.Of(Sum([sample, sample with { At = 1 }]))!.Describe());
    }

    [Theory]
    [InlineData("System.Threading.Thread:Sleep Microsoft.Data.Sqlite.SqliteDataReader:NextResult Shop.A:Save", true,
        "A.Save SqliteDataReader.NextResult Thread.Sleep (waiting for the database's lock)")]
    [InlineData("System.Threading.Thread:Sleep Shop.A:Convert Microsoft.Data.Sqlite.SqliteDataReader:Read", true, "A.Convert Thread.Sleep")]
    [InlineData("System.Threading.Monitor:Enter Shop.A:Take", true, "A.Take Monitor.Enter (waiting for a lock)")]
    [InlineData("Shop.A+<Outer>d__1:MoveNext System.Threading.ExecutionContext:RunInternal Shop.A+<Inner>d__2:MoveNext", false, "A.Outer")]
    [InlineData("Shop.A+<Get>d__1:MoveNext:7 System.Runtime.CompilerServices.AsyncMethodBuilderCore:Start Shop.A:Get", false, "A.Get")]
    [InlineData("Json.Writer:Write Microsoft.AspNetCore.Routing.EndpointMiddleware:Invoke Shop.Guard:Invoke", false, "Writer.Write")]
    public void ThreadPaths_Folded_HaveTheMethodsThatTheSourceShows(string stack, bool isNative, string folded)
    {
        var frames = Frames.Parse($"{stack} {Pool}");

        var path = Assert.Single(Sum([new(1, 0, frames, isNative), new(1, 1, frames, isNative)]));

        Assert.Equal(folded, string.Join(' ', path.Fold().Frames.Select(frame => frame.Name)));
    }

    [Theory]
    [InlineData("Shop.Jobs:Run", 0)]
    [InlineData("Shop.A:Borrow Microsoft.AspNetCore.Routing.EndpointMiddleware:Invoke", 1)]
    public void ThreadPaths_ThreadWaitsAtAnEmptyQueue_CountsOnlyForARequest(string callers, int paths)
    {
        var frames = Frames.Parse($"System.Threading.Monitor:Wait System.Collections.Concurrent.BlockingCollection:Take {callers} {Pool}");

        Assert.Equal(paths, Sum([new(1, 0, frames, true), new(1, 1, frames, true)]).Count());
    }

    [Theory]
    [InlineData(1, 0.2)]
    [InlineData(2, 0.3)]
    public void AwaitPaths_BetweenTwoAwaits_CountsOnlyIfTheThreadChanges(int thread, double seconds)
    {
        var (server, own) = (Frames.Parse("Microsoft.AspNetCore.Routing.Endpoint:Invoke")[0], Frames.Parse("Shop.A:Get")[0]);
        TaskWait[] awaits =
        [
            new(own, 2, 3, 0, 0.1) { EndThread = 1 }, new(server, 1, 2, 0, 0.3) { EndThread = 1 },
            new(own, 2, 4, 0.2, 0.3) { Thread = thread, EndThread = 1 }, new(own, 8, 9, 0, 900),
        ];

        Assert.Equal(seconds, 1000 * AwaitPaths.Sum(awaits, 0, 1000, new()).Sum(path => path.Time), 1e-3);
    }

    [Fact]
    public void AwaitPaths_RequestsLastHalfOfTheCapture_CountsThoseThatBeganBeforeIt()
    {
        var server = Frames.Parse("Microsoft.AspNetCore.Routing.Endpoint:Invoke")[0];
        var awaits = Enumerable.Range(0, 100).Select(at => new TaskWait(server, 0, at + 1, at, at < 50 ? at + 50 : null));

        Assert.Equal(50, AwaitPaths.Sum(awaits, 0, 100, new()).Sum(path => path.Time), tolerance: 2.5);
    }

    [Theory]
    [InlineData("OnSigns", 0, 0)]
    [InlineData("Routine", 1, 3)]
    [InlineData("Fixed", 5, 15)]
    public void Next_OneMinute_SamplesForAFewSeconds(string sampling, double least, double most)
    {
        var trigger = new RoutineTrigger();

        var seconds = Enumerable.Range(0, 240).Sum(tick => trigger.Next(tick / 4.0, Enum.Parse<Sampling>(sampling))?.Stacks ?? 0);

        Assert.InRange(seconds, least, most);
    }

    [Fact]
    public void Outbox_MoreStacksThanARunAllows_KeepsTheCapturesAndNamesTheGap()
    {
        ProfileNode[] calls = [.. Enumerable.Range(0, 1_000).Select(index => new ProfileNode { Name = $"Type.Method{index}", Ran = 0.5 })];
        var outbox = new Outbox(0);

        Enumerable.Range(0, 100).ToList().ForEach(_ => outbox.Add(new Observation.Stacks("shop", new(0, 1, [], []) { Calls = calls })));

        var sent = outbox.Take(1, isComplete: true);
        var captures = sent.OfType<Observation.Stacks>().Select(stacks => stacks.Capture).ToList();
        Assert.Equal((100, true, null), (captures.Count, captures[0].Calls == calls, captures[^1].Calls));
        Assert.Contains("profile lacks some", Assert.Single(sent.OfType<Observation.Gap>()).Text, StringComparison.Ordinal);
        var read = WatchMessages.ReadBatch(WatchMessages.Write(new WatchBatch("", 1, WatchPhase.Ended, [sent[0]])))!;
        Assert.Equal(calls, Assert.IsType<Observation.Stacks>(read.Observations[0]).Capture.Calls);
    }

    private static IEnumerable<CallPath> Sum(List<ThreadSample> samples) =>
        ThreadPaths.Sum(samples, new HashSet<CallFrame>(), new([]), new()).SelectMany(paths => paths);
}
