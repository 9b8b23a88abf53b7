namespace Orca.Measurement;

/// <summary>How the time is recorded that users and requests can have spent waiting for their drone.</summary>
internal sealed partial class ScenarioRecorder
{
    /// <summary>Records for how many nanoseconds of a finished iteration's active time the drone was congested.</summary>
    public void Congested(MeasuredPart part, long time, long active, string? kind)
    {
        DelayMeasurement.Record(ref Shard[part].Congested, time, _precision);
        RecordIfTimedOut(ref Shard[part].CongestedTimeouts, kind, time, active);
    }

    public void CongestedStep(MeasuredPart part, int step, long time) =>
        DelayMeasurement.Record(ref Shard[part].Step(step).Congested, time, _precision);

    public void CongestedRequest(MeasuredPart part, in RequestMeasurement request, long time)
    {
        // These delays are compared with the requests' times, and an interrupted request has none.
        if (time < DelayMeasurement.Shortest || request.Failure?.Kind == HttpMeasurement.Interrupted)
        {
            return;
        }

        var set = Shard[part];
        var ofStep = set.Step(request.Step).HttpOrNew();
        DelayMeasurement.Record(ref ofStep.Congested, time, _precision);
        DelayMeasurement.Record(ref set.Endpoint(request.Endpoint).Congested, time, _precision);
        RecordIfTimedOut(ref ofStep.CongestedTimeouts, request.Failure?.Kind, time, request.Time);
    }

    /// <summary>Adds an iteration's active nanoseconds within the measured time, their congested part, and its paced part.</summary>
    public void Active(long time, long congested, long paced)
    {
        var set = Shard.Measured;
        set.Actives += time > 0 ? 1 : 0;
        set.ActiveTicks += time / 100;
        set.CongestedTicks += congested / 100;
        set.PacedTicks += paced / 100;
    }

    public void AskedForPace() => Shard.Measured.Paces++;

    /// <summary>Records the measured time for which a user waited for a thread.</summary>
    public void Queued(TimeSpan time, bool neverBegan)
    {
        var set = Shard.Measured;
        set.QueuedTicks += time.Ticks;
        set.NeverBegan += neverBegan ? 1 : 0;
    }

    private void RecordIfTimedOut(ref DelayMeasurement? timeouts, string? kind, long congested, long time)
    {
        if (kind is not null && HttpMeasurement.IsTimeout(kind) && 2 * congested > time)
        {
            DelayMeasurement.Record(ref timeouts, time, _precision);
        }
    }
}
