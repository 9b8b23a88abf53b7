using System.Diagnostics;
using Orca.Packages;
using Orca.Plans;

namespace Orca.Hosting.Configuration;

/// <summary>Gets the assemblies of Orca's optional packages that use internal types, and so only fit their own release.</summary>
internal static class ReleaseAssemblies
{
    public static bool IsOfThisRelease(string file) =>
        File.Exists(file) && FileVersionInfo.GetVersionInfo(file).ProductVersion?.Split('-', '+')[0] == OrcaVersion.Number;

    /// <summary>Downloads a package and its dependencies, and returns the paths of their assemblies.</summary>
    public static async Task<Outcome<string[]>> FetchAsync(
        PackageRequest request, PackageOptions options, TimeProvider clock, CancellationToken ct)
    {
        var resolved = await new PackageResolver(options, clock).ResolveAsync(request, ct).ConfigureAwait(false);
        if (!resolved.TryGet(out var pinned, out var problems))
        {
            return problems;
        }

        var installed = await new PackageInstaller(options, clock: clock).InstallAsync(pinned, ct).ConfigureAwait(false);
        return installed.TryGet(out var package, out problems)
            ? package.Assets.Where(file => file.Asset.Kind == AssetKind.Assembly).Select(assembly => assembly.File).ToArray()
            : problems;
    }
}
