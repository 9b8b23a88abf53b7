using System.Text.Encodings.Web;
using System.Text.Json;
using Orca.Diagnostics.Model;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Model;

public sealed class TargetTextTests
{
    private static readonly JsonSerializerOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [Theory]
    [InlineData("SELECT a FROM t1 WHERE b = 'it''s' AND c > -1.5e+3 AND d = $1", "SELECT a FROM t1 WHERE b = ? AND c > ? AND d = $1")]
    [InlineData("SELECT a\n  FROM \"P 2\" WHERE x IN (1, 2,3) AND y = @_0", "SELECT a FROM \"P 2\" WHERE x IN (?, …) AND y = @_0")]
    [InlineData("SELECT E'a\\'b', $$c'd$$, $x$ $$ $x$, 0xFF, N'e' -- ann's\n/* key */", "SELECT ?, …")]
    [InlineData("UPDATE t SET a = 'C:\\', b = 'secret'", "UPDATE t SET a = ?, b = ?")]
    [InlineData("SELECT a #> '{b}', c # d /* e /* f */ secret */ FROM t /* cut /* off */", "SELECT a #> ?, c # d FROM t")]
    [InlineData("UPDATE t SET a = 'cut off", "UPDATE t SET a = ?")]
    [InlineData("SELECT aaaaaaaaaaaa, bbbbbbbbbbbb, cccccccccccc, dddddddddddd FROM t", "SELECT … FROM t")]
    public void Query_OfPostgreSql_HasNoLiterals(string query, string expected) =>
        Assert.Equal(expected, TargetText.Query(query, "postgresql"));

    [Theory]
    [InlineData("mysql", "SELECT `a 1` FROM t WHERE b = \"x\" OR b = 'y\\'z'", "SELECT `a 1` FROM t WHERE b = ? OR b = ?")]
    [InlineData("mysql", "SELECT `a#b`, '#' # ann's secret\nFROM t WHERE c = 'x' #secret", "SELECT `a#b`, ? FROM t WHERE c = ?")]
    [InlineData("mariadb", "SELECT a #secret", "SELECT a")]
    [InlineData("mssql", "SELECT a FROM #temp, ##all WHERE b = 1", "SELECT a FROM #temp, ##all WHERE b = ?")]
    [InlineData("mssql", "SELECT [a]]'b], N'secret' FROM [t 1]", "SELECT [a]]'b], ? FROM [t 1]")]
    [InlineData("sqlite", "SELECT 1 AS [it's], '[secret]'", "SELECT ? AS [it's], ?")]
    [InlineData("sqlite", "SELECT min(@a) WHERE b IN (@ids1) OR c in (@ids1, @ids2)", "SELECT min(@a) WHERE b IN (…) OR c in (…)")]
    [InlineData("sqlite", "SELECT a WHERE b = \"cut off", "SELECT a WHERE b = ?")]
    [InlineData("other_sql", "SELECT a #>> 'b' FROM #temp # secret", "SELECT a #>> ? FROM #temp")]
    [InlineData("cassandra", "SELECT a FROM t // secret", "SELECT a FROM t")]
    [InlineData("mongodb", """{"find":"users","filter":{"email":"ann@x.example"}}""", """{"find":?,"filter":{"email":?}}""")]
    [InlineData("mongodb", """{"a.0.b" : {"$in": ["x\":", 2, "y"]}, "ann@x.example": 1, "17": 2}""",
        """{"a.0.b" : {"$in": [?, …]}, ?: ?, ?: ?}""")]
    [InlineData("mongodb", "db.users.find({name: /secret/, 'age': {$gt: 3}}) // secret", "db.users.find({name: ?, 'age': {$gt: ?}})")]
    [InlineData("elasticsearch", """ {"query":{"term":{"user":"cut off""", """{"query":{"term":{"user":?""")]
    [InlineData("redis", "SET session:ann secret", "SET")]
    public void Query_OfOtherDatabases_HasNoValues(string system, string query, string expected) =>
        Assert.Equal(expected, TargetText.Query(query, system));

    [Theory]
    [InlineData("""{"find":"users"}""", """users {"find":?}""")]
    [InlineData("SELECT a FROM users", "SELECT a FROM users")]
    public void Query_WithACollection_NamesItOnce(string query, string expected) =>
        Assert.Equal(expected, TargetText.Query(query, collection: "users"));

    [Theory]
    [InlineData("""SELECT "c"."Id" AS "Key" FROM "Order Lines" AS "c" JOIN "B" ON "c"."Mail" = ?""")]
    [InlineData("""UPDATE "Users" SET "Name" = @p0, Mail = ? WHERE "Id" = @p1 OR ? = Mail""")]
    [InlineData("""INSERT INTO "Users" ("Name", "Mail") VALUES (?, lower(?))""")]
    [InlineData("SELECT ? FROM t WHERE a = lower(?) OR b LIKE ? OR c IS DISTINCT FROM ?")]
    public void Fuzz_DoubleQuotes_KeepNamesAndHideValues(string masked) => Fuzz.Run(100, random =>
    {
        var value = Fuzz.OneOf(random, "secret", Fuzz.Mutate(random, "ann@x.example", "a\".\"b' -- [ FROM \"c"));
        var query = masked.Replace("?", $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"", StringComparison.Ordinal);

        Assert.Equal(masked, TargetText.Query(query, Fuzz.OneOf(random, "sqlite", "mssql")));
    });

    [Fact]
    public void Fuzz_ValueInJson_NeverShows() => Fuzz.Run(500, random =>
    {
        var value = JsonSerializer.Serialize(Fuzz.Mutate(random, "a", "\"a\": 'b': // \\"), Relaxed);

        Assert.Equal("""{"a":?,"b":[?,?]}""", TargetText.Query($$"""{"a":{{value}},"b":[{{value}},{{value}}]}""", "mongodb"));
    });

    [Theory]
    [InlineData("a IN (?, …)", "a IN (1)", "a IN (1, -2)", "a IN (1,2,3)", "a IN ((1, 'x'), (2, 'y'))", "a IN (\"x\")")]
    [InlineData("a = ? AND b - ? > ?", "a = true AND b - 1 > -1", "a = FALSE AND b - 2 > 2")]
    [InlineData("VALUES (?, ?)", "VALUES (1, true)", "VALUES (1, 2), (-3, 4),(5, 6)")]
    public void Query_OfOneLoopWithOtherValues_HasOneText(string expected, params string[] queries) =>
        Assert.All(queries, query => Assert.Equal(expected, TargetText.Query(query, "sqlite")));

    [Fact]
    public void Query_WithASubqueryInItsColumns_KeepsTheOuterTable() => Assert.Equal(
        "SELECT … FROM orders o",
        TargetText.Query("SELECT o.id, o.title, o.customer_id, o.created_at, (SELECT count(*) FROM lines l) FROM orders o", "sqlite"));

    [Fact]
    public void Fuzz_UnknownDialectWithEitherKindOfEscape_ShowsNoLiteral() => Fuzz.Run(500, random =>
    {
        var hasBackslashes = random.Next(2) == 0;
        var literals = Enumerable.Range(0, 3).Select(_ => string.Concat(random.GetItems(["hunter", "\\", "'", "\"", " ", "--"], 4)))
            .Select(text => hasBackslashes ? text.Replace("\\", "\\\\").Replace("'", "\\'") : text.Replace("'", "''"));

        var masked = TargetText.Query($"SELECT a FROM t WHERE k = '{string.Join("' OR k = '", literals)}'");

        Assert.DoesNotContain("hunter", masked, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("someone@example.com")]
    [InlineData("someone%40example.com")]
    [InlineData("some one")]
    [InlineData("People('someone')")]
    public void Call_WithTextInItsPath_MasksThatSegment(string segment) =>
        Assert.Equal("GET crm/users/{id}/orders", TargetText.Call("GET", $"http://crm/users/{segment}/orders"));

    [Fact]
    public void Call_WithCredentialsAndIds_HasNeither() =>
        Assert.Equal("POST pay:81/charges/{id}", TargetText.Call("POST", "http://ann:secret@pay:81/charges/17?card=4111#x"));

    [Fact]
    public void Name_WithAConnectionString_HidesItsSettings() =>
        Assert.Equal("open Host=***;Username=***;Password=***", TargetText.Name("open Host=db;Username=ann;Password=secret"));

    [Fact]
    public void Fuzz_Texts_AreShortAndOnOneLine() => Fuzz.Run(500, random =>
    {
        var text = Fuzz.Mutate(random, "SELECT 'a', $t$b$t$ /* c */ FROM \"d\"", "http://a:b@c/d?e", "\u001b[2J\u202E");
        text = string.Concat(Enumerable.Repeat(text, Fuzz.OneOf(random, 1, 1, 1, 20, random.Next(20) == 0 ? 2_000 : 1)));

        string?[] systems = [null, "postgresql", "sqlite", "mysql", "mongodb"];
        string[] all = [TargetText.Name(text), TargetText.Call("GET", text), .. systems.Select(system => TargetText.Query(text, system))];

        Assert.All(all, safe =>
        {
            Assert.InRange(safe.Length, 0, TargetText.MaxLength);
            Assert.DoesNotContain(safe, c => char.IsControl(c) || char.IsSurrogate(c) || c == '\u202E');
        });
    });

    [Fact]
    public void Fuzz_Literal_NeverShows() => Fuzz.Run(500, random =>
    {
        var literal = $"{Fuzz.Mutate(random, "a -- b /* $$ \" \\", "')")}hidden".Replace("'", "''", StringComparison.Ordinal);

        Assert.Equal("INSERT INTO t VALUES (?, ?)", TargetText.Query($"INSERT INTO t VALUES ('{literal}', '{literal}')", "postgresql"));
    });
}
