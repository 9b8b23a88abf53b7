using System.CommandLine;
using System.Text.RegularExpressions;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Packing;
using Orca.Packages;
using Orca.Plans;

namespace Orca.Hosting.Sources;

/// <summary>A URL, a .http file, a program, a plan file, a package, or a project that is packed first.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Name">The path of the file or project, or the package's ID.</param>
/// <param name="Version">The package's version or range, or null.</param>
internal sealed partial record RunSource(RunSourceKind Kind, string Name, string? Version = null)
{
    /// <summary>Gets the requests of a URL or a .http file, once they are read.</summary>
    public RequestRun? Requests { get; private init; }

    /// <summary>Gets the package of a project or program, once it is packed.</summary>
    public PackedProject? Packed { get; private init; }

    /// <summary>Gets the full path of the test's file, or null. A program that is a project doesn't know its own.</summary>
    public string? TestFile => Kind switch
    {
        RunSourceKind.HttpFile or RunSourceKind.Plan or RunSourceKind.Project => Path.GetFullPath(Name),
        RunSourceKind.Program when Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) => Name,
        _ => null,
    };

    public static Argument<string> CreateArgument(string start = "A") => new("source")
    {
        Description = $"{start} plan file, a package (Id, Id@1.4.*, or a .nupkg file), a project, or its folder. Write ./Acme.Shop for a folder whose name looks like a package ID.",
        DefaultValueFactory = _ => ".",
    };

    /// <summary>Reads the source, with its requests if it has any.</summary>
    public static Outcome<RunSource> Read(string text, ParseResult parsed, HandlerTranslator translator) =>
        !Read(text).TryGet(out var source, out var problems) ? problems
        : RequestRun.CheckOptions(source.Kind, parsed) is { } unfit ? unfit
        : source.Kind is not (RunSourceKind.Url or RunSourceKind.HttpFile) ? source
        : RequestRun.Read(source, parsed, translator).TryGet(out var requests, out problems) ? source with { Requests = requests }
        : problems;

    /// <summary>Reads the source from the command line: <c>orca.json</c>, <c>Acme.Shop.LoadTests@1.4.*</c>, <c>.</c>, <c>src/Acme.csproj</c>.</summary>
    public static Outcome<RunSource> Read(string text)
    {
        if (Url().IsMatch(text) && !Path.Exists(text))
        {
            return new RunSource(RunSourceKind.Url, text);
        }

        if (Directory.Exists(text) && !IsQualifiedId(text))
        {
            return ProjectSearch.Find(text);
        }

        if (File.Exists(text) && OtherDocuments.Refuse(text) is { } other)
        {
            return other;
        }

        var extension = Path.GetExtension(text);
        if (File.Exists(text))
        {
            return extension.Equals(".cs", StringComparison.OrdinalIgnoreCase) ? new RunSource(RunSourceKind.Program, Path.GetFullPath(text))
                : extension.EndsWith("proj", StringComparison.OrdinalIgnoreCase) ? FromProject(Path.GetFullPath(text))
                : extension.Equals(".nupkg", StringComparison.OrdinalIgnoreCase) ? new RunSource(RunSourceKind.PackageFile, Path.GetFullPath(text))
                : extension.Equals(".json", StringComparison.OrdinalIgnoreCase) ? new RunSource(RunSourceKind.Plan, text)
                : extension.ToLowerInvariant() is ".http" or ".rest" ? new RunSource(RunSourceKind.HttpFile, text)
                : new Problem($"'{text}' is neither a plan nor a project.") { Advice = "Name a URL, a .http file, a program (.cs), a plan file (.json), a project (.csproj), its folder, a .nupkg file, or a package such as Acme.Shop.LoadTests@1.4.*." };
        }

        if (Login().IsMatch(text))
        {
            return new Problem($"'{Redaction.ForDisplayOfAddress(text)}' isn't an HTTP address.") { Advice = "Begin it with https://, and escape special characters in a password." };
        }

        // Acme.Http can be a package.
        if (extension is ".http" or ".rest" or ".nupkg"
            || extension.ToLowerInvariant() is ".json" or ".cs" or ".csproj" or ".fsproj" or ".vbproj"
            || text.AsSpan().IndexOfAny('/', '\\') >= 0)
        {
            return new Problem($"No file or folder found at '{Path.GetFullPath(text)}'.") { Advice = "Correct the path, begin a URL with https://, or name a package such as Acme.Shop.LoadTests@1.4.*." };
        }

        var at = text.IndexOf('@', StringComparison.Ordinal);
        var (id, version) = at < 0 ? (text, null) : (text[..at], text[(at + 1)..]);
        return PackageId().IsMatch(id) && version is not ""
            ? new RunSource(RunSourceKind.Package, id, version)
            : new Problem($"'{text}' isn't a valid package ID, and no such file or folder exists.") { Advice = "Write Id, Id@1.4.2, Id@1.4.* or Id@[1.0,2.0)." };
    }

    /// <summary>Creates the source for a project. A project without a plan that uses Orca.Sdk is a program.</summary>
    public static RunSource FromProject(string project) =>
        new(!ProjectSearch.HasPlan(project) && ProjectSearch.IsProgram(project) ? RunSourceKind.Program : RunSourceKind.Project, project);

    /// <summary>Packs a project or a program, or copies a package file, into a folder feed. Other sources stay as they are.</summary>
    public async Task<Outcome<RunSource>> PackAsync(bool isRelease, CancellationToken ct)
    {
        if (Kind is not (RunSourceKind.Project or RunSourceKind.Program or RunSourceKind.PackageFile))
        {
            return this;
        }

        var outcome = Kind == RunSourceKind.PackageFile
            ? PackedProject.Copy(Name)
            : await PackedProject.PackAsync(ProjectInputs.Find(Name), isRelease, ct).ConfigureAwait(false);
        return outcome.TryGet(out var packed, out var problems) ? this with { Packed = packed } : problems;
    }

    /// <summary>Sets the plan or package that a leader runs.</summary>
    public OrcaOptions Apply(OrcaOptions options)
    {
        (options.Plan, options.Package, options.Version) = Kind == RunSourceKind.Plan ? (Name, null, null) : ((string?)null, Packed?.Id ?? Name, Packed?.Version ?? Version);
        if (Packed is not null)
        {
            options.Feeds.Insert(0, Packed.Feed);
        }

        return options;
    }

    // Acme.Shop.LoadTests is a package, even if a folder has that name: the folder is ./Acme.Shop.LoadTests.
    public static bool IsQualifiedId(string text) => text.Contains('.', StringComparison.Ordinal) && PackageId().IsMatch(text);

    [GeneratedRegex(@"\A\w+([.-]\w+)*\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PackageId();

    [GeneratedRegex(@"^([A-Za-z]+://|([^/\\?#]*@)?([\w.-]+|\[[\w:]+\]):\d+([/?]|$))")]
    private static partial Regex Url();

    // Not a path on a drive, such as C:\a@b.
    [GeneratedRegex(@"^(?![A-Za-z]:[/\\])[^:]*:.*@")]
    private static partial Regex Login();
}

/// <summary>The kinds of sources.</summary>
internal enum RunSourceKind
{
    Url,
    HttpFile,
    Plan,
    Package,
    PackageFile,
    Project,

    /// <summary>A load test that runs itself: a C# file, or a project with <c>Orca.Sdk</c>.</summary>
    Program,
}
