using Orca.Diagnostics.EventPipe;

namespace Orca.Tests.Diagnostics.EventPipe;

/// <summary>These events are constructed. bench/causes/places gets them from the runtime.</summary>
public sealed class AwaitLogTests
{
    private static readonly Frame Start = new("System.Runtime.CompilerServices.AsyncMethodBuilderCore", "Start");
    private static readonly Frame Resume = new("System.Threading.ExecutionContext", "RunInternal");
    private static readonly Frame Endpoint = new("Microsoft.AspNetCore.Routing.EndpointMiddleware+<Invoke>d__1", "MoveNext");
    private static readonly Frame Loop = new("Shop.Books+<CountAsync>d__1", "MoveNext");
    private static readonly Frame Pages = new("Shop.Books+<ReadPagesAsync>d__2", "MoveNext");
    private static readonly Frame Next = Pages with { Method = "System.Collections.Generic.IAsyncEnumerator<System.Int32>.MoveNextAsync" };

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
    public void Waits_LoopFollowsAnAwait_NameTheIterator()
    {
        _log.Begin(thread: 1, [Loop, Start], ownTask: 2, task: 3, now: 0);
        _log.Begin(thread: 1, [Endpoint, Start], ownTask: 1, task: 2, now: 0);
        _log.End(thread: 2, task: 3, now: 1);
        _log.Begin(thread: 2, [Pages, Start, Next, Loop, Resume], ownTask: 4, task: 5, now: 1);

        Assert.Equal([("Books.ReadPagesAsync", 2), ("Books.CountAsync", 1)], Sum());
    }

    private List<(string Method, double Time)> Sum() => [.. AwaitTree.Sum(_log.Waits, end: 3).Select(wait => (wait.Method, wait.Time))];
}
