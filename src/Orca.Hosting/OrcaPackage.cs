using Orca.Plans;

namespace Orca.Hosting;

/// <summary>What a test package offers.</summary>
/// <param name="Id">The package's ID.</param>
/// <param name="Version">The version that the request resolves to.</param>
public sealed record OrcaPackage(string Id, string Version)
{
    /// <summary>Gets its tests, by name.</summary>
    public IReadOnlyList<OrcaTest> Tests { get; init; } = [];

    /// <summary>Gets the names of its environments.</summary>
    public IReadOnlyList<string> Environments { get; init; } = [];

    /// <summary>Gets the plan that the request would run, with credentials masked, or <see langword="null"/> if there is none.</summary>
    public RunPlan? Plan { get; init; }

    /// <summary>Gets the parameters of <see cref="Plan"/>, each with its text or the name of its secret.</summary>
    public IReadOnlyDictionary<string, ParameterValue> Parameters => Plan?.Parameters ?? ParameterValue.None;
}

/// <summary>A test in a package.</summary>
/// <param name="Name">The name that plans use.</param>
/// <param name="Description">What it does, or <see langword="null"/>.</param>
public sealed record OrcaTest(string Name, string? Description);
