using Orca.Runs;

namespace Orca.Hosting.Leaders;

/// <summary>Shows the runs that this process leads. Orca.Dashboard implements it.</summary>
internal interface IRunWatcher
{
    /// <summary>Calls <paramref name="lead"/> once, and returns its result.</summary>
    Task<LoadTestResult> WatchAsync(LeaderOptions run, Func<Task<LoadTestResult>> lead);
}
