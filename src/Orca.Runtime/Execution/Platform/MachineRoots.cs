using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;

namespace Orca.Execution.Platform;

/// <summary>The root certificates that .NET has loaded from this machine, on Linux.</summary>
/// <remarks>
/// .NET loads them again every five minutes, in some handshake, for which all others wait. It has no setting for that, so this
/// stops the private watch by which it knows their age.
/// </remarks>
internal static class MachineRoots
{
    private const string Cache = "System.Security.Cryptography.X509Certificates.OpenSslCachedSystemStoreProvider";

    /// <summary>Gets the watch, or null if this .NET has none.</summary>
    public static Stopwatch? Age => typeof(X509Chain).Assembly.GetType(Cache)
        ?.GetField("s_recheckStopwatch", BindingFlags.NonPublic | BindingFlags.Static)
        ?.GetValue(null) as Stopwatch;

    /// <summary>Keeps the loaded roots until the process ends. Call it after a first handshake.</summary>
    public static void Keep() => Age?.Reset();
}
