using System.Collections.Concurrent;
using System.Diagnostics;
using Orca.Analysis.Comparing;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Experiments;
using Orca.Hosting.Services;
using Orca.Plans;
using Orca.Runs.Workers.Child;
using Orca.Tool.Reports;

namespace Orca.Tool.Commands;

/// <summary>The test of a checkout. Each run is a separate process, so the targets that two sides start never meet.</summary>
/// <param name="test">The test, and the folder to run it in.</param>
/// <param name="service">The value of <c>--service</c>, or null.</param>
/// <param name="arguments">The arguments of each run.</param>
/// <param name="ct">Stops the run.</param>
internal sealed class CheckoutSide(MirroredFile test, string? service, string[] arguments, CancellationToken ct) : Side, IDisposable
{
    private const int MostLinesShown = 5;

    private readonly string _record = Path.GetTempFileName();

    public override string StartedFile =>
        File.ReadAllText(_record) is [_, ..] assembly ? assembly : Path.GetFullPath(service ?? test.File, test.Folder);

    public void Dispose() => File.Delete(_record);

    public override async Task<LoadTestResult> RunAsync(Turn turn, string folder)
    {
        var before = ListReports();
        string[] rows = [RunOptions.Set.Name, $"{FeedPositions.Setting}={turn.Rows}"];
        string[] args = ["run", test.File, .. arguments, .. rows, RunOptions.Quiet.Name, RunOptions.Out.Name, folder];
        var (exitCode, text) = ct.IsCancellationRequested
            ? (ExitCode.Interrupted, "")
            : await RunToolAsync(args, watchedBefore: turn.Round > 0).ConfigureAwait(false);
        if (ListReports().Except(before).ToList() is not [var file])
        {
            return ct.IsCancellationRequested ? new(ExitCode.Interrupted, null, [])
                : new(exitCode == ExitCode.BadInput ? exitCode : ExitCode.Aborted, null, [new($"{test.File} didn't make one run: {text}")]);
        }

        var stored = await ReportSearch.ReadAsync(file, CancellationToken.None).ConfigureAwait(false);
        if (!stored.TryGet(out var report, out var problems))
        {
            return new(ExitCode.Aborted, null, problems);
        }

        exitCode = ct.IsCancellationRequested ? ExitCode.Interrupted : report.ExitCode;
        return new(exitCode, report with { Folder = Path.GetDirectoryName(file) }, []);

        string[] ListReports() =>
            Directory.Exists(folder) ? Directory.GetFiles(folder, ReportSearch.Name, SearchOption.AllDirectories) : [];
    }

    private async Task<(int ExitCode, string Text)> RunToolAsync(string[] args, bool watchedBefore)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", [typeof(CheckoutSide).Assembly.Location, .. args])
        {
            WorkingDirectory = test.Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                [OrcaOptions.WatchedBeforeVariable] = watchedBefore ? "true" : "false",
                [ServiceTarget.RecordVariable] = _record,
            },
        })!;
        await using var stopping = ct.Register(() => ProcessGroup.PassOn(process)).ConfigureAwait(false);
        ConcurrentQueue<string> errors = [], lines = [];
        var reading = Task.WhenAll(KeepFirstAsync(process.StandardError, errors), KeepFirstAsync(process.StandardOutput, lines));
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);

        // A build server that the run has started can keep its output open.
        await reading.WaitAsync(TimeSpan.FromSeconds(1), TimeProvider.System, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
