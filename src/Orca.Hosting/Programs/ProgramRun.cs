using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Orca.Hosting.Configuration;
using Orca.Hosting.Leaders;
using Orca.Isolation;
using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Programs;

/// <summary>The run of a program: its plan, and its tests by scenario.</summary>
internal sealed partial record ProgramRun(RunPlan Plan, IReadOnlyDictionary<string, TestRegistration> Tests) : ITestSource
{
    public ProgramLifecycle? Lifecycle { get; init; }

    /// <inheritdoc cref="RunSpec.Shared"/>
    public ImmutableArray<SharedValue> Shared { get; init; } = [];

    /// <summary>Gets the program's setup and teardown, if they must wait for a service that Orca starts.</summary>
    public ProgramFixture? Fixture { get; init; }

    /// <summary>Gets the plan of the program's package: all scenarios use the test that runs the program to find theirs.</summary>
    public string PackagePlan => PlanFile.Write(Plan with { Scenarios = [.. Plan.Scenarios.Select(scenario => scenario with { Test = TestPackageContents.ProgramTest })] });

    /// <summary>Turns the program's name into a valid package ID.</summary>
    public static string GetPackageId(string name) =>
        string.Join('-', NonIdCharacters().Split(name).Where(word => word.Length > 0)) is { Length: > 0 } id ? id : "load-test";

    public async Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct) => drones is { } local
        ? Finish(Prepare(options.Package ?? GetPackageId(Plan.Name), local))
        : (await new ConfiguredRun(options, clock).PrepareAsync(drones, ct, plan: new("program", PackagePlan)).ConfigureAwait(false)).TryGet(out var prepared, out var problems)
            ? Finish(prepared with { Spec = prepared.Spec with { Culture = CultureInfo.CurrentCulture.Name } })
            : problems;

    public Task<LoadTestResult> AroundAsync(PreparedRun prepared, Func<PreparedRun, Task<LoadTestResult>> run, CancellationToken ct) =>
        Fixture!.RunAsync(
            prepared.Plan,
            (shared, lifecycle) => run(prepared with
            {
                Spec = prepared.Spec with { Shared = shared },
                Stop = lifecycle.Stop,
                TearDown = lifecycle.TearDownAsync,
            }),
            ct);

    private PreparedRun Finish(PreparedRun prepared) => prepared with
    {
        Spec = prepared.Spec with { Plan = AddNotes(prepared.Plan), Shared = Shared },
        Stop = Lifecycle?.Stop,
        TearDown = Lifecycle is null ? null : Lifecycle.TearDownAsync,
    };

    // On a swarm, the plan was read from its file again, which doesn't have these.
    private RunPlan AddNotes(RunPlan read) => read with
    {
        ReplacedSecrets = [.. Plan.ReplacedSecrets.Union(read.ReplacedSecrets)],
        LeavesOutScenarios = Plan.LeavesOutScenarios || read.LeavesOutScenarios,
        Warnings = [.. Plan.Warnings.Union(read.Warnings)],
        IgnoredInput = Plan.IgnoredInput,
        HasGivenTarget = Plan.HasGivenTarget,
        Environments = Plan.Environments,
    };

    /// <summary>Prepares a run in this process. It needs no package, so the report names the program instead.</summary>
    private PreparedRun Prepare(string package, int drones)
    {
        var root = new PackageVersion(package, "1.0.0");
        var seed = Plan.Seed ?? RandomNumberGenerator.GetInt32(int.MaxValue);
        return new(
            new(Plan with { Package = new(root.Id, root.Version), Seed = seed, Quorum = Quorum.Exactly(drones) }),
            new() { Root = root, Packages = [new(root.Id, root.Version, "", [], [])], Hash = "" },
            []);
    }

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NonIdCharacters();
}
