using System.Reflection;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>
/// Sorts the files that a build copies: into the test package, from a dependency, or left behind because they can hold secrets.
/// </summary>
internal sealed class CopiedFiles
{
    private const int MostNamed = 50;

    // The SDK's own files, also those of a referenced program, and Orca's.
    private static readonly string[] Generated =
    [
        ".deps.json", ".runtimeconfig.json", ".staticwebassets.endpoints.json", ".staticwebassets.runtime.json", ".pdb", "Orca.Worker.dll",
    ];

    public CopiedFiles(BuildOutput build)
    {
        foreach (var file in build.Copied.Where(file => IsData(file, build) || !IsGenerated(file)).DistinctBy(file => file.Target))
        {
            if (FindInPackage(file, build) is { } copy)
            {
                OfPackages.Add(copy);
            }
            else if ((build.Packs(file) ?? GetDefault(file, build) ?? build.PacksCopiedFiles) is not { } isPacked)
            {
                Undecided.Add(file);
            }
            else if (isPacked)
            {
                Packed.Add(file);
            }
        }
    }

    public List<ListedFile> Packed { get; } = [];

    public List<PackageCopy> OfPackages { get; } = [];

    /// <summary>Gets the files about which the project says nothing. They stay behind.</summary>
    public List<ListedFile> Undecided { get; } = [];

    /// <summary>Names the files that stay behind, and the line that includes them.</summary>
    public static string Describe(IReadOnlyList<string> left, bool isSingleFile)
    {
        var names = string.Join(", ", left.Take(MostNamed)) + (left.Count > MostNamed ? $", and {left.Count - MostNamed} more" : "");
        var line = isSingleFile
            ? "'#:property OrcaPackCopiedFiles=true' to the file"
            : "<OrcaPackCopiedFiles>true</OrcaPackCopiedFiles> to the project";
        return $"The test won't find {names}: files that the build copies can hold secrets, so they aren't packed. "
            + $"To pack them, add {line}. With false, they stay behind without this warning.";
    }

    private static bool IsData(ListedFile file, BuildOutput build) => build.IsOwn(file) && file.Target.Split('/') is ["data", ..];

    // A dot file, such as .env, is in the data folder for another program. No test needs those of git or of the Finder.
    private static bool? GetDefault(ListedFile file, BuildOutput build)
    {
        if (!IsData(file, build))
        {
            return IsNative(file) ? true : null;
        }

        return Array.Find(file.Target.Split('/'), name => name.StartsWith('.')) switch
        {
            null => true,
            ['.', 'g', 'i', 't', ..] or ".DS_Store" => false,
            _ => null,
        };
    }

    private static bool IsGenerated(ListedFile file) =>
        Array.Exists(Generated, end => file.Target.EndsWith(end, StringComparison.OrdinalIgnoreCase))
        || Path.GetFileNameWithoutExtension(file.Source) == "apphost"
        || (file.Target.StartsWith("orca.", StringComparison.Ordinal) && file.Target.EndsWith(".json", StringComparison.Ordinal));

    // NuGet's folders have {id}/{version}/{path}.
    private static PackageCopy? FindInPackage(ListedFile file, BuildOutput build) => build.PackageFolders
        .Select(folder => Path.GetRelativePath(folder, file.Source).Replace('\\', '/'))
        .Where(path => !Path.IsPathRooted(path))
        .Select(path => path.Split('/', 3) is [not ".." and var id, _, var source] ? new PackageCopy(id, source, file.Target) : null)
        .FirstOrDefault(copy => copy is not null);

    private static bool IsNative(ListedFile file)
    {
        var isInFolder = file.Target.Contains('/', StringComparison.Ordinal) && !file.IsForOneRuntime;
        if (isInFolder || Path.GetExtension(file.Target) is not (".so" or ".dylib" or ".dll"))
        {
            return false;
        }

        try
        {
            _ = AssemblyName.GetAssemblyName(file.Source);
            return false;
        }
        catch (BadImageFormatException)
        {
            return true;
        }
    }
}
