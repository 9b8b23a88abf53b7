using System.Runtime.InteropServices;
using System.Text.Json;
using Orca.Packages;

namespace Orca.Isolation;

/// <summary>Finds the native files for this distribution, such as <c>debian-x64</c>, for a test with <c>UseRidGraph</c>.</summary>
internal static class DistributionFiles
{
    private const string Switch = "System.Runtime.Loader.UseRidGraph";
    private const string ReleaseFile = "/etc/os-release";

    /// <summary>Lists them for the test's own folder, where .NET looks for a library that no portable runtime has.</summary>
    public static IEnumerable<(string Target, string Source)> List(InstalledPackage test, IEnumerable<string> packages)
    {
        var runtimes = File.Exists(ReleaseFile) && AsksForThem(test) ? ListRuntimes() : [];
        return packages
            .Select(package => runtimes.Select(runtime => Path.Combine(package, "runtimes", runtime, "native")))
            .Select(folders => folders.FirstOrDefault(Directory.Exists))
            .SelectMany(folder => folder is null ? [] : Directory.GetFiles(folder))
            .Select(file => (Path.GetFileName(file), file));
    }

    private static bool AsksForThem(InstalledPackage test) => test.Assets
        .Where(asset => asset.Package == test.Lock.Root && asset.File.EndsWith(".runtimeconfig.json", StringComparison.Ordinal))
        .Any(asset => Read(asset.File, "runtimeOptions", "configProperties", Switch)?.ToString() is "true" or "True");

    // The runtime's own graph, as its host reads it.
    private static List<string> ListRuntimes()
    {
        var release = File.ReadLines(ReleaseFile).Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1].Trim('"'));
        var processor = RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();
        var own = $"{release["ID"].FirstOrDefault()}.{release["VERSION_ID"].FirstOrDefault()}-{processor}";
        var graph = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "Microsoft.NETCore.App.deps.json");
        var fallbacks = File.Exists(graph) ? Read(graph, "runtimes", own)?.EnumerateArray().Select(runtime => runtime.ToString()) : null;
        return [.. (fallbacks ?? []).Prepend(own).Except(FrameworkPackages.Runtimes.Runtimes.Keys)];
    }

    private static JsonElement? Read(string file, params string[] path)
    {
        try
        {
            return path.Aggregate(JsonElement.Parse(File.ReadAllText(file)), (json, name) => json.GetProperty(name));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }
}
