using System.Collections.Immutable;
using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Merging;
using Orca.Results.Series;
using Orca.Swarm;

namespace Orca.Diagnostics;

/// <summary>Watches the target during one run: starts the sources, passes on their series, and adds the causes to the report.</summary>
/// <param name="sources">The sources.</param>
/// <param name="watchedBefore">Whether an earlier run of a series had the sources, so that a missing one is only a gap.</param>
internal sealed class DiagnosisSink(IReadOnlyList<IDiagnosisSource> sources, bool watchedBefore = false)
    : ITargetSource, ICountSource, IAsyncDisposable
{
    private readonly TargetModel _model = new();
    private readonly Lock _lock = new();
    private RunPlan? _plan;
    private DateTimeOffset? _start;
    private RunPlan? _running;
    private int _nextInterval;
    private Observations? _seen;
    private CountTally? _tally;
    private Task _lateStart = Task.CompletedTask;

    public string Name => "diagnosis";

    /// <summary>Gets the swarm whose clock times the run, or null if that is this machine's.</summary>
    public WatcherList? Swarm { get; init; }

    public WatchGoal Goal { get => _model.Goal; init => _model.Goal = value; }

    /// <inheritdoc cref="TargetWork.HasHook"/>
    public bool HasHook { get; init; }

    public Sampling Sampling { get; init; }

    public TimeSpan Delay => sources.Max(source => source.Delay);

    private TimeSpan SwarmAhead => Swarm?.StoreAhead ?? default;

    private bool Counts => Goal != WatchGoal.Diagnosis;

    public RunPlan Prepare(RunPlan plan)
    {
        var traces = plan.Traces ?? new();
        BeginCounting(plan);
        return _plan = plan with { Traces = Counts ? traces with { PerEndpoint = true } : traces };
    }

    // Counters of waiters begin at zero, so the sources start before the load. A leader that takes over has no plan yet.
    public async ValueTask<Problem?> CheckAsync(CancellationToken ct)
    {
        foreach (var source in _plan is null ? [] : sources)
        {
            if (await source.StartAsync(_model, _plan!, ct).ConfigureAwait(false) is not { } problem)
            {
                continue;
            }

            if (!watchedBefore)
            {
                return problem;
            }

            _model.NoteUnwatched(problem);
        }

        return null;
    }

    public async ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        await (Swarm?.ReadClockAsync(ct) ?? Task.CompletedTask).ConfigureAwait(false);
        lock (_lock)
        {
            (_start, _nextInterval) = (started.StartTime - SwarmAhead, Math.Max(_nextInterval, started.EarlierIntervals));
            _running = started.Plan;
        }

        _model.Begin(Sampling);

        // An iteration can have several requests, so one can matter long before it reaches the limit.
        var limits = started.Plan.Thresholds.Where(threshold => threshold.Operator is ['<', ..]
            && threshold.Statistic.Kind is StatisticKind.Percentile or StatisticKind.Mean or StatisticKind.Max);
        if (limits.Min(threshold => (double?)threshold.Value) is { } limit)
        {
            _model.SlowFrom = TimeSpan.FromMilliseconds(Math.Clamp(limit / 3, 1, TimeSpan.MillisecondsPerDay));
        }

        if (_plan is not null)
        {
            return;
        }

        BeginCounting(started.Plan);
        _model.Add(new Observation.Gap(
            $"The leader was replaced, so {(Counts ? "counts" : "causes")} come only from the time after that.", At: null, IsLoss: Counts));
        _lateStart = StartLateAsync(started.Plan, ct);
        await _lateStart.ConfigureAwait(false);
    }

    private async Task StartLateAsync(RunPlan plan, CancellationToken ct)
    {
        foreach (var source in sources)
        {
            if (await source.StartAsync(_model, plan, ct).ConfigureAwait(false) is { } problem)
            {
                _model.NoteUnwatched(problem);
            }
        }
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        AddRequests(interval);

        // Both sides of a comparison are watched as closely as one that fails.
        if (Sampling == Sampling.Fixed || Trouble.IsLikely(interval, _model.SlowFrom))
        {
            _model.NoteFailing();
        }

        _model.NoteWait(interval.Detail?.LongestWait ?? default);

        return default;
    }

    public IEnumerable<SeriesValue> Read(TimeSpan from, TimeSpan to)
    {
        lock (_lock)
        {
            if (_start is not { } start)
            {
                return [];
            }

            // A query of the plan replaces the series with its name.
            var values = _model.Read(start + from, start + to);
            var cpu = _running!.Thresholds.Any(one => one.Statistic is { IsOfTarget: true, Name: TargetMetricReader.Cpu });
            return TargetSeries.ListCpuShares(cpu ? values : []).Concat(TargetSeries.From(values))
                .Where(value => !_running.TargetMetrics.ContainsKey(value.Name));
        }
    }

    public async Task<ImmutableArray<SeriesValue>> CompleteAsync(EndedLoad load, CancellationToken ct)
    {
        // It isn't known yet whether the run has trouble, for which the diagnosis needs the details.
        if (load.Plan.Thresholds.Any(threshold => TargetMetricReader.IsOfProcess(threshold, load.Plan)))
        {
            await CompleteAsync(load.StartTime, load.Intervals, needsDetails: Goal != WatchGoal.Counts, ct).ConfigureAwait(false);
        }

        return [];
    }

    public async Task<TargetWork?> CountAsync(EndedLoad load, CancellationToken ct)
    {
        if (_tally is null)
        {
            return null;
        }

        var seen = await CompleteAsync(load.StartTime, load.Intervals, needsDetails: Goal == WatchGoal.Both, ct).ConfigureAwait(false);
        return CountSummary.Create(_tally, _model.ReadCountEvidence(load.StartTime - SwarmAhead), seen!.Services, load);
    }

    public async ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        var needsDetails = Goal != WatchGoal.Counts && (Sampling != Sampling.OnSigns || new Trouble(RunFigures.Of(report)).Exists);
        if (await CompleteAsync(report.StartTime, report.Intervals, needsDetails, ct).ConfigureAwait(false) is not { } seen)
        {
            return report;
        }

        report = report with { Intervals = [.. report.Intervals.Select(AddLateValues)] };
        if (Goal == WatchGoal.Counts)
        {
            return report;
        }

        var figures = RunFigures.Of(report);
        if (Environment.GetEnvironmentVariable(StoredRun.FolderVariable) is [_, ..] folder)
        {
            StoredRun.Write(Path.Combine(Directory.CreateDirectory(folder).FullName, report.RunId + StoredRun.Extension), seen, figures);
        }

        return report with { Diagnosis = Diagnoser.Diagnose(seen, figures) with { Patterns = report.Diagnosis?.Patterns ?? [] } };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var source in sources)
        {
            await source.DisposeAsync().ConfigureAwait(false);
        }
    }

    private void BeginCounting(RunPlan plan)
    {
        if (Counts)
        {
            _tally = new(plan.WarmUp, HasHook);
            _model.BeginCounting(_tally);
        }
    }

    /// <summary>Stops the sources, once. Returns what they saw, or null if the load never began.</summary>
    private async Task<Observations?> CompleteAsync(
        DateTimeOffset? startTime, IEnumerable<RunInterval> intervals, bool needsDetails, CancellationToken ct)
    {
        if (_seen is not null)
        {
            return _seen;
        }

        // A run that was taken over can end before its leader has found out that a source is missing.
        await _lateStart.WaitAsync(ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Sinks get the last intervals only after the report is stored.
        foreach (var interval in intervals.Where(interval => interval.Detail is not null))
        {
            AddRequests(interval);
        }

        await Task.WhenAll(sources.Select(source => source.CompleteAsync(needsDetails, ct))).ConfigureAwait(false);
        return _seen = startTime is { } start ? _model.Complete(start - SwarmAhead) : null;
    }

    // A watcher's values come late until it counts, and in a long run.
    private RunInterval AddLateValues(RunInterval interval)
    {
        var owners = interval.Series.Where(value => value.Group == RunSeries.Target).Select(value => value.Owner).ToHashSet();
        var late = interval.Correction ? [] : Read(interval.From, interval.To).Where(value => !owners.Contains(value.Owner));
        return interval with { Series = interval.Series.AddRange(late) };
    }

    private void AddRequests(RunInterval interval)
    {
        lock (_lock)
        {
            if (interval.Number >= _nextInterval)
            {
                _nextInterval = interval.Number + 1;
                _model.AddRequests(interval.Detail?.Traces ?? []);
            }
        }
    }
}
