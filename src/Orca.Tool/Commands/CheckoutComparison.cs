using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Experiments;
using Orca.Hosting.Leaders;
using Orca.Hosting.Services;
using Orca.Hosting.Sources;

namespace Orca.Tool.Commands;

/// <summary><c>orca run --against FOLDER</c>: reads a command line whose sides are the tests of two checkouts.</summary>
internal sealed partial class CheckoutComparison(MirroredFile baseline, MirroredFile candidate, string? testFile, List<string> arguments)
{
    private static readonly CommandOption[] Yielding = [ServiceOptions.Service, ServiceOptions.Seed, .. ExperimentOptions.Counts];
    private static readonly CommandOption[] Own =
    [
        ExperimentOptions.Rounds, ExperimentOptions.Within, .. ExperimentOptions.Counts, ServiceOptions.BaselineSettings,
        RunOptions.Out, RunOptions.Quiet, RunOptions.Open, RunOptions.Json, RunOptions.Push, .. RunOptions.Packages,
    ];

    /// <summary>Finds the two tests that a command line compares. Returns null if it does something else.</summary>
    public static CheckoutComparison? Find(IReadOnlyList<string> args)
    {
        var arguments = args.Skip(ProgramCommand.NamesSource(args) ? 2 : 1).ToList();
        if (args is not ["run", ..] || args.Intersect(ProgramArguments.Help.Names.Split(' ').Append(RunOptions.Once.Name)).Any()
            || ProgramArguments.Take(arguments, ExperimentOptions.Against.Name) is not { } other || !Directory.Exists(other)
            || !RunSource.Read(ProgramCommand.NamesSource(args) ? args[1] : ".").TryGet(out var source, out _) || source.Kind is RunSourceKind.Url or RunSourceKind.HttpFile or RunSourceKind.Package)
        {
            return null;
        }

        var file = Path.GetFullPath(source.Name);
        return MirroredFile.Find(file, other) is { } mirrored
            ? new(mirrored, new(file, Environment.CurrentDirectory), source.TestFile, arguments)
            : null;
    }

    public async Task<int> RunAsync(CancellationToken ct)
    {
        var code = ReadCode();
        var ofService = Parse(
            [ServiceOptions.Service, ServiceOptions.Prepare, ServiceOptions.Seed, ServiceOptions.Variable, ServiceOptions.BaselineSettings],
            code);

        // Only the tests know their parameters, so they check all other arguments.
        var parsed = Parse(Own, code);
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (parsed.Errors.Concat(ofService.Errors).FirstOrDefault(error => error.SymbolResult is OptionResult) is { } invalid)
        {
            return output.Problem(new(invalid.Message));
        }

        // A service in the test's code may have a command that prepares it.
        var inCode = code.Contains(".Service(", StringComparison.Ordinal) ? new ServiceSettings(candidate.File) { Prepare = "" } : null;
        var service = ServiceOptions.Read(ofService, inCode);
        if (service is null)
        {
            OptionUses.Warn(parsed, "Orca starts no service", ServiceOptions.BaselineSettings);
        }
        else if (await BaselineSettings.CheckFolderAsync(candidate.File, baseline.File, service, ct).ConfigureAwait(false) is { } unshared)
        {
            return output.Problem(unshared);
        }

        // Both sides share these folders.
        string[] rest = [.. parsed.UnmatchedTokens, .. RunOptions.Packages.Append(RunOptions.Push).SelectMany(option => parsed.GetAll(option).Select(value => $"{option.Name}={(Directory.Exists(value) ? Path.GetFullPath(value) : value)}"))];
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = new HangUp(stopping.Cancel);
        var progress = new ExperimentOutput(CommandHost.ReadOutputOptions(parsed), TimeProvider.System);
        progress.WriteLine($"Comparing {candidate.File} with the baseline {baseline.File}");
        using var old = new CheckoutSide(baseline, ofService.Get(ServiceOptions.Service), rest, stopping.Token);
        using var own = new CheckoutSide(candidate, ofService.Get(ServiceOptions.Service), rest, stopping.Token);
        var difference = await TreeReader.CompareFoldersAsync(candidate.File, baseline.File, service, null, ct).ConfigureAwait(false);
        var result = await ExperimentOptions.ReadComparison(parsed, baseline.Folder, testFile)
            .RunAsync(Path.GetFileNameWithoutExtension(candidate.File), expected: default, new(old, own, difference), progress)
            .ConfigureAwait(false);
        result.WriteProblems();
        return CommandHost.Show(result, parsed, output).ExitCode;

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stopping.Cancel();
        }
    }

    private string ReadCode()
    {
        var isProject = candidate.File.EndsWith("proj", StringComparison.OrdinalIgnoreCase);
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = isProject ? Directory.GetFiles(Path.GetDirectoryName(candidate.File)!, "*.cs", options) : [candidate.File];
        return string.Concat(files.Select(File.ReadAllText));
    }

    // A program's parameter wins over an option of its name.
    private ParseResult Parse(CommandOption[] options, string code)
    {
        var parameters = Parameter().Matches(code).Select(match => $"--{match.Groups[1].Value}");
        var yielding = Yielding.IntersectBy(parameters, option => option.Name);
        return new Command("load-test").AddOptions(options.Except(yielding)).Parse(arguments, ProgramArguments.Syntax);
    }

    [GeneratedRegex(@"Parameter(?:<\w+>)?\(\s*""([\w-]+)")]
    private static partial Regex Parameter();
}
