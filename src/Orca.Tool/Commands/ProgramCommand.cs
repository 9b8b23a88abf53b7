using System.Diagnostics;
using System.Runtime.InteropServices;
using Orca.Runs.Workers.Child;
using Orca.Swarm.Redis;
using Orca.Tool.Arguments;
using Orca.Tool.Output;
using Orca.Tool.Sources;

namespace Orca.Tool.Commands;

/// <summary><c>orca run load.cs</c>: runs a program that is a load test. The program reads the options, and leads the run itself, also on a swarm.</summary>
internal static class ProgramCommand
{
    /// <summary>Finds the program that a command line runs: the first argument after <c>run</c>, or the project in the current folder. Returns null if it runs something else.</summary>
    public static RunSource? Find(IReadOnlyList<string> args) =>
        args is ["run", ..] && args is not [_, "--help" or "-h" or "-?", ..]
        && RunSource.Read(NamesSource(args) ? args[1] : ".").TryGet(out var source, out _) && source.Kind == RunSourceKind.Program
            ? source
            : null;

    /// <summary>Runs the program with the arguments that follow it. On a swarm, packs and pushes it first, for the drones.</summary>
    public static async Task<int> RunAsync(RunSource program, IReadOnlyList<string> args, CancellationToken ct)
    {
        var output = new CommandOutput(json: false);
        var arguments = args.Skip(NamesSource(args) ? 2 : 1).ToList();
        if (!Take(arguments, "--push", keep: false, out var push) || !Take(arguments, "--redis", keep: true, out var redis))
        {
            return output.Problem(new($"'--{(push is null ? "push" : "redis")}' has no value."));
        }

        var environment = new Dictionary<string, string>();
        if (redis is not null)
        {
            if (!ProjectSearch.IsProgram(program.Name))
            {
                return output.Problem(new($"{Path.GetFileName(program.Name)} can't run on a swarm, because it doesn't use Orca.Sdk.") { Advice = $"Begin the file with '#:sdk Orca.Sdk@{OrcaVersion.Number}'." });
            }

            // Before packing, because this takes less time.
            if (await SwarmArguments.ReachAsync(options => SwarmArguments.SetEndpoints(options, redis), ct).ConfigureAwait(false) is { } unreachable)
            {
                return output.Problem(unreachable);
            }

            if (!(await PackedProject.PackAsync(program.Name, isRelease: true, ct).ConfigureAwait(false)).TryGet(out var packed, out var problems))
            {
                return output.Problems(problems);
            }

            if (await packed.PushAsync(push, ct).ConfigureAwait(false) is { } unpushed)
            {
                return output.Problem(unpushed);
            }

            environment = new()
            {
                ["Orca__Package"] = packed.Id,
                ["Orca__Version"] = packed.Version,
                ["Orca__Feeds__packed"] = packed.Feed,
            };
            var options = new RedisOptions();
            SwarmArguments.SetEndpoints(options, redis);
            foreach (var (i, endpoint) in options.Endpoints.Index())
            {
                environment[$"Orca__Redis__Endpoints__{i}"] = endpoint;
            }
        }
        else if (push is not null)
        {
            return output.Problem(new("'--push' is for the drones of a swarm.") { Advice = "Add --redis host:port." });
        }

        string[] command = program.Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) ? ["run", "--file", program.Name, "--"]
            : await BuiltProgram.GetAsync(program.Name, ct).ConfigureAwait(false) is { } built ? [built]
            : ["run", "--project", program.Name, "--"];
        return await RunAsync(new ProcessStartInfo("dotnet", [.. command, .. arguments]), environment, ct).ConfigureAwait(false);
    }

    private static bool NamesSource(IReadOnlyList<string> args) => args.Count > 1 && !args[1].StartsWith('-');

    // Gets the value of an option, as the next argument or after an equals sign. Returns false if it has none.
    private static bool Take(List<string> arguments, string name, bool keep, out string? value)
    {
        value = null;
        var at = arguments.FindIndex(argument => argument == name || argument.StartsWith(name + "=", StringComparison.Ordinal));
        if (at < 0)
        {
            return true;
        }

        var length = arguments[at] == name ? 2 : 1;
        value = length == 1 ? arguments[at][(name.Length + 1)..] : arguments.ElementAtOrDefault(at + 1);
        if (string.IsNullOrEmpty(value) || value.StartsWith("--", StringComparison.Ordinal))
        {
            return false;
        }

        if (!keep)
        {
            arguments.RemoveRange(at, length);
        }

        return true;
    }

    // Ctrl-C reaches the program too, which drains the run. SIGTERM reaches only this process, so pass it on.
    private static async Task<int> RunAsync(ProcessStartInfo start, Dictionary<string, string> environment, CancellationToken ct)
    {
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            ProcessGroup.Terminate(process);
        });
        await using var canceled = ct.Register(() => ProcessGroup.Terminate(process)).ConfigureAwait(false);
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        return process.ExitCode;
    }
}
