using System.Diagnostics;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.TestKit;
using static Orca.Diagnostics.EventPipe.QueryListeners;

namespace Orca.Tests.Diagnostics.EventPipe;

/// <summary>These events are constructed. tests/long/causes/run gets them from the real drivers.</summary>
public sealed class QueryListenersTests
{
    private const string Parent = "Parent=00-t-p-01", Text = "Text=SELECT N'secret'";

    private static readonly (int At, string Listener, string Name, string Fields)[] Events =
    [
        (0, SqlClient, "WriteConnectionOpenBefore", $"{Parent};OperationId=1"),
        (10, EntityFramework, "ConnectionOpened", $"{Parent};Ticks=10;Type=SqlConnection"),
        (11, SqlClient, "WriteCommandBefore", $"{Parent};OperationId=2;ConnectionId=c;{Text}"),
        (20, SqlClient, "WriteCommandAfter", "OperationId=2"),
        (21, EntityFramework, "CommandExecuted", $"{Parent};Ticks=11;Type=SqlConnection;{Text}"),
        (50, EntityFramework, "DataReaderDisposing", $"{Parent};Ticks=29"),
        (51, SqlClient, "WriteConnectionOpenAfter", "OperationId=1;ConnectionId=c"),
        (70, EntityFramework, "CommandExecuted", $"{Parent};Ticks=10;Type=SqliteConnection;{Text}"),
        (90, EntityFramework, "CommandExecuted", $"Parent=00-u-p-00;Ticks=10;Type=SqliteConnection;{Text}"),
    ];

    [Fact]
    public void Take_BothListenersAndALateOpening_GiveEachStepOnce() => Assert.Equal(
        ["0-11 getting a connection", "11-50 SELECT ?", "60-70 SELECT ?"],
        Read(Events).Select(span => $"{span.Start % 100}-{span.End % 100} {span.Name}"));

    [Theory]
    [InlineData(30_000, true, "SELECT ?")]
    [InlineData(30_001, true, TargetSpan.TooLong)]
    [InlineData(90_000, false, TargetSpan.TooLong)]
    public void Take_QueryOfAnyLength_CountsOnce(int length, bool fits, string name)
    {
        string[] texts = fits ? [$"Length={length}", $"Text={"SELECT 1".PadRight(length)}"] : [$"Length={length}"];
        var events = Events.SelectMany(one => texts.Select(text => one with { Fields = one.Fields.Replace(Text, text) }).Distinct());

        Assert.Equal(["getting a connection", name, name], Read(events).Select(span => span.Name));
    }

    [Fact]
    public void Take_Transaction_GivesEachStepOnce()
    {
        const string transaction = $"{Parent};Type=Microsoft.Data.SqlClient.SqlTransaction";

        var spans = Read(
        [
            (5, EntityFramework, "TransactionStarted", $"{transaction};Ticks=5"),
            (11, SqlClient, "WriteTransactionCommitBefore", $"{Parent};OperationId=1"),
            (50, SqlClient, "WriteTransactionCommitAfter", "OperationId=1"),
            (51, EntityFramework, "TransactionCommitted", $"{transaction};Ticks=41"),
            (70, EntityFramework, "TransactionError", $"{transaction};Ticks=10;Action=Commit"),
            (90, EntityFramework, "TransactionRolledBack", $"{transaction};Ticks=10"),
        ]);

        Assert.Equal(
            ["0-5 BEGIN TRANSACTION", "11-50 COMMIT", "60-70 COMMIT", "80-90 ROLLBACK"],
            spans.Select(span => $"{span.Start % 100}-{span.End % 100} {span.Name}"));
    }

    [Fact]
    public void From_OpeningThatGotNoConnection_IsNoCall() => Assert.Equal(
        SpanKind.Connection,
        TargetSpan.From("shop", new("t", "s", "p", "Open", ActivityKind.Client, default, default, new Dictionary<string, string>())).Kind);

    [Fact]
    public void Fuzz_Fields_GiveSpansInOrder() => Fuzz.Run(200, random => Assert.All(
        Read(Events.Select(one => one with { Fields = Fuzz.Mutate(random, one.Fields, "99999999999") })),
        span => Assert.True(span.Length >= 0)));

    [Theory]
    [InlineData(100, 0, "")]
    [InlineData(5_000, 0, "5 off, 35 on, 37 off, 40 on, 43 off")]
    [InlineData(5_000, 1, "5 off, 35 on, 37 off, 40 on, 55 off")]
    public void Next_RequestsTurnSlow_BusyListenersStayOnOnlyIfTheRunFails(int events, int failing, string expected)
    {
        var (schedule, isOn, changes) = (new ListenerSchedule(), true, new List<string>());
        for (var second = 1; second < 60; second++)
        {
            for (var count = 0; isOn && count < events; count++)
            {
                schedule.CountEvent();
            }

            if (schedule.Next(second, second >= 40 ? new(Slow: second, Unexplained: 0, failing) : default) is { } next)
            {
                isOn = next;
                changes.Add($"{second} {(isOn ? "on" : "off")}");
                schedule.Switched(second);
                Assert.Null(schedule.WereOn(second - 0.5, second + 0.5));
            }

            // EF Core notices a listener only after a second.
            Assert.Equal(isOn && changes.LastOrDefault() != $"{second} on", schedule.WereOn(second, second + 0.5));
        }

        Assert.Equal(expected, string.Join(", ", changes));
    }

    [Theory]
    [InlineData(1_000, false, false)]
    [InlineData(1_000, true, null)]
    [InlineData(50, false, null)]
    public void Next_FirstRequestsEndQuickly_BusyListenersGoOffAtOnce(int events, bool isOneStuck, bool? expected)
    {
        var schedule = new ListenerSchedule();
        for (var request = 0; request < events; request++)
        {
            schedule.CountEvent();
            schedule.Notice($"{request}", hasEndedQuickly: false);
            schedule.Notice($"{request}", hasEndedQuickly: !(isOneStuck && request == 7));
        }

        Assert.Equal(expected, schedule.Next(0.5, default));
    }

    private static List<TargetSpan> Read(IEnumerable<(int At, string Listener, string Name, string Fields)> events)
    {
        var listeners = new QueryListeners();
        var spans = from one in events
                    let pairs = one.Fields.Split(';').Select(field => field.Split('=')).DistinctBy(pair => pair[0])
                    let fields = pairs.ToDictionary(pair => pair[0], pair => pair[^1])
                    select listeners.Take(one.Listener, one.Name, fields, DateTimeOffset.UnixEpoch.AddTicks(one.At));
        return DatabaseSpans.Join([.. spans.OfType<ReceivedSpan>().Select(span => TargetSpan.From("shop", span))]);
    }
}
