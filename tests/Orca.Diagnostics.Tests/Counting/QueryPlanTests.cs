using Orca.Diagnostics.Counting;
using Orca.Results;
using Orca.ServiceHook;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Counting;

/// <summary>The long parts <c>hook</c> and <c>plans</c> have the real databases.</summary>
public sealed class QueryPlanTests
{
    private const string Sql = """SELECT a FROM (SELECT b FROM "Order Lines" AS "o" ORDER BY c LIMIT ?) AS "s" JOIN Tags t ON d""";
    private const string Table = """ "Relation Name": "Orders", "Alias": "o", "Filter": "(pin = 'hunter2')" """;
    private const string Whole = $$"""{"Node Type": "Index Scan", "Index Name": "PK", {{Table}}}""";
    private const string Searched = $$"""
        {"Node Type": "Bitmap Heap Scan", {{Table}},
            "Plans": [{"Node Type": "Bitmap Index Scan", "Index Name": "IX", "Index Cond": "(name = 'hunter2')"}]}
        """;

    [Theory]
    [InlineData("0 CO-ROUTINE s\n2 SEARCH o USING COVERING INDEX IX_A (a=?)\n0 SCAN s", "Order Lines", TableAccess.Search, "IX_A")]
    [InlineData("0 SEARCH t USING INTEGER PRIMARY KEY (rowid=?) LEFT-JOIN", "Tags", TableAccess.Search, null)]
    [InlineData("0 SEARCH t USING AUTOMATIC COVERING INDEX (a=?)", "Tags", TableAccess.FullScan, null)]
    [InlineData("0 SEARCH t", "Tags", TableAccess.FullScan, null)]
    [InlineData("0 SCAN t USING INDEX IX_D", "Tags", TableAccess.FullScan, "IX_D")]
    [InlineData("0 MATERIALIZE s\n0 SCAN s\n0 SCAN t LEFT-JOIN", "Tags", TableAccess.FullScan, null)]
    [InlineData("2 SCAN o USING INDEX IX_C\n0 USE TEMP B-TREE FOR ORDER BY", "Order Lines", TableAccess.OrderedScan, "IX_C")]
    [InlineData("2 SCAN o\n2 USE TEMP B-TREE FOR ORDER BY", "Order Lines", TableAccess.FullScan, null)]
    public void Read_PlanOfSqlite_NamesTablesAndNoAliasOrSubquery(string plan, string table, TableAccess access, string? index) =>
        Assert.Equal((table, access, index), Only(SqlitePlan.Read($"[[], []]\n{plan}", Sql)));

    [Theory]
    [InlineData("SELECT a FROM t WHERE a IS NOT NULL AND lower(a) = ?", "SEARCH t USING INDEX IX (a>?)", TableAccess.FullScan)]
    [InlineData("SELECT a FROM t WHERE a IS NOT NULL AND a > ?", "SEARCH t USING INDEX IX (a>?)", TableAccess.Search)]
    [InlineData("SELECT a FROM TheView AS v", "SCAN t", TableAccess.FullScan)]
    [InlineData("SELECT a FROM TheView AS v ORDER BY a LIMIT ?", "SCAN t USING INDEX IX", TableAccess.OrderedScan)]
    [InlineData("SELECT a FROM TheView AS v ORDER BY a LIMIT ?", "MATERIALIZE TheView\n3 SCAN t\n0 SCAN v", TableAccess.FullScan)]
    [InlineData("SELECT max(a) FROM t", "SEARCH t USING COVERING INDEX IX", TableAccess.Search)]
    [InlineData("SELECT max(b) FROM t", "SEARCH t USING COVERING INDEX IX", TableAccess.FullScan)]
    [InlineData("SELECT a FROM t WHERE open", "SCAN t USING INDEX Partial", TableAccess.Search)]
    [InlineData("SELECT a FROM t WHERE t MATCH ?", "SCAN t VIRTUAL TABLE INDEX 0:M1", TableAccess.Search)]
    [InlineData("SELECT a FROM t", "SCAN t VIRTUAL TABLE INDEX 2:", null)]
    [InlineData("SELECT a FROM t", "A NEW KIND OF STEP", null)]
    public void Read_StepOfSqlite_IsASearchOnlyIfItSparesRows(string sql, string step, TableAccess? access)
    {
        const string Indexes = """[["IX", "t", null, 0, ["a", "b"]], ["Partial", "t", "open", 0, ["a"]]]""";

        Assert.Equal(access, SqlitePlan.Read($"[{Indexes}, []]\n0 {step}", sql)?.Single().Access);
    }

    [Theory]
    [InlineData(Searched, TableAccess.Search, "IX")]
    [InlineData(Whole, TableAccess.FullScan, null)]
    [InlineData($$"""{"Node Type": "Limit", "Plans": [{{Whole}}]}""", TableAccess.OrderedScan, "PK")]
    [InlineData($$"""{"Node Type": "Limit", "Plans": [{"Node Type": "Sort", "Plans": [{{Whole}}]}]}""", TableAccess.FullScan, null)]
    [InlineData($$"""{"Node Type": "Limit", "Plans": [{"Node Type": "Append", "Plans": [{{Whole}}]}]}""", TableAccess.OrderedScan, "PK")]
    public void Read_PlanOfPostgreSql_KeepsOnlyNamesAndTakesAWholeIndexForAScan(string plan, TableAccess access, string? index) =>
        Assert.Equal(("Orders", access, index), Only(PostgreSqlPlan.Read(Twice(plan))));

    [Theory]
    [InlineData("(a IS NOT NULL)", TableAccess.FullScan, "a IS NOT NULL")]
    [InlineData("((a IS NOT NULL) AND (b = 7))", TableAccess.FullScan, "a IS NOT NULL")]
    [InlineData("((a = 'x) AND (hunter2 = y'::text) AND (b >= 7))", TableAccess.Search, "a=? AND b>?")]
    [InlineData("(ROW(a, b) > ROW(1, 2))", TableAccess.Search, "a>?")]
    public void Read_IndexCondition_KeepsWhatNarrowsTheSearchAndNoValue(string condition, TableAccess access, string kept)
    {
        var plan = Twice(Searched.Replace("(name = 'hunter2')", condition), """[["IX", "Orders", null, 0, ["a", "b"]]]""");

        var read = Assert.Single(PostgreSqlPlan.Read(plan)!);

        Assert.Equal((access, kept), (read.Access, read.Condition));
    }

    [Theory]
    [InlineData("""{"Node Type": "Function Scan", "Function Name": "unnest"}""", true)]
    [InlineData("""{"Node Type": "Function Scan", "Function Name": "find_orders"}""", false)]
    [InlineData("""{"Node Type": "Foreign Scan"}""", false)]
    public void Read_NodeThatHidesItsReads_IsUnknown(string plan, bool isKnown) =>
        Assert.Equal(isKnown, PostgreSqlPlan.Read(Twice(plan)) is not null);

    [Theory]
    [InlineData(Searched, """[["IX", "Orders", null, 0, ["post", "name"]]]""", TableAccess.FullScan)]
    [InlineData(Searched, """[["IX", "Orders", null, 0, ["a", "name"]], ["B", "Orders", null, 0, ["name"]]]""", TableAccess.Search)]
    [InlineData(Whole, """[["PK", "Orders", "open", 0, ["id"]]]""", TableAccess.Search)]
    public void Read_CompositeOrPartialIndex_IsSearchedOnlyIfItSparesRows(string plan, string indexes, TableAccess access) =>
        Assert.Equal(access, PostgreSqlPlan.Read(Twice(plan, indexes))!.Single().Access);

    [Fact]
    public void Read_ViewAndPartialIndexOfSqlite_NamesTheTableAndNoValue()
    {
        const string Schema = """
            [[["I", "t", "CREATE INDEX I ON t (a) WHERE b = 'hunter2'", 0, ["a"]]], ["CREATE VIEW v AS SELECT a FROM t o WHERE a IS NULL"]]
            """;

        var read = Assert.Single(SqlitePlan.Read($"{Schema}\n0 SEARCH o USING INDEX I (a=?)", "SELECT a FROM v AS o")!);

        Assert.Equal(("t", "a IS NULL AND b=?"), (read.Table, read.Condition));
    }

    [Theory]
    [InlineData("name", true)]
    [InlineData("other", false)]
    public void Read_MaxOfASearch_StopsEarlyIfAnIndexHasThatOrder(string firstColumn, bool stops)
    {
        var plan = Twice(Searched, $"""[["ByDay", "Orders", null, 0, ["{firstColumn}", "day"]]]""");

        Assert.Equal(stops, PostgreSqlPlan.Read(plan, "SELECT max(o.day) FROM Orders AS o WHERE name = ?")!.Single().StopsEarly);
    }

    [Theory]
    [InlineData("""["tenant", "day"]""", 2)]
    [InlineData("""["day", "tenant"]""", 1)]
    [InlineData("""["day"]""", 1)]
    public void Read_SeveralIndexesFit_CountsTheColumnsOfTheBest(string columns, int expected)
    {
        const string Scan = """
            {"Node Type": "Index Scan", "Relation Name": "t", "Index Name": "A", "Index Cond": "(tenant = 7)", "Filter": "(day > 5)"}
            """;
        var plan = Twice(Scan, $"""[["A", "t", null, 0, ["tenant"]], ["B", "t", null, 0, {columns}]]""");

        Assert.Equal(expected, PostgreSqlPlan.Read(plan)!.Single().IndexedColumns);
    }

    [Fact]
    public void Fuzz_DamagedPlans_GiveOnlyNamesOnOneLine() => Fuzz.Run(300, random =>
    {
        var ofPostgreSql = PostgreSqlPlan.Read(Fuzz.Mutate(random, Twice(Searched), Twice(Whole))) ?? [];
        var ofSqlite = SqlitePlan.Read(Fuzz.Mutate(random, "[[],[]]\n0 SEARCH t USING INDEX IX (a=?)"), Fuzz.Mutate(random, Sql)) ?? [];

        Assert.All([.. ofPostgreSql, .. ofSqlite], read => Assert.DoesNotContain(read.Table + read.Index + read.Condition, char.IsControl));
    });

    [Theory]
    [InlineData("-- a tag; with a semicolon\n\nselect 1;\n", true)]
    [InlineData("SELECT 1; DELETE FROM t", false)]
    [InlineData("-- a\rDELETE FROM t;\nSELECT 1", false)]
    [InlineData("ANALYZE SELECT f()", false)]
    [InlineData("-- SELECT 1", false)]
    public void IsSingleSelect_Command_IsFalseIfExplainCouldRunAPartOfIt(string sql, bool expected) =>
        Assert.Equal(expected, HookProtocol.IsSingleSelect(sql));

    [Theory]
    [InlineData("SET statement_timeout = 5000; SELECT * FROM orders", false)]
    [InlineData("SET NOCOUNT ON SELECT * FROM orders", false)]
    [InlineData("UPDATE t SET a = 1; SELECT * FROM orders", false)]
    [InlineData("SET NOCOUNT ON; EXEC orders", false)]
    [InlineData("SELECT a FROM t WHERE b > @insertedAt", false)]
    [InlineData("SET statement_timeout = 5000", true)]
    [InlineData("SET NOCOUNT ON; INSERT INTO t VALUES (1); SELECT id FROM t WHERE @@ROWCOUNT = 1;", true)]
    [InlineData("-- a; tag\nINSERT INTO t SELECT 1; INS", true)]
    public void IsWrite_Batch_IsFalseIfItCanHaveAQuery(string sql, bool expected) => Assert.Equal(expected, HookProtocol.IsWrite(sql));

    private static (string, TableAccess, string?) Only(TableRead[]? reads)
    {
        var (table, access, index) = Assert.Single(reads!);
        return (table, access, index);
    }

    private static string Twice(string plan, string indexes = "[]") => $$"""[[{"Plan": {{plan}}}], [{"Plan": {{plan}}}], {{indexes}}]""";
}
