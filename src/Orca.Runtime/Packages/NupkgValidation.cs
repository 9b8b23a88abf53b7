using System.IO.Compression;
using Orca.Plans;

namespace Orca.Packages;

/// <summary>Checks the size and the paths of a package file before it's read or extracted, since it may come from anyone.</summary>
internal static class NupkgValidation
{
    private const int LongestPath = 400;

    /// <summary>The first fault of a package file, or null. A file that isn't a zip throws <see cref="InvalidDataException"/>.</summary>
    public static Problem? Check(string file, string package, PackageLimits limits)
    {
        var length = new FileInfo(file).Length;
        return (length > limits.FileBytes ? $"its file has more than {limits.FileBytes:N0} bytes" : FindFault(file, limits)) is { } fault
            ? new($"The package file of {package} was rejected: {fault}.") { Advice = "Build the package again, or do not use it." }
            : null;
    }

    /// <summary>Whether a path stays in the package's folder on every operating system. Windows ignores dots and spaces at the end of a name.</summary>
    public static bool IsSafe(string path) =>
        path.Length is > 0 and <= LongestPath
        && !path.Contains('\\') && !path.Contains(':') && !path.Any(char.IsControl)
        && path.Split('/').All(part => part.Length > 0 && part[^1] is not ('.' or ' '));

    private static string? FindFault(string file, PackageLimits limits)
    {
        using var zip = OpenZip(file);
        if (zip.Entries.Count > limits.Files)
        {
            return $"it has {zip.Entries.Count:N0} files, more than the maximum of {limits.Files:N0}";
        }

        var paths = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var total = 0L;
        foreach (var entry in zip.Entries)
        {
            var path = Uri.UnescapeDataString(entry.FullName).TrimEnd('/');
            if (!IsSafe(path) || !IsSafe(entry.FullName.TrimEnd('/')))
            {
                return $"its entry '{Redaction.ForDisplay(entry.FullName)}' has a path that isn't allowed in packages";
            }

            if (!paths.Add(path))
            {
                return $"it has two entries '{Redaction.ForDisplay(path)}', if case is ignored";
            }

            total += entry.Length;
            if (entry.Length < 0 || total > limits.ExtractedBytes)
            {
                return $"its files have more than {limits.ExtractedBytes:N0} bytes";
            }
        }

        return null;
    }

    private static ZipArchive OpenZip(string file)
    {
        try
        {
            return ZipFile.OpenRead(file);
        }
        catch (Exception e) when (e is not (IOException or UnauthorizedAccessException or InvalidDataException))
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
}
