using Orca.Hosting.Watchers;
using Orca.Packages;

namespace Orca.Hosting.Leaders;

/// <summary>Describes one run. The host's options give the defaults, and stay as they are.</summary>
/// <param name="Host">Valid options of the host.</param>
/// <param name="Tests">The plan and its tests, or null for the plan file or package that the options name.</param>
internal sealed record RunSettings(OrcaOptions Host, ITestSource? Tests = null)
{
    public LeaderMode Mode { get; init; } = Host.Mode;

    /// <summary>Gets the folder in which the run gets its subfolder.</summary>
    public string Out { get; init; } = Host.Out;

    public ConsoleOutput Console { get; init; } = Host.Console;

    public bool Once { get; init; } = Host.Once;

    public TestIsolation? Isolation { get; init; } = Host.Isolation;

    /// <summary>Gets whether its tests are neither compiled into this program nor built into Orca.</summary>
    public bool RunsPackage =>
        Tests is null || (Tests is PreparedSource { Tests: null } prepared && !BuiltInPackage.IsIn(prepared.Run.Lock));

    public TargetWatch Watch { get; init; } = TargetWatch.OfProcess(hasHook: Tests is PreparedSource { Run.HasHook: true });

    /// <summary>Gets whether a runner leads it for a caller, so that the host's commit says nothing about it.</summary>
    public bool IsOfRunner { get; private init; }

    /// <summary>Describes a run that a runner starts or, without tests, takes over.</summary>
    public static RunSettings OfRunner(OrcaOptions host, ITestSource? tests) => new(host, tests)
    {
        Mode = tests is null ? LeaderMode.Resume : LeaderMode.Start,
        Console = ConsoleOutput.None,
        Once = false,

        // A test that crashes must not end the host.
        Isolation = host.Isolation ?? TestIsolation.Process,
        IsOfRunner = true,
    };
}
