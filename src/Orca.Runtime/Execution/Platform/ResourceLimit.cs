using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>A limit of this process on Linux or macOS: <c>struct rlimit</c> of getrlimit(2).</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly partial record struct ResourceLimit(nuint Soft, nuint Hard)
{
    /// <summary>Gets whether the limit is unknown or out of reach.</summary>
    public bool IsNone => Soft is 0 or >= int.MaxValue;

    public static ResourceLimit Get(int resource) =>
        (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetLimit(resource, out var limit) == 0 ? limit : default;

    public void Set(int resource) => _ = SetLimit(resource, this);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, in ResourceLimit limit);
}
