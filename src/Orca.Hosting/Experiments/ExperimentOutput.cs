using System.Collections.Concurrent;
using Orca.Analysis.Experiments;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting.Experiments;

/// <summary>Shows the progress of an experiment, a line for each run, and stores and shows its answer.</summary>
internal sealed class ExperimentOutput(OrcaOptions options, TimeProvider clock) : IRunSink
{
    private const string ClearLine = "\r\u001b[K";

    private readonly bool _redraws = options.Console == ConsoleOutput.Progress && Terminal.HasEscapes;
    private readonly ConcurrentDictionary<string, bool> _shown = [];
    private readonly List<Problem> _problems = [];

    public string Name => "progress";

    /// <summary>Gets how long the last run took, with its start and its end.</summary>
    public TimeSpan LastDuration { get; private set; }

    // A full disk is one problem, although each run has another folder.
    private IEnumerable<Problem> DistinctProblems =>
        _problems.Select(problem => problem.IsFullDisk ? ReportFiles.NoSpace(Path.GetFullPath(options.Out)) : problem).Distinct();

    public Outcome<string> CreateFolder(string name, string kind) => ExperimentResult.CreateFolder(options.Out, name, kind, clock);

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        if (happened.Kind is RunEventKind.Warning or RunEventKind.DroneDeclined or RunEventKind.DroneDropped or RunEventKind.DroneLost or RunEventKind.DroneFailed && _shown.TryAdd(happened.Text, true))
        {
            WriteLine(happened.Text);
        }

        return default;
    }

    /// <summary>Writes a line, with the time that the experiment still takes if that is more than 0.</summary>
    public void WriteLine(string text, TimeLeft left = default)
    {
        if (options.Console == ConsoleOutput.Progress)
        {
            Console.Out.WriteLine((_redraws ? ClearLine : "") + Format(text, left));
        }
    }

    /// <summary>Waits for a run. On a terminal, the time left counts down meanwhile.</summary>
    public async Task<LoadTestResult> WatchAsync(string title, TimeLeft left, Task<LoadTestResult> running)
    {
        var start = clock.GetTimestamp();
        while (_redraws && !running.IsCompleted)
        {
            await Console.Out.WriteAsync(ClearLine + Column.Fit(Format($"{title} running", left.After(clock.GetElapsedTime(start))), Math.Max(Column.LeastWidth, Console.WindowWidth - 1))).ConfigureAwait(false);
            await Task.WhenAny(running, Task.Delay(TimeSpan.FromSeconds(1), clock)).ConfigureAwait(false);
        }

        var result = await running.ConfigureAwait(false);
        await Console.Out.WriteAsync(_redraws ? ClearLine : "").ConfigureAwait(false);
        LastDuration = clock.GetElapsedTime(start);
        foreach (var gap in (result.Report?.Diagnosis?.Gaps ?? []).Where(gap => _shown.TryAdd(gap, true)))
        {
            WriteLine(gap);
        }

        _problems.AddRange(result is { Problems.IsEmpty: true, Report: { ExitCode: ExitCode.Aborted } aborted } ? [new(aborted.Sentence.ToString())] : result.Problems);
        return result;
    }

    /// <summary>Ends an experiment that has no answer, with the problems of its runs.</summary>
    public LoadTestResult GiveUp(string folder, int exitCode)
    {
        if (!Directory.EnumerateFileSystemEntries(folder).Any())
        {
            Directory.Delete(folder);
        }

        return new(exitCode, null, [.. DistinctProblems.DefaultIfEmpty(new("Orca was stopped before it had a result."))]);
    }

    /// <summary>Stores and shows the answer. The result has the problems of all runs.</summary>
    public async Task<LoadTestResult> FinishAsync(ExperimentResult answer, string folder, int exitCode)
    {
        string? saved = folder;
        if (await answer.SaveAsync(folder, clock.GetUtcNow(), CancellationToken.None).ConfigureAwait(false) is { } unsaved)
        {
            _problems.Add(unsaved);
            saved = null;
        }

        if (options.Console != ConsoleOutput.None)
        {
            var withTable = options.Console != ConsoleOutput.Verdict;
            await ConsoleSink.ForStandardOutput()
                .WriteAsync((ink, width) => ExperimentText.ToLines(answer, saved, withTable, ink, width), CancellationToken.None)
                .ConfigureAwait(false);
        }

        return new(exitCode, null, [.. DistinctProblems]) { Experiment = answer, Folder = saved };
    }

    private static string Format(string text, TimeLeft left) => $" {PlainText.OneLine(text)}  {left}".TrimEnd();
}
