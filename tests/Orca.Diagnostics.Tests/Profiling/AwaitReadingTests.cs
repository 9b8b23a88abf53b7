using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.TestKit;
using Orca.Tests.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Profiling;

public sealed class AwaitReadingTests
{
    // The block is constructed. tests/long/dotnet-11/run gets them from the runtime.
    [Fact]
    public void Fuzz_BlockOfRuntimeAsync_GivesTheEventsBeforeTheDamage()
    {
        var block = Convert.FromHexString(
            "00000000 01 00000000 00000000 0700000000000000 03000000 0000000000000000 0000000000000000".Replace(" ", "")
            + "1400" + "0600 0800 0000 02 00 05 8002 1F".Replace(" ", "") + "0200 01 05".Replace(" ", ""));

        Assert.Equal(
            ["7 5 True 256,240", "7 5 False "],
            RuntimeAsyncEvents.Read(block).Select(one => $"{one.Thread} {one.Task} {one.IsNew} {string.Join(',', one.Stack)}"));
        Fuzz.Run(300, random =>
        {
            var damaged = block.ToArray();
            random.NextBytes(damaged.AsSpan(random.Next(block.Length - 4, block.Length), 1));
            Assert.Equal([256ul, 240ul], RuntimeAsyncEvents.Read(damaged)[0].Stack);
            Assert.InRange(RuntimeAsyncEvents.Read(block[..random.Next(block.Length)]).Count, 0, 1);
        });
    }

    [Fact]
    public void Sum_Awaits_KeepsTheInnermostOfRequestsThatHaveNoSpan()
    {
        TaskWait[] awaits =
        [
            Wait("Shop.Tickets+<PrintAsync>", 2, 1, 0, 0.5),
            Wait("Microsoft.AspNetCore.Routing.EndpointMiddleware+<Invoke>", 3, 2, 0, 1.5),
            Wait("Shop.Sweeper+<RunAsync>", 7, 6, 0, null),
            Wait("System.Net.Http.DiagnosticsHandler+<SendAsync>", 5, 4, 0.5, 1.5),
            Wait("Shop.Tickets+<PrintAsync>", 2, 5, 0.5, 1.5),
        ];

        Assert.Equal([new Awaited("Tickets.PrintAsync", "", 0, 0.5, IsOpen: false)], AwaitTree.Sum(awaits, end: 2));

        static TaskWait Wait(string type, int own, int task, double from, double? to) =>
            new(Frames.Parse($"{type}d__1:MoveNext")[0], own, task, from, to);
    }
}
