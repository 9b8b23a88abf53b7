using System.Text.Json;

namespace Orca.Diagnostics.Symbols;

/// <summary>Tells the application's modules from libraries, and finds their lines. Not thread-safe.</summary>
/// <param name="files">The files of the process.</param>
/// <param name="entries">The modules whose <c>Main</c> has run.</param>
internal sealed class Modules(ProcessFiles files, IReadOnlyList<Module> entries)
{
    private readonly Dictionary<string, Dictionary<string, string>> _typesByFolder = [];
    private readonly Dictionary<Module, bool> _isOwn = [];
    private readonly Dictionary<Module, SourceLines?> _lines = [];

    public bool IsOwn(Module module) => _isOwn.TryGetValue(module, out var isOwn) ? isOwn : _isOwn[module] = Judge(module);

    public SourceLines? FindLines(Module module)
    {
        if (_lines.TryGetValue(module, out var lines))
        {
            return lines;
        }

        return _lines[module] = ReadPdbBeside(module) ?? SourceLines.FromAssembly(files.Read(module.Path), module.PdbId);
    }

    // The compiler writes to <solution>/<project>/obj, or to <solution>/artifacts/obj. Builds that hide their folder all have /_/.
    private static string? FindSolution(Module module)
    {
        var folders = module.PdbPath.Split('/', '\\');
        var project = Array.LastIndexOf(folders, "obj") - 1;
        return project < 1 || folders is ["", ['_', ..], ..] ? null : string.Join('/', folders[..project]);
    }

    private bool Judge(Module module)
    {
        var folder = Path.GetDirectoryName(module.Path) ?? "";
        var types = _typesByFolder[folder] = _typesByFolder.GetValueOrDefault(folder) ?? ReadTypes(folder);
        if (types.GetValueOrDefault(Path.GetFileName(module.Path)) is { } type and not "reference")
        {
            return type == "project";
        }

        // This is a plug-in, or the files are out of reach. Packages don't put their PDBs beside their assemblies.
        return entries.Contains(module)
            || (FindSolution(module) is { } solution && entries.Any(entry => FindSolution(entry) == solution))
            || ReadPdbBeside(module) is not null;
    }

    private SourceLines? ReadPdbBeside(Module module) =>
        SourceLines.FromPdb(files.Read(Path.ChangeExtension(module.Path, ".pdb")), module.PdbId);

    /// <summary>Returns for each assembly whether a deps.json says that it comes from a project, a package, or the runtime.</summary>
    private Dictionary<string, string> ReadTypes(string folder)
    {
        Dictionary<string, string> types = new(StringComparer.OrdinalIgnoreCase);
        foreach (var text in files.ReadAll(folder, ".deps.json"))
        {
            try
            {
                using var json = JsonDocument.Parse(new MemoryStream(text));
                var libraries = json.RootElement.GetProperty("libraries");
                foreach (var library in json.RootElement.GetProperty("targets").EnumerateObject().SelectMany(Members))
                {
                    var type = $"{libraries.GetProperty(library.Name).GetProperty("type")}";
                    foreach (var assembly in Members(library).Where(assets => assets.Name == "runtime").SelectMany(Members))
                    {
                        types.TryAdd(Path.GetFileName(assembly.Name), type);
                    }
                }
            }
            catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
            {
                // The other evidence decides.
            }
        }

        return types;

        static IEnumerable<JsonProperty> Members(JsonProperty parent) => parent.Value.EnumerateObject();
    }
}

/// <summary>An assembly of a process, as the runtime describes it.</summary>
/// <param name="Path">Its file, as the process sees it.</param>
/// <param name="PdbId">The ID of the PDB that was built with the loaded code.</param>
/// <param name="PdbPath">Where the compiler wrote that PDB.</param>
internal sealed record Module(string Path, Guid PdbId, string PdbPath)
{
    /// <summary>Gets the name of its file, without the folder and the extension, or null.</summary>
    public string? Name =>
        System.IO.Path.GetFileName(Path).Replace(".dll", "", StringComparison.OrdinalIgnoreCase) is [_, ..] name ? name : null;
}
