using System.Diagnostics;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;

namespace Orca.Tests.Diagnostics.Counting;

/// <summary>Feeds a model as the sources do, and reads the report's counts.</summary>
public sealed class CountSummaryTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TargetModel _model = new() { Goal = WatchGoal.Counts };
    private readonly Feed _feed;
    private CountTally _tally = new(warmUp: TimeSpan.FromSeconds(1));
    private int _traces, _spans;

    public CountSummaryTests()
    {
        _model.BeginCounting(_tally);
        _feed = _model.Watch("shop", "all")!;
    }

    [Fact]
    public void Create_ParallelQueries_CountEachAndNameItsLine()
    {
        var request = Request();
        Enumerable.Repeat("SELECT a FROM t", 3).ToList().ForEach(text => Query(request, text));

        var queries = Finish().Endpoints[0].Queries!;

        Assert.Equal([new("SELECT a FROM t", 3) { Method = "Orders.Load (Orders.cs:18)" }], queries.Items);
    }

    [Fact]
    public void Create_DriverAndEntityFrameworkReportOneCommand_CountsItOnceWithoutItsTransaction()
    {
        var request = Request();
        foreach (var text in new[] { "BEGIN TRANSACTION", "INSERT INTO t; INSERT INTO u", "COMMIT" })
        {
            Query(request, text);
        }

        Query(request, "INSERT INTO t; INSERT INTO u", SpanOrigin.Count);
        Query(request, "INSERT INTO t; INSERT INTO u", SpanOrigin.EntityFramework);
        Query(request, "SELECT b FROM other", SpanOrigin.Count, "sqlite");

        Assert.Equal(2, Finish().Endpoints[0].Queries!.Mean);
    }

    [Fact]
    public void Create_WarmUpAndBackgroundJob_CountForNoRequest()
    {
        Query(Request(second: 0.5), "SELECT cold");
        Query(new Parent(999, 999), "SELECT job");
        Request();

        var endpoint = Finish().Endpoints[0];

        Assert.Equal((1, 0), (endpoint.Counted, endpoint.Queries!.Mean));
    }

    [Fact]
    public void Create_NoQueryWasSeen_LeavesThemUnknown()
    {
        Request();

        var work = Finish();

        Assert.Null(work.Endpoints[0].Queries);
        Assert.StartsWith("Orca saw no query", work.FindGap(WorkKind.Queries), StringComparison.Ordinal);
        Assert.Equal((0, null), (work.Endpoints[0].Calls!.Mean, work.FindGap(WorkKind.Calls)));
    }

    [Theory]
    [InlineData("none", null)]
    [InlineData("overflow", "Events were lost.")]
    [InlineData("replica", "No watched process saw 1 of 2 traced requests.")]
    [InlineData("watcher gone", "shop wasn't counted to the end.")]
    public void Create_EachCountedRequestLooksComplete_StillNamesALoss(string trouble, string? gap)
    {
        Query(Request(), "SELECT a");
        switch (trouble)
        {
            case "overflow": _model.NoteLoss("Events were lost."); break;
            case "replica": Request(isSeen: false); break;
        }

        var found = Finish(isCounted: trouble != "watcher gone").FindGap(WorkKind.Queries);

        Assert.Equal(gap, found?[..(gap?.Length ?? found.Length)]);
    }

    [Fact]
    public void Create_SamplesFindOtherBytesThanTheCounter_OnlyDivideThem()
    {
        Request();
        Request();
        _feed.Add(Instrument.Find("dotnet.gc.heap.total_allocated"), Start, Start.AddSeconds(1), 1e6);
        _feed.Add(Instrument.Find("dotnet.gc.heap.total_allocated"), Start.AddSeconds(1), Start.AddSeconds(3), 8000);

        var work = Finish();

        Assert.Equal(4000, work.Allocated);
        Assert.Equal([("Byte[]", 3000), ("String", 1000)], work.Allocations.Select(item => (item.Name, item.Each)));
    }

    [Theory]
    [InlineData(false, 1.5, "0:1 3:1", 2)]
    [InlineData(true, 0.5, "0:1 1:1", 1)]
    public void Create_ExceptionsWithoutAMethodOfTheApplication_CountOnlyForRequests(bool isClick, double mean, string spread, int items)
    {
        var trace = $"{Request(isClick: isClick).Trace:x32}";
        Request(isClick: isClick);
        _feed.AddException(trace, "a", "FormatException", Start, site: 7);
        _feed.AddException(trace, "b", "TaskCanceledException", Start, site: 8);
        _feed.AddException(trace, "c", "TaskCanceledException", Start, site: 8);

        var thrown = Finish().Endpoints[0].Exceptions!;

        Assert.Equal((mean, items), (thrown.Mean, thrown.Items.Length));
        Assert.Equal(spread, string.Join(' ', thrown.Spread.Select(pair => $"{pair.Key}:{pair.Value}")));
    }

    [Fact]
    public void Create_EachQueryHasTheEndedOneAsItsParent_CountsAll()
    {
        var parent = Request();
        for (var i = 0; i < 40; i++)
        {
            parent = AddSpan(parent, ActivityKind.Client, new() { ["db.system.name"] = "mssql", ["db.query.text"] = "SELECT a" }, 2 * i);
        }

        Assert.Equal(40, Finish().Endpoints[0].Queries!.Mean);
    }

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(1, false, true)]
    [InlineData(2, false, false)]
    [InlineData(0, true, true)]
    [InlineData(2, true, false)]
    public void Create_CallsToTwoReplicas_HaveAGapIfWorkBehindThemIsMissing(int watched, bool isWatcherBusy, bool hasGap)
    {
        _model.Untried = isWatcherBusy ? "Watcher orders was busy with another run." : null;
        for (var i = 0; i < 10; i++)
        {
            var call = AddSpan(Request(), ActivityKind.Client, new() { ["url.full"] = $"http://orders:500{i % 2}/lines" });
            if (i % 2 < watched)
            {
                AddSpan(call, ActivityKind.Server, []);
            }
        }

        var work = Finish();

        Assert.Equal(hasGap, (work.Endpoints[0].Gap ?? work.FindGapOfAll()) is not null);
    }

    [Fact]
    public void Create_StepsShareAnEndpoint_EachHasItsOwnQueries()
    {
        Query(Request(step: "Orders"), "SELECT a");
        Query(Request(step: "Stats"), "SELECT b");

        var items = Finish().Endpoints[0].Steps.Select(step => Assert.Single(step.Counts!["queries"].Items));

        Assert.Equal([("SELECT a", 1.0), ("SELECT b", 1.0)], items.Select(item => (item.Name, item.Each)));
    }

    [Theory]
    [InlineData(null, "redis", 1, "Redis")]
    [InlineData("Redis", "postgresql", 2, "Redis")]
    [InlineData("Cosmos DB", "postgresql", 2, "Cosmos DB")]
    [InlineData("Cosmos DB", "cosmosdb", 2, null)]
    public void Create_AnotherStoreBesideSql_IsCountedOrNamedAndLeavesNoGap(string? client, string system, int queries, string? uncounted)
    {
        var request = Request();
        Query(request, "SELECT a");
        Query(request, "GET b", system: system);

        var work = Finish(stores: client is null ? null : [client]);

        Assert.Equal(queries, work.Endpoints[0].Queries!.Mean);
        Assert.Equal(uncounted, work.Uncounted?.Single());
        Assert.Null(work.FindGap(WorkKind.Queries));
    }

    [Fact]
    public void Create_SpansOfConnections_AreNeitherQueriesNorCalls()
    {
        var request = Request();
        Query(AddSpan(request, ActivityKind.Client, [], name: "Connection (pooled)"), "SELECT a", system: "mysql");
        AddSpan(request, ActivityKind.Client, new() { ["db.system"] = "oracle" }, name: "Open db:1521:shop");
        AddSpan(request, ActivityKind.Client, new() { ["db.system"] = "oracle" }, name: "Close db:1521:shop");

        var endpoint = Finish().Endpoints[0];

        Assert.Equal(1, endpoint.Queries!.Mean);
        Assert.Equal(0, endpoint.Calls!.Mean);
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(5_000, true)]
    public void Create_QueryLongAfterTheResponse_CountsAndIsNamed(int afterMs, bool isNamed)
    {
        AddSpan(Request(), ActivityKind.Client, new() { ["db.query.text"] = "SELECT a" }, afterMs);

        var work = Finish();

        Assert.Equal(1, work.Endpoints[0].Queries!.Mean);
        Assert.Equal(isNamed, work.Notes is [var note] && note.Contains("1 began over a second after", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("postgresql", "'_' E'_' U&'_' $$_$$ $tag$_$tag$")]
    [InlineData("mssql", "'_' N'_' \"_\"")]
    [InlineData("sqlite", "'_' x'_' \"_\"")]
    [InlineData("mysql", "'_' N'_' \"_\"")]
    [InlineData("oracle", "'_' N'_' q'[_]' nq'!_!'")]
    [InlineData("mongodb", "'_' \"_\"")]
    [InlineData("other_sql", "'_' \"_\" $$_$$ q'[_]'")]
    public void Create_SecretsInLiteralsCommentsAndPaths_ReachNoOutput(string system, string forms)
    {
        var random = new Random(7);
        for (var step = 0; step < 200; step++)
        {
            var request = Request(step: $"step {step}");
            var other = random.GetItems(["7654321", "-7654321.5", "0x7654321", "1 /* hunter */", "1 -- hunter\n"], 1)[0];
            Query(request, $"SELECT a FROM t WHERE b = {Literal()} OR c = {other} OR d IN ({Literal()}, {Literal()})", system: system);
            string[] segments = ["hunter@example.com", Uri.EscapeDataString($"{Secret()} "), "7654321", "hunterA9b8C7d6E5", "P('hunter')"];
            var url = $"http://ann:hunter@crm/users/{random.GetItems(segments, 1)[0]}/orders?key=hunter#hunter";
            AddSpan(request, ActivityKind.Client, new() { ["url.full"] = url });
        }

        // All other outputs are made from what this one has.
        var json = RunReportJson.Write(new() { RunId = "run", Verdict = Verdict.Passed, ExitCode = 0, EndTime = Start, Work = Finish() });

        Assert.Contains("SELECT a FROM t WHERE b", json, StringComparison.Ordinal);
        Assert.Contains("crm/users/{id}/orders", json, StringComparison.Ordinal);
        Assert.DoesNotMatch("hunter|7654321", json);

        string Secret() => string.Concat(random.GetItems(["hunter", "hunter", "'", "\"", "\\", " ", "--", "/*", "*/", "\n", "`", "["], 6));

        string Literal()
        {
            var form = random.GetItems(forms.Split(' '), 1)[0];
            var quote = form[^1..];
            var text = (form, system) switch
            {
                ([.., not '_', _], _) => Secret(),
                (['E', ..], _) or (_, "mysql" or "mongodb") => Secret().Replace("\\", "\\\\").Replace(quote, "\\" + quote),
                _ => Secret().Replace(quote, quote + quote),
            };
            return form.Replace("_", text);
        }
    }

    [Theory]
    [InlineData(42, 42.0)]
    [InlineData(-1, null)]
    public void Create_WithTheHook_LeavesOutTheColdRequestsAndNeverGuessesRows(int reported, double? rows)
    {
        _tally = new(warmUp: default, hasHook: true);
        _model.BeginCounting(_tally);
        var hook = new HookReader(_feed);
        for (var number = 0; number < 30; number++)
        {
            var request = Request(second: 2 + number);
            Query(request, "SELECT a");
            hook.Add($"{request.Trace:x32}", SpanKind.Rows, "SELECT a", site: 7, number == 9 ? reported : 42);
            hook.Add($"{request.Trace:x32}", SpanKind.Bytes, "", site: 0, number == 0 ? 1_800_000 : 60_000);
        }

        var endpoint = Finish().Endpoints[0];

        Assert.Equal(60_000, endpoint.Allocated!.Mean);
        Assert.Equal(rows, endpoint.Rows?.Mean);
        Assert.Null(endpoint.Scans);
    }

    [Fact]
    public void Create_HookWasNotLoaded_IsAGap()
    {
        _tally = new(warmUp: default, hasHook: true);
        _model.BeginCounting(_tally);
        Request();

        Assert.StartsWith("The service didn't load Orca's startup hook.", Finish().FindGapOfAll(), StringComparison.Ordinal);
    }

    private Parent AddSpan(Parent parent, ActivityKind kind, Dictionary<string, string> attributes, int afterMs = 0, string name = "")
    {
        var (start, length) = (Start.AddMilliseconds(afterMs), TimeSpan.FromMilliseconds(1));
        _feed.Add(new ReceivedSpan($"{parent.Trace:x32}", $"{++_spans:x16}", $"{parent.Span:x16}", name, kind, start, length, attributes));
        return parent with { Span = _spans };
    }

    private Parent Request(double second = 2, bool isSeen = true, bool isClick = false, string? step = null)
    {
        var request = new Parent(++_traces, ++_spans);
        var start = TimeSpan.FromSeconds(second);
        var traced = new TracedRequest($"{request.Trace:x32}", "shop", "GET /", start, TimeSpan.FromMilliseconds(9), 200);
        _model.AddRequests([traced with { IsClick = isClick, Step = step ?? traced.Step }]);
        if (isSeen)
        {
            _feed.Add(new ReceivedSpan(
                $"{request.Trace:x32}", $"{request.Span:x16}", "", "", ActivityKind.Server, Start, TimeSpan.FromMilliseconds(8),
                new Dictionary<string, string>()));
        }

        return request;
    }

    private void Query(Parent parent, string text, SpanOrigin origin = SpanOrigin.Span, string system = "postgresql") => _feed.Add(
        new ReceivedSpan(
            $"{parent.Trace:x32}", $"{++_spans:x16}", $"{parent.Span:x16}", "", ActivityKind.Client, Start, TimeSpan.FromMilliseconds(5),
            new Dictionary<string, string> { ["db.system.name"] = system, ["db.query.text"] = text })
        {
            Origin = origin,
            Site = 7,
        });

    private TargetWork Finish(bool isCounted = true, string[]? stores = null)
    {
        if (isCounted)
        {
            var site = new CodeSite("Orders.Load (Orders.cs:18)", null, [7]);
            _feed.Add(new CountedInstance([site], [new("Byte[]", "", 3e5), new("String", "", 1e5)], [])
            {
                SeesCalls = true,
                SeesExceptions = true,
                Stores = stores ?? [],
            });
        }

        var plan = new RunPlan { Name = "test", Scenarios = [], WarmUp = TimeSpan.FromSeconds(1) };
        var load = new EndedLoad(plan, Start, new() { EndTime = Start, RunTime = TimeSpan.FromSeconds(3) }, new(plan));
        var services = _model.Complete(Start).Services;
        return CountSummary.Create(_tally, _model.ReadCountEvidence(Start), services, load);
    }

    private sealed record Parent(int Trace, int Span);
}
