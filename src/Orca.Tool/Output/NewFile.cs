using Orca.Hosting.Packing;

namespace Orca.Tool.Output;

/// <summary>Creates files, and overwrites none.</summary>
internal static class NewFile
{
    public static Problem? CheckProgram(string file) => ProjectInputs.IsFile(file)
        ? Check(file)
        : new($"'{file}' isn't the name of a C# file.") { Advice = "Write it as 'orca new load.cs --from Shop.http'." };

    /// <summary>Returns why a file can't be created, or null. It leaves nothing behind.</summary>
    public static Problem? Check(string file)
    {
        if (Path.Exists(file))
        {
            return new($"{file} already exists.") { Advice = "Choose another name." };
        }

        return Try(file, () =>
        {
            var firstMissing = Path.GetFullPath(file);
            while (Path.GetDirectoryName(firstMissing) is { } folder && !Path.Exists(folder))
            {
                firstMissing = folder;
            }

            File.OpenHandle(firstMissing, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose).Dispose();
        });
    }

    /// <summary>Creates a file that only this user can read, and that git ignores.</summary>
    public static Problem? WriteSecret(string file, byte[] content) => Write(file, content, isPrivate: true) ?? Ignore(file);

    public static Problem? Write(string file, byte[] content) => Write(file, content, isPrivate: false);

    private static Problem? Write(string file, byte[] content, bool isPrivate) => Try(file, () =>
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
        using var stream = new FileStream(file, options);
        stream.Write(content);
    });

    private static Problem? Ignore(string file)
    {
        var list = new FileInfo(Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, ".gitignore"));
        return Try(list.FullName, () => File.AppendAllText(list.FullName, $"{(list.Exists ? "\n" : "")}/{Path.GetFileName(file)}\n"));
    }

    private static Problem? Try(string file, Action write)
    {
        try
        {
            write();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new($"Can't write {file}: {e.Message}");
        }
    }
}
