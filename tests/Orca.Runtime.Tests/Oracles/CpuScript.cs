using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Runs a test's own code on drones with one CPU each. Times are in seconds.</summary>
internal sealed class CpuScript(Func<OracleRun> run, TimeProvider time) : ILoadTest
{
    private bool _hasStalled;

    public required string Scenario { get; init; }

    public required Func<CpuScript, VirtualUser, Task> Iteration { get; init; }

    public Func<CpuScript, VirtualUser, Task>? Start { get; init; }

    public double Now => time.GetElapsedTime(run().Target.Start!.Value).TotalSeconds;

    public static RunReport Run(
        Case plan, double cost, Func<CpuScript, VirtualUser, Task> iteration, Func<CpuScript, VirtualUser, Task>? start = null)
    {
        OracleRun? run = null;
        run = new(plan)
        {
            Tests = (scenario, time) => new CpuScript(() => run!, time) { Scenario = scenario.Name, Iteration = iteration, Start = start },
            RequestCost = cost,
        };
        return run.Run();
    }

    public static async Task GetAsync(VirtualUser user, string path = "/item", string step = "call")
    {
        using var client = new HttpMessageInvoker(user.HttpHandler, disposeHandler: false);
        using var response = await user.StepAsync(step, token => client.SendAsync(new(HttpMethod.Get, path), token));
    }

    /// <summary>Sends a request. Once, at a run time, other work takes the CPU just before.</summary>
    public Task StallAndGetAsync(VirtualUser user, double at, double stall)
    {
        if (!_hasStalled && Now >= at)
        {
            _hasStalled = true;
            _ = ComputeAsync(user, stall);
        }

        return GetAsync(user);
    }

    public Task ComputeAsync(VirtualUser user, double seconds) => run().Cpus[user.Context.Drone.Index].ComputeAsync(seconds);

    public Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), time);

    public async ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) =>
        await (Start?.Invoke(this, user) ?? Task.CompletedTask);

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await Iteration(this, user);
}
