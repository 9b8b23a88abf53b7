using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Orca.Diagnostics.Model;
using Orca.Measurement;

namespace Orca.Diagnostics.Processes;

/// <summary>A process on this machine.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Name">The name of its program. On Linux, that of <c>dotnet Shop.dll</c> is <c>Shop</c>.</param>
internal sealed record LocalProcess(int Id, string Name)
{
    /// <summary>Gets its diagnostics socket if that is all that Orca can see of it, as of another container's. Its ID is then 0.</summary>
    public string? HiddenSocket { get; init; }

    public bool IsOrca => Id == Environment.ProcessId;

    /// <summary>Gets whether the system shows that it belongs to another user. Root may watch all processes.</summary>
    public bool IsOfAnotherUser => OperatingSystem.IsLinux()
        ? !Environment.IsPrivilegedProcess && ReadUser($"{Id}") is { } user && user != ReadUser("self")
        : ReadProcessorTime() is null && Find(Id) is not null;

    /// <summary>Gets whether the system shows that no diagnostics socket is open for it. Only Linux does.</summary>
    public bool LacksDiagnostics => ReadProc($"{Id}/net/unix") is { } sockets && !sockets.Contains(SocketPrefix, StringComparison.Ordinal);

    /// <summary>Gets whether Linux shows that it has loaded .NET. Of another user's process, only root may see that.</summary>
    public bool HasRuntime => ReadProc($"{Id}/maps") is { } maps
        && (maps.Contains("/libcoreclr.so", StringComparison.Ordinal) || maps.Contains("/memfd:doublemapper", StringComparison.Ordinal));

    /// <summary>Gets whether Linux denies Orca its files. Reading them takes its user and group, and all its capabilities.</summary>
    public bool IsDenied => ReadProc($"{Id}/status") is not null && ReadProc($"{Id}/maps") is null;

    /// <summary>Gets the path at which it has opened its diagnostics socket, as it sees that path, or null. Only Linux shows it.</summary>
    public string? OpenSocket
    {
        get
        {
            var prefix = SocketPrefix;
            var line = Array.Find($"{ReadProc($"{Id}/net/unix")}".Split('\n'), one => one.Contains($"/{prefix}", StringComparison.Ordinal));
            return line?[line.IndexOf('/', StringComparison.Ordinal)..];
        }
    }

    /// <summary>Gets the way to its diagnostics socket if that isn't in Orca's temporary folder, as with PrivateTmp, or null.</summary>
    public string? PrivateSocket
    {
        get
        {
            if (HiddenSocket is not null || OpenSocket is not { } path)
            {
                return HiddenSocket;
            }

            var isUsual = File.Exists(Path.Combine(Path.GetTempPath(), Path.GetFileName(path)));
            return isUsual ? null : Array.Find([path, $"/proc/{Id}/root{path}"], File.Exists);
        }
    }

    // The socket's name has the ID by which the process knows itself, which is another one in a container, and then its start time.
    private string SocketPrefix => $"dotnet-diagnostic-{ReadStatus($"{Id}", "NSpid")?[^1] ?? $"{Id}"}-{ReadStartTime($"{Id}")}-";

    /// <summary>Returns whether a diagnostics socket is that of a process with the ID and the start time in its name.</summary>
    public static bool OwnsSocket(string path) =>
        Path.GetFileName(path).Split('-') is [_, _, var id, var start, _] && ReadStartTime(id) == start;

    /// <summary>Returns the process with an ID, or null if it doesn't run.</summary>
    public static LocalProcess? Find(int id)
    {
        // Linux also answers for a thread, and for a process that has exited until its parent notices.
        if ((ReadStatus($"{id}", "Tgid") is [var owner] && owner != $"{id}") || ReadStatus($"{id}", "State") is [['Z', ..]])
        {
            return null;
        }

        try
        {
            using var process = Process.GetProcessById(id);
            var program = process.ProcessName == "dotnet" ? ReadProc($"{id}/cmdline")?.Split('\0').FirstOrDefault(IsAssembly) : null;
            return new(id, TargetText.Name(Path.GetFileNameWithoutExtension(program) ?? process.ProcessName));
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }

        static bool IsAssembly(string argument) => argument.EndsWith(".dll", StringComparison.Ordinal);
    }

    /// <summary>Returns the IDs of all processes in Linux's /proc.</summary>
    public static IEnumerable<int> ListProc() => (OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc") : [])
        .Select(folder => ReadId(Path.GetFileName(folder))).OfType<int>();

    public static int? ReadId(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var id) && id > 0 ? id : null;

    /// <summary>Reads a file of Linux's /proc. Returns null if it can't.</summary>
    public static string? ReadProc(string path) => OperatingSystem.IsLinux() ? KernelFiles.Read($"/proc/{path}") : null;

    // A sidecar has other mounts, in which the groups are its own.
    public ControlGroup ReadGroup() => new(ReadProc($"{Id}/cgroup") ?? "", path => ReadProc($"{Id}/root{path}"));

    public TimeSpan? ReadProcessorTime() => Read(process => process.TotalProcessorTime);

    /// <summary>Returns the memory that it shares with no other process. On Linux, .NET's figure includes untouched pages.</summary>
    public long? ReadPrivateBytes() => OperatingSystem.IsLinux()
        ? ReadBytes("RssAnon") + (ReadBytes("VmSwap") ?? 0)
        : Read(process => OperatingSystem.IsWindows() ? process.PrivateMemorySize64 : process.WorkingSet64);

    public override string ToString() => HiddenSocket is null ? $"{Name} (process {Id})" : Name;

    private long? ReadBytes(string key) => (long?)KernelFiles.Parse(ReadStatus($"{Id}", key)?[0].Trim().Split(' ')[0]) * 1024;

    private T? Read<T>(Func<Process, T> read)
        where T : struct
    {
        if (HiddenSocket is not null)
        {
            return null;
        }

        try
        {
            using var process = Process.GetProcessById(Id);
            return read(process);
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    // The process's name comes before it, in parentheses, and can have any character.
    private static string? ReadStartTime(string process) => ReadProc($"{process}/stat")?.Split(") ")[^1].Split(' ').ElementAtOrDefault(19);

    private static string? ReadUser(string process) => ReadStatus(process, "Uid")?[1];

    private static string[]? ReadStatus(string process, string key) => ReadProc($"{process}/status")?.Split('\n')
        .FirstOrDefault(line => line.StartsWith($"{key}:\t", StringComparison.Ordinal))?.Split('\t')[1..];
}
