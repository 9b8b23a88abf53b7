using System.ComponentModel;
using System.Reflection;

namespace Orca;

public sealed partial class DataFile
{
    /// <summary>Opens a file beside the assembly of a type. Use <see cref="LoadTestContext.Data"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static DataFile Beside<TTest>(string path) => Beside(typeof(TTest).Assembly, path);

    /// <summary>Opens a file beside an assembly. Use <see cref="LoadTestContext.Data"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static DataFile Beside(Assembly assembly, string path)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (System.IO.Path.IsPathRooted(path) || path.Split('/', '\\').Contains(".."))
        {
            throw new ArgumentException($"'{path}' is outside the test package. Use a path relative to the test's assembly, such as data/users.csv.", nameof(path));
        }

        // An assembly in a single-file program has no location.
        return new(System.IO.Path.GetFullPath(path, System.IO.Path.GetDirectoryName(assembly.Location) ?? AppContext.BaseDirectory)) { Name = path };
    }
}
