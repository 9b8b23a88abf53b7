using Orca.Plans;

namespace Orca.Results.Series;

/// <summary>A sink that also measures at the leader, such as the state of the target. Its values become series of the intervals.</summary>
/// <remarks>It gets the report to store before all other sinks, so it can add to it.</remarks>
internal interface ISeriesSource : IRunSink
{
    /// <summary>
    /// Gets how long after the end of a period its values are complete. Intervals close that much later. At most 2 seconds.
    /// </summary>
    TimeSpan Delay { get; }

    /// <summary>Returns the plan to announce, with what the source needs of the drones. Called first, and only for a new run.</summary>
    RunPlan Prepare(RunPlan plan) => plan;

    /// <summary>
    /// Returns the values between two run times, without waiting. Periods come in order, on another thread than the sink's calls.
    /// </summary>
    IEnumerable<SeriesValue> Read(TimeSpan from, TimeSpan to);
}
