namespace Orca.Measurement.Wire;

/// <summary>Writes the fields of a snapshot. The same snapshot always has the same bytes.</summary>
internal sealed class SnapshotWriter : IDisposable
{
    private readonly List<string> _names = [];
    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);

    public WireWriter Body { get; } = new();

    /// <summary>Gets whether empty parts and error messages are left out.</summary>
    public bool IsLean { get; private init; }

    public static void Write(Snapshot snapshot, WireWriter to, bool lean = false)
    {
        using var writer = new SnapshotWriter { IsLean = lean };
        foreach (var scenario in snapshot.Scenarios)
        {
            writer.Scenario(scenario);
        }

        writer.Health(snapshot.Health);
        foreach (var attachment in snapshot.Attachments)
        {
            writer.Attachment(attachment);
        }

        // The names come before the body, but are only known after writing it.
        Header(snapshot.Header, to);
        var start = to.Begin(SnapshotFields.Names);
        writer._names.ForEach(to.Text);
        to.End(start);
        to.Raw(writer.Body.Written);
        if (snapshot.Queues is { } queues)
        {
            start = to.Begin(SnapshotFields.Queues);
            queues.Write(to);
            to.End(start);
        }
    }

    public void Dispose() => Body.Dispose();

    private static void Header(SnapshotHeader header, WireWriter to)
    {
        var start = to.Begin(SnapshotFields.Header);
        to.Text(SnapshotFields.OfHeader.Drone, header.Drone);
        to.Text(SnapshotFields.OfHeader.Life, header.Life);
        to.Number(SnapshotFields.OfHeader.Epoch, header.Epoch);
        to.Number(SnapshotFields.OfHeader.Sequence, header.Sequence);
        to.Number(SnapshotFields.OfHeader.RunTime, header.RunTime.Ticks);
        to.Number(SnapshotFields.OfHeader.Final, header.Final ? 1 : 0);
        to.End(start);
    }

    private void Scenario(ScenarioSnapshot scenario)
    {
        var start = Body.Begin(SnapshotFields.Scenario);
        Name(SnapshotFields.OfScenario.Name, scenario.Name);
        Body.Number(SnapshotFields.OfScenario.Users, scenario.Users);
        Body.Number(SnapshotFields.OfScenario.NamesOverCap, scenario.NamesOverCap);
        Set(SnapshotFields.OfScenario.WarmUp, scenario.WarmUp);
        Set(SnapshotFields.OfScenario.Measured, scenario.Measured);
        foreach (var entry in scenario.Transcript)
        {
            var entryStart = Body.Begin(SnapshotFields.OfScenario.Transcript);
            TranscriptEntry.Figures.Write(entry, this);
            Body.End(entryStart);
        }

        Body.Number(SnapshotFields.OfScenario.Traced, scenario.Traces.Count);
        if (scenario.Traces.WaitingSince is { } since)
        {
            // A zero isn't written.
            Body.Number(SnapshotFields.OfScenario.WaitingSince, Math.Max(1, since.Ticks));
        }

        foreach (var request in scenario.Traces.Recent)
        {
            Trace(request);
        }

        Body.End(start);
    }

    private void Trace(TracedRequest request)
    {
        var start = Body.Begin(SnapshotFields.OfScenario.Trace);
        Body.Text(SnapshotFields.OfTrace.TraceId, request.TraceId);
        Body.Text(SnapshotFields.OfTrace.SpanId, request.SpanId);
        Name(SnapshotFields.OfTrace.Endpoint, request.Endpoint);
        Body.Number(SnapshotFields.OfTrace.Start, request.Start.Ticks);
        Body.Number(SnapshotFields.OfTrace.Time, request.Time.Ticks);
        Body.Number(SnapshotFields.OfTrace.Status, request.Status);
        Body.Number(SnapshotFields.OfTrace.IsClick, request.IsClick ? 1 : 0);
        if (request.Step.Length > 0)
        {
            Body.Text(SnapshotFields.OfTrace.Step, request.Step);
        }

        Body.End(start);
    }

    private void Set(int field, ScenarioMeasurement set)
    {
        var start = Body.Begin(field);
        Body.Number(SnapshotFields.Precision, set.Precision);
        ScenarioMeasurement.Figures.Write(set, this);
        Body.End(start);
    }

    private void Health(DroneHealth health)
    {
        var start = Body.Begin(SnapshotFields.Health);
        Body.Number(SnapshotFields.OfHealth.Processor, health.Processor.Ticks);
        Body.Number(SnapshotFields.OfHealth.Elapsed, health.Elapsed.Ticks);
        Body.Number(SnapshotFields.OfHealth.Processors, health.Processors);
        Body.Number(SnapshotFields.OfHealth.GcPause, health.GcPause.Ticks);
        Body.Number(SnapshotFields.OfHealth.WorkingSet, health.WorkingSet);
        Body.Number(SnapshotFields.OfHealth.Precision, health.SchedulingDelay.Precision);
        HistogramWire.Write(SnapshotFields.OfHealth.SchedulingDelay, health.SchedulingDelay, Body);
        Body.Number(SnapshotFields.OfHealth.MachineBusy, health.MachineBusy.Ticks);
        Body.Number(SnapshotFields.OfHealth.MachineTotal, health.MachineTotal.Ticks);
        Body.Number(SnapshotFields.OfHealth.Quota, (long)Math.Round(health.Quota * 1e3));
        Body.Number(SnapshotFields.OfHealth.Blocked, health.Blocked.Ticks);
        Body.Number(SnapshotFields.OfHealth.Suspended, health.Suspended.Ticks);
        Body.Number(SnapshotFields.OfHealth.DelayBeforeLoad, health.DelayBeforeLoad.Ticks);
        Body.Number(SnapshotFields.OfHealth.SharesProcess, health.SharesProcess ? 1 : 0);
        Body.End(start);
    }

    private void Attachment(Attachment attachment)
    {
        var start = Body.Begin(SnapshotFields.Attachment);
        Name(SnapshotFields.OfAttachment.Scenario, attachment.Scenario);
        Name(SnapshotFields.OfAttachment.Name, attachment.Name);
        Body.Text(SnapshotFields.OfAttachment.Json, attachment.Json);
        Body.End(start);
    }

    public void Name(int field, string name)
    {
        if (!_numbers.TryGetValue(name, out var number))
        {
            _numbers.Add(name, number = _names.Count);
            _names.Add(name);
        }

        Body.Number(field, number);
    }
}
