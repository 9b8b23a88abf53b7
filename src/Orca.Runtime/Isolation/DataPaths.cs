using Orca.Packages;

namespace Orca.Isolation;

/// <summary>Lets a test in a separate process open its data by path, such as <c>data/users.csv</c>, as it can on its author's machine.</summary>
/// <remarks>Tests may also use files of the drone. So the folders only change for code that names <c>data</c>, and only if the drone has no such folder.</remarks>
internal static class DataPaths
{
    private const string Name = "data";

    /// <summary>Makes the folder of a test's assembly the current and the base folder of this process, if the test needs that.</summary>
    public static void Redirect(string assemblyFile)
    {
        var folder = Path.GetDirectoryName(assemblyFile)!;
        if (!HasData(folder) || !Directory.EnumerateFiles(folder, "*.dll").Any(NamesData))
        {
            return;
        }

        if (!HasData(Environment.CurrentDirectory))
        {
            Environment.CurrentDirectory = folder;
        }

        if (!HasData(AppContext.BaseDirectory))
        {
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", folder + Path.DirectorySeparatorChar);
        }
    }

    /// <summary>Whether a relative path is the data folder, or is in it.</summary>
    public static bool IsData(string path) => path.Split('/', '\\') is [Name, ..] or [".", Name, ..];

    private static bool HasData(string folder) => Directory.Exists(Path.Combine(folder, Name));

    private static bool NamesData(string file)
    {
        using var assembly = AssemblyMetadata.Open(file);
        return assembly?.GetLiterals().Any(IsData) == true;
    }
}
