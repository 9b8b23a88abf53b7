using System.Diagnostics;
using System.Diagnostics.Metrics;
using Orca.Hosting.Connectors;

namespace Orca.Hosting.Telemetry;

/// <summary>The meter and the activity source <c>Orca</c>, for monitoring the host.</summary>
internal sealed class OrcaTelemetry
{
    public const string Name = "Orca";

    public OrcaTelemetry(IMeterFactory meters, IEnumerable<ISwarmConnector> connectors, MemberLoops loops, IMetricsExporter? exporter = null)
    {
        var meter = meters.Create(Name);
        (Runs, Series, Exporter) = (new(meter), new(meter), exporter);
        meter.CreateObservableGauge(
            "orca.swarm.connected", () => connectors.All(connector => connector.ConnectionProblem is null) ? 1 : 0, description: "1 while this host is connected to its swarm.");
        meter.CreateObservableGauge("orca.members", () => loops.Running.Count, "{member}", "Leader and drones that run in this host.");
    }

    public static ActivitySource Activities { get; } = new(Name);

    public RunInstruments Runs { get; }

    public SeriesInstruments Series { get; }

    public IMetricsExporter? Exporter { get; }
}

/// <summary>Sends the meter to a collector. Orca.OpenTelemetry implements it, so that other programs don't carry OpenTelemetry. Thread-safe.</summary>
internal interface IMetricsExporter
{
    string Address { get; }

    /// <summary>Gets whether an export has what the counters added since the last one, instead of their totals.</summary>
    bool SendsDeltas { get; }

    /// <summary>Begins to listen to the meter, unless it already does. Returns why it can't, or null.</summary>
    Problem? Start();

    /// <summary>Sends the current values. Returns whether the collector took them.</summary>
    Task<bool> ExportAsync();
}
