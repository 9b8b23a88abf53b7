using NuGet.Packaging;

namespace Orca.Packages;

/// <summary>A package file that isn't on a feed yet.</summary>
/// <param name="Name">Its ID and version.</param>
/// <param name="Orca">The version of Orca that it depends on, or null.</param>
internal sealed record PackageFile(PackageVersion Name, Version? Orca)
{
    /// <summary>Checks a package file, and reads its manifest.</summary>
    public static Outcome<PackageFile> Read(string file)
    {
        try
        {
            if (NupkgValidation.Check(file, Path.GetFileName(file), PackageLimits.Default) is { } refused)
            {
                return refused;
            }

            var manifest = Nupkg.Dependencies(file);
            var orca = manifest.DependencyGroups.SelectMany(group => group.Packages).Where(used => SharedAssemblies.IsOrca(used.Id)).Max(used => used.VersionRange.MinVersion);
            return manifest.PackageIdentity is { Id: { Length: <= PackageIdValidator.MaxPackageIdLength } id, Version: { } version } && PackageIdValidator.IsValidPackageId(id)
                ? new PackageFile(new(id, version.ToNormalizedString()), orca?.Version)
                : throw new InvalidDataException("it has no valid ID and version");
        }
        catch (Exception e) when (FeedProblems.IsCorruption(e) || e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new Problem($"'{file}' can't be read as a NuGet package: {FeedProblems.Corruption(e)}.") { Advice = "Create it with 'dotnet pack'." };
        }
    }
}
