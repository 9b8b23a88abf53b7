using Orca.Execution.Engine;
using Orca.Execution.Platform;
using Orca.Execution.Warmup;
using Orca.Isolation;
using Orca.Outputs.Console;
using Orca.Swarm;
using Orca.Tool.Commands;

namespace Orca.Tool;

/// <summary>The <c>orca</c> command.</summary>
internal static class Program
{
    /// <summary>Returns whether a source is a URL or a file of requests, before the options are read.</summary>
    public static bool IsRequests(string source) =>
        source.Contains("://", StringComparison.Ordinal) || Path.GetExtension(source) is ".http" or ".rest";

    private static Task<int> Main(string[] args)
    {
        if (OpenFiles.RefuseStart() is { } refusal)
        {
            Console.Error.WriteLine(refusal);
            return Task.FromResult(ExitCode.BadInput);
        }

        if (ProfiledJit.Pays(args))
        {
            ProfiledJit.Restart();
        }

        var runsRequests = args is ["run", var source, ..] && IsRequests(source);
        if (!runsRequests)
        {
            // A test may run in this process.
            Cultures.Enable();
        }

        Terminal.Prepare();
        OwnProcess.Tune();
        if (runsRequests)
        {
            // Compiles the engine's code while the options are read. The drone waits for the end of this.
            _ = JitWarmup.Begin();
            SwarmJson.BeginWarmup();
        }

        return OrcaCommand.InvokeAsync(args, CancellationToken.None);
    }
}
