using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Orca.Measurement;

namespace Orca.Hosting.Services;

/// <summary>Finds the listeners of a TCP port: in /proc on Linux, in the TCP table on Windows, and otherwise with lsof.</summary>
internal static partial class PortOwners
{
    private const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private static string Lsof => OperatingSystem.IsMacOS() ? "/usr/sbin/lsof" : "lsof";

    /// <summary>Returns the system's list of listeners, or null if that may be incomplete.</summary>
    /// <remarks>macOS 27 lists only the caller's own sockets, and a sandbox may list none.</remarks>
    public static IPEndPoint[]? ListListeners()
    {
        try
        {
            var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
            return OperatingSystem.IsWindows() || (OperatingSystem.IsLinux() && listeners.Length > 0) ? listeners : null;
        }
        catch (NetworkInformationException)
        {
            return null;
        }
    }

    /// <summary>Asks lsof for the listeners of one process.</summary>
    public static async Task<IEnumerable<IPEndPoint>> ListListenersAsync(int processId, TimeProvider clock, CancellationToken ct) =>
        (await ListWithLsofAsync(["-a", $"-p{processId}", "-iTCP"], clock, ct).ConfigureAwait(false)).Select(socket => socket.Listener);

    /// <summary>Returns whether a port of this machine accepts a connection.</summary>
    public static async Task<bool> IsOpenAsync(EndPoint listener, TimeProvider clock, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(listener, either.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException || (e is OperationCanceledException && !ct.IsCancellationRequested))
        {
            return false;
        }
    }

    /// <summary>Returns the IDs that this user may see, or null if nothing listens.</summary>
    public static async Task<int[]?> FindAsync(IPAddress[] addresses, int port, TimeProvider clock, CancellationToken ct)
    {
        if (ListListeners() is not { } listeners)
        {
            return await AskLsofAsync(port, Accepts, clock, ct).ConfigureAwait(false) is [_, ..] owners ? owners : null;
        }

        if (!listeners.Any(Accepts))
        {
            return null;
        }

        return OperatingSystem.IsWindows()
            ? [.. FindOnWindows(isIPv6: false, Accepts).Union(FindOnWindows(isIPv6: true, Accepts))]
            : FindInProc(Accepts);

        // The tables differ in whether an IPv6 address has its scope.
        bool Accepts(IPEndPoint listener) => listener.Port == port
            && (IsAny(listener.Address) || addresses.Any(one => one.GetAddressBytes().SequenceEqual(listener.Address.GetAddressBytes())));
    }

    public static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Returns the IDs of the processes that listen on a Unix socket. Only Linux tells them.</summary>
    public static int[] FindForSocket(string path)
    {
        // The fourth column has the flags (00010000 is listening), the seventh the inode, and the rest of the line is the path.
        var lines = $"{ReadProc("net/unix")}".Split('\n').Select(line => line.Split(' ', 8, Trimmed));
        var listeners = lines.Where(words => words is [_, _, _, "00010000", _, _, _, var bound] && bound == path);
        return FindOwners(listeners.Select(words => words[6]));
    }

    public static async Task<int[]> AskLsofAsync(int port, Func<IPEndPoint, bool> accepts, TimeProvider clock, CancellationToken ct)
    {
        var sockets = await ListWithLsofAsync([$"-iTCP:{port}"], clock, ct).ConfigureAwait(false);
        return [.. sockets.Where(socket => accepts(socket.Listener)).Select(socket => socket.Owner).Distinct()];
    }

    private static async Task<List<(int Owner, IPEndPoint Listener)>> ListWithLsofAsync(
        string[] selection, TimeProvider clock, CancellationToken ct)
    {
        // Each process has a line such as p17, and then one such as n127.0.0.1:80 or n*:80 for each socket.
        var output = await RunLsofAsync(["-nP", "-Fpn", .. selection, "-sTCP:LISTEN"], clock, ct).ConfigureAwait(false);
        List<(int, IPEndPoint)> sockets = [];
        int? owner = null;
        foreach (var line in output.Replace("*", "0.0.0.0", StringComparison.Ordinal).Split('\n'))
        {
            owner = line is ['p', .. var id] ? ReadId(id) : owner;
            if (owner is not null && line is ['n', .. var name] && IPEndPoint.TryParse(name, out var listener))
            {
                sockets.Add((owner.Value, listener));
            }
        }

        return sockets;
    }

    // The table is a count, followed by rows of MIB_TCPROW_OWNER_PID or MIB_TCP6ROW_OWNER_PID. Each row ends with its process.
    private static IEnumerable<int> FindOnWindows(bool isIPv6, Func<IPEndPoint, bool> accepts)
    {
        const int OwnersOfListeners = 3, InsufficientBuffer = 122;
        var family = isIPv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        var size = 1 << 14;
        byte[] table;
        int error;
        do
        {
            table = new byte[size];
            error = GetExtendedTcpTable(table, ref size, isSorted: 0, (int)family, OwnersOfListeners, reserved: 0);
        }
        while (error == InsufficientBuffer);

        return
            from row in table.Skip(sizeof(int)).Chunk(isIPv6 ? 56 : 24).Take(error == 0 ? BitConverter.ToInt32(table) : 0)
            let address = new IPAddress(isIPv6 ? row[..16] : row[4..8])
            where accepts(new(address, BinaryPrimitives.ReadUInt16BigEndian(row.AsSpan(isIPv6 ? 20 : 8))))
            select BitConverter.ToInt32(row, row.Length - sizeof(int));
    }

    [LibraryImport("iphlpapi")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetExtendedTcpTable(Span<byte> table, ref int size, int isSorted, int family, int kind, int reserved);

    private static int[] FindInProc(Func<IPEndPoint, bool> accepts)
    {
        // The columns are: number, local address, peer, state (0A is listening), …, and the socket's inode as the tenth.
        return FindOwners($"{ReadProc("net/tcp")}{ReadProc("net/tcp6")}".Split('\n').Select(Words)
            .Where(words => words is [_, var local, _, "0A", ..] && accepts(ReadEndPoint(local)))
            .Select(words => words[9]));
    }

    private static int[] FindOwners(IEnumerable<string> inodes)
    {
        var sockets = inodes.Select(inode => $"socket:[{inode}]").ToHashSet(StringComparer.Ordinal);
        return sockets.Count == 0
            ? []
            : [.. Directory.GetDirectories("/proc").Select(folder => ReadId(Path.GetFileName(folder))).OfType<int>().Where(Owns)];

        bool Owns(int id)
        {
            try
            {
                return new DirectoryInfo($"/proc/{id}/fd").EnumerateFileSystemInfos().Any(file => sockets.Contains(file.LinkTarget ?? ""));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        }
    }

    // The address is in words of 32 bits, in the machine's byte order.
    private static IPEndPoint ReadEndPoint(string text)
    {
        var parts = text.Split(':');
        var address = new IPAddress([.. parts[0].Chunk(8).SelectMany(word => BitConverter.GetBytes(Convert.ToUInt32(new(word), 16)))]);
        return new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, Convert.ToInt32(parts[1], 16));
    }

    private static int? ReadId(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var id) && id > 0 ? id : null;

    private static string? ReadProc(string path) => OperatingSystem.IsLinux() ? KernelFiles.Read($"/proc/{path}") : null;

    private static string[] Words(string line) => line.Split(' ', Trimmed);

    private static async Task<string> RunLsofAsync(string[] arguments, TimeProvider clock, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return (await ProcessOutput.ReadAsync(new(Lsof, arguments), either.Token).ConfigureAwait(false)).Text;
        }
        catch (Exception e) when (e is Win32Exception || (e is OperationCanceledException && !ct.IsCancellationRequested))
        {
            return "";
        }
    }
}
