using Orca.Isolation;
using Orca.Runs;

namespace Orca.Hosting.Leaders;

/// <summary>Runs exactly what was prepared, even if a feed has a later version by now.</summary>
internal sealed record PreparedSource(PreparedRun Run, IReadOnlyDictionary<string, TestRegistration>? Tests = null) : ITestSource
{
    public Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct) => Task.FromResult<Outcome<PreparedRun>>(Run);
}
