using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Orca.Runs.Workers.Child;

/// <summary>Protects the drone's memory and environment from its tests, which run as the same user.</summary>
internal static partial class DroneMemory
{
    private const int SetDumpable = 4;

    /// <summary>
    /// On Linux, keeps other processes of the user from reading this one's memory and <c>/proc/…/environ</c>. This also prevents dumps and
    /// debuggers, so it does nothing if dumps are enabled or a debugger is attached.
    /// </summary>
    /// <remarks>CAP_SYS_PTRACE, CAP_PERFMON, and CAP_SYS_ADMIN get past this. Root has them outside a container.</remarks>
    public static void Protect()
    {
        if (OperatingSystem.IsLinux() && !Debugger.IsAttached && Environment.GetEnvironmentVariable("DOTNET_DbgEnableMiniDump") != "1")
        {
            _ = ProcessControl(SetDumpable, 0, 0, 0, 0);
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    public static partial int ProcessControl(int option, nuint value, nuint unused1, nuint unused2, nuint unused3);
}
