using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Tests.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Profiling;

/// <summary>These events are constructed. tests/long/causes/run gets them from the runtime.</summary>
public sealed class AwaitLogTests
{
    private const string Server = "Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http.HttpProtocol:ProcessRequests";

    private static readonly CallFrame Start = new("System.Runtime.CompilerServices.AsyncMethodBuilderCore", "Start");
    private static readonly CallFrame Resume = new("System.Threading.ExecutionContext", "RunInternal");
    private static readonly CallFrame Endpoint = new("Microsoft.AspNetCore.Routing.EndpointMiddleware+<Invoke>d__1", "MoveNext");
    private static readonly CallFrame Loop = new("Shop.Books+<CountAsync>d__1", "MoveNext") { IsOwn = true };
    private static readonly CallFrame Pages = new("Shop.Books+<ReadPagesAsync>d__2", "MoveNext") { IsOwn = true };
    private static readonly CallFrame Next =
        Pages with { Method = "System.Collections.Generic.IAsyncEnumerator<System.Int32>.MoveNextAsync" };

    private readonly AwaitLog _log = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waits_MethodBeginsWithALoop_NameTheIterator(bool isInlined)
    {
        _log.Begin(thread: 1, isInlined ? [Pages, Next, Loop, Endpoint] : [Pages, Start, Next, Loop, Start], ownTask: 3, task: 4, now: 0);
        _log.Begin(thread: 2, [new("Shop.Sweeper+<RunAsync>d__1", "MoveNext")], ownTask: 8, task: 9, now: 0);
        _log.Begin(thread: 1, [Endpoint, Start], ownTask: 1, task: 2, now: 0);
        _log.End(thread: 2, task: 4, now: 1);
        _log.Begin(thread: 2, [Pages, Start, Next, Loop, Resume], ownTask: 3, task: 5, now: 1);

        Assert.Equal([("Books.ReadPagesAsync", 3)], Sum());
    }

    [Fact]
    public void Waits_BlazorAwaitsTheBrowsersAcknowledgment_HoldUpNoClick()
    {
        const string renderer = "Microsoft.AspNetCore.Components.RenderTree.Renderer";
        CallFrame awaiter = new($"{renderer}+<InvokeRenderCompletedCallsAfterUpdateDisplayTask>d__7", "MoveNext");

        _log.Begin(thread: 1, [awaiter, Start], ownTask: 1, task: 2, now: 0);

        Assert.Empty(Sum());
    }

    [Fact]
    public void Waits_LoopFollowsAnAwait_NameTheIterator()
    {
        _log.Begin(thread: 1, [Loop, Start], ownTask: 2, task: 3, now: 0);
        _log.Begin(thread: 1, [Endpoint, Start], ownTask: 1, task: 2, now: 0);
        _log.End(thread: 2, task: 3, now: 1);
        _log.Begin(thread: 2, [Pages, Start, Next, Loop, Resume], ownTask: 4, task: 5, now: 1);

        Assert.Equal([("Books.ReadPagesAsync", 2), ("Books.CountAsync", 1)], Sum());
    }

    [Fact]
    public void Waits_RuntimeAsyncAwaitsAStateMachine_NameThatButNotTheIdleServer()
    {
        _log.Suspend(thread: 1, Chain($"{Server}:1"), task: 1, now: 0);
        _log.Resume(thread: 1, task: 1, now: 0.5);
        _log.Begin(thread: 1, [Loop, Start], ownTask: 2, task: 3, now: 0.5);
        _log.Suspend(thread: 1, Chain($"{Server}:2"), task: 1, now: 0.5);
        _log.End(thread: 2, task: 3, now: 1.5);
        _log.Resume(thread: 2, task: 1, now: 1.5);
        _log.Suspend(thread: 2, Chain($"{Server}:1"), task: 1, now: 1.5);

        Assert.Equal([("Books.CountAsync", 1)], Sum());
    }

    [Fact]
    public void Waits_ChainIsSuspendedAgain_AddUpAtTheLongestLine()
    {
        _log.Suspend(thread: 1, Chain("Shop.Books:SweepAsync:9"), task: 7, now: 0);
        _log.Suspend(thread: 1, Chain($"Shop.Books:MailAsync:5 {Server}:2"), task: 1, now: 0);
        _log.Resume(thread: 2, task: 1, now: 0.5);
        _log.Suspend(thread: 2, Chain($"Shop.Books:MailAsync:6 {Server}:2"), task: 1, now: 0.5);
        _log.Resume(thread: 2, task: 1, now: 2);

        Assert.Equal([("Books.MailAsync (A.cs:6)", 2)], Sum());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waits_InAQuery_CountOnlyIfItDoesNotEnd(bool ends)
    {
        var query = Frames.Parse("Microsoft.EntityFrameworkCore.Storage.RelationalCommand+<ExecuteReaderAsync>d__1:MoveNext")[0];
        _log.Begin(thread: 1, [query, Start], ownTask: 3, task: 4, now: 0);
        _log.Begin(thread: 1, [Loop, Start], ownTask: 2, task: 3, now: 0);
        _log.Begin(thread: 1, [Endpoint, Start], ownTask: 1, task: 2, now: 0);
        foreach (var task in ends ? (int[])[4, 3, 2] : [])
        {
            _log.End(thread: 1, task, now: 2);
        }

        Assert.Equal(ends ? [] : [("Books.CountAsync", 3)], Sum());
    }

    // Here, the line is also the address.
    private static List<(ulong, CallFrame)> Chain(string stack) =>
        Frames.Parse(stack).ConvertAll(frame => (Convert.ToUInt64(frame.Line![^1]), frame.IsOwn ? frame : frame.WithoutLine));

    private List<(string Method, double Time)> Sum() => [.. AwaitTree.Sum(_log.Waits, end: 3).Select(wait => (wait.Method, wait.Time))];
}
