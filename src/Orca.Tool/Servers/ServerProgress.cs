using System.Text.Json;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Tool.Servers;

/// <summary>Shows each event and interval of a server's run once, whichever replicas send them.</summary>
internal sealed class ServerProgress(IRunSink view)
{
    private readonly HashSet<string> _shown = new(StringComparer.Ordinal);
    private bool _hasBegun;

    /// <summary>Gets the number of the first interval that it hasn't shown.</summary>
    public int NextInterval { get; private set; }

    public async Task ShowAsync(JsonElement progress, CancellationToken ct)
    {
        if (progress.Member("events") is { ValueKind: JsonValueKind.Array } all)
        {
            var events = all.EnumerateArray().Select(one => ReportReader.ReadPart<RunEvent>(one.GetRawText()));
            await ShowAsync(events.OfType<RunEvent>(), ct).ConfigureAwait(false);
        }

        if (progress.Member("report") is { ValueKind: JsonValueKind.Object } json
            && RunReportJson.Read(json.GetRawText()).TryGet(out var report, out _))
        {
            await ShowIntervalsAsync(report, ct).ConfigureAwait(false);
        }
    }

    public async Task EndAsync(RunReport report, CancellationToken ct)
    {
        await ShowAsync(report.Events, ct).ConfigureAwait(false);
        await ShowIntervalsAsync(report, ct).ConfigureAwait(false);
        await view.EndAsync(report, ct).ConfigureAwait(false);
    }

    private async Task ShowAsync(IEnumerable<RunEvent> events, CancellationToken ct)
    {
        foreach (var happened in events.Where(happened => _shown.Add(happened.Text)))
        {
            await view.EventAsync(happened, ct).ConfigureAwait(false);
        }
    }

    private async Task ShowIntervalsAsync(RunReport report, CancellationToken ct)
    {
        if (!_hasBegun && report.StartTime is { } start && PlanFile.ReadOfReport(report.Plan).TryGet(out var plan, out _))
        {
            _hasBegun = true;
            var drones = report.Drones.Where(drone => drone.Rank is not null);
            RunStarted started = new()
            {
                RunId = report.RunId,
                Swarm = report.Swarm,
                Plan = plan,
                Packages = report.Packages,
                Drones = [.. drones.Select(drone => new ReportedDrone(drone.Id, drone.Life, drone.Rank!.Value, drone.Host ?? ""))],
                StartTime = start,
            };
            await view.BeginAsync(started, ct).ConfigureAwait(false);
        }

        foreach (var interval in report.Intervals.Where(interval => interval.Number >= NextInterval))
        {
            NextInterval = interval.Number + 1;
            await view.IntervalAsync(interval, ct).ConfigureAwait(false);
        }
    }
}
