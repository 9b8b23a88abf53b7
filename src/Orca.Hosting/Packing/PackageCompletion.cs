using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>
/// Adds what a test has in its build, but NuGet leaves out: referenced projects and files, their packages, and copied files.
/// </summary>
/// <remarks>Orca.PlanCheck compiles this class too, and runs it after <c>dotnet pack</c>.</remarks>
internal sealed class PackageCompletion
{
    private const string Types = "[Content_Types].xml";

    private readonly ZipArchive _zip;
    private readonly string _folder;
    private readonly HashSet<string> _paths;

    private PackageCompletion(ZipArchive zip, string framework)
    {
        (_zip, _folder) = (zip, $"lib/{framework}/");

        // NuGet unescapes the names of entries.
        _paths = zip.Entries.Select(entry => Uri.UnescapeDataString(entry.FullName)).ToHashSet(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Changes a package.</summary>
    /// <param name="package">The path of its file.</param>
    /// <param name="build">One of its builds.</param>
    /// <param name="isPublished">Whether a feed can have the package of a project. If not, the test package contains the project.</param>
    public static CompletedPackage Apply(string package, BuildOutput build, Func<string, bool> isPublished)
    {
        using var zip = ZipFile.Open(package, ZipArchiveMode.Update);
        return new PackageCompletion(zip, build.Framework).Complete(build, isPublished);
    }

    /// <summary>Changes the manifest of a package.</summary>
    public static void EditNuspec(ZipArchive zip, Action<XDocument, XNamespace> edit) => Edit(
        zip.Entries.Single(entry => entry.FullName == entry.Name && entry.Name.EndsWith(".nuspec", StringComparison.OrdinalIgnoreCase)),
            edit);

    private static void Edit(ZipArchiveEntry entry, Action<XDocument, XNamespace> edit)
    {
        using var stream = entry.Open();
        var document = XDocument.Load(stream);
        edit(document, document.Root!.Name.Namespace);
        stream.SetLength(0);
        document.Save(stream);
    }

    private CompletedPackage Complete(BuildOutput build, Func<string, bool> isPublished)
    {
        // A project that lays out its package by itself gets no help.
        if (!_paths.Contains(_folder + Path.GetFileName(build.Assembly)))
        {
            return new([], [], []);
        }

        var libraries = SetDependencies(build, isPublished);
        var copied = new CopiedFiles(build);
        var installed = libraries.ListInstalled();
        WriteList(PackedLists.References, [.. AddFiles(libraries.Files).Select(file => file.Name)]);
        WriteList(PackedLists.Copies, [.. copied.OfPackages.Where(copy => installed.Contains(copy.Package)).Select(copy => $"{copy}")]);
        WriteList(PackedLists.Exclusions, [.. ListExclusions(build, installed)]);
        AddFiles(copied.Packed);
        AddRuntimeSettings(build);
        AddTypes();
        return new(
            [.. libraries.Files.Concat(copied.Packed).Select(file => file.Source)],
            [.. copied.Undecided.Where(file => !_paths.Contains(PathOf(file))).Select(file => file.Target).Order(StringComparer.Ordinal)],
            [.. libraries.Unknown]);
    }

    private static IEnumerable<string> ListExclusions(BuildOutput build, HashSet<string> installed) =>
        from library in build.Libraries.Values
        where installed.Contains(library.Id)
        from kind in library.Excluded
        select $"{library.Id}|{kind}";

    private PackedLibraries SetDependencies(BuildOutput build, Func<string, bool> isPublished)
    {
        PackedLibraries? libraries = null;
        EditNuspec(_zip, (nuspec, names) =>
        {
            var group = nuspec.Descendants(names + "dependencies").Elements(names + "group")
                .FirstOrDefault(group => (string?)group.Attribute("targetFramework") == build.Framework) ?? new(names + "group");
            var declared =
                group.Elements().ToDictionary(dependency => (string)dependency.Attribute("id")!, StringComparer.OrdinalIgnoreCase);
            libraries = new(build, declared.Keys, isPublished);
            libraries.Contained.Select(project => declared.GetValueOrDefault(project.Id)).Remove();
            group.Add(
                from library in libraries.Dependencies
                where !declared.ContainsKey(library.Id)
                select new XElement(names + "dependency", new XAttribute("id", library.Id), new XAttribute("version", library.Version)));
        });
        return libraries!;
    }

    private List<ListedFile> AddFiles(List<ListedFile> files)
    {
        var added = files.FindAll(file => _paths.Add(PathOf(file)));
        added.ForEach(file => _zip.CreateEntryFromFile(file.Source, PathOf(file).Replace("%", "%25", StringComparison.Ordinal)));
        return added;
    }

    // The package of a program has the file already. .NET reads each value as text.
    private void AddRuntimeSettings(BuildOutput build)
    {
        var name = Path.ChangeExtension(Path.GetFileName(build.Assembly), ".runtimeconfig.json");
        var settings = new JsonObject(build.RuntimeSettings.Select(setting => KeyValuePair.Create(setting.Key, (JsonNode?)setting.Value)));
        if (settings.Count > 0 && _paths.Add(_folder + name))
        {
            WriteList(name, [new JsonObject { ["runtimeOptions"] = new JsonObject { ["configProperties"] = settings } }.ToJsonString()]);
        }
    }

    private void WriteList(string name, List<string> lines)
    {
        if (lines.Count == 0)
        {
            return;
        }

        using var list = new StreamWriter(_zip.CreateEntry(_folder + name).Open());
        lines.ForEach(list.WriteLine);
    }

    // Some feeds read a package as an Open Packaging Conventions file, which hides entries of an unlisted type.
    private void AddTypes() => Edit(_zip.GetEntry(Types)!, (types, names) =>
    {
        var listed = types.Root!.Elements().Select(type => (string?)type.Attribute("Extension"));
        var missing = _zip.Entries.Where(entry => entry.FullName != Types).Select(entry => Path.GetExtension(entry.Name).TrimStart('.'))
            .Except(listed.Append(""), StringComparer.OrdinalIgnoreCase).ToList();
        types.Root.Add(missing.Select(extension =>
            new XElement(names + "Default", new XAttribute("Extension", extension!), new XAttribute("ContentType", "application/octet"))));
    });

    private string PathOf(ListedFile file) => file.IsForOneRuntime ? file.Target : _folder + file.Target;
}

/// <summary>What a completion has found.</summary>
/// <param name="Sources">The full paths of the files that belong into the package.</param>
/// <param name="LeftBehind">The files that the build copies, and about which the project says nothing.</param>
/// <param name="Unknown">The assemblies that the test uses, but that are neither in the package nor in its dependencies.</param>
internal sealed record CompletedPackage(string[] Sources, string[] LeftBehind, string[] Unknown);
