using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Hosting.Programs;
using Orca.Isolation;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Leaders;

[Trait("Duration", "Slow")]
public sealed class RunLauncherTests
{
    [Fact]
    public async Task Start_ThreeRunsAndTwoAtOnce_ShareNothing()
    {
        using var folder = new TempFolder();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaSwarm();
        using var host = builder.Build();
        var loading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var calls = new long[3];

        var endless = Start(0, Load.Users(1).For(minutes: 10));
        Assert.Same(loading.Task, await Task.WhenAny(loading.Task, endless.Completion));
        var beside = await Start(1, Load.Iterations(20, 2).For(minutes: 1)).Completion;
        Assert.False(endless.Completion.IsCompleted);
        endless.Stop("seen enough");
        LoadTestResult[] results = [await endless.Completion, beside, await Start(2, Load.Iterations(30, 3).For(minutes: 1)).Completion];

        Assert.Equal([20, 30], calls[1..]);
        Assert.Distinct(results.Select(result => result.Report!.Folder));
        Assert.All(results.Select(result => result.Report!), (report, i) => Assert.Equal(
            (calls[i], i + 1, $"step {i}", i == 0),
            (report.Totals.Started, report.Drones.Length, report.Scenarios[0].Measured.Steps.Single().Name, report.Verdict == Verdict.Aborted)));

        OrcaRun Start(int number, LoadStage load)
        {
            Func<VirtualUser, CancellationToken, ValueTask> iteration = async (user, _) =>
            {
                Interlocked.Increment(ref calls[number]);
                await user.StepAsync($"step {number}", _ => ValueTask.CompletedTask);
                loading.TrySetResult();
                await user.ThinkAsync(TimeSpan.FromMilliseconds(10));
            };
            var tests = new Dictionary<string, TestRegistration> { ["same"] = new(typeof(LambdaTest), null, ServiceDescriptor.Singleton(iteration)) };
            return host.Services.GetRequiredService<RunLauncher>().Start(new RunSettings(
                new() { Drones = number + 1, Out = folder.Path, Console = ConsoleOutput.None }, new ProgramRun(Workshop.Good(new RunPlanBuilder("same").Scenario("same", load).Build()), tests)));
        }
    }
}
