namespace Orca.Hosting.Sources;

/// <summary>Finds the project of a test package: the one in a folder, or else the one in a subfolder that has a plan or is a program.</summary>
internal static class ProjectSearch
{
    private const int Depth = 3;

    public static Outcome<RunSource> Find(string folder)
    {
        var root = Path.GetFullPath(folder);
        var here = ProjectsIn(root).ToList();
        var found = here.Count == 1 ? here : [.. ProjectsBelow(root, Depth).Where(project => HasPlan(project) || IsProgram(project))];
        return found switch
        {
            [var only] => RunSource.FromProject(only),
            [] => new Problem($"No test package project found in {root} or its subfolders: none has an orca.json or uses Orca.Sdk.")
            {
                Advice = "Name the project, or create one with 'dotnet new orca-test'.",
            },
            _ => new Problem($"Found {found.Count} test package projects in {root}: {string.Join(", ", found.Select(project => Path.GetRelativePath(root, project)))}.")
            {
                Advice = "Name one of them.",
            },
        };
    }

    private static IEnumerable<string> ProjectsBelow(string folder, int depth) =>
        ProjectsIn(folder).Concat(depth == 0
            ? []
            : ListOrSkip(() => Directory.GetDirectories(folder))
                .Where(inner => Path.GetFileName(inner) is var name && name is not ("bin" or "obj" or "node_modules") && !name.StartsWith('.'))
                .Order(StringComparer.Ordinal)
                .SelectMany(inner => ProjectsBelow(inner, depth - 1)));

    private static IEnumerable<string> ProjectsIn(string folder) =>
        ListOrSkip(() => Directory.GetFiles(folder, "*.??proj")).Order(StringComparer.Ordinal);

    // A folder can belong to another user, such as a container's volume, or be deleted during the search.
    private static string[] ListOrSkip(Func<string[]> list)
    {
        try
        {
            return list();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Whether a project uses Orca.Sdk, so that its program runs the load test.</summary>
    public static bool IsProgram(string project) => File.ReadAllText(project).Contains("Orca.Sdk", StringComparison.Ordinal);

    public static bool HasPlan(string project) => File.Exists(Path.Combine(Path.GetDirectoryName(project)!, "orca.json"));
}
