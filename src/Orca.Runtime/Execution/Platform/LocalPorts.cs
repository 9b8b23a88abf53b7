using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Orca.Execution.Platform;

/// <summary>Tells a lack of local ports from other causes of the same error codes, such as missing IPv6. Thread-safe.</summary>
internal static class LocalPorts
{
    // Windows and macOS use the ports from 49,152 on.
    private const int UsualCount = 16_384;

    // IP_BIND_ADDRESS_NO_PORT of ip(7).
    private const int BindWithoutPort = 24;

    // A request, its step, and its iteration must get the same error kind.
    private static readonly TimeSpan AnswerLasts = TimeSpan.FromSeconds(1);

    private static long _scarceAt;

    /// <summary>Gets whether the machine has connections, open or lately closed, for at least half of its local ports.</summary>
    public static bool AreScarce
    {
        get
        {
            if (Volatile.Read(ref _scarceAt) is not 0 and var at && TimeProvider.System.GetElapsedTime(at) < AnswerLasts)
            {
                return true;
            }

            try
            {
                var (used, all) = OperatingSystem.IsLinux() ? CountOnLinux() : (CountConnections(), UsualCount);
                if (2 * used < all)
                {
                    return false;
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or NetworkInformationException
                or NotSupportedException)
            {
                return false;
            }

            Volatile.Write(ref _scarceAt, TimeProvider.System.GetTimestamp());
            return true;
        }
    }

    /// <summary>Gives a socket its source address, and disposes it if that fails.</summary>
    public static Socket Bind(Socket socket, IPAddress source)
    {
        try
        {
            // Linux then picks the port when it knows the destination, and can use one port for several.
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption((int)SocketOptionLevel.IP, BindWithoutPort, BitConverter.GetBytes(1));
            }

            socket.Bind(new IPEndPoint(source, 0));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static long CountConnections() => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections().Length;

    // The lines are "TCP: inuse 4 orphan 0 tw 12 …" and "TCP6: inuse 2". A list of all connections would take too long.
    private static (long Used, long All) CountOnLinux()
    {
        var used = ((string[])["/proc/net/sockstat", "/proc/net/sockstat6"]).Where(File.Exists).SelectMany(File.ReadLines)
            .Where(line => line.StartsWith("TCP", StringComparison.Ordinal))
            .SelectMany(line => line.Split(' ').Skip(1).Chunk(2))
            .Sum(pair => pair is ["inuse" or "tw", var count] ? Parse(count) : 0);
        var range = File.ReadAllText("/proc/sys/net/ipv4/ip_local_port_range").Split(['\t', ' ', '\n']);
        return (used, Parse(range[1]) - Parse(range[0]) + 1);
    }

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);
}
