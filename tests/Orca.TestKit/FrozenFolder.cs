using System.Security.Cryptography;

namespace Orca.TestKit;

/// <summary>A folder with the files of a release, which never change.</summary>
public static class FrozenFolder
{
    /// <summary>Hashes the contents of all files.</summary>
    public static string Hash(string folder) => Convert.ToHexStringLower(
        SHA256.HashData([.. ListFiles(folder).SelectMany(file => File.ReadAllBytes(Path.Combine(folder, file)))]));

    /// <summary>Copies the files, for a test that writes. NuGet finds no feeds from the copy.</summary>
    public static TempFolder Copy(string folder)
    {
        var copy = new TempFolder();
        copy.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        foreach (var file in ListFiles(folder))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(copy.At(file))!);
            File.Copy(Path.Combine(folder, file), copy.At(file));
        }

        return copy;
    }

    private static IEnumerable<string> ListFiles(string folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/'))
        .Where(file => !Path.GetFileName(file).StartsWith('.')).Order(StringComparer.Ordinal);
}
