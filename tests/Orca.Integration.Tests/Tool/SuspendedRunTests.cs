using System.Collections.Concurrent;
using System.Diagnostics;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;
using Orca.Tests.Runs;

namespace Orca.Tests.Tool;

[Collection(MachineAlone.Name)]
public sealed class SuspendedRunTests
{
    [Fact]
    public async Task LocalRun_SuspendedBeyondItsLease_ResumesAtOnceAndSaysSo()
    {
        var ct = TestContext.Current.CancellationToken;
        using var folder = new TempFolder();
        var watch = Stopwatch.StartNew();
        var arrivals = new ConcurrentQueue<TimeSpan>();
        var loading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var target = await HttpRun.KestrelAsync(_ =>
        {
            arrivals.Enqueue(watch.Elapsed);
            return Task.FromResult(arrivals.Count >= 20 && loading.TrySetResult());
        });
        string[] arguments = [OrcaProcess.Program, .. $"run {target.Address()} --rate 10 --for 12s --json".Split(' ')];
        using var orca = Process.Start(
            new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder.Path, RedirectStandardOutput = true })!;
        await Task.WhenAny(loading.Task, orca.WaitForExitAsync(ct));

        Signals.Send(orca.Id, Signals.Stop);
        await Task.Delay(TimeSpan.FromSeconds(5), CancellationToken.None);
        Signals.Send(orca.Id, Signals.Continue);
        var woken = watch.Elapsed;
        var output = await orca.StandardOutput.ReadToEndAsync(ct);
        await orca.WaitForExitAsync(ct);

        Assert.Equal(ExitCode.Invalid, orca.ExitCode);
        Assert.Contains("process stood still for", output);
        Assert.Contains(arrivals, at => (at - woken).TotalSeconds is > 0.3 and < 1.9);
    }
}
