namespace Orca.Tests.Elasticsearch;

/// <summary>A clock on which the sink waits ten times as long for its server at the end of a run. Pauses keep their length.</summary>
internal sealed class PatientClock : TimeProvider
{
    private const int Patience = 10;

    public override long GetTimestamp() => System.GetTimestamp() / Patience;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Deadline(System.CreateTimer(callback, state, dueTime, period));

    // The sink changes a timer only to bring the deadline of a request forward.
    private sealed class Deadline(ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime * Patience, period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
