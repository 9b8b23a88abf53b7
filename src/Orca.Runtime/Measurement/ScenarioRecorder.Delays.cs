namespace Orca.Measurement;

/// <summary>How the time is recorded that users and requests can have spent waiting for their drone.</summary>
internal sealed partial class ScenarioRecorder
{
    /// <summary>Records for how many nanoseconds of a finished iteration's active time the drone was congested.</summary>
    public void Congested(MeasuredPart part, long time) => DelayMeasurement.Record(ref Shard[part].Congested, time, _precision);

    public void CongestedStep(MeasuredPart part, int step, long time) =>
        DelayMeasurement.Record(ref Shard[part].Step(step).Congested, time, _precision);

    public void CongestedRequest(MeasuredPart part, in RequestMeasurement request, long time)
    {
        // These delays are compared with the requests' times, and an interrupted request has none.
        if (time >= DelayMeasurement.Shortest && request.Failure?.Kind != HttpMeasurement.Interrupted)
        {
            var set = Shard[part];
            DelayMeasurement.Record(ref set.Step(request.Step).HttpOrNew().Congested, time, _precision);
            DelayMeasurement.Record(ref set.Endpoint(request.Endpoint).Congested, time, _precision);
        }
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
}
