using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

public sealed partial class ArchitectureTests
{
    /// <summary>The folders of the projects beside the runtime. Each may use only those before it.</summary>
    private static readonly Dictionary<string, string[]> Orders = new()
    {
        ["Orca.Hosting"] =
        [
            Root, "Configuration", "Connectors", "Telemetry", "Packing", "Services", "Drones", "Watchers", "History",
            "Leaders", "Experiments", "Registration", "Live", "Commands", "Programs", "HttpFiles", "Sources",
        ],
        ["Orca.Tool"] =
        [
            "Output", "Reports", "Packing", "Servers", "Scripts", "Writing", "Translating", "Apis",
            "Recordings/Words", "Recordings/Reading", "Recordings/Browser", "Recordings/Selecting", "Recordings/Explaining",
            "Recordings/Circuits", "Recordings/Tracing", "Recordings/Rehearsing", "Recordings", "Commands", Root,
        ],
        ["Orca.Pages"] = ["Failures", "Values", "Html", "Forms", "Loading", Root],
        ["Orca.Blazor"] = ["Rendering", "Circuits", "Acting", Root],
        ["Orca.Diagnostics"] =
            ["Model", "Processes", "Symbols", "Profiling", "Counting", "EventPipe", "Heaps", "Otlp", "Watching", "Claims", "Rules", Root],
    };

    public static TheoryData<string> Projects => [.. Orders.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Dependencies_BetweenFoldersOfAProject_FollowTheirOrder(string project)
    {
        var (order, places) = (Orders[project], ReadPlaces(project));
        var across = Uses(project, type => places.GetValueOrDefault(type.FullName.Split('`')[0])).ToList();
        var backward = across.FindAll(use => Array.IndexOf(order, use.To.Folder) > Array.IndexOf(order, use.From.Folder));

        Assert.Equal(order.Order(), places.Values.Select(place => place.Folder).Distinct().Order());
        Assert.Equal(order.Order(), across.SelectMany(use => new[] { use.From.Folder, use.To.Folder }).Distinct().Order());
        Faults.None(backward.Select(use => $"{use.From.Folder} → {use.To.Folder}: {use.Member} uses {use.To.Type}"));
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Manual_ForEachProject_NamesTheFoldersInTheirOrder(string project)
    {
        var table = File.ReadLines(Repository.PathOf("docs/architecture.md"))
            .SkipWhile(line => !line.StartsWith($"| In `{project}` ", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'));
        var named = table.SelectMany(row => row.Split('|')[1].Split('`').Where((_, index) => index % 2 == 1));

        Assert.Equal(Orders[project].Except([Root]).Select(Path.GetFileName), named.Select(Path.GetFileName));
    }

    [Fact]
    public void Root_OfHosting_HasAtMostEightFilesBesideItsPublicTypes() =>
        Assert.InRange(
            Directory.GetFiles(Repository.PathOf("src/Orca.Hosting"), "*.cs")
                .Count(file => !File.ReadLines(file).Any(line => line.StartsWith("public ", StringComparison.Ordinal))),
            0,
            8);

    // A public type keeps its namespace in any folder, so the source says where each type lies.
    private static Dictionary<string, Place> ReadPlaces(string project)
    {
        var root = Repository.PathOf($"src/{project}");
        var declared =
            from file in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
            let folder = Path.GetRelativePath(root, Path.GetDirectoryName(file)!).Replace('\\', '/')
            where folder.Split('/')[0] is not ("bin" or "obj")
            let text = File.ReadAllText(file)
            from type in Declarations().Matches(text).Select(match => match.Groups["name"].Value)
            select (Name: $"{Namespace().Match(text).Groups[1]}.{type}", Place: new Place(folder == "." ? Root : folder, Root, type));
        return declared.DistinctBy(type => type.Name).ToDictionary();
    }

    [GeneratedRegex(@"^(public|internal) (\w+ )*?(class|struct|interface|enum|record( class| struct)?|delegate .+?) (?<name>\w+)[(<\s;]",
        RegexOptions.Multiline)]
    private static partial Regex Declarations();

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
