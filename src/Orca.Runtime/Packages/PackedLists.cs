namespace Orca.Packages;

/// <summary>
/// The names of the files beside a test's assembly in which a pack describes the build. Each exists only if it has lines.
/// </summary>
internal static class PackedLists
{
    /// <summary>The assemblies of referenced projects and files. Like those of dependencies, they aren't searched for tests.</summary>
    public const string References = "orca.references.txt";

    /// <summary>One <see cref="PackageCopy"/> on each line.</summary>
    public const string Copies = "orca.copies.txt";

    /// <summary>On each line, the ID of a package, <c>|</c>, and the kind of its files that the build leaves out.</summary>
    public const string Exclusions = "orca.exclusions.txt";

    /// <summary>The kinds of files in <see cref="Exclusions"/>, by NuGet's names.</summary>
    public const string Runtime = "runtime", Native = "native";
}

/// <summary>A file that the build copies from a package to its output.</summary>
/// <param name="Package">The ID of the package.</param>
/// <param name="Source">The path in the package.</param>
/// <param name="Target">The path from the folder of the test's assembly.</param>
internal sealed record PackageCopy(string Package, string Source, string Target)
{
    public static PackageCopy? Parse(string line) =>
        line.Split('|') is [var package, var source, var target] ? new(package, source, target) : null;

    public override string ToString() => $"{Package}|{Source}|{Target}";
}
