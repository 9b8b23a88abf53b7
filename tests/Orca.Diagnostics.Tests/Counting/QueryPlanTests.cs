using Orca.Diagnostics.Counting;
using Orca.Results;
using Orca.ServiceHook;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Counting;

/// <summary>The long part <c>hook</c> has the real databases.</summary>
public sealed class QueryPlanTests
{
    private const string Sql = """SELECT a FROM (SELECT b FROM "Order Lines" AS "o" ORDER BY c LIMIT ?) AS "s" JOIN Tags t ON d""";
    private const string Table = """ "Relation Name": "Orders", "Alias": "o", "Filter": "(pin = 'hunter2')" """;
    private const string Whole = $$"""{"Node Type": "Index Scan", "Index Name": "PK", {{Table}}}""";
    private const string Searched = $$"""
        {"Node Type": "Bitmap Heap Scan", {{Table}}, "Plans": [{"Index Name": "IX", "Index Cond": "(name = 'hunter2')"}]}
        """;

    [Theory]
    [InlineData("2 SEARCH o USING COVERING INDEX IX_A (a=?)\n0 SCAN s", "Order Lines", TableAccess.Search, "IX_A")]
    [InlineData("0 SEARCH t USING INTEGER PRIMARY KEY (rowid=?) LEFT-JOIN", "Tags", TableAccess.Search, null)]
    [InlineData("0 SEARCH t USING AUTOMATIC COVERING INDEX (a=?)", "Tags", TableAccess.FullScan, null)]
    [InlineData("0 SEARCH t", "Tags", TableAccess.FullScan, null)]
    [InlineData("0 SCAN t USING INDEX IX_D", "Tags", TableAccess.FullScan, "IX_D")]
    [InlineData("0 SCAN s\n0 SCAN t LEFT-JOIN", "Tags", TableAccess.FullScan, null)]
    [InlineData("2 SCAN o USING INDEX IX_C\n0 USE TEMP B-TREE FOR ORDER BY", "Order Lines", TableAccess.OrderedScan, "IX_C")]
    [InlineData("2 SCAN o\n2 USE TEMP B-TREE FOR ORDER BY", "Order Lines", TableAccess.FullScan, null)]
    public void Read_PlanOfSqlite_NamesTablesAndNoAliasOrSubquery(string plan, string table, TableAccess access, string? index) =>
        Assert.Equal([new(table, access, index)], SqlitePlan.Read(plan, Sql));

    [Theory]
    [InlineData(Searched, TableAccess.Search, "IX")]
    [InlineData(Whole, TableAccess.FullScan, null)]
    [InlineData($$"""{"Node Type": "Limit", "Plans": [{{Whole}}]}""", TableAccess.OrderedScan, "PK")]
    [InlineData($$"""{"Node Type": "Limit", "Plans": [{"Node Type": "Sort", "Plans": [{{Whole}}]}]}""", TableAccess.FullScan, null)]
    public void Read_PlanOfPostgreSql_KeepsOnlyNamesAndTakesAWholeIndexForAScan(string plan, TableAccess access, string? index) =>
        Assert.Equal([new("Orders", access, index)], PostgreSqlPlan.Read(Twice(plan))!);

    [Theory]
    [InlineData(Searched, """{"IX": {"firstColumns": ["post"]}}""", TableAccess.FullScan)]
    [InlineData(Searched, """{"IX": {"firstColumns": ["post", "name"]}}""", TableAccess.Search)]
    [InlineData(Whole, """{"PK": {"isPartial": true}}""", TableAccess.Search)]
    public void Read_CompositeOrPartialIndex_IsSearchedOnlyIfItSparesRows(string plan, string indexes, TableAccess access) =>
        Assert.Equal(access, PostgreSqlPlan.Read(Twice(plan, indexes))!.Single().Access);

    [Fact]
    public void Fuzz_DamagedPlans_GiveOnlyNamesOnOneLine() => Fuzz.Run(300, random =>
    {
        var ofPostgreSql = PostgreSqlPlan.Read(Fuzz.Mutate(random, Twice(Searched), Twice(Whole))) ?? [];
        var ofSqlite = SqlitePlan.Read(Fuzz.Mutate(random, "0 SEARCH t USING INDEX IX (a=?)"), Fuzz.Mutate(random, Sql));

        Assert.All([.. ofPostgreSql, .. ofSqlite], read => Assert.DoesNotContain(read.Table + read.Index, char.IsControl));
    });

    [Theory]
    [InlineData("-- a tag; with a semicolon\n\nselect 1;\n", true)]
    [InlineData("SELECT 1; DELETE FROM t", false)]
    [InlineData("-- a\rDELETE FROM t;\nSELECT 1", false)]
    [InlineData("ANALYZE SELECT f()", false)]
    [InlineData("-- SELECT 1", false)]
    public void IsSingleSelect_Command_IsFalseIfExplainCouldRunAPartOfIt(string sql, bool expected) =>
        Assert.Equal(expected, HookProtocol.IsSingleSelect(sql));

    private static string Twice(string plan, string indexes = "{}") => $$"""[[{"Plan": {{plan}}}], [{"Plan": {{plan}}}], {{indexes}}]""";
}
