using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Services;

/// <summary>A command that never outlives Orca. Disposing it ends the command, and all processes that it has started.</summary>
internal sealed class GuardedProcess : IAsyncDisposable
{
    private static readonly TimeSpan OutputAfterExit = TimeSpan.FromSeconds(2);

    // The guard ends by a kill, which would leave its diagnostics socket behind.
    private static readonly Dictionary<string, string?> GuardVariables =
        new() { ["DOTNET_EnableDiagnostics"] = "0", ["DOTNET_STARTUP_HOOKS"] = null };

    private readonly Process _guard;
    private readonly string _mark;
    private readonly Task _reading;
    private bool _isDisposed;

    private GuardedProcess(Process guard, string mark, int id)
    {
        _guard = guard;
        _mark = mark;
        _reading = Log.ReadAsync(guard.StandardOutput.BaseStream);
        Id = id;
        Exited = ReadExitCodeAsync();
    }

    public int Id { get; }

    /// <summary>Gets the command's output. It is complete after disposal.</summary>
    public ProcessLog Log { get; } = new();

    /// <summary>Gets the command's exit code, once it has exited.</summary>
    public Task<int> Exited { get; }

    /// <summary>Gets the exit code if the command has exited by itself.</summary>
    public int? ExitCode { get; private set; }

    public static async Task<Outcome<GuardedProcess>> StartAsync(GuardedCommand command)
    {
        if (!ChildHost.Find().TryGet(out var host, out _))
        {
            return new Problem("A test that is self-contained, a single file, or without Orca.Worker.dll can't start a service.")
            {
                Advice = "Start it with 'dotnet run' or 'orca run'.",
            };
        }

        var mark = Guid.NewGuid().ToString("N");
        var variables = new Dictionary<string, string?>(command.Variables) { [ProcessGroup.Variable] = mark };
        foreach (var name in GuardVariables.Keys)
        {
            variables.TryAdd(name, Environment.GetEnvironmentVariable(name));
        }

        string[] arguments = ["exec", "--depsfile", host.Deps, "--runtimeconfig", host.RuntimeConfig, host.Worker, GuardProgram.Argument];
        var start = new GuardedCommand(host.Dotnet, arguments, AppContext.BaseDirectory) { Variables = GuardVariables }.ToStartInfo();
        start.RedirectStandardOutput = true;
        start.StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        start.StandardErrorEncoding = Encoding.UTF8;

        // On Windows, this keeps Ctrl-C from the service, which must last until the load has drained.
        start.CreateNoWindow = true;
        var guard = Process.Start(start)!;
        var json = JsonSerializer.Serialize(command with { Variables = variables }, GuardJsonContext.Default.GuardedCommand);
        await guard.StandardInput.WriteLineAsync(json).ConfigureAwait(false);
        var answer = await guard.StandardError.ReadLineAsync().ConfigureAwait(false);
        if (int.TryParse(answer, CultureInfo.InvariantCulture, out var id))
        {
            return new GuardedProcess(guard, mark, id);
        }

        guard.StandardInput.Close();
        guard.Dispose();
        return new Problem($"Orca can't start {Path.GetFileName(command.Program)}. {answer}");
    }

    /// <summary>Runs a command to its end. Returns null if it succeeds.</summary>
    /// <param name="command">The command.</param>
    /// <param name="explain">Words the problem of a command that has failed.</param>
    /// <param name="ct">Ends the command.</param>
    public static async Task<Problem?> RunAsync(GuardedCommand command, Func<ProcessLog, Problem> explain, CancellationToken ct)
    {
        if (!(await StartAsync(command).ConfigureAwait(false)).TryGet(out var process, out var problems))
        {
            return problems[0];
        }

        int exitCode;
        await using (process.ConfigureAwait(false))
        {
            exitCode = await process.Exited.WaitAsync(ct).ConfigureAwait(false);
        }

        return exitCode == 0 ? null : explain(process.Log);
    }

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _guard.StandardInput.BaseStream.Close();
        await _guard.WaitForExitAsync().WaitAsync(2 * GuardProgram.ShutdownTime, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Somebody may have killed or paused the guard.
        _guard.Kill();
        ProcessGroup.Kill(_guard.Id, _mark);
        await Task.WhenAll(_reading, Exited).WaitAsync(OutputAfterExit, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _guard.Dispose();
    }

    private async Task<int> ReadExitCodeAsync()
    {
        var line = await _guard.StandardError.ReadLineAsync().ConfigureAwait(false);
        ExitCode = int.TryParse(line, CultureInfo.InvariantCulture, out var code) ? code : null;
        return ExitCode ?? -1;
    }
}
