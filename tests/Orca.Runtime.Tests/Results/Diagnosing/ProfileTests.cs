using System.Text;
using System.Text.Json.Nodes;
using Orca.Analysis.Comparing;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Profiles;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results.Diagnosing;

public sealed class ProfileTests
{
    private static readonly RunReport Fast = Run(0.01), Slow = Run(0.2);

    [Fact]
    public void Sum_RandomStacksAndLimits_LosesNoTimeAndKeepsTheLimit()
    {
        foreach (var seed in Enumerable.Range(0, 40))
        {
            var random = new Random(seed);
            var (paths, limit) = (RandomPaths(random, 60), random.Next(300, 40_000));

            var tree = CallTree.Sum(paths, limit);

            Assert.InRange(CallTree.SizeOf(tree), 1, limit);
            Assert.All(Enum.GetValues<Spent>(), spent => Assert.Equal(Sum(paths, spent), Sum(CallTree.Paths(tree), spent), 1e-3));
        }

        static double Sum(IEnumerable<CallPath> paths, Spent spent) => paths.Where(path => path.Spent == spent).Sum(path => path.Time);
    }

    [Fact]
    public void Paths_WrongDepths_StayATree()
    {
        ProfileNode[] nodes = [new() { Name = "a", Depth = 7, Ran = 1 }, new() { Name = "b", Depth = -1, Ran = -1, Blocked = 2 }];

        Assert.Equal(["a", "b"], CallTree.Paths(nodes).Select(path => Assert.Single(path.Frames).Name));
    }

    [Theory]
    [InlineData("~Pool.Run Shop.List Ef.ToList Ef.CompileQuery Ef.Visit Ef.Visit",
        "Shop.List (A.cs:1) > Ef.CompileQuery > Ef.Visit (Ef)")]
    [InlineData("Shop.Get Di.Resolve Shop.New Options.Create Binder.Bind",
        "Shop.New (A.cs:1) > Options.Create (Options) > Binder.Bind (Binder)")]
    [InlineData("~Pool.Run Blazor.RenderBatch Blazor.Diff", "Blazor.RenderBatch > Blazor.Diff (Blazor)")]
    [InlineData("~Pool.Run ~Kestrel.Read", "(web server and runtime)")]
    public void Text_Stack_NamesBothEnds(string stack, string text) => Assert.Equal(text, HotPath.Of([Parse(stack, 1)])!.Text);

    [Fact]
    public void Describe_TimeFansOut_NamesOnlyWhatHasMostOfIt()
    {
        CallPath[] paths = [.. "ABC".Select(leaf => Parse($"Shop.List Ef.ToList Ef.CompileQuery Ef.{leaf}", 1))];

        Assert.Equal("compiling, in Ef.CompileQuery (Ef)", HotPath.Of(paths)!.Describe());
    }

    [Fact]
    public void Outline_DeepInLibraries_KeepsTheCallAndWhatTheSentenceNames()
    {
        var path = Parse("Shop.List Ef.ToList Ef.Next Ef.Execute Ef.CompileQuery Ef.Run Pg.Execute Pg.Next Pg.Fill Pg.Read", 1);

        var frames = path.Outline(HotPath.FindLandmarks([path])).Frames;

        Assert.Equal("Shop.List Ef.ToList Ef.CompileQuery Ef.Run Pg.Read", string.Join(' ', frames.Select(frame => frame.Name)));
    }

    [Fact]
    public void Describe_OnlyTheRuntimeBelowAKnownCall_AddsNothing()
    {
        var path = HotPath.Of([new([new("Shop.Pay", IsOwn: true), new("Task.InternalWait")], Spent.Blocked, 1)])!;

        Assert.Equal(("in Task.InternalWait", null), (path.Describe(), path.Describe(known: "TaskAwaiter.GetResult")));
    }

    [Fact]
    public async Task Outputs_HostileNames_ShowThemAsText()
    {
        const string Name = "\"><x-target>[a](b)@team";
        var report = With(Fast, [new([new(Name, Name, IsOwn: true)], Spent.Blocked, 3), Parse("Shop.List", 1)], service: Name);
        using var folder = new TempFolder();

        await ReportFiles.RenderAsync(report, folder.Path, TestContext.Current.CancellationToken);

        var (page, summary) = (Read(ReportFiles.PageName), Read(ReportFiles.SummaryName));
        Assert.Contains("<orca-flame", page, StringComparison.Ordinal);
        Assert.All([page, summary], text => Assert.DoesNotContain("<x-target", text, StringComparison.Ordinal));
        Assert.Matches(@"\| blocked \| 75% \| 3 ms \| "">&lt;x-target>\\\[a", summary);
        Assert.Contains("only about 12 requests, so the shares are rough", summary, StringComparison.Ordinal);
        var console = string.Join('\n', new ConsoleSummary(report, new(false), 200).Write(quiet: false));
        Assert.Matches(@"ran +25% +1 ms +Shop\.List \(A\.cs:1\)", console);
        var file = JsonNode.Parse(Read("x-target-a-b-team.speedscope.json"))!;
        Assert.Equal([1, 3], file["profiles"]!.AsArray().Select(profile => (double)profile!["weights"]![0]!));
        Assert.Equal($"{Name} ({Name})", (string?)file["shared"]!["frames"]![(int)file["profiles"]![1]!["samples"]![0]![0]!]!["name"]);

        string Read(string name) => File.ReadAllText(Path.Combine(folder.Path, name));
    }

    [Fact]
    public void Write_LargestProfile_AddsAtMostItsLimitAndIsReadAgain()
    {
        var report = With(Fast, RandomPaths(new(1), 1_500));

        var json = RunReportJson.Write(report);

        Assert.InRange(Encoding.UTF8.GetByteCount(json) - Encoding.UTF8.GetByteCount(RunReportJson.Write(Fast)), 500_000, 1_000_000);
        Assert.True(RunReportJson.Read(json).TryGet(out var read, out _));
        Assert.Equal(report.Diagnosis!.Profiles![0].Calls, read.Diagnosis!.Profiles![0].Calls);
    }

    [Fact]
    public void Compare_SlowerBuild_NamesItsCauseAndTheMethodThatGrew()
    {
        var cause = new DiagnosisFinding { Kind = "cpu", Text = "Shop spent the time computing.", StartsWithName = true };
        var slower = Side(Slow, run => 30 + run).Select(run => run with { Diagnosis = run.Diagnosis! with { Causes = [cause] } });

        var comparison = ComparisonJudge.Compare(Side(Fast, run => 1 + run), slower);

        Assert.Equal(Finding.Slower, comparison.Finding);
        Assert.Equal(
            "Shop.List (A.cs:1) ran for 31.5 ms in each request, up from 2.5 ms. Most of that is compiling, in Ef.CompileQuery (Ef).",
            comparison.Notes[0]);
        Assert.Equal("Cause in 4 of 4 new runs: Shop spent the time computing.", comparison.Notes[1]);
        Assert.Equal("Shop.List", (string?)JsonNode.Parse(new ComparisonExperimentResult(comparison).ToJson())!["grown"]![0]!["method"]);
        Assert.Contains("<orca-flame", new ComparisonExperimentResult(comparison).ToHtml(), StringComparison.Ordinal);
    }

    [Fact]
    public void Compare_EqualTimesOrOneOddRun_NamesNoMethod()
    {
        Assert.Null(ComparisonJudge.Compare(Side(Fast, _ => 1), Side(Fast, _ => 30)).Grown);
        Assert.Null(ComparisonJudge.Compare(Side(Fast, run => 1 + run), Side(Slow, run => run == 0 ? 90 : 2)).Grown);
    }

    private static IEnumerable<RunReport> Side(RunReport report, Func<int, double> time) => Enumerable.Range(0, 4).Select(run =>
        With(report with { RunId = $"{Guid.NewGuid()}" }, [Parse("Shop.List Ef.CompileQuery", time(run)), Parse("Shop.Pay", 5)]));

    private static RunReport With(RunReport report, IEnumerable<CallPath> paths, string service = "Shop") => report with
    {
        Diagnosis = new()
        {
            Traces = new(1, 1),
            Profiles = [new() { Service = service, Per = "request", Count = 12, Calls = CallTree.Sum(paths, CallTree.MaxBytes) }],
        },
    };

    // Those of Shop are the application's, and a tilde marks plumbing.
    private static CallPath Parse(string stack, double time) => new(
        [
            .. stack.Split(' ').Select(name => name.StartsWith("Shop.", StringComparison.Ordinal)
                ? new ProfileFrame(name, "A.cs:1", IsOwn: true)
                : new(name, Package: name.Split('.')[0], IsPlumbing: name[0] == '~')),
        ],
        Spent.Ran,
        time);

    private static List<CallPath> RandomPaths(Random random, int count) =>
    [
        .. Enumerable.Range(0, count).Select(_ => new CallPath(
            [.. random.GetItems<char>("abc", random.Next(1, 20)).Select(one => new ProfileFrame($"Größe.{one}", "A.cs:1", null, true))],
            (Spent)random.Next(3),
            100 * random.NextDouble())),
    ];

    private static RunReport Run(double seconds)
    {
        var script = new Script("shop", [new RateStage(20, 20, TimeSpan.FromSeconds(4))], [new Get("/list", Handling.Ensure)]);
        var run = new OracleRun(new([script], new TargetKind { OutlierEvery = 1, Outlier = seconds, SlowPath = "/list" }));
        return run.Run(run.Plan) with { Diagnosis = null };
    }
}
