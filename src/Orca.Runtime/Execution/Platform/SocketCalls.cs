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

    // SOL_SOCKET and SO_TIMESTAMPNS, and IPPROTO_TCP and TCP_INFO. They and all structures here are the same on x86-64 and Arm64.
    private const int SocketLevel = 1, StampOption = 35, TcpLevel = 6, InfoOption = 11;

    // The index of tcpi_rcv_ooopack, if struct tcp_info is read as 32-bit numbers. Linux has it since 5.4.
    private const int ReorderedIndex = 56;

    private static bool IsX64 => RuntimeInformation.ProcessArchitecture == Architecture.X64;

    // Socket.Blocking would add 200 bytes for .NET's own waiting.
    public static void NeverBlock(int socket) => Epoll.Checked(Control(socket, SetFlags, Epoll.NonBlocking));

    // sendto(2)
    public static int Send(int socket, ReadOnlySpan<byte> bytes) =>
        Transfer(IsX64 ? 44 : 206, socket, bytes, bytes.Length, bytes.Length, NoSignal);

    // recvfrom(2)
    public static int Receive(int socket, Span<byte> buffer) =>
        Transfer(IsX64 ? 45 : 207, socket, buffer, buffer.Length, buffer.Length, 0);

    /// <summary>Receives with recvmsg(2). The stamp is that of the last packet, in nanoseconds since 1970, or 0.</summary>
    public static unsafe int Receive(int socket, Span<byte> buffer, out long stamp)
    {
        fixed (byte* bytes = buffer)
        {
            var part = new Part { Bytes = bytes, Length = buffer.Length };
            var control = default(StampControl);
            var message = new Message { Parts = &part, PartCount = 1, Control = &control, ControlLength = sizeof(StampControl) };
            var count = Transfer(IsX64 ? 47 : 212, socket, new(&message, sizeof(Message)), buffer.Length, third: 0, flags: 0);
            stamp = control is { Level: SocketLevel, Type: StampOption } ? (control.Seconds * 1_000_000_000) + control.Nanoseconds : 0;
            return count;
        }
    }

    /// <summary>Makes the kernel stamp the packets of a TCP socket. Returns whether it does, and counts the reordered ones.</summary>
    public static bool TryStampArrivals(int socket) =>
        CountReordered(socket) >= 0 && SetOption(socket, SocketLevel, StampOption, 1, sizeof(int)) == 0;

    /// <summary>Returns how many packets have arrived before an earlier one, or -1 if that is unknown.</summary>
    public static long CountReordered(int socket)
    {
        Span<uint> info = stackalloc uint[ReorderedIndex + 1];
        var length = info.Length * sizeof(uint);
        var isKnown = GetOption(socket, TcpLevel, InfoOption, info, ref length) == 0 && length == info.Length * sizeof(uint);
        return isKnown ? info[ReorderedIndex] : -1;
    }

    /// <summary>Returns the exception for a negative result.</summary>
    public static SocketException Failure(int result)
    {
        Marshal.SetLastPInvokeError(-result);
        return new();
    }

    [LibraryImport("libc", EntryPoint = "connect", SetLastError = true)]
    public static partial int Connect(int socket, ReadOnlySpan<byte> address, int length);

    // The third argument of the call is the length of the buffer or, for recvmsg(2), its flags.
    private static int Transfer(int call, int socket, ReadOnlySpan<byte> buffer, int mostBytes, int third, int flags)
    {
        if (mostBytes > MaxShortTransfer)
        {
            var moved = (int)LongCall(call, socket, buffer, third, flags, 0, 0);
            return moved < 0 ? -Marshal.GetLastPInvokeError() : moved;
        }

        var count = (int)ShortCall(call, socket, buffer, third, flags, 0, 0);
        return count < 0 ? -Marshal.GetLastSystemError() : count;
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int socket, int command, nint value);

    [LibraryImport("libc", EntryPoint = "setsockopt")]
    private static partial int SetOption(int socket, int level, int option, in int value, int length);

    [LibraryImport("libc", EntryPoint = "getsockopt")]
    private static partial int GetOption(int socket, int level, int option, Span<uint> value, ref int length);

    [LibraryImport("libc", EntryPoint = "syscall")]
    [SuppressGCTransition]
    private static partial nint ShortCall(nint call, nint socket, ReadOnlySpan<byte> bytes, nint length, nint flags, nint to, nint size);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint LongCall(nint call, nint socket, ReadOnlySpan<byte> bytes, nint length, nint flags, nint to, nint size);

    // struct iovec
    [StructLayout(LayoutKind.Sequential)]
    private unsafe struct Part
    {
        public byte* Bytes;
        public nint Length;
    }

    // struct msghdr, without its name and its flags.
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private unsafe struct Message
    {
        [FieldOffset(16)]
        public Part* Parts;

        [FieldOffset(24)]
        public nint PartCount;

        [FieldOffset(32)]
        public StampControl* Control;

        [FieldOffset(40)]
        public nint ControlLength;
    }

    // struct cmsghdr, followed by struct timespec.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct StampControl(nint Length, int Level, int Type, long Seconds, long Nanoseconds);
}
