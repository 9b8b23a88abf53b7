using System.Collections.Immutable;
using NuGet.Packaging;
using NuGet.Packaging.Core;
using NuGet.Protocol.Core.Types;
using NuGet.RuntimeModel;

namespace Orca.Packages;

/// <summary>Reads package files.</summary>
internal static class Nupkg
{
    /// <summary>Whether a package file can be read and has this content hash.</summary>
    public static bool Is(string file, string contentHash, CancellationToken ct)
    {
        try
        {
            return ContentHash(file, ct) == contentHash;
        }
        catch (Exception e) when (FeedProblems.IsCorruption(e) || e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public static Outcome<LockedPackage> Read(string file, PackageIdentity expected, ImmutableArray<string> dependencies, bool isRoot, CancellationToken ct)
    {
        try
        {
            using var reader = new PackageArchiveReader(file);
            var identity = reader.GetIdentity();
            if (!identity.Equals(expected))
            {
                return new Problem($"The package file of {expected.Id} {expected.Version} holds {identity.Id} {identity.Version} instead.");
            }

            if (!AssetSelection.ForAnyRuntime(Name(identity), [.. reader.GetFiles().Where(path => !path.EndsWith('/'))], isRoot).TryGet(out var selected, out var problems))
            {
                return problems;
            }

            var assets = ImmutableArray.CreateBuilder<LockedAsset>(selected.Length);
            foreach (var asset in selected)
            {
                ct.ThrowIfCancellationRequested();
                using var stream = reader.GetStream(asset.Path);
                assets.Add(new LockedAsset(asset.Path, asset.Kind, FileHash.Of(stream), asset.Culture));
            }

            return new LockedPackage(identity.Id, identity.Version.ToNormalizedString(), ContentHash(file, ct), dependencies, assets.DrainToImmutable());
        }
        catch (Exception e) when (FeedProblems.IsCorruption(e) || e is FileNotFoundException)
        {
            return Corrupt(expected, e);
        }
    }

    public static string Name(PackageIdentity package) => $"{package.Id} {package.Version.ToNormalizedString()}";

    /// <summary>The dependencies that a package file names.</summary>
    public static FindPackageByIdDependencyInfo Dependencies(string file)
    {
        using var reader = new PackageArchiveReader(file);
        var nuspec = reader.NuspecReader;
        return new(nuspec.GetIdentity(), nuspec.GetDependencyGroups(), nuspec.GetFrameworkAssemblyGroups());
    }

    public static Problem Corrupt(PackageIdentity package, Exception exception) =>
        new($"The package file of {package.Id} {package.Version} is corrupt ({FeedProblems.Corruption(exception)}).")
        {
            Advice = "Build it and push it to the feed again.",
        };

    /// <summary>The dependencies for single runtimes, from the package's <c>runtime.json</c>, or null.</summary>
    public static RuntimeGraph? RuntimeDependencies(string file)
    {
        using var reader = new PackageArchiveReader(file);
        if (!reader.GetFiles().Contains(RuntimeGraph.RuntimeGraphFileName))
        {
            return null;
        }

        using var stream = reader.GetStream(RuntimeGraph.RuntimeGraphFileName);
        return JsonRuntimeFormat.ReadRuntimeGraph(stream);
    }

    private static string ContentHash(string file, CancellationToken ct) => FileHash.Of(file, package: "", path =>
    {
        using var reader = new PackageArchiveReader(path);
        return reader.GetContentHash(ct, () =>
        {
            using var stream = File.OpenRead(path);
            return FileHash.Of(stream);
        });
    });
}
