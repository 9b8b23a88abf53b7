using Orca.Diagnostics.Processes;

namespace Orca.Diagnostics.Symbols;

/// <summary>Reads files by the paths that a process has for them. Their content is untrusted.</summary>
/// <param name="roots">What to put before a path. Each is tried.</param>
/// <param name="bundle">The files inside the program, if it is published as a single file.</param>
internal sealed class ProcessFiles(IReadOnlyList<string> roots, Bundle? bundle = null)
{
    public const int MaxBytes = 128 << 20;

    // In a container, a process has other mounts than Orca. If it is hidden, its ID here is that of another process.
    public static ProcessFiles Find(LocalProcess process) => process.HiddenSocket is not null
        ? new([""])
        : new(OperatingSystem.IsLinux() ? [$"/proc/{process.Id}/root", ""] : [""], Bundle.Find(process));

    public static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException
            or InvalidDataException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the content of a file, or null if it can't be read.</summary>
    public byte[]? Read(string path) =>
        bundle?.Read(Path.GetFileName(path)) ?? roots.Select(root => ReadFile(root + path)).FirstOrDefault(bytes => bytes is not null);

    /// <summary>Returns the content of each file in a folder whose name has an ending.</summary>
    public IEnumerable<byte[]> ReadAll(string folder, string ending)
    {
        var beside = roots.Select(root => Try(() => Directory.GetFiles(root + folder, $"*{ending}"))).OfType<string[]>().FirstOrDefault();
        var inside = bundle?.Names.Where(name => name.EndsWith(ending, StringComparison.Ordinal)).Select(bundle.Read) ?? [];
        return inside.Concat((beside ?? []).Select(ReadFile)).OfType<byte[]>();
    }

    // A pipe or a device has no length, and reading it might never end.
    private static byte[]? ReadFile(string path) => Try(() =>
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new(path);
        return file is { Exists: true, Length: > 0 and <= MaxBytes } ? File.ReadAllBytes(file.FullName) : null;
    });
}
