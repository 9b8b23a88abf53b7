using Orca.Results;

namespace Orca.Hosting.Telemetry;

/// <summary>Adds the merged results of a run to the meter, and has each interval exported if the host has an exporter.</summary>
internal sealed class TelemetrySink(OrcaTelemetry telemetry, TimeProvider clock) : IRunSink
{
    private static readonly TimeSpan IntervalWait = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan FinalWait = TimeSpan.FromSeconds(3);

    private RunStarted? _started;
    private TimeSpan _ledFrom;
    private int _lostEarlier;
    private Task _exporting = Task.CompletedTask;

    public string Name => "meter";

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    public ValueTask<Problem?> CheckAsync(CancellationToken ct) => new(telemetry.Exporter?.Start());

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        (_started, _ledFrom) = (started, started.TakenOver ? clock.GetUtcNow() - started.StartTime : TimeSpan.Zero);
        telemetry.Runs.AddLostDrones(started.RunId, _lostEarlier);

        // The leader cancels the token when it ends, also without a report.
        ct.Register(() => telemetry.Runs.Remove(started.RunId));
        return default;
    }

    public async ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        telemetry.Runs.Add(_started!.RunId, interval);

        // A slow collector misses intervals. Those of an earlier leader would set the counters back.
        if (telemetry.Exporter is { } exporter && _exporting.IsCompleted && interval.To > _ledFrom && !interval.Correction)
        {
            _exporting = exporter.ExportAsync();
            await WaitForExportAsync(_started.Interval / 2 < IntervalWait ? _started.Interval / 2 : IntervalWait, ct).ConfigureAwait(false);
        }
    }

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        if (happened.Kind == RunEventKind.DroneLost && _started is not null)
        {
            telemetry.Runs.AddLostDrones(_started.RunId, 1);
        }
        else if (happened.Kind == RunEventKind.DroneLost)
        {
            _lostEarlier++;
        }

        return default;
    }

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        telemetry.Runs.End(report.RunId);
        if (telemetry.Exporter is not { } exporter || _started is null)
        {
            return;
        }

        var last = exporter.ExportAsync();
        _exporting = last;
        await WaitForExportAsync(FinalWait, ct).ConfigureAwait(false);
        if (!last.IsCompleted || !await last.ConfigureAwait(false))
        {
            Problems = [new($"The collector at {exporter.Address} didn't take the run's final metrics. The report is complete.") { Advice = "Check the address, the protocol, and OTEL_EXPORTER_OTLP_HEADERS." }];
        }
    }

    private async Task WaitForExportAsync(TimeSpan limit, CancellationToken ct) => await _exporting.WaitAsync(limit, clock, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
