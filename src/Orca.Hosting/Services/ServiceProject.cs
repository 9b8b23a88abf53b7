using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Hosting.Packing;
using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Services;

/// <summary>The file that a service is started from: a project, a C# file, or a built program.</summary>
/// <param name="FullPath">Its full path.</param>
internal sealed record ServiceProject(string FullPath)
{
    private const string Properties = "RunCommand,RunArguments,RunWorkingDirectory,TargetPath,OutputType,TargetFrameworks";

    public string Name => Path.GetFileNameWithoutExtension(FullPath);

    public string Folder => Path.GetDirectoryName(FullPath)!;

    public bool IsSource => IsProject(FullPath) || Extension == ".cs";

    private static string Dotnet => ChildHost.FindDotnet() ?? "dotnet";

    private string Extension => Path.GetExtension(FullPath).ToLowerInvariant();

    public static Outcome<ServiceProject> Find(string path)
    {
        const string Advice = "Name a project, its folder, a C# file, or a built program.";
        var full = Path.GetFullPath(path);
        if (!Directory.Exists(full))
        {
            var file = new ServiceProject(full);
            if (!File.Exists(full))
            {
                return new Problem($"No service found at '{full}'.") { Advice = Advice };
            }

            return file.Extension is ".sln" or ".slnx" ? new Problem($"'{path}' is a solution.") { Advice = Advice } : file;
        }

        var projects = ListProjects(full, depth: 0);
        projects = projects.Count > 0 ? projects : ListProjects(full, depth: 3);
        var names = projects.Take(10).Select(project => Path.Join(path, Path.GetRelativePath(full, project)));
        return projects switch
        {
            [var only] => new ServiceProject(only),
            [] => new Problem($"The folder '{full}' has no project.") { Advice = Advice },
            _ => new Problem($"The folder '{path}' has {projects.Count} projects.") { Advice = $"Name one: {string.Join(", ", names)}." },
        };
    }

    /// <summary>Builds it in Release, and returns how <c>dotnet run</c> would start it.</summary>
    /// <param name="title">What messages call it.</param>
    /// <param name="feedsFrom">The folder whose nuget.config applies, or null for its own.</param>
    /// <param name="ct">Ends the build.</param>
    public async Task<Outcome<ServiceProgram>> BuildAsync(string title, string? feedsFrom, CancellationToken ct)
    {
        if (!IsSource)
        {
            return FindBuilt();
        }

        var outcome = await RunBuildAsync(title, feedsFrom, [], ct).ConfigureAwait(false);
        if (outcome.TryGet(out var built, out _) && built["TargetPath"] == "" && built["TargetFrameworks"] != "")
        {
            var latest = built["TargetFrameworks"].Split(';', StringSplitOptions.TrimEntries)
                .MaxBy(name => Version.TryParse(name.Replace("net", "", StringComparison.Ordinal), out var version) ? version : null)!;
            outcome = await RunBuildAsync(title, feedsFrom, ["--framework", latest], ct).ConfigureAwait(false);
        }

        if (!outcome.TryGet(out built, out var problems))
        {
            return problems;
        }

        if (!built["OutputType"].EndsWith("exe", StringComparison.OrdinalIgnoreCase) || built["RunCommand"] == "")
        {
            return RejectLibrary(title);
        }

        var folder = Path.GetFullPath(Path.Combine(Folder, built["RunWorkingDirectory"]));
        return new ServiceProgram(built["RunCommand"], built["RunArguments"], folder, built["TargetPath"]);
    }

    private static bool IsProject(string file) => Path.GetExtension(file).ToLowerInvariant() is ".csproj" or ".fsproj" or ".vbproj";

    private static List<string> ListProjects(string folder, int depth)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = depth > 0, MaxRecursionDepth = depth };
        return [.. Directory.EnumerateFiles(folder, "*proj", options).Where(IsProject).Order(StringComparer.Ordinal)];
    }

    private static Problem RejectLibrary(string title) =>
        new($"Orca can't start {title}, because it is a class library.") { Advice = "Name the web application that uses it." };

    private Outcome<ServiceProgram> FindBuilt()
    {
        if (Extension != ".dll")
        {
            return new ServiceProgram(FullPath, "", Folder, FullPath);
        }

        // The name alone needs no escapes for the backslashes and quotes that a folder can have.
        return File.Exists(Path.ChangeExtension(FullPath, ".runtimeconfig.json"))
            ? new ServiceProgram(Dotnet, $"exec \"./{Path.GetFileName(FullPath)}\"", Folder, FullPath)
            : RejectLibrary(Name);
    }

    private async Task<Outcome<Dictionary<string, string>>> RunBuildAsync(
        string title, string? feedsFrom, string[] options, CancellationToken ct)
    {
        var result = Path.Combine(Path.GetTempPath(), $"orca-build-{Guid.NewGuid():N}.json");
        string[] arguments =
        [
            "build", FullPath, "--configuration", "Release", "--nologo", "--verbosity", "quiet", "-target:Build",
            $"-getProperty:{Properties}", $"-getResultOutputFile:{result}", .. options,
        ];

        var variables = new Dictionary<string, string?>(GitRepository.Variables)
        {
            // The build's nodes end with it, so no other build may come to use them.
            ["MSBUILDDISABLENODEREUSE"] = "1",

            // PublishAot, which a C# file has by default, would turn startup hooks off.
            ["StartupHookSupport"] = "true",
        };
        if (feedsFrom is not null)
        {
            variables["RestoreRootConfigDirectory"] = feedsFrom;
        }

        var command = new GuardedCommand(Dotnet, arguments, Folder) { Variables = variables };
        try
        {
            var failure = await GuardedProcess.RunAsync(command, Explain, ct).ConfigureAwait(false);
            if (failure is not null && DotnetCommand.HasLostProject(failure.What))
            {
                File.Delete(result);
                failure = await GuardedProcess.RunAsync(command, Explain, ct).ConfigureAwait(false);
            }

            if (failure is not null)
            {
                return failure;
            }

            var json = JsonElement.Parse(await File.ReadAllTextAsync(result, ct).ConfigureAwait(false));
            return json.GetProperty("Properties").EnumerateObject().ToDictionary(one => one.Name, one => one.Value.ToString());
        }
        finally
        {
            File.Delete(result);
        }

        Problem Explain(ProcessLog log) => ProcessLog.Quote(
            $"Building {title} failed:",
            DotnetCommand.Errors(log.Text).Replace($" [{FullPath}]", "", StringComparison.Ordinal).Trim().Split('\n'));
    }
}

/// <summary>A built service.</summary>
/// <param name="Command">The program that starts it.</param>
/// <param name="Arguments">The arguments of that program, quoted.</param>
/// <param name="Folder">Its working folder.</param>
/// <param name="Assembly">The path of its main assembly.</param>
internal sealed partial record ServiceProgram(string Command, string Arguments, string Folder, string Assembly)
{
    /// <summary>Returns whether its runtimeconfig.json names .NET 9 or earlier.</summary>
    public bool IsBeforeDotnet10()
    {
        var name = Path.GetExtension(Assembly) is ".dll" or ".exe" ? Path.ChangeExtension(Assembly, null) : Assembly;
        var file = $"{name}.runtimeconfig.json";
        return File.Exists(file) && EarlyFramework().IsMatch(File.ReadAllText(file));
    }

    [GeneratedRegex(@"""tfm""\s*:\s*""net\d\.")]
    private static partial Regex EarlyFramework();
}
