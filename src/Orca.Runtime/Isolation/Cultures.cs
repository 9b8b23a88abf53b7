using System.Globalization;
using System.Runtime.InteropServices;

namespace Orca.Isolation;

/// <summary>Gives tests .NET's culture data if this machine has it. Without ICU, a process that isn't in invariant mode crashes at its start.</summary>
internal static class Cultures
{
    /// <summary>The runtime settings that turn culture data off.</summary>
    public static readonly string[] InvariantSwitches = ["System.Globalization.Invariant", "System.Globalization.PredefinedCulturesOnly"];

    /// <summary>Whether this machine has culture data. Windows and macOS always do.</summary>
    /// <remarks>Asks a second copy of .NET's own loader, which knows the versions of ICU that it supports.</remarks>
    public static bool AreInstalled => Icu.IsFound;

    /// <summary>Leaves invariant mode, but keeps the invariant culture as the current one. It only works before the process first uses a culture.</summary>
    public static void Enable()
    {
        if (AreInstalled)
        {
            Array.ForEach(InvariantSwitches, name => AppContext.SetSwitch(name, false));
            Use("");
        }
    }

    /// <summary>Makes a culture the current one of this process, if the process has it.</summary>
    public static void Use(string name)
    {
        try
        {
            CultureInfo.DefaultThreadCurrentUICulture = CultureInfo.DefaultThreadCurrentCulture = CultureInfo.GetCultureInfo(name);
        }
        catch (CultureNotFoundException)
        {
            // Most tests need no culture, and the drone has logged that ICU is missing.
        }
    }

    private static unsafe class Icu
    {
        public static readonly bool IsFound = OperatingSystem.IsWindows() || OperatingSystem.IsMacOS()
            || (NativeLibrary.TryLoad(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "libSystem.Globalization.Native.so"), out var library)
                && NativeLibrary.TryGetExport(library, "GlobalizationNative_LoadICU", out var load)
                && ((delegate* unmanaged<int>)load)() != 0);
    }
}
