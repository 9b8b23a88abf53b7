using Orca.Hosting.Experiments;
using Orca.Plans;

namespace Orca;

public sealed partial class LoadTest
{
    /// <summary>
    /// Makes <see cref="RunAsync"/> look for a memory leak in the .NET service under test, in place of the scenarios' load and
    /// thresholds. See <see cref="LoadTestResult.Leaks"/>.
    /// </summary>
    /// <remarks>
    /// It forces garbage collections in the service, and pauses a suspect for two snapshots of its heap. The service must run in a
    /// separate process: the one that listens on the target's port, or those that <see cref="Diagnose"/> names.
    /// </remarks>
    /// <param name="iterations">The iterations of each scenario in a round. Default: as many as send 500 requests.</param>
    /// <param name="users">The users of each scenario. Default: its own, or 4 in place of a rate.</param>
    public LoadTest FindLeaks(long? iterations = null, int? users = null)
    {
        if (iterations is < 1 or > PlanLimits.MaxIterations || users is < 1 or > PlanLimits.MaxUsers)
        {
            _problems.Add(new("'FindLeaks' takes 1 to 1,000,000,000,000 iterations, and 1 to 1,000,000 users."));
        }

        _experiment = new LeakExperiment(iterations, users);
        return this;
    }
}
