using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Tests.Hook;

public sealed class HookTests(ITestOutputHelper output)
{
    private const string Queries = "page join search newest empty", All = $"{Queries} bytes response block calls";

    // For a hundred rows, the planner needs no index. Orca's plan must be the one for a table of real size.
    private const string ExplainWithManyRows = """
        BEGIN; INSERT INTO "Pictures" ("Title", "Year") SELECT n, n FROM generate_series(1, 50000) n;
        ANALYZE "Pictures"; SET enable_seqscan = off; EXPLAIN
        """;

    [Theory]
    [InlineData("postgres")]
    [InlineData("sqlite")]
    public async Task Regressions_FailWithTheirLines_AndTheirFixesPass(string driver)
    {
        var main = await new GalleryRun($"{driver}-main", driver, All).RunAsync();
        await CheckRowsAsync(main, 10, 30, 1, 5, 0);
        await CheckPlanAsync(main, "search");
        await CheckPlanAsync(main, "newest");
        var slow = await (main with { Name = $"{driver}-slow", Options = ["--count-work", "--service-env", "SLOW=yes"] }).RunAsync();
        await CheckRowsAsync(slow, 101, 81, 1, 5, 0);
        await CheckPlanAsync(slow, "search");
        await CheckPlanAsync(slow, "newest");

        var comparison = await slow.CompareWithAsync(main, exitCode: 1);

        var failed = comparison["work"]!.AsArray().Where(row => $"{row!["finding"]}" == "moreWork").ToList();
        var text = string.Join('\n', failed.Select(row => row!["text"]).Concat(comparison["warnings"]!.AsArray()));
        Assert.Matches(@"/page read 101 rows instead of 10, in Regressions.PageAsync \(Regressions.cs:13\)", text);
        Assert.Matches("/join read 81 rows instead of 30, in Regressions.JoinAsync", text);
        Assert.Matches("/search now scans Pictures, in Regressions.SearchAsync.* IX_Pictures_Title", text);
        Assert.Matches("/newest now scans Pictures, in Regressions.NewestAsync.* IX_Pictures_Year", text);
        Assert.Matches(@"/bytes allocated .* Regressions.Pad \(Regressions.cs:56\)", text);
        Assert.Matches("/response sent 30 kB instead of 600 B", text);
        Assert.Matches("Regressions.BlockAsync .* blocks a thread", text);
        Assert.Matches("/calls now makes its calls one after another", text);
        Assert.DoesNotContain(failed, row => $"{row!["name"]}" is "GET /empty" or "GET /block" or "GET /calls");
        var reverse = await main.CompareWithAsync(slow, exitCode: 0);
        Assert.Matches("/empty never returned a row", $"{reverse["notes"]}");
        Array.ForEach(["page", "join", "bytes"], path => CheckBytes(slow, path));
    }

    [Theory]
    [InlineData("postgres", 8)]
    [InlineData("sqlite", 9)]
    [InlineData("postgres", 11)]
    [InlineData("mariadb", 10)]
    public async Task Runtimes_AndOtherDatabases_HaveTheSameRows(string driver, int runtime)
    {
        var run = await new GalleryRun($"{driver}-{runtime}", driver, $"{Queries} bytes") { Runtime = runtime }.RunAsync();

        await CheckRowsAsync(run, 10, 30, 1, 5, 0);
        CheckBytes(run, "bytes");
        Assert.Equal(driver == "mariadb" ? null : 0, run.Mean("search", "scans"));
    }

    [Theory]
    [InlineData("postgres")]
    [InlineData("sqlite")]
    public async Task Hazards_WithAndWithoutTheHook_HaveEqualResponsesAndData(string driver)
    {
        var plain = new GalleryRun($"{driver}-plain", driver, "transact ticket batch set search dump") { Iterations = 5, PoolSize = 1 };
        string[] otherHook = ["--service-env", $"DOTNET_STARTUP_HOOKS={plain.Program}.dll"];

        await (plain with { Options = otherHook }).RunAsync();
        var hooked = await (plain with { Name = $"{driver}-hooked", Options = ["--count-work", .. otherHook] }).RunAsync();

        Assert.Equal(ReadResponses(plain), ReadResponses(hooked));
        Assert.Equal(5, ReadResponses(hooked).Count(response => response.StartsWith("hooked 19", StringComparison.Ordinal)));
        Assert.NotNull(hooked.Endpoint("ticket")["plans"]);
        Assert.Null(hooked.Mean("batch", "scans"));
        Assert.Null(hooked.Mean("set", "scans"));
        Assert.Equal(40, hooked.Mean("set", "rows"));
        Assert.Equal(0, hooked.Mean("transact", "exceptions"));

        static string[] ReadResponses(GalleryRun run) => [.. run.Witness.Select(line => line[2]).Where(response => response is not [])];
    }

    [Fact]
    public async Task Limits_ManyDistinctQueriesOrNoEntityFramework_LeaveCountsUnknown()
    {
        var run = await new GalleryRun("limits", "postgres", "distinct bypass") { Iterations = 900 }.RunAsync();

        Assert.Equal(Math.Min(500, (double)run.Endpoint("distinct")["counted"]!), await run.SumStatisticAsync("calls", "SET TRANSACTION%"));
        Assert.Equal(1, run.Mean("bypass", "queries"));
        Assert.Null(run.Mean("bypass", "rows"));
    }

    [Fact]
    public async Task Equal_BuildsBesideBusyLoops_RaiseNoAlarm()
    {
        var baseline = await new GalleryRun("equal-0", "postgres", All) { Users = 4 }.RunAsync();
        for (var number = 1; number <= 20; number++)
        {
            var next = await (baseline with { Name = $"equal-{number}" }).RunAsync();

            var comparison = await next.CompareWithAsync(baseline, exitCode: 0);

            Assert.Equal("sameWork", $"{comparison["finding"]}");
            baseline = next;
        }
    }

    private static async Task CheckRowsAsync(GalleryRun run, params double?[] expected)
    {
        Assert.Equal(expected, Queries.Split(' ').Select(path => run.Mean(path, "rows")));
        foreach (var path in run.Driver == "postgres" ? Queries.Split(' ') : [])
        {
            Assert.Equal(await run.SumStatisticAsync("rows", $"-- of_{path}%") / run.Iterations, run.Mean(path, "rows"));
        }
    }

    private static async Task CheckPlanAsync(GalleryRun run, string path)
    {
        var plan = Assert.Single(run.Endpoint(path)["plans"]!.AsArray())!;
        var sql = Regex.Replace($"{plan["query"]!["text"] ?? plan["query"]!["name"]}", @"@\w+|\?", "'1'");
        var read = Assert.IsType<JsonObject>(Assert.Single(plan["reads"]!.AsArray()));
        var explain = run.Driver == "postgres" ? ExplainWithManyRows : "EXPLAIN QUERY PLAN";

        var witness = await run.QueryAsync($"{explain} {sql}");

        Assert.Equal("Pictures", $"{read["table"]}");
        Assert.Equal(Regex.Match(witness, @"(IX|PK)_\w+").Value, $"{read["index"]}");
        Assert.Equal(Regex.IsMatch(witness, "Index Cond|SEARCH"), $"{read["access"]}" == "search");
    }

    // The process also allocates for its meters once a second, which the median leaves out.
    private void CheckBytes(GalleryRun run, string path)
    {
        var own = run.Witness.Where(line => line[0] == $"/{path}").Select(line => double.Parse(line[1], CultureInfo.InvariantCulture));
        var ratio = run.Mean(path, "allocated")!.Value / own.Order().ElementAt(run.Iterations / 2);
        output.WriteLine($"{run.Name} /{path}: {ratio:0.000} times the service's own count of bytes");
        Assert.InRange(ratio, 0.95, 1.05);
    }
}
