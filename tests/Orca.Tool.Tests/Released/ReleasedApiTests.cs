using System.Reflection;
using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Released;

public sealed class ReleasedApiTests
{
    private const string Library = """
        public enum Color { Red, Green }
        public interface IShop { void Open(); }
        public abstract class Shop { public virtual void Buy(int count = 1) { } public string Name { get; set; } }
        public class Basket<T> { public void Add<TItem>() where TItem : class { } }
        """;

    private static readonly string[] Libraries =
    [
        "Orca.Abstractions", "Orca.Runtime", "Orca.Hosting", "Orca.Elasticsearch", "Orca.Dashboard", "Orca.SignalR", "Orca.Pages",
        "Orca.Blazor",
    ];

    /// <summary>The changes that have a step in the changelog: a whole type, or a type and the names of its members.</summary>
    private static readonly string[] Exceptions =
    [
        // The API of 1.0, and the profile that had no effect.
        "Orca.DataFeed`1: Circular Random Unique",
        "Orca.DataFile: Beside",
        "Orca.Plans.Plan",
        "Orca.Plans.ScenarioBuilder",
        "Orca.Plans.RunPlanBuilder: Package Build",
        "Orca.Plans.Scenario: Connections",
        "Orca.Plans.Quorum: Of",
        "Orca.Results.Completeness: DocumentsNotStored",
        "Orca.Results.DroneReport: Incarnation",
        "Orca.Results.ReportedDrone: Incarnation",
        "Orca.Results.IntervalFigures: BytesSent BytesReceived",
        "Orca.Results.IntervalErrors",
        "Orca.Results.IntervalStep",
        "Orca.Results.IntervalTimes",
        "Orca.Results.TimeSpread: BeginOf",
        "Orca.Results.RunEventKind: InvalidWindow",
        "Orca.Hosting.LoadTestHost",
        "Orca.Hosting.RunOnceOptions",
        "Orca.Hosting.RunOnceResult",
        "Orca.Hosting.OrcaRunResult",
        "Orca.Hosting.OrcaMemberOptions",
        "Orca.Hosting.OrcaLeaderOptions",
        "Orca.Hosting.OrcaDroneOptions",
        "Orca.Hosting.OrcaSwarmOptions",
        "Orca.Hosting.OrcaProfile",
        "Orca.Results.Elasticsearch.DashboardImport",
        "Orca.Results.Elasticsearch.ElasticsearchOptions",
        "Orca.Results.Elasticsearch.ElasticsearchStore",
        "Orca.Results.Elasticsearch.ReplayResult",
        "Orca.Results.Elasticsearch.StoreSetUpResult",
        "Orca.Elasticsearch.ElasticsearchOptions: SetUp Spool SpoolLimit",

        // What no doc showed, and is now internal.
        "Orca.Results.Console.ConsoleSink",
        "Orca.Results.Console.ConsoleSinkOptions",
        "Orca.Results.Files.FilesSink",
        "Orca.Results.Files.ReportFolder",
        "Orca.Elasticsearch.ElasticsearchStore",
        "Orca.Results.RunComparison: Of SideBySide ToHtml",
        "Orca.Plans.RunPlanBuilder: .ctor Scenario Target Queue Traces",
        "Orca.Hosting.OrcaRun: ChangeLoadAsync",
    ];

    /// <summary>Only Orca derives from these, so they can get abstract members. Callers notice nothing.</summary>
    private static readonly string[] NotForDeriving = ["Orca.VirtualUser", "Orca.LoadTestContext", "Orca.Step", "Orca.PageMeter"];

    // If this fails, restore the record from git. A release can't change afterwards.
    [Fact]
    public void Record_OfTheRelease_NeverChanges() =>
        Assert.Equal("c7e6e5ca4d5d1b31e14ccdf251c799a670674340635965e3b443e38649fd9c36", FrozenFolder.Hash(ReleasedRecord.PathOf(".")));

    [Fact]
    public void PublicApi_AsBuilt_BreaksNoProgram()
    {
        var breaks = Libraries.SelectMany(ReleasedRecord.FindBreaks)
            .Where(fault => !NotForDeriving.Any(type => fault.StartsWith($"New: {type}: ", StringComparison.Ordinal)))
            .ToList();

        Faults.None(breaks.Where(fault => !Exceptions.Any(exception => Covers(exception, fault))));
        Assert.All(Exceptions, exception => Assert.Contains(breaks, fault => Covers(exception, fault)));
    }

    [Theory]
    [InlineData("Red, Green", "Green, Red", true)]
    [InlineData("int count", "int number", true)]
    [InlineData("count = 1", "count = 2", true)]
    [InlineData("count = 1", "count = 1, int more = 0", true)]
    [InlineData("virtual ", "", true)]
    [InlineData("set;", "init;", true)]
    [InlineData("public string", "public required string", true)]
    [InlineData("public string", "public abstract void Sell(); public string", true)]
    [InlineData("public string", "internal abstract void Sell(); public string", true)]
    [InlineData("Open();", "Open(); void Close();", true)]
    [InlineData("IShop", "IShop : IDisposable", true)]
    [InlineData("public class", "public sealed class", true)]
    [InlineData("<T>", "<T> where T : class", true)]
    [InlineData(": class", ": class, new()", true)]
    [InlineData("where TItem : class", "", false)]
    [InlineData("Green", "Green, Blue", false)]
    [InlineData("Open();", "Open(); void Close() { }", false)]
    [InlineData("public string", "public virtual void Sell() { } public string", false)]
    [InlineData("public class", "public interface IMore { void Go(); } public class", false)]
    public void FindBreaks_ChangedLibrary_TellsBreaksFromAdditions(string before, string after, bool breaks) =>
        Assert.Equal(breaks, ApiRecord.FindBreaks(Describe(Library), Describe(Library.Replace(before, after))).Any());

    // A type takes along the members of other types that use it.
    private static bool Covers(string exception, string fault) => exception.Split(": ") is [var type, var members]
        ? fault.Split(": ", 3) is [_, var owner, var fact]
            && owner == type
            && Regex.IsMatch(fact, $@"(^| |[gs]et_)({members.Replace(' ', '|')})(\(|`| =| can omit )")
        : Regex.IsMatch(fault, $@"{Regex.Escape(exception)}\b");

    private static string[] Describe(string source) => ApiRecord.Of(Assembly.Load(TestCompiler.Compile("Shop", source)));
}
