using System.Globalization;
using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>Lets .NET's optimizing compiler give way to the load, on Linux. It then gets a sixth of a busy processor instead of half.</summary>
/// <remarks>Load that needs more than half would otherwise queue up during each compilation. The thread ends when it has been idle for 4 s, and its successor has the usual priority.</remarks>
internal static partial class CompilerPriority
{
    private const int OfThread = 0;
    private const int Niceness = 7;

    public static void Lower()
    {
        // A host without Orca's runtime settings keeps its compiler as it is.
        if (!OperatingSystem.IsLinux() || (AppContext.GetData("System.Runtime.TieredCompilation.CallCountingDelayMs") ?? Environment.GetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs")) is null)
        {
            return;
        }

        try
        {
            if (Directory.EnumerateDirectories("/proc/self/task").FirstOrDefault(thread => File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal)) is { } compiler)
            {
                _ = SetPriority(OfThread, int.Parse(Path.GetFileName(compiler), CultureInfo.InvariantCulture), GetPriority(OfThread, 0) + Niceness);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A thread has just ended, or the system hides them. The load runs all the same.
        }
    }

    [LibraryImport("libc", EntryPoint = "getpriority")]
    private static partial int GetPriority(int kind, int thread);

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int kind, int thread, int niceness);
}
