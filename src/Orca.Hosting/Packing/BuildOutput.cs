using System.Text.Json;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>What a test has when it runs from its build for one framework, as BuildOutput.targets lists it.</summary>
internal sealed class BuildOutput
{
    // The SDK sets these in each project.
    private static readonly string[] DefaultSettings =
    [
        "System.Reflection.Metadata.MetadataUpdater.IsSupported", "System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization",
    ];

    private readonly ILookup<string, ListedFile> _lines;
    private readonly ILookup<string, bool?> _packs;
    private readonly HashSet<string> _own;

    public BuildOutput(string list)
    {
        Framework = Path.GetFileNameWithoutExtension(list).Split('@')[^1];
        _lines = File.ReadLines(list).Select(line => line.Split('|', 4))
            .ToLookup(parts => parts[0], parts => new ListedFile(parts[1], parts[2].Replace('\\', '/'), parts[3]));
        _packs = _lines["pack"].ToLookup(item => item.Source, ToFlag);
        _own = [.. _lines["own"].Select(item => item.Source)];
        var assets = JsonElement.Parse(File.ReadAllText(_lines["assets"].Single().Source));
        PackageFolders = [.. assets.GetProperty("packageFolders").EnumerateObject().Select(folder => folder.Name)];
        var targets = assets.GetProperty("targets").EnumerateObject().ToList();
        Libraries = targets.FirstOrDefault(target => target.Name == Framework, targets[0]).Value.EnumerateObject()
            .Select(library => ResolvedLibrary.Read(library, assets))
            .ToDictionary(library => library.Id, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Gets the framework, such as <c>net10.0</c>.</summary>
    public string Framework { get; }

    /// <summary>Gets the packages and projects that NuGet has resolved, by ID.</summary>
    public Dictionary<string, ResolvedLibrary> Libraries { get; }

    public string[] PackageFolders { get; }

    /// <summary>Gets the path of the test's assembly.</summary>
    public string Assembly => _lines["assembly"].Single().Source;

    public bool IsSingleFile => ToFlag(_lines["file"].Single()) == true;

    /// <summary>Gets the value of <c>OrcaPackCopiedFiles</c>, or null.</summary>
    public bool? PacksCopiedFiles => ToFlag(_lines["asked"].Single());

    /// <summary>Gets the assemblies of referenced projects and files, with their satellites. The note is the project's path.</summary>
    public IEnumerable<ListedFile> References => _lines["reference"]
        .Where(file => file.Target.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) && !SharedAssemblies.IsOrca(file.Name));

    /// <summary>Gets the other files that the build copies, also from other projects and from packages.</summary>
    public IEnumerable<ListedFile> Copied => _lines["copy"];

    /// <summary>Gets the settings for .NET, which the build of a program would write into its runtimeconfig.json.</summary>
    public Dictionary<string, string> RuntimeSettings => _lines["setting"]
        .Where(line => line.Source != "" && (!DefaultSettings.Contains(line.Target) || line.Source != "false"))
        .GroupBy(line => line.Target).ToDictionary(name => name.Key, name => name.Last().Source);

    public bool IsPackable(string project) => !_lines["unpackable"].Any(line => line.Source == project);

    /// <summary>Whether a file is an item of the test's own project.</summary>
    public bool IsOwn(ListedFile file) => _own.Contains(file.Source);

    /// <summary>Gets the value of <c>Pack</c> on the item of a file, or null.</summary>
    public bool? Packs(ListedFile file) => _packs[file.Source].LastOrDefault();

    private static bool? ToFlag(ListedFile line) => bool.TryParse(line.Note, out var value) ? value : null;
}

/// <summary>A line of the list.</summary>
/// <param name="Note">What else MSBuild knows about the file.</param>
/// <param name="Target">Its path from the folder of the test's assembly.</param>
/// <param name="Source">Its full path.</param>
internal sealed record ListedFile(string Note, string Target, string Source)
{
    public string Name => Path.GetFileNameWithoutExtension(Target);

    public bool IsForOneRuntime => Target.Split('/') is ["runtimes", _, "native", _];
}

/// <summary>A package, or a project.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Version">The version that the build uses.</param>
/// <param name="Project">The path of the project, or null for a package and for Orca's own projects.</param>
/// <param name="Dependencies">The lowest version that it accepts of each, by ID.</param>
/// <param name="Assemblies">The names of its assemblies.</param>
internal sealed record ResolvedLibrary(
    string Id, string Version, string? Project, Dictionary<string, string> Dependencies, string[] Assemblies)
{
    /// <summary>Gets the kinds of its files that the build leaves out, as with <c>ExcludeAssets</c>.</summary>
    public string[] Excluded { get; private init; } = [];

    public static ResolvedLibrary Read(JsonProperty library, JsonElement assets)
    {
        var name = library.Name.Split('/');
        var folder = Path.GetDirectoryName(assets.GetProperty("project").GetProperty("restore").GetProperty("projectPath").GetString())!;
        var isProject = assets.GetProperty("libraries").GetProperty(library.Name).TryGetProperty("msbuildProject", out var project);
        return new(
            name[0],
            name[1],
            isProject && !SharedAssemblies.IsOrca(name[0]) ? Path.GetFullPath(project.GetString()!, folder) : null,
            List("dependencies")
                .ToDictionary(used => used.Name, used => $"{used.Value}".Trim('[', ']').Split(',')[0], StringComparer.OrdinalIgnoreCase),
            [.. List("runtime").Concat(List("runtimeTargets")).Select(file => Path.GetFileNameWithoutExtension(file.Name))])
        {
            Excluded = Array.FindAll([PackedLists.Runtime, PackedLists.Native], IsExcluded),
        };

        // NuGet lists a placeholder instead of the files.
        bool IsExcluded(string kind)
        {
            var files = List("runtimeTargets").Where(file => file.Value.GetProperty("assetType").ValueEquals(kind)).Concat(List(kind));
            return files.Any() && files.All(file => file.Name.EndsWith("/_._", StringComparison.Ordinal));
        }

        JsonProperty[] List(string property) => library.Value.TryGetProperty(property, out var found) ? [.. found.EnumerateObject()] : [];
    }
}
