using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orca.Measurement;

namespace Orca.Execution.Platform;

/// <summary>How many threads this process can have under the limits of its user and its control groups. Thread-safe.</summary>
internal sealed class ThreadLimit : IDisposable
{
    // RLIMIT_NPROC, which counts the threads of all processes of a user.
    private const int Resource = 6;

    // Orca's own threads never get near a higher limit.
    private const int OutOfReach = 4_000;

    // It stays open, because the process may have no descriptors left later.
    private readonly SafeFileHandle _status = File.OpenHandle("/proc/self/stat");
    private readonly long _most;

    private ThreadLimit(long left) => _most = Count() + left;

    /// <summary>Gets how many more threads the process can start, unless other processes have started some meanwhile.</summary>
    public int Left => (int)(_most - Count());

    /// <summary>Returns the limit, or null if it is out of reach. Only Linux has one that can be read.</summary>
    public static ThreadLimit? Find()
    {
        try
        {
            return OperatingSystem.IsLinux() && Math.Min(LeftForUser(), LeftInGroups()) is < OutOfReach and var left ? new(left) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose() => _status.Dispose();

    private static long LeftInGroups() => ControlGroup.ReadOwn().ReadFreeTasks() ?? long.MaxValue;

    private static long LeftForUser()
    {
        var limit = ResourceLimit.Get(Resource);
        if (limit.IsNone || limit.Soft >= OutOfReach || Environment.IsPrivilegedProcess)
        {
            return long.MaxValue;
        }

        var user = ReadProcess("/proc/self").User;
        var processes = Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder[^1])).Select(ReadProcess);
        return (long)limit.Soft - processes.Where(process => process.User == user).Sum(process => process.Threads);
    }

    private static (long User, long Threads) ReadProcess(string folder)
    {
        // There are no lines if the process has ended, or belongs to another user.
        var lines = KernelFiles.Read(Path.Combine(folder, "status"))?.Split('\n') ?? [];
        return (Field("Uid:"), Field("Threads:"));

        long Field(string name) => Array.Find(lines, line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? long.Parse(found.Split('\t')[1], CultureInfo.InvariantCulture)
            : 0;
    }

    // The number of threads is the 18th field after the name, which is in parentheses: see proc_pid_stat(5).
    private int Count()
    {
        Span<byte> text = stackalloc byte[512];
        text = text[..RandomAccess.Read(_status, text, 0)];
        text = text[text.LastIndexOf((byte)')')..];
        for (var field = 0; field < 18; field++)
        {
            text = text[(text.IndexOf((byte)' ') + 1)..];
        }

        return int.Parse(text[..text.IndexOf((byte)' ')], CultureInfo.InvariantCulture);
    }
}
