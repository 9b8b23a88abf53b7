using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Findings;
using Orca.Results.Merging;
using Orca.Results.Series;

namespace Orca.Outputs.Sinks;

/// <summary>Sends the results of a run to all sinks. Each sink has a separate queue, so that a slow or broken sink doesn't affect the run or other sinks.</summary>
internal sealed class RunSinks(IReadOnlyList<IRunSink> sinks, TimeProvider clock, ILogger? logger = null) : IAsyncDisposable
{
    private readonly ImmutableArray<SinkQueue> _queues = [.. sinks.Select(sink => new SinkQueue(sink, clock, logger ?? NullLogger.Instance))];
    private int _nextInterval;

    /// <summary>Checks all sinks, and returns the first problem, or null.</summary>
    public async Task<Problem?> CheckAsync(CancellationToken ct)
    {
        foreach (var sink in sinks)
        {
            try
            {
                if (await sink.CheckAsync(ct) is { } problem)
                {
                    return problem;
                }
            }
            catch (Exception error) when (error is not OperationCanceledException || !ct.IsCancellationRequested)
            {
                return new Problem($"Sink '{sink.Name}' couldn't be checked: {error.GetType().Name}: {error.Message}");
            }
        }

        return null;
    }

    public void Begin(RunStarted started)
    {
        started = started with { Plan = Redaction.HideCredentials(started.Plan) };
        Each(queue => queue.Begin(started));
    }

    /// <summary>Sends a closed interval to all sinks. Call it only after the interval is in Redis. Otherwise, if the leader is lost in between, the next one closes another interval for the same time, and sinks that store intervals count it twice.</summary>
    public void Interval(RunInterval interval)
    {
        _nextInterval = interval.Number + 1;
        Each(queue => queue.Interval(interval));
    }

    /// <summary>Sends an interval that an earlier leader closed to all sinks.</summary>
    /// <remarks>Its detail is decoded when a sink gets to it, because thousands of them wouldn't fit into memory.</remarks>
    public void Restored(RunInterval interval, Func<IntervalDetail> decode)
    {
        _nextInterval = interval.NextNumber;
        Each(queue => queue.Kept(() => interval with { Detail = decode() }));
    }

    public void Event(RunEvent happened) => Each(queue => queue.Event(happened));

    /// <summary>Returns what was counted inside the target, or null. A failure leaves a gap, so that the run keeps its report.</summary>
    public async Task<TargetWork?> CountAsync(EndedLoad load, CancellationToken ct)
    {
        try
        {
            return sinks.OfType<ICountSource>().FirstOrDefault() is { } source ? await source.CountAsync(load, ct) : null;
        }
        catch (Exception error) when (error is not OperationCanceledException || !ct.IsCancellationRequested)
        {
            return new() { Gaps = [new($"Orca failed while it added up the counts, with {error.GetType().Name}.")] };
        }
    }

    /// <summary>Writes the report to disk, before the leader marks the run as completed. Returns the report with its folder.</summary>
    public async Task<(RunReport Report, IReadOnlyList<Problem> Problems)> StoreAsync(RunReport report, CancellationToken ct)
    {
        List<Problem> problems = [];
        foreach (var sink in sinks.OrderBy(sink => sink is not ISeriesSource))
        {
            try
            {
                if ((await sink.StoreAsync(report, ct)).TryGet(out var stored, out var found))
                {
                    report = Ranking.YieldToDiagnosis(stored) with { Folder = report.Folder ?? stored.Folder };
                }
                else
                {
                    problems.AddRange(found);
                }
            }
            catch (Exception error) when (error is not OperationCanceledException || !ct.IsCancellationRequested)
            {
                problems.Add(new($"Sink '{sink.Name}' could not store the report: {error.GetType().Name}: {error.Message}"));
            }
        }

        return (report, problems);
    }

    /// <summary>Sends the last intervals and the report to all sinks, and waits until they are done, up to a timeout. Returns the problems of all sinks.</summary>
    public async Task<IReadOnlyList<Problem>> EndAsync(RunReport report, TimeSpan timeout, CancellationToken ct)
    {
        foreach (var interval in report.Intervals.Where(interval => interval.Number >= _nextInterval))
        {
            Each(queue => queue.Kept(() => interval));
        }

        // The files come first, because other sinks show their path.
        var writesFiles = _queues.Index().ToLookup(queue => sinks[queue.Index] is FilesSink, queue => queue.Item);
        var ofFiles = await EndAllAsync(writesFiles[true], report);
        var ofOthers = await EndAllAsync(writesFiles[false], WithoutMissingPage(report));
        return [.. ofFiles, .. ofOthers, .. sinks.SelectMany(sink => sink.Problems)];

        async Task<IEnumerable<Problem>> EndAllAsync(IEnumerable<SinkQueue> queues, RunReport last) =>
            (await Task.WhenAll(queues.Select(queue => queue.EndAsync(last, timeout, ct)))).SelectMany(problems => problems);
    }

    /// <summary>Returns the report without its folder if the page couldn't be written there.</summary>
    public RunReport WithoutMissingPage(RunReport report) =>
        report.Folder is { } folder && sinks.Any(sink => sink is FilesSink) && !File.Exists(Path.Combine(folder, ReportFiles.PageName))
            ? report with { Folder = null }
            : report;

    public async ValueTask DisposeAsync()
    {
        foreach (var queue in _queues)
        {
            await queue.DisposeAsync();
        }
    }

    private void Each(Action<SinkQueue> call)
    {
        foreach (var queue in _queues)
        {
            call(queue);
        }
    }
}
