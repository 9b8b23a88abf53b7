using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Hosting.Packing;

/// <summary>The files that a project or a program in one file is built from. They tell whether it has changed.</summary>
internal sealed partial class ProjectInputs
{
    private static readonly string[] Ignored = ["bin", "obj", "node_modules", "TestResults", "orca-reports"];

    // Files that MSBuild and NuGet also find in the folders above.
    private static readonly string[] Inherited = ["Directory.Build.props", "Directory.Build.targets", "Directory.Packages.props", "nuget.config", "NuGet.config", "NuGet.Config", "global.json"];

    private ProjectInputs(IReadOnlyCollection<FileSystemInfo> files)
    {
        var list = new StringBuilder(typeof(ProjectInputs).Assembly.ManifestModule.ModuleVersionId.ToString());
        foreach (var file in files.OrderBy(file => file.FullName, StringComparer.Ordinal))
        {
            list.Append(CultureInfo.InvariantCulture, $"\n{file.FullName} {(file as FileInfo)?.Length} {(file is FileInfo ? file.LastWriteTimeUtc.Ticks : 0)}");
        }

        Fingerprint = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(list.ToString())));
        Changed = files.Max(file => file.LastWriteTimeUtc);
    }

    /// <summary>Changes whenever a file is changed, added, or deleted.</summary>
    public string Fingerprint { get; }

    /// <summary>When a file or folder was last changed.</summary>
    public DateTime Changed { get; }

    /// <summary>Finds the files of a project, of the projects that it references, and the build files in the folders above.</summary>
    public static ProjectInputs Find(string project)
    {
        var files = new Dictionary<string, FileSystemInfo>(StringComparer.Ordinal);
        var isFile = project.EndsWith(".cs", StringComparison.OrdinalIgnoreCase);
        var folder = Path.GetDirectoryName(project)!;
        if (isFile)
        {
            files[project] = new FileInfo(project);
            AddFolder(new(Path.Combine(folder, "data")), files);
        }
        else
        {
            AddFolder(new(folder), files);
        }

        foreach (var reference in FindReferences(project))
        {
            AddFolder(new(Path.GetDirectoryName(reference)!), files);
        }

        foreach (var file in Above(folder).SelectMany(above => Inherited.Select(name => new FileInfo(Path.Combine(above, name)))).Where(file => file.Exists))
        {
            files[file.FullName] = file;
        }

        return new(files.Values);
    }

    /// <summary>Finds the projects that a restored project references, also indirectly.</summary>
    private static IReadOnlyList<string> FindReferences(string project)
    {
        var folder = Path.GetDirectoryName(project)!;
        if (project.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        {
            var direct = File.ReadLines(project)
                .Select(line => ProjectLine().Match(line))
                .Where(match => match.Success)
                .Select(match => Path.GetFullPath(match.Groups[1].Value, folder))
                .SelectMany(path => Directory.Exists(path) ? Directory.GetFiles(path, "*.??proj") : [path])
                .ToList();
            return [.. direct.Concat(direct.SelectMany(FindReferences)).Distinct()];
        }

        // With UseArtifactsOutput, the file is in a folder above.
        var assets = Above(folder).Select(above => Path.Combine(above, "artifacts", "obj", Path.GetFileNameWithoutExtension(project), "project.assets.json"))
            .Prepend(Path.Combine(folder, "obj", "project.assets.json"))
            .FirstOrDefault(File.Exists);
        if (assets is null)
        {
            return [];
        }

        using var json = JsonDocument.Parse(File.ReadAllBytes(assets));
        return json.RootElement.TryGetProperty("libraries", out var libraries)
            ? [.. libraries.EnumerateObject()
                .Where(library => library.Value.TryGetProperty("msbuildProject", out _))
                .Select(library => Path.GetFullPath(library.Value.GetProperty("msbuildProject").GetString()!, folder))]
            : [];
    }

    // The folder itself comes first.
    private static IEnumerable<string> Above(string folder)
    {
        for (var above = folder; above is not null; above = Path.GetDirectoryName(above))
        {
            yield return above;
        }
    }

    private static void AddFolder(DirectoryInfo folder, Dictionary<string, FileSystemInfo> files)
    {
        if (!folder.Exists || !files.TryAdd(folder.FullName, folder))
        {
            return;
        }

        foreach (var entry in folder.EnumerateFileSystemInfos().Where(entry => !entry.Name.StartsWith('.')))
        {
            if (entry is not DirectoryInfo inner)
            {
                files[entry.FullName] = entry;
            }
            else if (!Ignored.Contains(inner.Name))
            {
                AddFolder(inner, files);
            }
        }
    }

    [GeneratedRegex(@"^#:project\s+(\S.*?)\s*$")]
    private static partial Regex ProjectLine();
}
