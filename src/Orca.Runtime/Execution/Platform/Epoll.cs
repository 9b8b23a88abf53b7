using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>Waits for sockets with epoll(7), edge-triggered. One thread waits at a time; any thread can add sockets or end the wait.</summary>
/// <remarks>It lasts as long as the process. The kernel removes a socket when it is closed.</remarks>
internal sealed partial class Epoll
{
    public const int CloseOnExec = 0x80000;
    public const int NonBlocking = 0x800;

    private const int MaxEvents = 1024;
    private const int AddOperation = 1;
    private const int EdgeTriggered = 1 << 31;

    // struct epoll_event has 32 bits of events and 64 of data, with padding between them except on x86-64.
    private static readonly int EventLength = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 3 : 4;

    private readonly int[] _events = GC.AllocateArray<int>(MaxEvents * EventLength, pinned: true);
    private readonly int _epoll = Checked(Create(CloseOnExec));
    private readonly int _wake = Checked(CreateEvent(0, CloseOnExec | NonBlocking));

    public Epoll() => Add(_wake, SocketEvents.Readable);

    public static bool IsSupported { get; } = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>Gets an event of the last wait.</summary>
    public (int Descriptor, SocketEvents Events) this[int index] => (_events[((index + 1) * EventLength) - 1], (SocketEvents)_events[index * EventLength]);

    /// <summary>Returns the result of a system call, or throws its error.</summary>
    public static int Checked(int result) => result >= 0 ? result : throw new SocketException();

    public void Add(int descriptor, SocketEvents events) => Checked(Control(_epoll, AddOperation, descriptor, [(int)events | EdgeTriggered, descriptor, descriptor, descriptor]));

    /// <summary>Returns the number of events, which is 0 if a signal ended the wait.</summary>
    public int Wait(bool blocks) => Math.Max(0, Wait(_epoll, _events, MaxEvents, blocks ? -1 : 0));

    // Each write is an edge, so nobody needs to read the counter.
    public void Wake() => _ = Write(_wake, 1, sizeof(long));

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateEvent(uint value, int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int epoll, int operation, int descriptor, ReadOnlySpan<int> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    private static partial int Wait(int epoll, Span<int> events, int most, int milliseconds);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, in long value, nuint length);
}

/// <summary>What has happened to a socket.</summary>
[Flags]
internal enum SocketEvents
{
    Readable = 0x1,
    Writable = 0x4,

    /// <summary>An error, a hang-up, or the end of what the peer sends.</summary>
    Ended = 0x8 | 0x10 | 0x2000,
}
