namespace Orca.Measurement.Wire;

/// <summary>The numbers of a snapshot's fields, except those of measurements, which are in their <see cref="FigureList{T}"/>. A number must never get another meaning.</summary>
internal static class SnapshotFields
{
    public const int Header = 1, Names = 2, Scenario = 3, Health = 4, Attachment = 5, Queues = 6;

    /// <summary>The precision of a scenario's histograms, which comes before its figures.</summary>
    public const int Precision = 1;

    public static class OfHeader
    {
        public const int Drone = 1, Life = 2, Epoch = 3, Sequence = 4, RunTime = 5, Final = 6;
    }

    public static class OfScenario
    {
        public const int Name = 1, Users = 2, NamesOverCap = 3, WarmUp = 4, Measured = 5, Transcript = 6, Traced = 7, Trace = 8;
        public const int WaitingSince = 9;
    }

    public static class OfTrace
    {
        public const int TraceId = 1, SpanId = 2, Endpoint = 3, Start = 4, Time = 5, Status = 6, Step = 7, IsClick = 8;
    }

    public static class OfHistogram
    {
        public const int Counts = 1, SumLow = 2, SumHigh = 3, Min = 4, Max = 5, Clamped = 6;
    }

    public static class OfHealth
    {
        public const int Processor = 1, Elapsed = 2, Processors = 3, GcPause = 4, WorkingSet = 5, Precision = 6, SchedulingDelay = 7, MachineBusy = 8, MachineTotal = 9, Quota = 10;
        public const int Blocked = 11, Suspended = 12, DelayBeforeLoad = 13, SharesProcess = 14;
    }

    public static class OfAttachment
    {
        public const int Scenario = 1, Name = 2, Json = 3;
    }
}
