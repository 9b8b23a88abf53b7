using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;
using Orca.TestKit;
using static Orca.Tests.Results.CountedRuns;

namespace Orca.Tests.Results;

/// <summary>What a comparison makes of sides that differ in their schema, their data, or what they reached.</summary>
public sealed class ComparableSidesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(4, 4, "1")]
    [InlineData(3.97, 5, "0")]
    public void Limit_ForACountThatVaries_HasRoom(double mean, int limit, string start)
    {
        var rise = new ComparedWork(WorkKind.Queries, "GET /", 1, mean) { ToAccept = "target.queries" };

        Assert.Equal([($"target.queries <= {limit}", start)], Acceptance.ListLimits([rise]));
    }

    [Theory]
    [InlineData("Old Drop", "Old", 1, ExitCode.Invalid, "^The baseline ran on a database with the migration Drop, .*--prepare")]
    [InlineData("Old Drop", "Old", 2, ExitCode.Failed, "The baseline ran on a database with the migration Drop,")]
    [InlineData("Old", "Old Index", 1, ExitCode.Invalid, "^The new build ran on a database with the migration Index,")]
    [InlineData("Old", "Old", 1, ExitCode.Passed, "the migration Old, which neither build has")]
    public void Of_UnknownMigration_PassesOnlyIfBothSidesHaveIt(string before, string after, int queries, int exitCode, string pattern)
    {
        var stored = RunReportJson.Write(Run(Orders(1) with { UnknownMigrations = before.Split(' ') }));

        var comparison = ComparisonJudge.Compare(
            [Workshop.Good(RunReportJson.Read(stored))], [Run(Orders(queries) with { UnknownMigrations = after.Split(' ') })]);

        Assert.Equal(exitCode, comparison.ExitCode);
        Assert.Matches(pattern, comparison.Sentence);
    }

    [Theory]
    [InlineData(null, null, ExitCode.Invalid, "^Both builds have the same code.*shop.db")]
    [InlineData(null, "appsettings.json", ExitCode.Failed, "^Both builds have the same code.*appsettings.json")]
    [InlineData("Program.cs", null, ExitCode.Failed, "^GET /orders.*shop.db")]
    public void Explain_MoreWork_BlamesALineOnlyIfCodeHasChanged(string? code, string? settings, int exitCode, string pattern)
    {
        var difference = new TreeDifference(code is null ? [] : [code], settings is null ? [] : [settings], ["shop.db"]);

        var answer = new ComparisonExperimentResult(difference.Explain(Compare(Orders(1), Orders(5))));

        Assert.Contains($"\"exitCode\": {exitCode}", answer.ToJson());
        Assert.Matches(pattern, answer.Sentence);
        Assert.Equal(code is not null, (answer.ToJson() + answer.ToHtml()).Contains("Orders.cs"));
    }

    [Theory]
    [InlineData("Program.cs", null, false)]
    [InlineData("Program.cs", null, true)]
    [InlineData(null, null, false)]
    [InlineData(null, "appsettings.json", false)]
    public void Explain_MoreWorkAfterASeed_WarnsUnlessTheDatabaseWasReset(string? code, string? settings, bool isPrepared)
    {
        var difference = new TreeDifference(code is null ? [] : [code], settings is null ? [] : [settings], ["shop.db"]);

        var sentence = (difference with { IsSeeded = true, IsPrepared = isPrepared }).Explain(Compare(Orders(1), Orders(2))).Sentence;

        Assert.Equal((!isPrepared, !isPrepared), (sentence.Contains("--seed ran without --prepare"), sentence.Contains("shop.db")));
        Assert.DoesNotContain("or --seed", sentence);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Explain_ChangedMigration_WarnsUnlessTheHistoryWasRead(bool wasRead)
    {
        var work = Orders(1) with { UnknownMigrations = wasRead ? [] : null };

        var comparison = new TreeDifference(["db/migrations/2.sql"], [], []).Explain(Compare(work, work));

        Assert.Equal(!wasRead, comparison.Sentence.Contains("db/migrations/2.sql has changed"));
    }

    [Fact]
    public void Conclude_BaselineStopsAtANewEndpoint_SaysHowManyWereCompared()
    {
        var rounds = new ComparisonRounds(1, new(), restarts: true);
        var baseline = Run(Running(2, "GET /a", "POST /films"));
        var measured = baseline.Scenarios[0].Measured;
        var endpoints = measured.Endpoints.Select(one => one.Name == "GET /a"
            ? one
            : one with { Http = one.Http with { Statuses = [one.Http.Statuses[0] with { Status = 404 }] } });
        rounds.Add(baseline with { Scenarios = [baseline.Scenarios[0] with { Measured = measured with { Endpoints = [.. endpoints] } }] });
        rounds.Add(Run(Running(2, "GET /a", "POST /films", "PUT /rating")));

        var answer = new ComparisonExperimentResult(rounds.Conclude());

        Assert.Equal("partly compared", answer.Label);
        Assert.Matches("^Orca compared 1 of 3 endpoints: the baseline stopped at POST /films.*never reached PUT /rating", answer.Sentence);
        Assert.DoesNotContain(answer.Notes, note => note.Contains("PUT /rating"));
    }

    [Theory]
    [InlineData(false, 60_000, ExitCode.Invalid, "Shop uses Dapper.*--allow-unknown-queries")]
    [InlineData(true, 60_000, ExitCode.Passed, "Queries aren't compared")]
    [InlineData(true, 90_000, ExitCode.Failed, "allocated 90 kB")]
    public void Judge_UnknownQueries_ComparesTheRestOnlyIfAllowed(bool isAllowed, int bytes, int exitCode, string pattern)
    {
        var comparison = Compare(Dapper(60_000), Dapper(bytes), new() { AllowsUnknownQueries = isAllowed });

        Assert.Equal(exitCode, comparison.ExitCode);
        Assert.Matches(pattern, comparison.Sentence);

        static TargetWork Dapper(int bytes) => Orders(0) with
        {
            HasHook = true,
            Endpoints = [Orders(0).Endpoints[0] with { Queries = null, Allocated = ReportedCounts.Constant(bytes, 20) }],
            Gaps = [new("Orca saw no query.", WorkKind.Queries), new("Shop uses Dapper and SQLite.", WorkKind.Queries)],
        };
    }

    [Theory]
    [InlineData(10_000, "Orders.Load")]
    [InlineData(90_000, "Orders.Count")]
    public void Judge_MoreBytesAndAChangedQuery_BlamesTheQueryUnlessManySamplesDisagree(int sampled, string method)
    {
        var comparison = Compare(Allocating(60_000, 0, "SELECT a LIMIT ?"), Allocating(160_000, sampled, "SELECT a"));

        Assert.Equal(method, comparison.Work!.Value[0].Cause!.Method);

        static TargetWork Allocating(int bytes, int sampled, string sql)
        {
            var queries = ReportedCounts.Constant(1, 20) with { Items = [new(sql, 1) { Method = "Orders.Load" }] };
            var allocated = ReportedCounts.Constant(bytes, 20) with { Items = [new("String", sampled) { Method = "Orders.Count" }] };
            return new() { HasHook = true, Endpoints = [Orders(1).Endpoints[0] with { Queries = queries, Allocated = allocated }] };
        }
    }

    [Fact]
    public void Add_Rises_AcceptsExactlyThoseAndKeepsOtherLines()
    {
        string[] names = ["GET /a", "GET /it's", "GET /a<=b", "GET /#\"c\" from 1", "plain"];
        var path = _folder.Write("shop.accepted.txt", "# Why\nshop/gone target.rows <= 9\nshop/'GET /a' target.queries <= 2");
        Assert.Equal(Finding.MoreWork, Rise(3, names).Finding);

        Workshop.Good(Workshop.Good(AcceptedRises.Read(path)).Add(Rise(3, names).Work!.Value));

        Assert.Equal(Finding.AcceptedWork, Rise(3, names).Finding);
        Assert.Equal(Finding.MoreWork, Rise(4, names).Finding);
        Assert.Equal(Finding.MoreWork, Rise(3, "GET /other").Finding);
        Assert.Equal(["# Why", "shop/gone target.rows <= 9", "shop/'GET /a' target.queries <= 3 from 1"], File.ReadAllLines(path)[..^4]);

        RunComparison Rise(int queries, params string[] endpoints) =>
            Compare(Running(1, endpoints), Running(queries, endpoints), new() { Accepted = Workshop.Good(AcceptedRises.Read(path)) });
    }

    [Fact]
    public void Add_NewQueryWithBytesJustBelowTheirBound_StillPassesJustAboveIt()
    {
        var empty = Workshop.Good(AcceptedRises.Read(_folder.At("file")));

        var accepted = Workshop.Good(empty.Add(Compare(Work(1, 100_000), Work(2, 119_000)).Work!.Value));

        Assert.Equal(Finding.AcceptedWork, Compare(Work(1, 100_000), Work(2, 121_000), new() { Accepted = accepted }).Finding);
        Assert.Equal(Finding.MoreWork, Compare(Work(1, 100_000), Work(2, 140_000), new() { Accepted = accepted }).Finding);

        static TargetWork Work(int queries, int bytes) =>
            new() { HasHook = true, Endpoints = [Orders(queries).Endpoints[0] with { Allocated = ReportedCounts.Constant(bytes, 20) }] };
    }

    [Theory]
    [InlineData(10, Finding.AcceptedWork)]
    [InlineData(15, Finding.AcceptedWork)]
    [InlineData(2, Finding.MoreWork)]
    public void Add_Rise_IsAcceptedOnlyFromItsBaseline(int baseline, Finding expected)
    {
        Workshop.Good(Workshop.Good(AcceptedRises.Read(_folder.At("file"))).Add(Compare(Orders(10), Orders(20)).Work!.Value));

        var accepted = Workshop.Good(AcceptedRises.Read(_folder.At("file")));

        Assert.Equal(expected, Compare(Orders(baseline), Orders(20), new() { Accepted = accepted }).Finding);
    }

    [Fact]
    public void Find_LineThatTheBaselineHas_AcceptsNothingUntilItIsWrittenAgain()
    {
        var path = _folder.At("file");
        Workshop.Good(Read(new("aaaaaaa", [])).Add(Rise(null).Work!.Value));
        var merged = new MergedRises("bbbbbbb", File.ReadAllLines(path));

        Assert.Equal(Finding.AcceptedWork, Rise(Read(new("ccccccc", []))).Finding);
        Assert.Equal(Finding.MoreWork, Rise(Read(merged)).Finding);
        Workshop.Good(Read(merged).Add(Rise(null).Work!.Value));
        Assert.Equal(Finding.AcceptedWork, Rise(Read(merged)).Finding);
        Assert.Equal("shop/'GET /orders' target.queries <= 20 from 2 at bbbbbbb", File.ReadAllLines(path)[^1]);

        AcceptedRises Read(MergedRises baseline) => Workshop.Good(AcceptedRises.Read(path, baseline));
        static RunComparison Rise(AcceptedRises? accepted) => Compare(Orders(2), Orders(20), new() { Accepted = accepted });
    }

    [Theory]
    [InlineData(2, "Line 4 of")]
    [InlineData(20, "Lines 2, 3, and 4 of")]
    public void Judge_LinesThatAcceptedNothing_NamesThem(int baseline, string expected)
    {
        string[] lines = ["# Why", "shop/'GET /a' target.queries <= 20", "shop/'GET /a' target.allocated <= 9kB", "target.rows <= 9"];
        var path = _folder.Write("file", string.Join('\n', lines));
        var accepted = Workshop.Good(AcceptedRises.Read(path));

        var comparison = Compare(Running(baseline, "GET /a"), Running(20, "GET /a"), new() { Accepted = accepted });

        Assert.Equal(ExitCode.Passed, comparison.ExitCode);
        Assert.Contains($"{expected} {path} accepted nothing.", string.Join(' ', comparison.Warnings));
    }

    [Fact]
    public void Fuzz_AcceptedRises_AreReadOrRejectedWithTheirLine() => Fuzz.Run(200, random =>
    {
        var text = Fuzz.Mutate(random, "# Why\nshop/'GET /a' target.allocated <= 20kB from 9kB at a1b2c3d\n\ntarget.queries <= 3");
        File.WriteAllBytes(_folder.At("file"), System.Text.Encoding.UTF8.GetBytes(text));
        Assert.All(AcceptedRises.Read(_folder.At("file")).Problems, problem => Assert.Matches(@"^Line \d+ of ", problem.What));
    });

    private static TargetWork Running(int queries, params string[] names) =>
        Orders(queries) with { Endpoints = [.. names.Select(name => Orders(queries).Endpoints[0] with { Name = name })] };

    private static RunComparison Compare(TargetWork before, TargetWork after, CountTerms? terms = null) =>
        ComparisonJudge.Judge(new([Run(before)], [Run(after)], new()), earlier: [], inTurn: false, terms ?? new());
}
