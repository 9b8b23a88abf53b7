using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting.Leaders;
using Orca.Plans;

namespace Orca.Hosting.Experiments;

/// <summary>Asks for a test for leaks.</summary>
/// <param name="Iterations">The iterations of each scenario in a round. Default: those of 500 requests.</param>
/// <param name="Users">The users that share them. Default: the scenario's own.</param>
internal sealed record LeakExperiment(long? Iterations, int? Users) : IExperiment
{
    /// <summary>Gets the services of the host that runs it.</summary>
    public IServiceProvider? Services { get; init; }

    public Task<LoadTestResult> RunAsync(
        RunSpec spec, ITestSource? tests, Func<RunSpec, string, Task<LoadTestResult>> run, ExperimentOutput output) =>
        ActivatorUtilities.CreateInstance<LeakTest>(Services!, this, spec, output).RunAsync(run);
}
