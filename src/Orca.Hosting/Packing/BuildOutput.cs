using System.Reflection;
using System.Text.Json;
using Orca.Isolation;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>What a test has when it runs from its build for one framework, as Pack.targets lists it.</summary>
/// <param name="Framework">The framework, such as <c>net10.0</c>.</param>
/// <param name="Assembly">The path of the test's assembly.</param>
/// <param name="References">The assemblies of referenced projects and files, with their satellites.</param>
/// <param name="Copied">The data files and native libraries that the build copies, also from other folders and projects. Other files may hold secrets.</param>
/// <param name="Libraries">The packages and projects that NuGet has resolved, by ID.</param>
internal sealed record BuildOutput(string Framework, string Assembly, CopiedFile[] References, CopiedFile[] Copied, Dictionary<string, ResolvedLibrary> Libraries)
{
    public static BuildOutput Read(string list)
    {
        var (framework, lines) = (Path.GetFileNameWithoutExtension(list).Split('@')[^1], File.ReadAllLines(list));
        var files = lines.Skip(2).Select(line => line.Split('|', 3)).ToLookup(parts => parts[0], parts => new CopiedFile(parts[1].Replace('\\', '/'), parts[2]));
        var assets = JsonElement.Parse(File.ReadAllText(lines[0]));
        var packageFolders = assets.GetProperty("packageFolders").EnumerateObject().Select(folder => folder.Name).ToList();
        var targets = assets.GetProperty("targets").EnumerateObject().ToList();
        var libraries = targets.FirstOrDefault(target => target.Name == framework, targets[0]).Value.EnumerateObject().Select(ReadLibrary);
        return new(
            framework,
            lines[1],
            [.. files["reference"].Where(file => file.Target.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) && !SharedAssemblies.IsOrca(file.Name))],
            [.. files["copy"].Where(file => DataPaths.IsData(file.Target) || (!packageFolders.Exists(folder => file.Source.StartsWith(folder, StringComparison.Ordinal)) && IsNative(file)))],
            libraries.ToDictionary(library => library.Id, StringComparer.OrdinalIgnoreCase));
    }

    private static bool IsNative(CopiedFile file)
    {
        if ((file.Target.Contains('/', StringComparison.Ordinal) && !file.IsForOneRuntime) || Path.GetExtension(file.Target) is not (".so" or ".dylib" or ".dll"))
        {
            return false;
        }

        try
        {
            _ = AssemblyName.GetAssemblyName(file.Source);
            return false;
        }
        catch (BadImageFormatException)
        {
            return true;
        }
    }

    private static ResolvedLibrary ReadLibrary(JsonProperty library)
    {
        var (id, version) = (library.Name.Split('/')[0], library.Name.Split('/')[1]);
        var isEmbedded = library.Value.GetProperty("type").GetString() == "project" && !SharedAssemblies.IsOrca(id);
        return new(id, version, isEmbedded, Names("dependencies"), [.. Names("runtime").Concat(Names("runtimeTargets")).Select(file => Path.GetFileNameWithoutExtension(file))]);

        string[] Names(string property) => library.Value.TryGetProperty(property, out var found) ? [.. found.EnumerateObject().Select(entry => entry.Name)] : [];
    }
}

/// <summary>A file, and its path from the folder of the test's assembly.</summary>
internal sealed record CopiedFile(string Target, string Source)
{
    public string Name => Path.GetFileNameWithoutExtension(Target);

    public bool IsForOneRuntime => Target.Split('/') is ["runtimes", _, "native", _];
}

/// <summary>A package, or a project. Projects are embedded in the test package, except Orca's own.</summary>
internal sealed record ResolvedLibrary(string Id, string Version, bool IsEmbedded, string[] Dependencies, string[] Assemblies);
