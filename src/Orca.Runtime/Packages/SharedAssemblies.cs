using System.Collections.Frozen;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NuGet.Versioning;

namespace Orca.Packages;

/// <summary>The assemblies that the host shares with test packages: Orca's own, and those that the contract's API uses.</summary>
internal static partial class SharedAssemblies
{
    /// <summary>The oldest major version of Orca whose test packages load.</summary>
    private const int OldestMajor = 2;

    /// <summary>Simple names, which are package IDs too, with the version of the host's assembly.</summary>
    public static FrozenDictionary<string, Version> All { get; } = Closure();

    /// <summary>The version of Orca; assembly versions change with the major version only.</summary>
    public static NuGetVersion Contract { get; } = ContractVersion();

    /// <summary>Whether a test must bring a shared assembly itself, because it needs a later major version than every host has.</summary>
    public static bool IsReplaced(string name, int major) => major > Environment.Version.Major && All.ContainsKey(name) && !IsOrca(name);

    /// <summary>A problem if a package needs a version of a shared assembly that the host doesn't provide; else null.</summary>
    public static Problem? Check(string package, string name, NuGetVersion needed)
    {
        if (IsOrca(name))
        {
            return needed.Major >= OldestMajor && new Version(needed.Major, needed.Minor) <= new Version(Contract.Major, Contract.Minor)
                ? null
                : new Problem($"{package} is built against {name} {needed.ToNormalizedString()}, but this Orca has {Contract.ToNormalizedString()}.")
                {
                    Advice = needed > Contract
                        ? $"Update Orca to {needed.Major}.{needed.Minor} or later, or build the package against {Contract.Major}.{Contract.Minor}."
                        : $"Build the package against {name} {Contract.Major}.{Contract.Minor}.",
                };
        }

        return All.TryGetValue(name, out var host) && needed.Major > host.Major
            ? new Problem($"{package} needs {name} {needed.Major}, but this Orca shares its own {name} {host.ToString(3)} with the packages that it loads.")
            {
                Advice = $"Let the test reference the package {name} {needed.Major}.",
            }
            : null;
    }

    private static FrozenDictionary<string, Version> Closure()
    {
        var own = typeof(SharedAssemblies).Assembly.GetName().Version!;
        var found = new Dictionary<string, Version>(StringComparer.OrdinalIgnoreCase) { ["Orca.Hosting"] = own, ["Orca.Runtime"] = own };
        var open = new Stack<Assembly>([
            typeof(ILoadTest).Assembly,
            typeof(ILogger).Assembly,
            typeof(IConfiguration).Assembly,
            typeof(IServiceCollection).Assembly,
        ]);
        while (open.TryPop(out var assembly))
        {
            var name = assembly.GetName();
            if (!found.TryAdd(name.Name!, name.Version!))
            {
                continue;
            }

            foreach (var reference in assembly.GetReferencedAssemblies().Where(reference => !IsPlatform(reference.Name!)))
            {
                open.Push(AssemblyLoadContext.Default.LoadFromAssemblyName(reference));
            }
        }

        return found.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
    }

    private static bool IsPlatform(string name) => name.StartsWith("System", StringComparison.Ordinal) || name is "netstandard" or "mscorlib";

    private static NuGetVersion ContractVersion()
    {
        var assembly = typeof(ILoadTest).Assembly;
        var text = assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;
        return NuGetVersion.TryParse(text, out var version) ? version : new NuGetVersion(assembly.GetName().Version!);
    }
}
