using Mono.Cecil;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

/// <summary>The dependencies between the folders of each project, read from the compiled code.</summary>
public sealed partial class ArchitectureTests
{
    private const string Root = "(root)";

    /// <summary>The folders that each folder may use, besides itself and the types at the root.</summary>
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        [Root] = ["Plans"], // Load makes stages of a plan in code.
        ["Plans"] = [],
        ["Packages"] = ["Plans"],
        ["Isolation"] = ["Packages", "Plans"],
        ["Measurement"] = [],
        ["Execution"] = ["Plans", "Measurement"],
        ["Swarm"] = ["Plans", "Packages"],
        ["Results"] = ["Plans", "Packages", "Measurement"],
        ["Outputs"] = ["Plans", "Packages", "Measurement", "Results"],
        ["Analysis"] = ["Plans", "Packages", "Measurement", "Results", "Outputs"],
        ["Runs"] = ["Plans", "Packages", "Isolation", "Measurement", "Execution", "Swarm", "Results", "Outputs"],
    };

    /// <summary>
    /// What the folder of each process may use. Leaders and drones share only the contract, and only workers run a test.
    /// </summary>
    private static readonly Dictionary<string, string[]> Processes = new()
    {
        ["Leading"] = ["Plans", "Packages", "Swarm", "Measurement", "Results", "Outputs"],
        ["Drones"] = ["Plans", "Packages", "Swarm"],
        ["Workers"] = ["Plans", "Packages", "Swarm", "Isolation", "Measurement", "Execution", "Results", "Outputs"],
    };

    /// <summary>The only subfolders that use each other: a user has requests and streams, and they report to it.</summary>
    private static readonly string[] UsersWork = ["Scenarios", "Users", "Http", "Streams", "Queues"];

    /// <summary>The subfolders that each subfolder may use, besides the types at the root of its folder.</summary>
    private static readonly Dictionary<string, (string[] Folders, string[] MayUse)[]> Layers = new()
    {
        ["Execution"] =
        [
            (["Platform"], []),
            (["Connections"], ["Platform"]),
            (["Logins"], ["Connections"]),
            (UsersWork, ["Platform", "Connections", "Logins"]),
            (["Requests"], ["Logins", .. UsersWork]),
            (["Engine"], ["Platform", .. UsersWork]),
            (["Warmup"], ["Platform", "Connections", .. UsersWork, "Engine"]),
        ],
        ["Results"] =
        [
            (["Text"], []),
            (["Stored"], ["Text"]),
            (["Queues"], []),
            (["Series"], ["Queues"]),
            (["Merging"], ["Stored", "Queues", "Series"]),
            (["Statistics"], []),
            (["Counts"], ["Text", "Merging", "Statistics"]),
            (["Facts"], ["Text", "Queues", "Merging"]),
            (["Thresholds"], ["Text", "Counts", "Queues", "Merging", "Facts"]),
            (["Verdicts"], ["Queues", "Merging", "Facts", "Thresholds"]),
            (["Diagnosing"], ["Text"]),
            (["Findings"], ["Text", "Counts", "Queues", "Merging", "Facts", "Thresholds", "Verdicts", "Diagnosing"]),
            (["Reporting"], ["Text", "Queues", "Series", "Merging", "Facts", "Thresholds", "Verdicts", "Diagnosing", "Findings"]),
            (["Profiles"], []),
        ],
        ["Outputs"] = [(["Views"], []), (["Files"], ["Views"]), (["Console"], ["Views"]), (["Sinks"], ["Files"])],
        ["Runs"] = [(["Workers"], []), (["Drones"], ["Workers"]), (["Leading"], [])],
        ["Analysis"] =
        [
            (["Trends"], []),
            (["Experiments"], []),
            (["Comparing"], ["Experiments"]),
            (["Capacity"], ["Experiments", "Comparing"]),
            (["Leaks"], ["Experiments", "Comparing"]),
        ],
    };

    /// <summary>Types that use a subfolder against the order. This list may only get shorter.</summary>
    private static readonly (string Type, string Uses)[] Exceptions =
    [
        // A stored page contains a report, so a context of its own would generate all code for reports again.
        ("ReportJsonContext", "Files"),

        // Its released methods read reports.
        ("RunReportJson", "Stored"),
    ];

    private static readonly Use[] All = [.. Uses("Orca.Runtime", PlaceOf)];

    [Fact]
    public void Dependencies_BetweenRuntimeFolders_AreAllowed() =>
        Faults.None(
            from use in All
            where IsForbidden(use) && !Exceptions.Contains((use.From.Type, use.To.Subfolder))
            select $"{use.From.Folder} → {use.To.Folder}: {use.Member} uses {use.To.Type}");

    [Fact]
    public void Dependencies_BetweenSubfolders_FollowTheirOrder() =>
        Faults.None(
            from use in All.Where(BreaksTheOrder)
            where !Exceptions.Contains((use.From.Type, use.To.Subfolder))
            select $"{use.From.Subfolder} → {use.To.Subfolder}: {use.Member} uses {use.To.Type}");

    [Fact]
    public void Dependencies_OfEachProcess_StayInItsFolders() =>
        Faults.None(
            from use in All
            where use.From.Folder == "Runs" && use.To.Folder is not ("Runs" or Root)
            where Processes.GetValueOrDefault(use.From.Subfolder)?.Contains(use.To.Folder) != true
            select $"{use.From.Subfolder} → {use.To.Folder}: {use.Member} uses {use.To.Type}");

    /// <summary>The order of folders keeps findings away from the verdict. Facts and thresholds have some words too.</summary>
    [Fact]
    public void Verdicts_OfTheirFacts_UseNoWords()
    {
        string[] words = ["Advice", "FailureCause", "RunSentence", "VerdictReason", "RunEvent"];
        using var assembly = AssemblyDefinition.ReadAssembly(Path.Combine(AppContext.BaseDirectory, "Orca.Runtime.dll"));
        var calls = (
            from type in assembly.MainModule.GetTypes()
            where PlaceOf(Outermost(type))?.Subfolder == "Verdicts"
            from method in type.Methods.Where(method => method.HasBody)
            from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
            where PlaceOf(Outermost(called.DeclaringType)) is { Subfolder: not "Verdicts" }
            select called).ToList();

        Faults.None(
            from use in All
            where use.From.Subfolder == "Verdicts" && words.Contains(use.To.Type)
            select $"{use.Member} uses {use.To.Type}");

        // The only texts that it reads are names. A threshold's text is its name in the report's facts.
        Assert.Equal(
            ["get_Limit", "get_Location", "get_Name", "get_Operator", "get_Scenario", "get_Step", "get_Text"],
            calls.Where(called => called.ReturnType.MetadataType == MetadataType.String)
                .Select(called => called.Name).Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Exceptions_Each_IsStillNeeded() =>
        Assert.Empty(Exceptions.Except(
            from use in All where IsForbidden(use) || BreaksTheOrder(use) select (use.From.Type, use.To.Subfolder)));

    [Fact]
    public void Layers_Each_MayUseOnlyEarlierOnes() =>
        Faults.None(
            from layers in Layers.Values
            from layer in layers.Index()
            from later in layer.Item.MayUse.Except(layers[..layer.Index].SelectMany(earlier => earlier.Folders))
            select $"{layer.Item.Folders[0]} may use {later}");

    [Fact]
    public void PublicApi_OfTheRuntime_HasNoNuGetTypes() =>
        Assert.DoesNotContain("NuGet.", PublicApi.Of(typeof(Problem).Assembly));

    private static bool IsForbidden(Use use) =>
        use.From.Folder != use.To.Folder
        && (!Allowed.TryGetValue(use.From.Folder, out var allowed) || (use.To.Folder != Root && !allowed.Contains(use.To.Folder)));

    private static bool BreaksTheOrder(Use use) =>
        use.From.Folder == use.To.Folder && use.To.Subfolder != Root && Layers.TryGetValue(use.From.Folder, out var layers)
        && !layers.Any(layer => layer.Folders.Contains(use.From.Subfolder)
            && layer.Folders.Union(layer.MayUse).Contains(use.To.Subfolder));

    private static IEnumerable<Use> Uses(string project, Func<TypeReference, Place?> placeOf)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        var path = Path.Combine(AppContext.BaseDirectory, $"{project}.dll");
        using var assembly = AssemblyDefinition.ReadAssembly(path, new() { AssemblyResolver = resolver });
        return
        [
            .. from type in assembly.MainModule.GetTypes()
               let @from = placeOf(Outermost(type))
               where @from is not null
               from use in TypeUses.Of(type)
               where use.Used.Scope == assembly.MainModule
               let to = placeOf(Outermost(use.Used))
               where to is not null && to != @from
               select new Use(@from, to, use.User),
        ];
    }

    private static TypeReference Outermost(TypeReference type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static Place? PlaceOf(TypeReference type)
    {
        // Types that the compiler and source generators add have other namespaces.
        return type.Namespace.Split('.') switch
        {
            // A load test in one file needs only 'using Orca;'.
            ["Orca"] => new(type.Name == "Load" ? "Plans" : Root, Root, type.Name),
            ["Orca", var folder, .. var below] => new(folder, below.FirstOrDefault(Root), type.Name),
            _ => null,
        };
    }

    private sealed record Place(string Folder, string Subfolder, string Type);

    private sealed record Use(Place From, Place To, string Member);
}
