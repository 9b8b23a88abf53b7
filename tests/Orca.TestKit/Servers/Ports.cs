using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Orca.TestKit.Servers;

/// <summary>Loopback ports for servers that restart on the same port, and for addresses where nothing listens.</summary>
/// <remarks>They are outside the range that the system assigns, so no other process takes one by chance.</remarks>
internal static class Ports
{
    private const int First = 20_000;
    private const int Last = 32_000;

    // A port is unused until its server has started, and while that restarts.
    private static readonly ConcurrentDictionary<int, bool> Given = new();

    public static int Free()
    {
        while (true)
        {
            var port = RandomNumberGenerator.GetInt32(First, Last);
            try
            {
                // A process that another test is starting has a copy of this socket for a moment. Only a listening one blocks the port.
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                if (Given.TryAdd(port, true))
                {
                    return port;
                }
            }
            catch (SocketException)
            {
                // In use: try another one.
            }
        }
    }
}
