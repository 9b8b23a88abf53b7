using System.Reflection;

namespace Orca;

/// <summary>The version of this Orca. Assembly versions don't show it, because they change with the major version only.</summary>
internal static class OrcaVersion
{
    /// <summary>Gets the version of Orca's packages, such as <c>3.0.0-rc.1</c>.</summary>
    public static string Package { get; } =
        typeof(OrcaVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    /// <summary>Gets the version without a prerelease label, such as <c>3.0.0</c>.</summary>
    public static string Number { get; } = Package.Split('-')[0];
}
