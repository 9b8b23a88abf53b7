using System.IO.Compression;
using System.Xml.Linq;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>Adds what a test has in its build, but <c>dotnet pack</c> leaves out: referenced projects and files, their packages and native libraries, and linked data.</summary>
internal sealed class PackageCompletion(BuildOutput build)
{
    private readonly string _folder = $"lib/{build.Framework}/";

    /// <summary>Changes the package. Returns a problem if the test uses an assembly that a drone can't get.</summary>
    public Problem? Apply(string package)
    {
        var packages = build.Libraries.Values.Where(library => !library.IsEmbedded).ToList();
        var needed = build.Libraries.Values.Where(library => library.IsEmbedded).SelectMany(library => library.Dependencies).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var (user, name) in FindOutsideReferences())
        {
            if (packages.Find(library => library.Assemblies.Contains(name, StringComparer.OrdinalIgnoreCase)) is { } library)
            {
                needed.Add(library.Id);
            }
            else if (!ProcessNeeds.IsProvided(name))
            {
                return new($"{user} uses the assembly {name}, which drones can't get: it isn't part of .NET or ASP.NET Core, and the build doesn't copy it.")
                {
                    Advice = "Reference its package, project, or file without ExcludeAssets and Private=\"false\".",
                };
            }
        }

        using var zip = ZipFile.Open(package, ZipArchiveMode.Update);
        AddFiles(zip);
        SetDependencies(zip, packages.Where(library => needed.Contains(library.Id)));
        return null;
    }

    /// <summary>Changes the manifest of a package.</summary>
    public static void EditNuspec(ZipArchive zip, Action<XDocument, XNamespace> edit)
    {
        using var stream = zip.Entries
            .Single(entry => entry.FullName == entry.Name && entry.Name.EndsWith(".nuspec", StringComparison.OrdinalIgnoreCase)).Open();
        var nuspec = XDocument.Load(stream);
        edit(nuspec, nuspec.Root!.Name.Namespace);
        stream.SetLength(0);
        nuspec.Save(stream);
    }

    private List<(string User, string Name)> FindOutsideReferences()
    {
        string[] files = [build.Assembly, .. build.References.Select(file => file.Source)];
        var inside = files.Select(Path.GetFileNameWithoutExtension).ToHashSet(StringComparer.OrdinalIgnoreCase);
        List<(string, string)> found = [];
        foreach (var file in files)
        {
            using var assembly = AssemblyMetadata.Open(file);
            found.AddRange(assembly?.References.Where(used => !inside.Contains(used.Name)).Select(used => (assembly.Name, used.Name)) ?? []);
        }

        return found;
    }

    // NuGet unescapes the names of entries.
    private void AddFiles(ZipArchive zip)
    {
        var paths = zip.Entries.Select(entry => Uri.UnescapeDataString(entry.FullName)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var added = build.References.Concat(build.Copied).Where(file => paths.Add(PathOf(file))).ToList();
        added.ForEach(file => zip.CreateEntryFromFile(file.Source, PathOf(file).Replace("%", "%25", StringComparison.Ordinal)));
        if (added.Intersect(build.References).ToList() is [_, ..] references)
        {
            using var list = new StreamWriter(zip.CreateEntry(_folder + TypeSearch.ReferencesFile).Open());
            references.ForEach(file => list.WriteLine(file.Name));
        }
    }

    private string PathOf(CopiedFile file) => file.IsForOneRuntime ? file.Target : _folder + file.Target;

    private void SetDependencies(ZipArchive zip, IEnumerable<ResolvedLibrary> needed) => EditNuspec(zip, (nuspec, names) =>
    {
        foreach (var group in nuspec.Descendants(names + "dependencies").Elements(names + "group").Where(group => (string?)group.Attribute("targetFramework") == build.Framework))
        {
            group.Elements().Where(dependency => build.Libraries.GetValueOrDefault(IdOf(dependency)) is { IsEmbedded: true }).Remove();
            group.Add(needed.ExceptBy(group.Elements().Select(IdOf), library => library.Id, StringComparer.OrdinalIgnoreCase)
                .Select(library => new XElement(names + "dependency", new XAttribute("id", library.Id), new XAttribute("version", library.Version))).ToList());
        }

        static string IdOf(XElement dependency) => (string)dependency.Attribute("id")!;
    });
}
