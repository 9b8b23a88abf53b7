namespace Orca.Packages;

/// <summary>Creates folders for test packages, whose data can include passwords.</summary>
internal static class PrivateFolder
{
    /// <summary>Creates a folder that only this user can open, unless it exists. On Windows, it gets the rights of its parent.</summary>
    public static void Create(string path) => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
}
