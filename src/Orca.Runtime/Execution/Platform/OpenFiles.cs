using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>The limit on the open files of this process, which include its sockets. Windows has none. Thread-safe.</summary>
/// <remarks>
/// .NET aborts if it has no descriptor to load an assembly or to start a thread. So the last ones are kept from the load:
/// <code>
/// 0 ..................................... limit - 112 ........ limit - 64 ....... limit - 48 ............ limit
///   Orca's connections, and everything else   | .NET and the test | the load ends    | only after the load |
/// </code>
/// </remarks>
internal static partial class OpenFiles
{
    private const int Reserved = 48;
    private const int KeptFromLoad = Reserved + 16;
    private const int KeptFromConnections = KeptFromLoad + 48;

    // The assemblies of Orca and .NET take about 150. Below this limit, the start alone would reach the reserve.
    private const int LeastLimit = 256;

    // Below this limit, .NET can't even load them all.
    private const int LeastToStart = 200;

    // getrlimit(2). .NET has raised the soft limit to the hard one when it started, but on macOS to at most 10,240.
    private static readonly int Resource = OperatingSystem.IsLinux() ? 7 : 8;
    private static readonly ResourceLimit Original = ResourceLimit.Get(Resource);

    /// <summary>Gets whether there is a limit, and it is high enough that Orca can keep a part from the load.</summary>
    public static bool CanReserve => !Original.IsNone && Original.Soft >= LeastLimit;

    /// <summary>Gets how many more files the load may open, at most. Only read it if <see cref="CanReserve"/> is true.</summary>
    public static int Left
    {
        get
        {
            // A new descriptor has the lowest free number. If there is none, the exception of whoever needs one ends the load.
            // Opening a file takes several times as long as copying a descriptor, but the process may have no standard input.
            var lowest = Duplicate(0) is >= 0 and var copy ? copy : Open("/dev/null", 0);
            _ = Close(lowest);
            return (int)Original.Soft - KeptFromLoad - lowest;
        }
    }

    /// <summary>Gets whether descriptors would be left for threads after <see cref="Reserve"/>.</summary>
    /// <remarks><see cref="Left"/> can't tell, because it takes the gap that one closed file leaves for the end of those in use.</remarks>
    public static bool HasRoomForLoad => CanOpen(KeptFromLoad - Reserved + 1, below: (int)Original.Soft - Reserved);

    /// <summary>Gets whether the process can open no more than one file, which is too few for a thread.</summary>
    public static bool AreUsedUp => !Original.IsNone && !CanOpen(2, below: int.MaxValue);

    /// <summary>Returns why Orca can't start in this process, or null. It loads few assemblies, as each takes two files.</summary>
    public static string? RefuseStart() => Original.IsNone || Original.Soft >= LeastToStart
        ? null
        : $"Orca can't start, because this process may have only {(int)Original.Soft} open files. "
            + "Raise the hard limit to 512 or more (ulimit -n, LimitNOFILE, or docker run --ulimit nofile).";

    /// <summary>Creates the socket of a connection, which comes from the source address if there is one.</summary>
    /// <exception cref="NoRoomForSocketException">The limit is near.</exception>
    public static Socket CreateSocket(AddressFamily? family = null, IPAddress? source = null)
    {
        var protocol = family == AddressFamily.Unix ? ProtocolType.Unspecified : ProtocolType.Tcp;
        Socket socket = family is null ? new(SocketType.Stream, protocol) : new(family.Value, SocketType.Stream, protocol);

        // A new descriptor has the lowest free number, so all below it are in use.
        if (!Original.IsNone && (nuint)socket.SafeHandle.DangerousGetHandle() + KeptFromConnections >= Original.Soft)
        {
            socket.Dispose();
            throw new NoRoomForSocketException(string.Create(
                CultureInfo.InvariantCulture,
                $"The process may have {Original.Soft:N0} open files, and .NET needs the last {KeptFromConnections}."));
        }

        if (protocol == ProtocolType.Tcp)
        {
            socket.NoDelay = true;
        }

        return source is null ? socket : LocalPorts.Bind(socket, source);
    }

    /// <summary>
    /// Lowers the limit a little, so that a test's own sockets can't take the descriptors that the end of the run needs.
    /// </summary>
    public static void Reserve()
    {
        if (CanReserve)
        {
            (Original with { Soft = Original.Soft - Reserved }).Set(Resource);
        }
    }

    /// <summary>Restores the limit.</summary>
    public static void Release()
    {
        if (!Original.IsNone)
        {
            Original.Set(Resource);
        }
    }

    private static bool CanOpen(int count, int below)
    {
        var file = Open("/dev/null", 0);
        var can = file >= 0 && file < below && (count == 1 || CanOpen(count - 1, below));
        _ = Close(file);
        return can;
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial int Duplicate(int file);
}

/// <summary>Orca has refused to open a connection, while the process still has descriptors for other work.</summary>
internal sealed class NoRoomForSocketException(string message) : SocketException((int)SocketError.TooManyOpenSockets, message);

/// <summary>A limit of this process on Linux or macOS: <c>struct rlimit</c> of getrlimit(2).</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly partial record struct ResourceLimit(nuint Soft, nuint Hard)
{
    /// <summary>Gets whether the limit is unknown or out of reach.</summary>
    public bool IsNone => Soft is 0 or >= int.MaxValue;

    public static ResourceLimit Get(int resource) =>
        (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetLimit(resource, out var limit) == 0 ? limit : default;

    public void Set(int resource) => _ = SetLimit(resource, this);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, in ResourceLimit limit);
}
