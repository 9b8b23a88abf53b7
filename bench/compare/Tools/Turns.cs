namespace Orca.Compare.Tools;

/// <summary>Measures the cost of a request for two tools that take short turns.</summary>
/// <remarks>
/// A shared host changes speed by a third from one 10 s to the next. In turns, both meet the same speeds. Orca also pays for the
/// intervals that pass while it is stopped.
/// </remarks>
internal static class Turns
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(100);

    /// <summary>Starts a tool beside a running one. Returns the microseconds of both, between two seconds of each one's turns.</summary>
    public static async Task<(double Running, double Started)> TakeAsync(Nginx target, Observed running, string line, int from, int to)
    {
        // A late count of the first tool's requests would pass for the second one's start.
        Freeze.Begin(running.Id);
        var counted = await target.SettleAsync();
        using var started = new Observed(line, folder: target.Folder);
        await started.WaitForLoadAsync(target, counted);
        counted = await StopAsync(started);

        Observed[] tools = [running, started];
        await RunAsync(from);
        var cpu = Array.ConvertAll(tools, tool => tool.Cpu);
        var requests = await RunAsync(to - from);
        return (CostOf(0), CostOf(1));

        double CostOf(int tool) => requests[tool] > 0
            ? (tools[tool].Cpu - cpu[tool]) * 1e6 / requests[tool]
            : throw new InvalidOperationException("A tool has stopped sending requests.");

        async Task<long[]> RunAsync(int seconds)
        {
            var sent = new long[tools.Length];
            for (var turn = 0; turn < TimeSpan.FromSeconds(seconds) / Turn * tools.Length; turn++)
            {
                var (tool, before) = (turn % tools.Length, counted);
                Freeze.End(tools[tool].Id);
                await Task.Delay(Turn);
                counted = await StopAsync(tools[tool]);
                sent[tool] += counted - before;
            }

            return sent;
        }

        async Task<long> StopAsync(Observed tool)
        {
            Freeze.Begin(tool.Id);
            await Task.Delay(3);
            return await target.CountRequestsAsync();
        }
    }
}
