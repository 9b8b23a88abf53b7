using System.Collections.Immutable;
using NuGet.Versioning;

namespace Orca.Packages;

/// <summary>What the assemblies of a test package need from the process that loads them. .NET can only add these when a process starts.</summary>
/// <param name="OfAspNetCore">The assemblies that they expect from the shared framework of ASP.NET Core.</param>
/// <param name="Common">The package's copies of assemblies whose types the test exchanges with Orca or ASP.NET Core. All must use the latest copy, as in one program.</param>
internal sealed record ProcessNeeds(ImmutableArray<string> OfAspNetCore, ImmutableArray<PackagedAssembly> Common)
{
    /// <summary>Gets one of <see cref="OfAspNetCore"/> that neither this process nor Orca has, or null.</summary>
    public string? Missing => OfAspNetCore.Except(FrameworkPackages.HostFiles.Select(Path.GetFileNameWithoutExtension))
        .FirstOrDefault(name => !BundledExtensions.Has(name!));

    /// <summary>Names what this process lacks, or is null.</summary>
    public string? Unmet =>
        Missing is { } missing ? $"ASP.NET Core (for {missing})"
        : Common.FirstOrDefault(copy => copy.Version.Major > SharedAssemblies.All.GetValueOrDefault(copy.Name)?.Major) is { } later ? $"{later.Name} {later.Version.Major}"
        : null;

    /// <summary>Compares the references of all assemblies with what they'll find: each other, the frameworks, and what the host shares.</summary>
    public static Outcome<ProcessNeeds> Read(InstalledPackage package)
    {
        var all = package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Assembly).Select(ReadAssembly).ToList();
        var latest = all.Where(copy => !SharedAssemblies.IsOrca(copy.Name)).OrderByDescending(copy => copy.Version)
            .DistinctBy(copy => copy.Name, StringComparer.OrdinalIgnoreCase).ToDictionary(copy => copy.Name, StringComparer.OrdinalIgnoreCase);
        ImmutableArray<Problem> problems = [.. all.SelectMany(user => user.References.Select(used => Check(user.Package, used.Name, used.Version, latest))).OfType<Problem>().Distinct()];
        if (!problems.IsEmpty)
        {
            return problems;
        }

        var references = all.SelectMany(user => user.References).ToList();
        var ofAspNetCore = references.Select(used => used.Name).Distinct()
            .Where(name => !latest.ContainsKey(name) && !IsInEveryHost(name) && FrameworkPackages.AspNetCore.ContainsKey(name)).ToList();
        var usesAspNetCore = ofAspNetCore.Count > 0;
        var hasCommon = usesAspNetCore || references.Exists(used => SharedAssemblies.IsReplaced(used.Name, used.Version.Major));
        var common = latest.Values.Where(copy => hasCommon && (IsInEveryHost(copy.Name) || (usesAspNetCore && FrameworkPackages.AspNetCore.ContainsKey(copy.Name)))).ToList();

        // What these reference must be common too.
        for (var i = 0; i < common.Count; i++)
        {
            common.AddRange([.. common[i].References.Select(used => latest.GetValueOrDefault(used.Name)).OfType<PackagedAssembly>().Except(common)]);
        }

        return new ProcessNeeds([.. ofAspNetCore], [.. common]);
    }

    /// <summary>Whether a drone provides an assembly without a package.</summary>
    public static bool IsProvided(string name) => IsInEveryHost(name) || FrameworkPackages.HasAssembly(name) || FrameworkPackages.AspNetCore.ContainsKey(name);

    private static bool IsInEveryHost(string name) => SharedAssemblies.All.ContainsKey(name) || FrameworkPackages.Assemblies.ContainsKey(name);

    private static Problem? Check(PackageVersion user, string name, Version version, Dictionary<string, PackagedAssembly> latest) =>
        SharedAssemblies.All.ContainsKey(name) ? latest.GetValueOrDefault(name)?.Version >= version ? null : SharedAssemblies.Check(user.ToString(), name, new NuGetVersion(version))
        : latest.ContainsKey(name) || IsProvided(name) ? null
        : new($"{user} uses the assembly {name}, which is neither in the package nor in its dependencies.")
        {
            Advice = $"Let the test project reference the package that contains {name}, without PrivateAssets, and pack it again.",
        };

    private static PackagedAssembly ReadAssembly(InstalledAsset asset)
    {
        using var assembly = AssemblyMetadata.Open(asset.File);
        return new(asset.Package, asset.File, assembly?.Reader.GetAssemblyDefinition().Version ?? new(0, 0), [.. assembly?.References ?? []]);
    }
}

/// <summary>An installed assembly, with the assemblies that it references.</summary>
internal sealed record PackagedAssembly(PackageVersion Package, string File, Version Version, ImmutableArray<(string Name, Version Version)> References)
{
    public string Name { get; } = Path.GetFileNameWithoutExtension(File);
}
