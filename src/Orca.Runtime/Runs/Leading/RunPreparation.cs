using System.Collections.Immutable;
using Orca.Packages;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Prepares a run: validates the plan, resolves and locks the package, and reads its tests without running code.</summary>
internal sealed class RunPreparation(PackageResolver resolver, PackageInstaller installer, Func<long> newSeed)
{
    public async Task<Outcome<PreparedRun>> PrepareAsync(RunRequest request, CancellationToken ct)
    {
        var layers = new List<PlanLayer>();
        if (request.Drones is { } drones)
        {
            // No other drone can join: unless the plan says otherwise, the run needs all of them.
            layers.Add(new("drones of this process", $$"""{ "quorum": {{drones}} }"""));
        }

        var package = request.Package;
        if (request.PlanFile is not null)
        {
            if (ReadFiles(request.PlanFile, request.Environment, layers) is { } unreadable)
            {
                return unreadable;
            }

            // Report an invalid plan before fetching its package.
            if (!Read([.. layers, .. request.Overrides], request, package).TryGet(out var early, out var problems))
            {
                return problems;
            }

            package = early.Package;
        }
        else if (CheckOverrides(request) is { IsEmpty: false } mistakes)
        {
            return mistakes;
        }

        if (package is null)
        {
            return new Problem("Nothing to run: neither a plan file nor a package is given.")
            {
                Advice = "Pass a plan file, or a package such as Acme.Shop.LoadTests@1.4.*.",
            };
        }

        if (!(await LockAsync(package, request, ct)).TryGet(out var pinned, out var unresolved))
        {
            return unresolved;
        }

        if (!(await installer.InstallAsync(pinned, ct)).TryGet(out var installed, out var uninstalled))
        {
            return uninstalled;
        }

        if (!TestPackageContents.Read(installed).TryGet(out var contents, out var unfit))
        {
            return unfit;
        }

        if (request.Plan is not null)
        {
            layers.Add(request.Plan);
        }
        else if (request.PlanFile is null)
        {
            if (contents.PlanJson is null)
            {
                return new Problem($"{pinned.Root} has no orca.json.") { Advice = "Pass a plan file, or pack an orca.json at the root of the package." };
            }

            layers.Add(new($"orca.json of {pinned.Root}", contents.PlanJson));
            if (request.Environment is { } environment && ReadEnvironment(Path.Combine(installed.Folder, "orca.json"), environment, layers) is { } unreadable)
            {
                return unreadable;
            }
        }

        if (!Read([.. layers, .. request.Overrides], request, package, contents.PlanJson).TryGet(out var plan, out var invalid))
        {
            return invalid;
        }

        var skipped = !request.IsLedByProgram && plan.Scenarios.Any(scenario => scenario.Test == contents.Program?.Name) ? contents.LeaderCalls : [];
        if (UnknownTests(plan, contents, pinned.Root).AddRange(RefuseSkipped(skipped, pinned.Root)) is { IsEmpty: false } refusals)
        {
            return refusals;
        }

        var prepared = Finish(plan, pinned, request.Drones, skipped);
        return prepared with
        {
            Warnings = [.. prepared.Warnings, .. RestoreWarnings.Find(installed)],
            NeedsProcess = contents.Needs.Unmet is not null,
            Environments = Environments(Path.Combine(installed.Folder, "orca.json")),
        };
    }

    // Finds mistakes that don't depend on the package's plan, before downloading the package.
    private static ImmutableArray<Problem> CheckOverrides(RunRequest request) => request.Overrides.Count == 0
        ? []
        : [.. PlanFile.Read([new("any plan", """{ "scenarios": { "any": { "load": [ { "users": 1, "for": "24h" } ] } } }"""), .. request.Overrides], new()).Problems
            .Where(problem => problem.Where is { } path && !path.StartsWith("scenarios", StringComparison.Ordinal)
                && !path.StartsWith("thresholds", StringComparison.Ordinal))
            .Where(problem => !problem.Where!.StartsWith(Scenario.WorkloadName, StringComparison.Ordinal))];

    /// <summary>Reads a plan file with its environment and overrides only; it doesn't have to name a package.</summary>
    public static Outcome<RunPlan> ReadPlan(RunRequest request)
    {
        var layers = new List<PlanLayer>();
        return ReadFiles(request.PlanFile!, request.Environment, layers) is { } unreadable
            ? unreadable
            : PlanFile.Read([.. layers, .. request.Overrides], new PlanReadOptions { DefaultName = Path.GetFileNameWithoutExtension(request.PlanFile!) });
    }

    // A lock file replaces resolving, even if the feeds have newer versions.
    private async Task<Outcome<PackageLock>> LockAsync(PackageRequest package, RunRequest request, CancellationToken ct)
    {
        if (request.Allowed.Refuse(package.Id) is { } refusal)
        {
            return refusal;
        }

        var file = request.PlanFile is { } plan ? PackageLockFile.Beside(plan) : null;
        if (file is not null && !request.WritesLock && File.Exists(file))
        {
            if (!PackageLockFile.Read(file).TryGet(out var kept, out var unreadable))
            {
                return unreadable;
            }

            return PackageResolver.Fits(kept.Root, package)
                ? kept
                : new Problem($"The lock file pins {kept.Root}, but the plan asks for {package}.") { Where = file, Advice = "Lock again, or delete the file." };
        }

        if (!(await resolver.ResolveAsync(package, ct)).TryGet(out var pinned, out var problems))
        {
            return problems;
        }

        return request.WritesLock && file is not null && PackageLockFile.Write(file, pinned) is { } unwritten ? unwritten : pinned;
    }

    private static Outcome<RunPlan> Read(IReadOnlyList<PlanLayer> layers, RunRequest request, PackageRequest? package, string? own = null) =>
        PlanFile.Read(layers, new PlanReadOptions
        {
            Package = package,
            PackageRequired = true,
            PlanOfPackage = own,
            DefaultName = request.PlanFile is null ? package!.Id : Path.GetFileNameWithoutExtension(request.PlanFile),
        });

    private static Problem? ReadFiles(string file, string? environment, List<PlanLayer> layers)
    {
        try
        {
            layers.Add(new(file, File.ReadAllText(file)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Reading the plan file {file} failed: {e.Message}");
        }

        return environment is null ? null : ReadEnvironment(file, environment, layers);
    }

    /// <summary>Adds the layers of one or several environments, from their files beside a plan file.</summary>
    public static Problem? ReadEnvironment(string planFile, string environments, List<PlanLayer> layers, string? otherPlanFile = null)
    {
        foreach (var name in EnvironmentNames.Split(environments, name => File.Exists(GetFile(name))))
        {
            // A name from a web request must not lead to another folder.
            var file = GetFile(name);
            if (name.AsSpan().ContainsAny('/', '\\') || !File.Exists(file))
            {
                return UnknownEnvironment(planFile, name, file);
            }

            if (ReadFiles(file, environment: null, layers) is { } unreadable)
            {
                return unreadable;
            }

            layers[^1] = layers[^1] with { IsEnvironment = true };
        }

        return null;

        string GetFile(string name)
        {
            var files = Array.ConvertAll([planFile, otherPlanFile ?? planFile], plan => Path.ChangeExtension(plan, $".{name}.json"));
            return Array.Find(files, File.Exists) ?? files[0];
        }
    }

    private static Problem UnknownEnvironment(string planFile, string environment, string file)
    {
        var known = Environments(planFile);
        return new Problem($"The plan has no environment '{environment}': {file} doesn't exist.")
        {
            Advice = known.Length == 0 ? $"Add {Path.GetFileName(file)} to the test, or run without an environment."
                : NearestName.Find(environment, known) is { } near ? $"Did you mean '{near}'? The plan has {string.Join(", ", known)}."
                : $"Use one that the plan has: {string.Join(", ", known)}.",
            Code = ProblemCode.UnknownEnvironment,
        };
    }

    // orca.staging.json beside orca.json is the environment 'staging'.
    private static string[] Environments(string planFile)
    {
        var plan = Path.GetFileNameWithoutExtension(planFile);
        return
        [
            .. Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(planFile))!, $"{plan}.*.json")
                .Where(file => file != Path.GetFullPath(PackageLockFile.Beside(planFile)))
                .Select(file => Path.GetFileNameWithoutExtension(file)[(plan.Length + 1)..])
                .Order(StringComparer.Ordinal),
        ];
    }

    private static ImmutableArray<Problem> UnknownTests(RunPlan plan, TestPackageContents contents, PackageVersion package)
    {
        var known = contents.Tests.Select(test => test.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. plan.Scenarios
                .Where(scenario => !known.Contains(scenario.Test))
                .Select(scenario => new Problem($"{package} has no test '{scenario.Test}'.")
                {
                    Where = $"scenarios.{scenario.Name}.test",
                    Advice = $"Its tests are: {string.Join(", ", known.Order(StringComparer.Ordinal))}.",
                }),
        ];
    }

    private static ImmutableArray<Problem> RefuseSkipped(ImmutableArray<string> skipped, PackageVersion package)
    {
        var needed = skipped.Remove(TestPackageContents.ResultsCall);
        var problem = new Problem($"{package.Id} needs its {string.Join(" and ", needed)}, which can't run when it starts as a package.")
        {
            Advice = "Start the file itself with 'orca run', or move that code into a test class that implements ISwarmSetup.",
        };
        return needed.IsEmpty ? [] : [problem];
    }

    private PreparedRun Finish(RunPlan plan, PackageLock pinned, int? drones, ImmutableArray<string> skipped)
    {
        if (!skipped.IsEmpty)
        {
            var text = $"This run skips {string.Join(" and ", skipped)} of {pinned.Root.Id}, because it was started from the package. "
                + "Run the file itself, or write the test as a class library.";
            plan = plan with { IgnoredInput = $"{plan.IgnoredInput} {text}".TrimStart() };
        }

        ImmutableArray<string> warnings = [];
        if (drones is not null && Math.Max(drones.Value, plan.Locations.Length) is var all && plan.Quorum.Max > all)
        {
            warnings = plan.Quorum.Min > all ? [.. warnings, $"The plan needs {plan.Quorum.Min} drones, but only {all} can join: the run needs {all}."] : warnings;
            plan = plan with { Quorum = plan.Quorum with { Min = Math.Min(plan.Quorum.Min, all), Max = all } };
        }

        return new(new(plan with { Seed = plan.Seed ?? newSeed() }), pinned, warnings);
    }
}

/// <summary>What the leader should run.</summary>
internal sealed record RunRequest
{
    /// <summary>The test package. Default: the one that the plan file names.</summary>
    public PackageRequest? Package { get; init; }

    /// <summary>The plan of a program or a host. Default: the package's own <c>orca.json</c>.</summary>
    public PlanLayer? Plan { get; init; }

    /// <summary>Whether the package's own program leads the run, and so runs its setup and teardown.</summary>
    public bool IsLedByProgram { get; init; }

    /// <summary>The path of a plan file. Default: the package's own <c>orca.json</c>.</summary>
    public string? PlanFile { get; init; }

    /// <summary>The environment whose <c>orca.&lt;environment&gt;.json</c> overrides the plan. Default: none.</summary>
    public string? Environment { get; init; }

    /// <summary>Settings that override plan and environment, in order.</summary>
    public IReadOnlyList<PlanLayer> Overrides { get; init; } = [];

    /// <summary>Whether to write the lock file beside the plan file again. Default: no, an existing one is used.</summary>
    public bool WritesLock { get; init; }

    /// <summary>What the leader may start. It doesn't fetch another package.</summary>
    public StartPolicy Allowed { get; init; } = new([], TargetRules.Any);

    /// <summary>The number of drones if no others can join, or null.</summary>
    public int? Drones { get; init; }
}

/// <summary>A valid plan with a locked package.</summary>
/// <param name="Spec">What the run tests. Its plan has a seed.</param>
/// <param name="Lock">The package with its dependencies.</param>
/// <param name="Warnings">Warnings for the report.</param>
internal sealed record PreparedRun(RunSpec Spec, PackageLock Lock, ImmutableArray<string> Warnings)
{
    /// <summary>The spec as drones and reports get it.</summary>
    public RunSpec Spec { get; init => field = WithTimedRates(value); } = WithTimedRates(Spec);

    public RunPlan Plan { get => Spec.Plan; init => Spec = Spec with { Plan = value }; }

    /// <inheritdoc cref="Show"/>
    public RunPlan ShownPlan => Show(Plan, Lock);

    /// <summary>The names of the package's environments.</summary>
    public IReadOnlyList<string> Environments { get; init; } = [];

    /// <summary>Whether the service that Orca starts has the startup hook.</summary>
    public bool HasHook { get; init; }

    /// <summary>Whether the package needs a framework or library that this process wasn't started with.</summary>
    public bool NeedsProcess { get; init; }

    /// <summary>Whether the drones get the packages from the leader instead of a feed.</summary>
    public bool LeaderSendsPackages { get; init; }

    /// <summary>What the host has set for the run, or null.</summary>
    public RunTerms? Terms { get; init; }

    /// <summary>A stop that came before the run had a leader, or null. The run then only writes its report.</summary>
    public StopRequest? Stop { get; init; }

    /// <summary>The teardown of the program that leads the run, or null. It runs between the load and the report.</summary>
    public Func<Task<Problem?>>? TearDown { get; init; }

    /// <summary>Returns a problem once the service that Orca has started has exited. That ends the load, and fails the run.</summary>
    public Func<Problem?>? FindServiceExit { get; init; }

    /// <summary>The plan without credentials, and with the package that really runs, whichever one a setting names.</summary>
    public static RunPlan Show(RunPlan plan, PackageLock pinned)
    {
        var shown = Redaction.HideCredentials(plan) with { Package = new(pinned.Root.Id, pinned.Root.Version) };

        // A host's rules decide on this target. Masking can change where an address leads, as in /a/token=x/../../b.
        return plan.Target is { } real
            && (real.Authority, HideKeys(real.AbsolutePath)) != (shown.Target!.Authority, shown.Target.AbsolutePath)
            ? shown with { Target = new($"{real.Scheme}://{real.Authority}/") }
            : shown;

        static string HideKeys(string path) => Credentials.Hide(path, PathKeys.FindAtStart(path));
    }

    private static RunSpec WithTimedRates(RunSpec spec) => spec with { Plan = spec.Plan.WithTimedRates() };
}
