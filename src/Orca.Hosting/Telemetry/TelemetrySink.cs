using Orca.Results;

namespace Orca.Hosting.Telemetry;

/// <summary>Adds the merged results of a run to the meter, and has each interval exported if the host has an exporter.</summary>
internal sealed class TelemetrySink(OrcaTelemetry telemetry, TimeProvider clock) : IRunSink
{
    // OpenTelemetry's limit for one instrument.
    private const int MaxSeries = 2_000;

    private static readonly TimeSpan IntervalWait = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan FinalWait = TimeSpan.FromSeconds(3);

    private readonly RunCounters _counters = new();
    private RunStarted? _started;
    private int _lostEarlier;
    private bool _hasEndpoints;
    private volatile bool _hasMissedExport;
    private Task _exporting = Task.CompletedTask;

    public string Name => "meter";

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    private RunLabels Labels => field ??= new(_started!.RunId, _started.Plan);

    public ValueTask<Problem?> CheckAsync(CancellationToken ct) => new(telemetry.Exporter?.Start());

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        _started = started;
        Count(telemetry.Runs.LostDrones(Labels, _lostEarlier), isOfEarlierLeader: started.TakenOver);

        // The leader cancels the token when it ends, also without a report.
        ct.Register(() =>
        {
            _counters.ReleaseAll();
            telemetry.Runs.Remove(Labels);
            telemetry.Series.Remove(Labels);
        });
        return default;
    }

    public async ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        // A scrape has had one interval to see the zeros.
        if (telemetry.Exporter is null && !interval.Correction)
        {
            _counters.ReleaseAll();
        }

        var isOfEarlierLeader = interval.Number < _started!.EarlierIntervals;
        foreach (var increment in telemetry.Runs.CountsOf(Labels, interval))
        {
            Count(increment, isOfEarlierLeader);
        }

        // Stored intervals have no endpoints, so the first that has any also has their requests under earlier leaders.
        var hasEarlierRequests = !_hasEndpoints && _started.EarlierIntervals > 0;
        foreach (var increment in telemetry.Runs.EndpointCountsOf(Labels, interval))
        {
            _hasEndpoints = true;
            Count(increment, hasEarlierRequests);
        }

        telemetry.Series.Add(Labels, interval);
        if (interval.Correction)
        {
            return;
        }

        telemetry.Runs.Show(Labels, interval);

        // A slow collector misses intervals. Those of an earlier leader would set the counters back.
        if (telemetry.Exporter is { } exporter && _exporting.IsCompleted && !isOfEarlierLeader)
        {
            _exporting = ExportAsync(exporter);
            await WaitForExportAsync(_started.Interval / 2 < IntervalWait ? _started.Interval / 2 : IntervalWait, ct).ConfigureAwait(false);
        }
    }

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        if (happened.Kind == RunEventKind.DroneLost && _started is not null)
        {
            _counters.Add(telemetry.Runs.LostDrones(Labels, 1));
        }
        else if (happened.Kind == RunEventKind.DroneLost)
        {
            _lostEarlier++;
        }

        return default;
    }

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        if (telemetry.Exporter is not { } exporter || _started is null)
        {
            Finish();
            return;
        }

        var last = ExportLastAsync(exporter, _exporting);
        _exporting = last;
        await WaitForExportAsync(FinalWait, ct).ConfigureAwait(false);
        if (!last.IsCompleted || !await last.ConfigureAwait(false))
        {
            var what = $"The collector at {exporter.Address} didn't take the run's final metrics. The report is complete.";
            var advice = "Check the address, the protocol, OTEL_EXPORTER_OTLP_HEADERS, and that the collector responds within a second.";
            Problems = [new(what) { Advice = advice }];
        }
        else if (_hasMissedExport && exporter.SendsDeltas)
        {
            var what = $"The collector at {exporter.Address} missed an export, so its delta counts are too low. The report is complete.";
            Problems = [new(what)];
        }
        else if (!exporter.SendsDeltas && _counters.FindOver(MaxSeries) is { } counter)
        {
            var what = $"{counter} has over 2,000 series, so the export sums the others as otel.metric.overflow. The report is complete.";
            Problems = [new(what) { Advice = "Use fewer steps or endpoints in one run." }];
        }
    }

    // The collector has the counts of an earlier leader. A total continues from them, and a delta would add them again.
    // Orca can't see which of the two a host's own exporter sends, so there each process counts only its own part.
    private void Count(Increment increment, bool isOfEarlierLeader)
    {
        if (isOfEarlierLeader)
        {
            _counters.Release(increment.Series);
        }

        _counters.Add(isOfEarlierLeader && telemetry.Exporter is not { SendsDeltas: false } ? increment with { Count = 0 } : increment);
    }

    private async Task ExportAsync(IMetricsExporter exporter)
    {
        var zeros = _counters.GetHeld();
        if (await exporter.ExportAsync().ConfigureAwait(false))
        {
            _counters.Release(zeros);
        }
        else
        {
            _hasMissedExport = true;
        }
    }

    private async Task<bool> ExportLastAsync(IMetricsExporter exporter, Task previous)
    {
        var began = clock.GetTimestamp();
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // If the collector is slow, the final counts need the time that is left.
        if (_counters.GetHeld().Length > 0 && clock.GetElapsedTime(began) < FinalWait / 3)
        {
            await ExportAsync(exporter).ConfigureAwait(false);
        }

        Finish();
        return await exporter.ExportAsync().ConfigureAwait(false);
    }

    private void Finish()
    {
        _counters.ReleaseAll();
        if (_started is not null)
        {
            telemetry.Runs.End(Labels);
        }
    }

    private async Task WaitForExportAsync(TimeSpan limit, CancellationToken ct) => await _exporting.WaitAsync(limit, clock, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
