namespace Orca.Execution;

/// <summary>The folder <c>data</c> beside a test.</summary>
internal static class DataFolder
{
    private const string Name = "data";

    /// <summary>The folder beside this program: next to <c>load.cs</c>, or copied next to the assembly of a project.</summary>
    public static string OfThisProgram { get; } = Path.Combine(AppContext.GetData("EntryPointFileDirectoryPath") as string ?? AppContext.BaseDirectory, Name);

    /// <summary>Gets the folder beside an assembly.</summary>
    public static string Beside(string assembly) => Path.Combine(Path.GetDirectoryName(assembly)!, Name);

    /// <summary>Opens a file of a data folder.</summary>
    /// <exception cref="DataPathException">The path is empty, or leads out of the folder.</exception>
    public static DataFile Open(string folder, string file)
    {
        ArgumentNullException.ThrowIfNull(file);
        var parts = file.Split('/', '\\');
        if (string.IsNullOrWhiteSpace(file) || Path.IsPathRooted(file) || parts.Contains(".."))
        {
            throw new DataPathException(file);
        }

        // A shell completes the path with the folder's own name.
        var path = Path.Combine([folder, .. parts]);
        return parts.SkipWhile(part => part == ".").ToArray() is [Name, _, ..] named && !File.Exists(path)
            ? new DataFile(Path.Combine([folder, .. named[1..]]))
            : new DataFile(path);
    }
}

/// <summary>A path that isn't in a data folder. It often comes from a parameter, so a program reports it as bad input.</summary>
internal sealed class DataPathException(string file) : ArgumentException(null, nameof(file))
{
    public override string Message => $"'{file}' isn't in the folder 'data' beside the test. Write its path in that folder, such as users.csv.";
}
