using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Hosting.Leaders;
using Orca.Hosting.Packing;
using Orca.Hosting.Sources;
using Orca.Packages;
using Orca.Runs.Workers.Child;
using Orca.Tool.Packing;

namespace Orca.Tool.Commands;

/// <summary><c>orca run load.cs</c>: runs a program that is a load test. The program reads the options, and leads the run itself, also on a swarm.</summary>
internal static class ProgramCommand
{
    /// <summary>Finds the program that a command line runs: the first argument after <c>run</c>, or the project in the current folder. Returns null if it runs something else.</summary>
    public static RunSource? Find(IReadOnlyList<string> args) =>
        args is ["run" or ExperimentOptions.Find or ExperimentOptions.Leaks, ..] && args is not [_, "--help" or "-h" or "-?", ..]
        && RunSource.Read(NamesSource(args) ? args[1] : ".").TryGet(out var source, out _) && source.Kind == RunSourceKind.Program
            ? source
            : null;

    /// <summary>Runs the program with the arguments that follow it. On a swarm, packs it first, for the drones.</summary>
    public static async Task<int> RunAsync(RunSource program, IReadOnlyList<string> args, CancellationToken ct)
    {
        List<string> arguments = [.. args.Take(args[0] == "run" ? 0 : 1), .. args.Skip(NamesSource(args) ? 2 : 1)];

        // Only the program knows its parameters, so only it can judge the other arguments.
        var parsed = new Command("load-test").AddOptions(RunOptions.Redis, RunOptions.Json, RunOptions.NoPush, ProgramArguments.Help).Parse(arguments, ProgramArguments.Syntax);
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        var push = ProgramArguments.Take(arguments, RunOptions.Push.Name);
        if (Check(program, parsed, push) is { } problem)
        {
            return output.Problem(problem);
        }

        var chosen = await LentPackages.ChooseAsync(program.Name, arguments, ct).ConfigureAwait(false);
        if (!chosen.TryGet(out var lent, out var problems))
        {
            return output.Problems(problems);
        }

        using (lent)
        {
            return await PrepareAndRunAsync(program, arguments, parsed, push, lent, ct).ConfigureAwait(false);
        }
    }

    private static async Task<int> PrepareAndRunAsync(
        RunSource program, List<string> arguments, ParseResult parsed, string? push, LentPackages lent, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        var inputs = new Lazy<ProjectInputs>(() => ProjectInputs.Find(program.Name));
        var isSwarm = parsed.Has(RunOptions.Redis) && !parsed.Has(ProgramArguments.Help);
        var reaching = isSwarm ? Task.Run(() => CommandHost.ReachAsync(parsed, ct), ct) : Task.FromResult<Problem?>(null);

        // A wrong address or argument shouldn't cost a pack or a push. Without these, the run itself reports a wrong argument as soon.
        var isPushed = isSwarm && push is not null;
        var checksFirst = isSwarm && (isPushed || !PackedProject.IsPacked(inputs.Value));
        if (checksFirst && await reaching.ConfigureAwait(false) is { } unreachable)
        {
            return output.Problem(unreachable);
        }

        if (!(await GetCommandAsync(program.Name, inputs, output.Json, ct).ConfigureAwait(false)).TryGet(out var start, out var errors))
        {
            return output.Problems(errors);
        }

        string[] command = [.. start, .. arguments];
        var environment = new Dictionary<string, string> { [StartingTool.Variable] = lent.StoreAssembly };
        if (checksFirst && await CheckArgumentsAsync(command, environment, ct).ConfigureAwait(false) is not ExitCode.Passed and var code)
        {
            return code == ExitCode.Interrupted ? code : ExitCode.BadInput;
        }

        if (isSwarm)
        {
            if (!(await DeliverAsync(inputs.Value, push, ct).ConfigureAwait(false)).TryGet(out var packed, out var problems))
            {
                return output.Problems(problems);
            }

            if (!checksFirst)
            {
                var name = Path.GetFileName(program.Name);
                await Console.Error.WriteLineAsync($"{name} is unchanged, so Orca uses its last package.").ConfigureAwait(false);
            }

            await WarnOfOtherMajorAsync(program, packed).ConfigureAwait(false);
            AddSwarm(environment, packed, isPushed);
        }

        return await reaching.ConfigureAwait(false) is { } away
            ? output.Problem(away)
            : await RunProgramAsync(command, environment, inputs, output, ct).ConfigureAwait(false);
    }

    // The program leads, so it names the drones that can't join. It doesn't know what the user must change.
    private static async Task WarnOfOtherMajorAsync(RunSource program, PackedProject packed)
    {
        if (PackageFile.Read(packed.Package).TryGet(out var file, out _) && file.Orca is { Major: var major }
            && major != Version.Parse(OrcaVersion.Number).Major)
        {
            var change = ProjectInputs.IsFile(program.Name) ? $"begin it with '#:sdk Orca.Sdk@{OrcaVersion.Package}'" : "update Orca.Sdk";
            var warning = $"{Path.GetFileName(program.Name)} uses Orca {major}, so only drones of Orca {major} can join its run.";
            await Console.Error.WriteLineAsync($"{warning} For drones of Orca {OrcaVersion.Number}, {change}.").ConfigureAwait(false);
        }
    }

    // 'dotnet run' also exits with 1 if its build fails. Building first would tell the two apart, but delay each run by seconds.
    private static async Task<int> RunProgramAsync(
        string[] command, Dictionary<string, string> environment, Lazy<ProjectInputs> inputs, CommandOutput output, CancellationToken ct)
    {
        var running = RunAsync(new("dotnet", command), environment, ct);
        var built = command is ["run", "--file", _, "--", ..] ? inputs.Value : null;
        var fingerprint = built?.Fingerprint;
        var code = await running.ConfigureAwait(false);
        if (code != ExitCode.Failed || built is null || ProjectInputs.Find(built.Project).Fingerprint != fingerprint)
        {
            return code;
        }

        return await BuiltProgram.BuildAsync(built.Project, [], ct).ConfigureAwait(false) is null
            ? code
            : output.Problem(new($"{Path.GetFileName(built.Project)} doesn't build.") { Advice = "Fix the errors above." });
    }

    private static async Task<Outcome<PackedProject>> DeliverAsync(ProjectInputs inputs, string? feed, CancellationToken ct)
    {
        if (!(await PackedProject.PackAsync(inputs, isRelease: true, ct).ConfigureAwait(false)).TryGet(out var packed, out var problems))
        {
            return problems;
        }

        var undelivered = feed is not null ? await packed.PushAsync(feed, ct).ConfigureAwait(false) : null;
        return undelivered is null ? packed : undelivered;
    }

    private static void AddSwarm(Dictionary<string, string> environment, PackedProject packed, bool isPushed)
    {
        if (!isPushed)
        {
            environment["Orca__SendPackages"] = "true";
        }

        environment["Orca__Package"] = packed.Id;
        environment["Orca__Version"] = packed.Version;
        environment["Orca__Feeds__packed"] = packed.Feed;
    }

    private static async Task<Outcome<string[]>> GetCommandAsync(
        string program, Lazy<ProjectInputs> inputs, bool writesJson, CancellationToken ct)
    {
        if (!ProjectInputs.IsFile(program))
        {
            return await BuiltProgram.GetCommandAsync(inputs.Value, ct).ConfigureAwait(false);
        }

        // A build would write the compiler's warnings into the JSON.
        string[] command = writesJson ? ["run", "--file", program, "--no-build", "--"] : ["run", "--file", program, "--"];
        return writesJson && await BuiltProgram.BuildAsync(program, [], ct).ConfigureAwait(false) is { } problem ? problem : command;
    }

    private static Problem? Check(RunSource program, ParseResult parsed, string? push) =>
        push is "" ? new("'--push' has no value.")
        : parsed.Has(ProgramArguments.Help) ? null
        : !parsed.Has(RunOptions.Redis) ? push is null ? null : new("'--push' is for the drones of a swarm.") { Advice = "Add --redis host:port." }
        : push is not null && parsed.Has(RunOptions.NoPush) ? RunOptions.BothPushOptions
        : parsed.Errors.FirstOrDefault(error => error.SymbolResult is OptionResult) is { } invalid ? new(invalid.Message)
        : !ProjectSearch.IsProgram(program.Name) ? new($"{Path.GetFileName(program.Name)} can't run on a swarm, because it doesn't use Orca.Sdk.") { Advice = $"Begin the file with '#:sdk Orca.Sdk@{OrcaVersion.Number}'." }
        : null;

    // To write its plan, the program checks all arguments, and reports what is wrong with them.
    private static async Task<int> CheckArgumentsAsync(string[] command, Dictionary<string, string> environment, CancellationToken ct)
    {
        var plan = Path.GetTempFileName();
        try
        {
            return await RunAsync(new("dotnet", [.. command, ProgramArguments.WritePlan.Name, plan]), environment, ct).ConfigureAwait(false);
        }
        finally
        {
            File.Delete(plan);
        }
    }

    public static bool NamesSource(IReadOnlyList<string> args) => args.Count > 1 && !args[1].StartsWith('-');

    // Ctrl-C reaches the program too, which drains the run. SIGTERM and SIGHUP may reach only this process, so pass them on.
    public static async Task<int> RunAsync(ProcessStartInfo start, Dictionary<string, string> environment, CancellationToken ct)
    {
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, PassOn);
        using var hangUp = new HangUp(() => ProcessGroup.PassOn(process));
        await using var canceled = ct.Register(() => ProcessGroup.Terminate(process)).ConfigureAwait(false);
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        return process.ExitCode;

        void PassOn(PosixSignalContext signal)
        {
            signal.Cancel = true;
            ProcessGroup.PassOn(process);
        }
    }
}
