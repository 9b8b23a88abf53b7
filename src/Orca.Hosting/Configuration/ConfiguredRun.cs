using System.Security.Cryptography;
using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Configuration;

/// <summary>Prepares the plan and package that a leader's options name. Also inspects them.</summary>
internal sealed class ConfiguredRun
{
    private readonly OrcaOptions _options;
    private readonly PackageResolver _resolver;
    private readonly PackageInstaller _installer;

    public ConfiguredRun(OrcaOptions options, TimeProvider clock)
    {
        var packages = GetPackageOptions(options);
        (_options, _resolver, _installer) = (options, new(packages, clock), new(packages));
    }

    /// <summary>Gets the package feeds and the package cache of a leader or drone.</summary>
    public static PackageOptions GetPackageOptions(OrcaOptions options) => new()
    {
        ConfigurationRoot = Path.GetFullPath(NullIfBlank(options.NuGetConfigRoot) ?? Environment.CurrentDirectory),
        ExtraFeeds = [.. options.Feeds],
        CacheFolder = Path.GetFullPath(NullIfBlank(options.Cache) ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "packages")),
        CacheBytes = options.CacheLimit,
    };

    /// <summary>Gets the text, or null if it is empty or white space.</summary>
    public static string? NullIfBlank(string? text) => string.IsNullOrWhiteSpace(text) ? null : text;

    /// <summary>Reads the layers with which options override a plan.</summary>
    public static Outcome<PlanLayer[]> ReadOverrides(OrcaOptions options) => options.Load.ToLayers(options.Set.AsReadOnly());

    /// <summary>Reads the plan, and downloads, locks, and checks its package.</summary>
    /// <param name="drones">How many drones there can be, or null if others can join.</param>
    /// <param name="ct">Cancelled to give up.</param>
    /// <param name="writesLock">Whether to write a lock file beside the plan.</param>
    /// <param name="plan">The plan to use instead of the package's own. Default: none.</param>
    public async Task<Outcome<PreparedRun>> PrepareAsync(int? drones, CancellationToken ct, bool writesLock = false, PlanLayer? plan = null) =>
        CreateRequest(drones).TryGet(out var request, out var problems)
            ? await PrepareAsync(request with { WritesLock = writesLock, Plan = plan, IsLedByProgram = plan is not null }, ct).ConfigureAwait(false)
            : problems;

    /// <summary>Does the same for a runner's request, which overrides the options.</summary>
    public async Task<Outcome<PreparedRun>> PrepareAsync(OrcaRunRequest asked, int? drones, CancellationToken ct)
    {
        PlanLayer? plan = null;
        if (!ReadOverrides(_options).TryGet(out var overrides, out var problems)
            || !asked.WriteOverrides().TryGet(out var own, out problems)
            || (asked.Plan is not null && !asked.WritePlan().TryGet(out plan, out problems)))
        {
            return problems;
        }

        var request = new RunRequest
        {
            Package = new(asked.Package, NullIfBlank(asked.Version)),
            Plan = plan,
            Environment = NullIfBlank(asked.Environment) ?? NullIfBlank(_options.Environment),
            Overrides = [.. overrides, .. own],
            Drones = drones,
        };
        return await PrepareAsync(request, ct).ConfigureAwait(false);
    }

    /// <summary>Reads what the package of a request offers, without running its code.</summary>
    public async Task<Outcome<OrcaPackage>> DescribeAsync(OrcaRunRequest asked, int? drones, CancellationToken ct)
    {
        if (_options.Allowed.Refuse(asked.Package) is { } refusal)
        {
            return refusal;
        }

        var installing = await InstallAsync(asked.Package, asked.Version, ct).ConfigureAwait(false);
        if (!installing.TryGet(out var installed, out var problems)
            || !TestPackageContents.Read(installed).TryGet(out var contents, out problems))
        {
            return problems;
        }

        var package = new OrcaPackage(installed.Lock.Root.Id, installed.Lock.Root.Version)
        {
            Tests = [.. contents.Tests.Select(test => new OrcaTest(test.Name, test.Description))],
        };
        if (contents.PlanJson is null && asked.Plan is null)
        {
            return package;
        }

        var preparing = await PrepareAsync(asked with { Version = $"[{package.Version}]" }, drones, ct).ConfigureAwait(false);
        return preparing.TryGet(out var run, out problems)
            ? package with { Environments = run.Environments, Plan = run.ShownPlan }
            : problems;
    }

    /// <summary>Reads the plan as a leader would run it. If the plan file names no package, only the file is checked.</summary>
    public async Task<Outcome<RunPlan>> ReadPlanAsync(CancellationToken ct, bool writesLock = false)
    {
        if (!CreateRequest(drones: null).TryGet(out var request, out var problems))
        {
            return problems;
        }

        if (request is { PlanFile: not null, Package: null })
        {
            var file = RunPreparation.ReadPlan(request);
            if (!file.TryGet(out var plan, out _) || plan.Package is null)
            {
                return file;
            }
        }

        return (await PrepareAsync(drones: null, ct, writesLock).ConfigureAwait(false)).TryGet(out var prepared, out problems) ? prepared.Plan : problems;
    }

    /// <summary>Lists the package's tests without running its code.</summary>
    public async Task<Outcome<TestDescription[]>> ListTestsAsync(CancellationToken ct) =>
        (await InstallAsync(_options.Package!, _options.Version, ct).ConfigureAwait(false)).TryGet(out var installed, out var problems)
        && TestPackageContents.Read(installed).TryGet(out var contents, out problems)
            ? contents.Tests.ToArray()
            : problems;

    private async Task<Outcome<InstalledPackage>> InstallAsync(string id, string? version, CancellationToken ct) =>
        (await _resolver.ResolveAsync(new(id, NullIfBlank(version)), ct).ConfigureAwait(false)).TryGet(out var pinned, out var problems)
            ? await _installer.InstallAsync(pinned, ct).ConfigureAwait(false)
            : problems;

    private Task<Outcome<PreparedRun>> PrepareAsync(RunRequest request, CancellationToken ct) =>
        new RunPreparation(_resolver, _installer, static () => RandomNumberGenerator.GetInt32(int.MaxValue))
            .PrepareAsync(request with { Allowed = _options.Allowed }, ct);

    private Outcome<RunRequest> CreateRequest(int? drones)
    {
        if (!ReadOverrides(_options).TryGet(out var overrides, out var problems))
        {
            return problems;
        }

        return new RunRequest
        {
            Package = NullIfBlank(_options.Package) is { } id ? new PackageRequest(id, NullIfBlank(_options.Version)) : null,
            PlanFile = NullIfBlank(_options.Plan),
            Environment = NullIfBlank(_options.Environment),
            Overrides = overrides,
            Drones = drones,
        };
    }
}
