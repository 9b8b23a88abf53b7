using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Series;
using Orca.Swarm;

namespace Orca.Hosting.Watchers;

/// <summary>Asks Prometheus for the target metrics of one run: before it to check them, during it for charts, and after it.</summary>
/// <remarks>
/// Only the leader asks. The address and the login are the host's, so no plan can send the login elsewhere.
/// A request to stop the run only ends the wait for the last scrape.
/// </remarks>
internal sealed class PrometheusSource(PrometheusOptions options, TimeProvider clock, CancellationToken stopping)
    : ITargetSource, IAsyncDisposable
{
    // Prometheus has the time of each target's last scrape in this series.
    private const string OldestScrape = "min(timestamp(up))";

    private static readonly TimeSpan AskAfter = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestScrapeWait = TimeSpan.FromSeconds(65);

    private readonly PrometheusClient _client = new(options);

    // The first and the last point of each time in which the server didn't answer. Only the loop, and then the end, use it.
    private readonly List<(int First, int Last)> _outages = [];
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RunPlan? _plan;
    private PrometheusSamples? _samples;
    private OwnedLoop? _polling;
    private double? _ahead;

    public string Name => "prometheus";

    public TimeSpan Delay => _plan is { TargetMetrics.IsEmpty: true } ? TimeSpan.Zero : TimeSpan.FromSeconds(0.6);

    private double Step => _samples!.Step.TotalSeconds;

    public RunPlan Prepare(RunPlan plan) => _plan = plan;

    public async ValueTask<Problem?> CheckAsync(CancellationToken ct)
    {
        if (_plan is not { TargetMetrics.IsEmpty: false })
        {
            return null;
        }

        var problem = await ReadClockAsync(ct).ConfigureAwait(false);
        foreach (var (name, query) in _plan.TargetMetrics)
        {
            problem ??= await CheckAsync(name, query, ct).ConfigureAwait(false);
        }

        return problem;
    }

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        if (!(_plan = started.Plan).TargetMetrics.IsEmpty)
        {
            _samples = new(_plan);
            _polling = new(ended => PollAsync(started.StartTime, ended));
        }

        _begun.SetResult();
        return default;
    }

    public IEnumerable<SeriesValue> Read(TimeSpan from, TimeSpan to) => _samples?.Read(from, to) ?? [];

    public async Task<ImmutableArray<SeriesValue>> CompleteAsync(EndedLoad load, CancellationToken ct)
    {
        await _begun.Task.WaitAsync(ct).ConfigureAwait(false);
        if (_samples is null)
        {
            return [];
        }

        await StopAsync().ConfigureAwait(false);
        var (start, runTime) = (ToServer(load.StartTime), load.Ending.RunTime.TotalSeconds);
        var isLimited = _plan!.Thresholds.Any(one => one.Statistic.IsOfTarget && _plan.TargetMetrics.ContainsKey(one.Statistic.Name!));
        var isScraped = isLimited && load.Ending is { Aborted: null, Interrupted: false }
            && await WaitForScrapeAsync(start + runTime, ct).ConfigureAwait(false);
        var gaps = await FindGapsAsync(start, ct).ConfigureAwait(false);
        var last = Math.Clamp((int)Math.Ceiling(runTime / Step), 1, TargetGrid.MostPoints + 1);
        await AskAsync(start, 1, last, point => !gaps.Exists(gap => point >= gap.First && point <= gap.Last), ct).ConfigureAwait(false);
        return isScraped ? await ReadNowAsync(ct).ConfigureAwait(false) : [];
    }

    // The values of the charts came late or not at all.
    public ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        return new(_samples is null ? report : report with { Intervals = [.. report.Intervals.Select(Refresh)] });

        RunInterval Refresh(RunInterval interval) => interval.Correction ? interval : interval with
        {
            Series = [.. interval.Series.Where(value => !IsOwn(value)), .. Read(interval.From, interval.To)],
        };

        bool IsOwn(SeriesValue value) => value.Group == RunSeries.Target && _plan!.TargetMetrics.ContainsKey(value.Name);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _client.Dispose();
    }

    private ValueTask StopAsync() => Interlocked.Exchange(ref _polling, null)?.DisposeAsync() ?? default;

    private double ToServer(DateTimeOffset time) => (time.ToUnixTimeMilliseconds() / 1e3) + (_ahead ?? 0);

    // A difference within the time of the request says nothing.
    private async Task<Problem?> ReadClockAsync(CancellationToken ct)
    {
        var sent = ToServer(clock.GetUtcNow());
        if (!(await _client.QueryAsync("time()", null, ct).ConfigureAwait(false)).TryGet(out var answer, out var problems))
        {
            return problems[0];
        }

        var now = answer is [{ Points: [var point] }] ? point.At : sent;
        _ahead = now - Math.Clamp(now, sent, Math.Max(sent, ToServer(clock.GetUtcNow())));
        return null;
    }

    private async Task<Problem?> CheckAsync(string name, string query, CancellationToken ct)
    {
        var (now, subject) = (ToServer(clock.GetUtcNow()), $"The query of the target metric '{name}'");
        var outcome = await _client.QueryAsync(query, now, now, step: 1, ct).ConfigureAwait(false);
        if (outcome.TryGet(out var present, out _) && present is [])
        {
            // Some series exist only under load.
            outcome = await _client.QueryAsync(query, now - TimeSpan.SecondsPerHour, now, step: 60, ct).ConfigureAwait(false);
        }

        if (!outcome.TryGet(out var series, out var problems))
        {
            return new($"{subject} failed. {problems[0].What}") { Advice = problems[0].Advice ?? "Correct the query." };
        }

        if (series is [])
        {
            return new($"{subject} has had no value for an hour.")
            {
                Advice = "Check its names and labels. If it has a value only under load, end it with: or vector(0).",
            };
        }

        return present!.Count is > PlanLimits.MaxTargetSeries and var count
            ? new($"{subject} gives {count} series, and the limit is {PlanLimits.MaxTargetSeries}.") { Advice = "Wrap it in max(…)." }
            : null;
    }

    private async Task PollAsync(DateTimeOffset startTime, CancellationToken ct)
    {
        // A leader that takes over hasn't checked anything.
        _ = _ahead is null ? await ReadClockAsync(ct).ConfigureAwait(false) : null;
        for (var next = 1; ;)
        {
            var wait = startTime + (next * _samples!.Step) + AskAfter - clock.GetUtcNow();
            await Task.Delay(TimeSpan.Max(wait, TimeSpan.Zero), clock, ct).ConfigureAwait(false);
            var last = Math.Max(next, (int)((clock.GetUtcNow() - startTime) / _samples.Step));
            var hasFailedBefore = _outages is [.., var outage] && outage.Last == next - 1;
            if (!await AskAsync(ToServer(startTime), hasFailedBefore ? last : next, last, _ => true, ct).ConfigureAwait(false))
            {
                last = Math.Max(last, (int)((clock.GetUtcNow() - startTime) / _samples.Step));
                var first = hasFailedBefore ? _outages[^1].First : next;
                _outages.RemoveAll(earlier => earlier.First == first);
                _outages.Add((first, last));
            }

            next = last + 1;
        }
    }

    /// <summary>Reads some points of all metrics. Returns whether the server answered any query.</summary>
    private async Task<bool> AskAsync(double start, int first, int last, Func<int, bool> isKnown, CancellationToken ct)
    {
        var answers = await Task.WhenAll(_plan!.TargetMetrics.Select(async metric =>
        {
            var asking = _client.QueryAsync(metric.Value, start + (first * Step), start + (last * Step), Step, ct);
            var isAnswered = (await asking.ConfigureAwait(false)).TryGet(out var series, out _);
            _samples!.Add(metric.Key, series ?? [], start, isKnown);
            return isAnswered;
        })).ConfigureAwait(false);
        return answers.Contains(true);
    }

    /// <summary>Waits until each target has been scraped after a time. Returns false if the server can't tell.</summary>
    /// <remarks>The scrape after the load counts for <c>max</c> and <c>last</c>.</remarks>
    private async Task<bool> WaitForScrapeAsync(double end, CancellationToken ct)
    {
        var began = clock.GetTimestamp();
        while ((await _client.QueryAsync(OldestScrape, null, ct).ConfigureAwait(false)).TryGet(out var answer, out _)
            && answer is [{ Points: [var oldest] }])
        {
            if (oldest.Value >= end || clock.GetElapsedTime(began) > LongestScrapeWait || stopping.IsCancellationRequested)
            {
                return true;
            }

            await Task.Delay(AskAfter * 2, clock, ct).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>Returns the outages in which the server scraped nothing. It would fill those with its last values.</summary>
    private async Task<List<(int First, int Last)>> FindGapsAsync(double start, CancellationToken ct)
    {
        List<(int First, int Last)> gaps = [];
        foreach (var (first, last) in _outages.Where(outage => outage.Last > outage.First))
        {
            // The first point is asked for after its time, so the server can still have scraped just before.
            var length = ((last - first) * _samples!.Step) - (2 * AskAfter);
            var scrapes = $"count(count_over_time(up[{(long)length.TotalMilliseconds}ms]))";
            var answer = await _client.QueryAsync(scrapes, start + (last * Step), ct).ConfigureAwait(false);
            gaps.AddRange(answer.TryGet(out var series, out _) && series is [_, ..] ? [] : [(first, last)]);
        }

        return gaps;
    }

    private async Task<ImmutableArray<SeriesValue>> ReadNowAsync(CancellationToken ct)
    {
        List<SeriesValue> values = [];
        foreach (var (name, query) in _plan!.TargetMetrics)
        {
            (await _client.QueryAsync(query, null, ct).ConfigureAwait(false)).TryGet(out var series, out _);
            values.AddRange(from one in series ?? [] from point in one.Points select _samples!.ToValue(name, one.Labels, point.Value));
        }

        return [.. values.Where(value => double.IsFinite(value.Value))];
    }
}
