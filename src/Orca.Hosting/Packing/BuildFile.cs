using System.Text.RegularExpressions;

namespace Orca.Hosting.Packing;

/// <summary>What the text of a project, an imported file, or the <c>#:</c> lines of a program says about the inputs of a build.</summary>
/// <remarks>It ignores conditions and comments, and so finds too much instead of too little.</remarks>
internal sealed partial class BuildFile
{
    private readonly string _folder;
    private readonly string _projectFolder;

    private BuildFile(string folder, string projectFolder) => (_folder, _projectFolder) = (folder, projectFolder);

    /// <summary>The full paths of the files that it includes or imports. They may have wildcards.</summary>
    public List<string> Paths { get; } = [];

    /// <summary>The full paths of the projects that it references, or of their folders.</summary>
    public List<string> Projects { get; } = [];

    /// <summary>The directives of a program, and the environment variables that the file reads, with their values.</summary>
    public List<string> Settings { get; } = [];

    /// <inheritdoc cref="ProjectInputs.HasUnknownFiles"/>
    public bool HasUnknownFiles { get; private set; }

    /// <inheritdoc cref="ProjectInputs.HasFloatingVersion"/>
    public bool HasFloatingVersion { get; private set; }

    public static BuildFile Read(string path, string projectFolder)
    {
        var file = new BuildFile(Path.GetDirectoryName(path)!, projectFolder);
        var text = File.ReadAllText(path);
        if (ProjectInputs.IsFile(path))
        {
            var directives = Directive().Matches(text).ToList();
            directives.ForEach(file.AddDirective);
            text = string.Join('\n', directives);
            file.Settings.Add($"{path}: {text}");
        }
        else
        {
            Item().Matches(text).ToList().ForEach(file.AddItem);
        }

        file.HasUnknownFiles |= ReadsAnything().IsMatch(text);
        file.HasFloatingVersion = FloatingVersion().IsMatch(text);
        file.Settings.AddRange(Property().Matches(text).Select(match => match.Groups["name"].Value)
            .SelectMany(name => (string[])[name, name.ToUpperInvariant()])
            .Select(name => $"{name}={Environment.GetEnvironmentVariable(name)}"));
        return file;
    }

    private void AddDirective(Match directive)
    {
        if (directive.Groups["kind"].Value is ("project" or "ref" or "include") and var kind)
        {
            (kind == "include" ? Paths : Projects).AddRange(Resolve(directive.Groups["path"].Value, _folder));
        }
    }

    private void AddItem(Match item)
    {
        var (kind, paths) = (item.Groups["kind"].Value, item.Groups["path"].Value);
        if (kind is "PackageReference" or "PackageVersion" or "InternalsVisibleTo" or "Using" or "AssemblyAttribute")
        {
            return;
        }

        // ProjectInputs finds inherited files in the folders above, and what the build writes isn't an input.
        if (!InheritedFile().IsMatch(paths) && !OutputFile().IsMatch(paths))
        {
            (kind == "ProjectReference" ? Projects : Paths).AddRange(Resolve(paths, kind == "Import" ? _folder : _projectFolder));
        }
    }

    private string[] Resolve(string paths, string folder)
    {
        paths = paths.Replace("$(MSBuildThisFileDirectory)", $"{_folder}/", StringComparison.OrdinalIgnoreCase)
            .Replace("$(MSBuildProjectDirectory)", _projectFolder, StringComparison.OrdinalIgnoreCase);
        if (paths.Contains("$(", StringComparison.Ordinal))
        {
            HasUnknownFiles = true;
            return [];
        }

        var listed = paths.Replace('\\', '/').Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return Array.ConvertAll(listed, path => Path.GetFullPath(Uri.UnescapeDataString(path).Replace('\0', ' '), folder));
    }

    [GeneratedRegex(@"^[ \t]*#:(?<kind>\w+)[ \t]+""?(?<path>.*?)""?[ \t\r]*$", RegexOptions.Multiline)]
    private static partial Regex Directive();

    // An item or import with its path, the path of a referenced assembly, or that of a condition.
    [GeneratedRegex("""
        <(?<kind>\w+)\s(?:"[^"]*"|'[^']*'|[^>"'])*?(?<=\s)(?:Include|Project)\s*=\s*(?<quote>["'])(?<path>[\s\S]*?)\k<quote>
        | (?<kind>HintPath)\s*(?:=\s*["']|>)(?<path>[^"'<]+)
        | (?<kind>Exists)\(\s*'(?<path>[^']+)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Item();

    // A command that names the built assembly runs after the compiler.
    [GeneratedRegex(@"\[System\.IO\.(File|Directory)\]::|<ReadLinesFromFile\s|<Exec\s(?![^>]*\$\(TargetPath\))", RegexOptions.IgnoreCase)]
    private static partial Regex ReadsAnything();

    [GeneratedRegex(@"GetPathOfFileAbove\(\s*'?(Directory\.|\$\(MSBuildThisFile\))")]
    private static partial Regex InheritedFile();

    [GeneratedRegex(@"^\$\((\w*OutputPath|OutDir|TargetDir|TargetPath)\)[^;]*$")]
    private static partial Regex OutputFile();

    [GeneratedRegex(@"(Version\w*\s*(=\s*[""']?|>)|@)\s*[\w.\[(-]*\*", RegexOptions.IgnoreCase)]
    private static partial Regex FloatingVersion();

    [GeneratedRegex(@"(\$\(|GetEnvironmentVariable\(\s*'?)(?<name>\w+)")]
    private static partial Regex Property();
}
