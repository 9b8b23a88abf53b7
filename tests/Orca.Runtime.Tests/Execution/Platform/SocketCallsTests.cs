using System.Net;
using System.Net.Sockets;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

/// <summary>Also runs for Arm64 in QEMU, which has the calls, but no stamps.</summary>
public sealed class SocketCallsTests
{
    [Theory]
    [InlineData(100)]
    [InlineData(100_000)]
    public void Receive_SocketWithoutStamps_ReturnsTheBytesAndNoStamp(int length)
    {
        Assert.SkipUnless(Epoll.IsSupported, "The reactor needs Linux.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        using var peer = listener.AcceptSocket();
        peer.Send("orca"u8);
        socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
        var buffer = new byte[length];

        var count = SocketCalls.Receive((int)socket.Handle, buffer, out var stamp);

        Assert.Equal("orca"u8, buffer.AsSpan(0, count));
        Assert.Equal(0, stamp);
    }
}
