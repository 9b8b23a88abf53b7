using System.Text;
using Orca.Tests.Swarm;
using Orca.Tests.Tool;

namespace Orca.Tests.Runs;

/// <summary>Runs Orca with a <c>/proc/stat</c> that shows free processors. Otherwise, its advice depends on other programs.</summary>
internal static class IdleMachine
{
    private static readonly string[] WithStat =
        ["unshare", "--mount", "--map-root-user", "sh", "-c", "mount --bind stat /proc/stat && exec \"$@\"", "sh"];

    public static async Task<OrcaProcess> RunAsync(string folder, (string Name, string Value) variable, params string[] arguments)
    {
        // A user who can't give a process separate mounts tests with the real file.
        var prefix = HostProcess.CanHaveHosts() ? WithStat : [];
        var ct = TestContext.Current.CancellationToken;
        using var stat = File.OpenHandle(Path.Combine(folder, "stat"), FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        var others = string.Join('\n', (await File.ReadAllLinesAsync("/proc/stat", ct)).Skip(1));
        await WriteAsync(0);
        var run = OrcaProcess.RunCommandAsync([.. prefix, "dotnet", OrcaProcess.Program, .. arguments], folder, variable);
        for (var ticks = 1; !run.IsCompleted; ticks++)
        {
            await WriteAsync(ticks);
            await Task.Delay(100, ct);
        }

        return await run;

        // The first figure is the time in use, and the fourth is the idle time.
        ValueTask WriteAsync(int ticks) =>
            RandomAccess.WriteAsync(stat, Encoding.ASCII.GetBytes($"cpu {ticks:D9} 0 0 {9 * ticks:D9} 0 0 0 0\n{others}\n"), 0, ct);
    }
}
