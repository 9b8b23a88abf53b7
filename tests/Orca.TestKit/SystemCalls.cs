using System.Runtime.InteropServices;

namespace Orca.TestKit;

/// <summary>Makes Linux refuse a system call, as a container does: see seccomp(2).</summary>
public static unsafe partial class SystemCalls
{
    private const int SetNoNewPrivileges = 38, SetSeccomp = 22, FilterMode = 2;
    private const ushort LoadCallNumber = 0x20, JumpIfEqual = 0x15, Return = 0x06;
    private const uint NotPermitted = 0x00050001, Allow = 0x7fff0000;

    /// <summary>Refuses a call for this thread and all that it starts, for good. Returns false if the system can't.</summary>
    public static bool TryRefuseOnThisThread(int call)
    {
        var filter = stackalloc Instruction[] { new(LoadCallNumber, 0, 0, 0), new(JumpIfEqual, 0, 1, (uint)call), new(Return, 0, 0, NotPermitted), new(Return, 0, 0, Allow) };
        var program = stackalloc nint[] { 4, (nint)filter };
        return Control(SetNoNewPrivileges, 1, 0, 0, 0) == 0 && Control(SetSeccomp, FilterMode, (nint)program, 0, 0) == 0;
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nint first, nint second, nint third, nint fourth);

    // struct sock_filter
    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}
