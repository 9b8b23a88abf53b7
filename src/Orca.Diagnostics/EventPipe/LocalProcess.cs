using System.ComponentModel;
using System.Diagnostics;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>A process on this machine.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Name">The name of its program. On Linux, that of <c>dotnet Shop.dll</c> is <c>Shop</c>.</param>
internal sealed record LocalProcess(int Id, string Name)
{
    public bool IsOrca => Id == Environment.ProcessId;

    /// <summary>Gets whether the system shows that it belongs to another user. Root may watch all processes.</summary>
    public bool IsOfAnotherUser => OperatingSystem.IsLinux()
        ? !Environment.IsPrivilegedProcess && ReadUser($"{Id}") is { } user && user != ReadUser("self")
        : ReadProcessorTime() is null && Find(Id) is not null;

    /// <summary>Gets whether the system shows that no diagnostics socket is open for it. Only Linux does.</summary>
    public bool LacksDiagnostics => ReadProc($"{Id}/net/unix") is { } sockets && !sockets.Contains(SocketPrefix, StringComparison.Ordinal);

    /// <summary>Gets the way to its diagnostics socket if it has other mounts than Orca, as with systemd's PrivateTmp, or null.</summary>
    public string? PrivateSocket
    {
        get
        {
            var prefix = SocketPrefix;
            var paths = from line in $"{ReadProc($"{Id}/net/unix")}".Split('\n')
                        where line.Contains($"/{prefix}", StringComparison.Ordinal)
                        select line[line.IndexOf('/', StringComparison.Ordinal)..];
            return paths.Where(path => !File.Exists(path)).Select(path => $"/proc/{Id}/root{path}").FirstOrDefault(File.Exists);
        }
    }

    // The socket's name has the ID by which the process knows itself, which is another one in a container.
    private string SocketPrefix => $"dotnet-diagnostic-{ReadStatus($"{Id}", "NSpid")?[^1] ?? $"{Id}"}-";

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

    /// <summary>Reads a file of Linux's /proc. Returns null if it can't.</summary>
    public static string? ReadProc(string path) => OperatingSystem.IsLinux() ? ReadFile($"/proc/{path}") : null;

    public static string? ReadFile(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public TimeSpan? ReadProcessorTime()
    {
        try
        {
            using var process = Process.GetProcessById(Id);
            return process.TotalProcessorTime;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    public override string ToString() => $"{Name} (process {Id})";

    private static string? ReadUser(string process) => ReadStatus(process, "Uid")?[1];

    private static string[]? ReadStatus(string process, string key) => ReadProc($"{process}/status")?.Split('\n')
        .FirstOrDefault(line => line.StartsWith($"{key}:\t", StringComparison.Ordinal))?.Split('\t')[1..];
}
