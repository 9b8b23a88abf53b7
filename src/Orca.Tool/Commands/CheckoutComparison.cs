using System.Collections.Concurrent;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Leaders;
using Orca.Hosting.Series;
using Orca.Hosting.Services;
using Orca.Hosting.Sources;
using Orca.Plans;
using Orca.Results.Comparing;
using Orca.Runs.Workers.Child;
using Orca.Tool.Reports;

namespace Orca.Tool.Commands;

/// <summary><c>orca run --against FOLDER</c>: runs the test of two checkouts in turn. Each run is a separate process, so the targets that they start never meet.</summary>
internal sealed class CheckoutComparison(MirroredFile baseline, MirroredFile candidate, List<string> arguments)
{
    private const int MostLinesShown = 5;

    /// <summary>Finds the two tests that a command line compares. Returns null if it does something else.</summary>
    public static CheckoutComparison? Find(IReadOnlyList<string> args)
    {
        var arguments = args.Skip(ProgramCommand.NamesSource(args) ? 2 : 1).ToList();
        if (args is not ["run", ..] || args.Intersect(ProgramArguments.Help.Names.Split(' ').Append(RunOptions.Once.Name)).Any()
            || ProgramArguments.Take(arguments, SeriesOptions.Against.Name) is not { } other || !Directory.Exists(other)
            || !RunSource.Read(ProgramCommand.NamesSource(args) ? args[1] : ".").TryGet(out var source, out _) || source.Kind is RunSourceKind.Url or RunSourceKind.HttpFile or RunSourceKind.Package)
        {
            return null;
        }

        var file = Path.GetFullPath(source.Name);
        return MirroredFile.Find(file, other) is { } mirrored ? new(mirrored, new(file, Environment.CurrentDirectory), arguments) : null;
    }

    public async Task<int> RunAsync(CancellationToken ct)
    {
        var unshared = await CheckSettingsAsync(ct).ConfigureAwait(false);

        // Only the tests know their parameters, so they judge all other arguments.
        var parsed = new Command("load-test").AddOptions([SeriesOptions.Rounds, SeriesOptions.Within, RunOptions.Out, RunOptions.Quiet, RunOptions.Open, RunOptions.Json, RunOptions.Push, .. RunOptions.Packages])
            .Parse(arguments, ProgramArguments.Syntax);
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (parsed.Errors.FirstOrDefault(error => error.SymbolResult is OptionResult) is { } invalid)
        {
            return output.Problem(new(invalid.Message));
        }

        if (unshared is not null)
        {
            return output.Problem(unshared);
        }

        // Both sides share these folders.
        string[] rest = [.. parsed.UnmatchedTokens, .. RunOptions.Packages.Append(RunOptions.Push).SelectMany(option => parsed.GetAll(option).Select(value => $"{option.Name}={(Directory.Exists(value) ? Path.GetFullPath(value) : value)}"))];
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = new HangUp(stopping.Cancel);
        var progress = new SeriesOutput(CommandHost.ReadOutputOptions(parsed), TimeProvider.System);
        progress.WriteLine($"Comparing {candidate.File} with the baseline {baseline.File}");
        var result = await SeriesOptions.ReadComparison(parsed, baseline.Folder)
            .RunAsync(Path.GetFileNameWithoutExtension(candidate.File), expected: default, RunSideAsync, progress).ConfigureAwait(false);
        result.WriteProblems();
        return CommandHost.Show(result, parsed, output).ExitCode;

        Task<LoadTestResult> RunSideAsync(Turn turn, string folder) => RunOneAsync(
            turn.IsBaseline ? baseline : candidate,
            [.. rest, RunOptions.Set.Name, $"tags.{FeedPositions.Name}={turn.Rows}"],
            folder,
            watchedBefore: turn.Round > 0,
            stopping.Token);

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stopping.Cancel();
        }
    }

    // Each test sees only its own checkout, so it doesn't get the option. A service in its code may have a command that prepares it.
    private async Task<Problem?> CheckSettingsAsync(CancellationToken ct)
    {
        var parsed = new Command("load-test").AddOptions(ServiceOptions.Service, ServiceOptions.Prepare, ServiceOptions.BaselineSettings)
            .Parse(arguments, ProgramArguments.Syntax);
        if (parsed.Errors.FirstOrDefault(error => error.SymbolResult is OptionResult) is { } invalid)
        {
            return new(invalid.Message);
        }

        var code = await File.ReadAllTextAsync(candidate.File, ct).ConfigureAwait(false);
        var inCode = code.Contains(".Service(", StringComparison.Ordinal) ? new ServiceSettings(candidate.File) { Prepare = "" } : null;
        if (ServiceOptions.Read(parsed, inCode) is not { } service)
        {
            return null;
        }

        ProgramArguments.Take(arguments, ServiceOptions.BaselineSettings.Name);
        return await BaselineSettings.CheckFolderAsync(candidate.File, baseline.File, service, ct).ConfigureAwait(false);
    }

    private static async Task<LoadTestResult> RunOneAsync(
        MirroredFile side, string[] rest, string folder, bool watchedBefore, CancellationToken ct)
    {
        var before = ListReports();
        string[] args = ["run", side.File, .. rest, RunOptions.Quiet.Name, RunOptions.Out.Name, folder];
        var (exitCode, text) = ct.IsCancellationRequested
            ? (ExitCode.Interrupted, "")
            : await RunToolAsync(side.Folder, args, watchedBefore, ct).ConfigureAwait(false);
        if (ListReports().Except(before).ToList() is not [var file])
        {
            return ct.IsCancellationRequested ? new(ExitCode.Interrupted, null, [])
                : new(exitCode == ExitCode.BadInput ? exitCode : ExitCode.Aborted, null, [new($"{side.File} didn't make one run: {text}")]);
        }

        return (await ReportSearch.ReadAsync(file, CancellationToken.None).ConfigureAwait(false)).TryGet(out var report, out var problems)
            ? new(ct.IsCancellationRequested ? ExitCode.Interrupted : report.ExitCode, report with { Folder = Path.GetDirectoryName(file) }, [])
            : new(ExitCode.Aborted, null, problems);

        string[] ListReports() => Directory.Exists(folder) ? Directory.GetFiles(folder, ReportSearch.Name, SearchOption.AllDirectories) : [];
    }

    private static async Task<(int ExitCode, string Text)> RunToolAsync(
        string folder, string[] args, bool watchedBefore, CancellationToken ct)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", [typeof(CheckoutComparison).Assembly.Location, .. args])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { [OrcaOptions.WatchedBeforeVariable] = watchedBefore ? "true" : "false" },
        })!;
        await using var stopping = ct.Register(() => ProcessGroup.PassOn(process)).ConfigureAwait(false);
        ConcurrentQueue<string> errors = [], lines = [];
        var reading = Task.WhenAll(KeepFirstAsync(process.StandardError, errors), KeepFirstAsync(process.StandardOutput, lines));
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);

        // A build server that the run has started can keep its output open.
        await reading.WaitAsync(TimeSpan.FromSeconds(1), TimeProvider.System, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (process.ExitCode, string.Join(' ', errors.Concat(lines)));

        // A target may log each request.
        static async Task KeepFirstAsync(StreamReader reader, ConcurrentQueue<string> kept)
        {
            while (await reader.ReadLineAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
            {
                if (line.Length > 0 && kept.Count < MostLinesShown)
                {
                    kept.Enqueue(line);
                }
            }
        }
    }
}
