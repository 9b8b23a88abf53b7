using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Tests.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Profiling;

/// <summary>These events are constructed. EventPipeTests gets them from the runtime.</summary>
public sealed class CallersTests
{
    private const string Driver = "Npgsql.NpgsqlCommand:ExecuteReader";

    private readonly Callers _callers = new();

    [Fact]
    public void Found_SpanKeepsItsThread_IsInThatThreadsSamples()
    {
        ThreadSample[] samples =
        [
            Sample(1, 0.5, $"{Driver} Shop.A:Before:1"),
            Sample(1, 1.5, $"{Driver} Shop.A:List:2 Shop.A:Outer:3"),
            Sample(2, 1.5, $"{Driver} Shop.A:Other:4"),
            Sample(2, 1.6, "System.Threading.WaitHandle:WaitOne"),
            Sample(3, 1.5, "Shop.A:Compute:5"),
            Sample(4, 1.5, $"{Driver}Async Shop.A:Begin:6"),
        ];

        _callers.Add([new("kept", 1, 1, 2), new("awaited", 2, 1, 2), new("delayed", 3, 1, 2), new("brief", 4, 1, 2)], samples);
        _callers.Add([new("call", 1, 1, 2) { IsCall = true }, new("starved", null, 1, 2)], samples);

        Assert.Equal([("kept", "A.List (A.cs:2)")], _callers.Found);
    }

    [Fact]
    public void Found_SpanIsAwaited_IsTheInnermostMethodThatBeginsAndEndsWithIt()
    {
        TaskWait[] waits =
        [
            Wait("Shop.A:Earlier:1", 20, 21, 0.99, 1.4),
            Wait("Shop.A:Longer:2", 30, 31, 1, 1.9),
            Wait(Driver, 2, 1, 1.001, 1.4),
            Wait("Shop.A:Find:3", 3, 2, 1.002, 1.401),
            Wait("Shop.A:Outer:4", 4, 3, 1.003, 1.402),
        ];

        _callers.Add([new("query", 1, 1, 1.4), new("sqlite", 1, 1, 1.4) { CanAwait = false }, new("unseen", 1, 1.2, 1.4)], waits, end: 2);

        Assert.Equal([("query", "A.Find (A.cs:3)")], _callers.Found);
    }

    [Fact]
    public void Found_ThreadBlocksOnACallWhileAJobAwaits_IsNotTheJob()
    {
        TaskWait[] waits =
        [
            Wait("System.Net.Http.HttpClient+<<SendAsync>g__Core|83_0>d:MoveNext", 2, 1, 1, 1.4),
            Wait("Shop.Jobs:Sweep:2", 9, 8, 1.01, 1.3),
        ];

        _callers.Add([new("call", 1, 1, 1.4) { IsCall = true }], waits, end: 2);

        Assert.Empty(_callers.Found);
    }

    [Fact]
    public void Found_CallOutlastsTheCapture_IsTheMethodOutsideItsHandlers()
    {
        TaskWait[] waits =
        [
            Wait("Shop.Signer:SendAsync:1", 2, 1, 1, null),
            Wait("System.Net.Http.HttpClient+<<SendAsync>g__Core|83_0>d:MoveNext", 3, 2, 1, null),
            Wait("Shop.A:Charge:2", 4, 3, 1, null),
        ];

        _callers.Add([new("POST /charges", 1, 1, 9) { IsCall = true }, new("query", 1, 1, 9)], waits, end: 2);

        Assert.Equal([("POST /charges", "A.Charge (A.cs:2)")], _callers.Found);
    }

    [Fact]
    public void Apply_MethodIsSeenAtSeveralLines_HasTheMostCommonForEachCallee()
    {
        string[] seen = ["Shop.A:B", "Shop.A:B:1", "Shop.A:B:2", "Shop.A:B:2", $"{Driver} Shop.A:B:3", "Shop.A:C"];
        var stacks = seen.Select(Frames.Parse).ToList();

        var lines = new CommonLines(stacks);

        Assert.Equal(
            ["A.B (A.cs:2)", "A.B (A.cs:3)", "A.C"], stacks.Select(stack => CallFrame.Locate(lines.Apply(stack)).Method).Distinct());
    }

    private static ThreadSample Sample(int thread, double at, string stack) => new(thread, at, Frames.Parse(stack), IsNative: true);

    private static TaskWait Wait(string frame, int own, int task, double from, double? to) =>
        new(Frames.Parse(frame)[0], own, task, from, to);
}
