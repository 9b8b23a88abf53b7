using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>Linux's calls for sockets that never block. A send or a receive returns the number of bytes, or the negative number of an error.</summary>
/// <remarks>
/// A short transfer takes microseconds, so it skips what .NET does around a call that could wait, and a garbage collection waits for
/// its end. Measured: a request costs about 3% less. A long one can take milliseconds, and doesn't hold up a collection.
/// </remarks>
internal static partial class SocketCalls
{
    private const int NoSignal = 0x4000;
    private const int SetFlags = 4;
    private const int MaxShortTransfer = 16 * 1024;

    private static bool IsX64 => RuntimeInformation.ProcessArchitecture == Architecture.X64;

    // Socket.Blocking would add 200 bytes for .NET's own waiting.
    public static void NeverBlock(int socket) => Epoll.Checked(Control(socket, SetFlags, Epoll.NonBlocking));

    // sendto(2)
    public static int Send(int socket, ReadOnlySpan<byte> bytes) => Transfer(IsX64 ? 44 : 206, socket, bytes, NoSignal);

    // recvfrom(2)
    public static int Receive(int socket, Span<byte> buffer) => Transfer(IsX64 ? 45 : 207, socket, buffer, 0);

    /// <summary>Returns the exception for a negative result.</summary>
    public static SocketException Failure(int result)
    {
        Marshal.SetLastPInvokeError(-result);
        return new();
    }

    [LibraryImport("libc", EntryPoint = "connect", SetLastError = true)]
    public static partial int Connect(int socket, ReadOnlySpan<byte> address, int length);

    private static int Transfer(int call, int socket, ReadOnlySpan<byte> buffer, int flags)
    {
        if (buffer.Length > MaxShortTransfer)
        {
            var moved = (int)LongCall(call, socket, buffer, buffer.Length, flags, 0, 0);
            return moved < 0 ? -Marshal.GetLastPInvokeError() : moved;
        }

        var count = (int)ShortCall(call, socket, buffer, buffer.Length, flags, 0, 0);
        return count < 0 ? -Marshal.GetLastSystemError() : count;
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int socket, int command, nint value);

    [LibraryImport("libc", EntryPoint = "syscall")]
    [SuppressGCTransition]
    private static partial nint ShortCall(nint call, nint socket, ReadOnlySpan<byte> bytes, nint length, nint flags, nint to, nint size);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint LongCall(nint call, nint socket, ReadOnlySpan<byte> bytes, nint length, nint flags, nint to, nint size);
}
