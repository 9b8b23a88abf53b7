using System.Net;
using System.Net.Sockets;

namespace Orca.Hosting.Services;

/// <summary>The free port that a service is asked to use. Dispose of it once the service listens.</summary>
/// <remarks>Linux picks free ports at random, so another program could get it meanwhile. Other systems hand them out in turn.</remarks>
internal sealed class ReservedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort(ServiceProgram program)
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Number = ((IPEndPoint)_socket.LocalEndPoint!).Port;

        // On Linux, a server with SO_REUSEADDR can listen on a port that is only bound. .NET always sets that, but a script may not.
        var canShare = OperatingSystem.IsLinux() && Path.GetExtension(program.Assembly) == ".dll";
        if (!canShare)
        {
            _socket.Dispose();
        }
    }

    public int Number { get; }

    public void Dispose() => _socket.Dispose();
}
