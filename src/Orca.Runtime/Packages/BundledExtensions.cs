using System.Reflection;
using System.Runtime.Loader;

namespace Orca.Packages;

/// <summary>The Microsoft.Extensions libraries that ASP.NET Core has, but a generic host lacks.</summary>
/// <remarks>
/// Orca.Sdk compiles against ASP.NET Core, so its packages don't name these as dependencies. With the copies in this assembly,
/// such a test runs on a drone that has only the base runtime, and no feed with Microsoft's packages.
/// </remarks>
internal static class BundledExtensions
{
    public static bool Has(string name) => typeof(BundledExtensions).Assembly.GetManifestResourceInfo($"{name}.dll") is not null;

    /// <summary>Loads a library that neither the package nor the host has. Returns null if it isn't one of these.</summary>
    public static Assembly? Load(AssemblyLoadContext context, AssemblyName name)
    {
        using var image = typeof(BundledExtensions).Assembly.GetManifestResourceStream($"{name.Name}.dll");
        return image is null ? null : context.LoadFromStream(image);
    }
}
