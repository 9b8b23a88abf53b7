using Orca.Results;
using Orca.Results.Counts;
using static Orca.Results.TableAccess;

namespace Orca.Tests.Results;

/// <summary>The long part <c>plans</c> checks these rules against real databases.</summary>
public sealed class PlanChangesTests
{
    private const string OfUsers = "SELECT a FROM Users WHERE email = ?", OfCountries = "SELECT a FROM Countries";
    private const string Joined = "SELECT a FROM Users JOIN Countries WHERE email = ?";

    private static readonly TableRead Searched = new("Users", Search, "IX") { Condition = "tenant=? AND day>?" };
    private static readonly TableRead Scanned = new("Users", FullScan), Countries = new("Countries", FullScan);

    [Theory]
    [InlineData(OfUsers, "Countries")]
    [InlineData("SELECT a FROM Users WHERE lower(email) = ?", "Countries")]
    [InlineData(OfUsers, "Users")]
    public void Compare_AnotherQuerysScanIsGone_StillFails(string sql, string cached) => Assert.Equal(
        "fails", Judge([Plan($"SELECT a FROM {cached}", new TableRead(cached, FullScan)), Plan(OfUsers, Searched)], [Plan(sql, Scanned)]));

    [Theory]
    [InlineData(Search, "")]
    [InlineData(FullScan, "fails")]
    public void Compare_QueriesAreSplitOrJoined_FailsOnlyForALostIndex(TableAccess access, string expected)
    {
        var users = Searched with { Access = access };

        Assert.Equal(expected, Judge([Plan(Joined, Searched, Countries)], [Plan(OfCountries, Countries), Plan(OfUsers, users)]));
        Assert.Equal(expected, Judge([Plan(OfCountries, Countries), Plan(OfUsers, Searched)], [Plan(Joined, users, Countries)]));
    }

    [Fact]
    public void ListRisks_JoinScansItsOtherTable_Warns() => Assert.Equal(
        "GET / now scans Users.", Judge([Plan(Joined, Searched, Countries)], [Plan(Joined, Scanned, Countries with { Access = Search })]));

    [Theory]
    [InlineData("tenant=?", false, "GET / now searches Users by (tenant=?) instead of (tenant=? AND day>?).")]
    [InlineData("day=? AND tenant=? AND name=?", false, "")]
    [InlineData("id=?", true, "")]
    public void ListRisks_AnotherCondition_WarnsIfItCanFindMoreRows(string condition, bool isUnique, string expected) => Assert.Equal(
        expected, Judge([Plan(OfUsers, Searched)], [Plan(OfUsers, Searched with { Condition = condition, IsUnique = isUnique })]));

    [Theory]
    [InlineData(OfUsers, true, "^$")]
    [InlineData(OfUsers, false, "reads all matching rows of Users")]
    [InlineData($"{OfUsers} AND note = ?", true, "before it reaches its limit")]
    public void ListRisks_ReadThatStoppedEarly_WarnsIfItCanStopLater(string sql, bool stops, string expected) => Assert.Matches(
        expected, Judge([Plan(OfUsers, Searched with { StopsEarly = true })], [Plan(sql, Searched with { StopsEarly = stops })]));

    [Theory]
    [InlineData(2, 1, "GET / now searches Users by (tenant=? AND day>?) without its composite index.")]
    [InlineData(1, 2, "")]
    [InlineData(null, 1, "")]
    public void ListRisks_EachColumnKeepsAnIndex_WarnsOfALostCompositeIndex(int? before, int after, string expected) => Assert.Equal(
        expected,
        Judge([Plan(OfUsers, Searched with { IndexedColumns = before })], [Plan(OfUsers, Searched with { IndexedColumns = after })]));

    [Fact]
    public void ListRisks_IndexOfANullCheckIsLost_OnlyWarns() => Assert.Equal(
        "GET / now scans Users.", Judge([Plan(OfUsers, Searched with { Condition = "deleted IS NULL" })], [Plan(OfUsers, Scanned)]));

    [Theory]
    [InlineData("SELECT EXISTS (SELECT ? FROM Users)", false)]
    [InlineData("SELECT EXISTS (SELECT ? FROM Users WHERE lower(email) = ?)", true)]
    public void Compare_ScanForTheFirstRow_FailsOnlyWithAFilter(string sql, bool fails) =>
        Assert.Equal(fails, Judge([Plan($"SELECT EXISTS ({OfUsers})", Searched)], [Plan(sql, Scanned)]) == "fails");

    [Fact]
    public void ListRisks_BaselineOfAnEarlierRelease_FindsNothingInTheSamePlan() => Assert.Equal(
        "", Judge([Plan(OfUsers, Searched with { Condition = null })], [Plan(OfUsers, Searched with { StopsEarly = true })]));

    [Theory]
    [InlineData(OfUsers, "email IS NOT NULL", null, "^GET / .* Orca 2.6 may have missed")]
    [InlineData("SELECT max(day) FROM Users", null, "IX", "^GET / .* Orca 2.6 may have missed")]
    [InlineData(OfUsers, null, null, "^fails$")]
    public void Compare_ScanThatAnEarlierReleaseTookForASearch_OnlyWarns(string sql, string? condition, string? index, string expected)
    {
        var scan = Scanned with { Condition = condition, Index = index };

        Assert.Matches(expected, Judge([Plan(sql, Searched with { Condition = null })], [Plan(sql, scan)]));
    }

    [Fact]
    public void Compare_ViewThatAnEarlierReleaseSkipped_OnlyWarns() =>
        Assert.Equal("GET / now scans Users.", Judge([Plan(OfUsers)], [Plan(OfUsers, Scanned)]));

    private static QueryPlan Plan(string sql, params TableRead[] reads) => new(new(sql, 1), [.. reads]);

    private static string Judge(QueryPlan[] before, QueryPlan[] after)
    {
        var old = new EndpointWork { Scenario = "shop", Name = "GET /", Plans = [.. before], Scans = new() };
        var endpoint = new ComparedEndpoint(old.Name, new([old], [old with { Plans = [.. after] }]));
        return (PlanChanges.Compare(endpoint)!.Finding == Finding.MoreWork ? "fails" : "") + string.Concat(PlanChanges.ListRisks(endpoint));
    }
}
