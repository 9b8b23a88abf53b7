using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.TestKit;
using Orca.Tests.Tool.Recordings.Generated;
using Orca.Tool.Commands;
using Orca.Tool.Recordings;
using Orca.Tool.Recordings.Rehearsing;
using Reply = Orca.Tests.Tool.Recordings.SmallApp.Reply;

namespace Orca.Tests.Tool.Recordings;

/// <summary>What a rehearsal may send, and what it finds that the generated applications don't have.</summary>
public sealed class RehearsalTests : IDisposable
{
    private const string Login = """POST /login {"user":"ann","password":"S3cret-of-ann"}""";
    private const string Ok = """{"ok":true}""";

    private readonly TempFolder _folder = new();

    private string Test => File.ReadAllText(_folder.At("load.cs"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task New_WithoutRehearse_SendsNothing()
    {
        await using var app = await SmallApp.StartAsync(_ => Ok);
        _folder.Write("others.csv", "name,password\nbob,b\n");

        var ended = await NewAsync(app.Record(Login, "POST /ping {}"), "--as", "others.csv");

        Assert.Equal((0, "name,password\nbob,b\n"), (ended.ExitCode, File.ReadAllText(_folder.At("data/users.csv"))));
        Assert.Empty(app.Log);
    }

    [Theory]
    [InlineData("GET /notes", "which values change. --rehearse")]
    [InlineData("""POST /notes {"title":"Tea"}""", "accepts a random ending on title in POST /notes. --rehearse")]
    public async Task New_WithoutRehearse_SaysWhatIsUnchecked(string request, string expected) => Assert.Matches(
        $"^Not rehearsed: .*{expected}", (await NewAsync(new Har().Call(request, """["Tea"]"""))).Output);

    [Theory]
    [InlineData("DELETE /notes/7", "seems to delete something with DELETE /notes/7")]
    [InlineData("""POST /graphql {"query":"mutation { removeNote(id: 7) }"}""", "seems to delete")]
    [InlineData("POST /notes/7 _method=delete", "seems to delete")]
    public async Task Rehearse_VisitThatDeletes_NeedsASecondYes(string request, string expected)
    {
        await using var app = await SmallApp.StartAsync(_ => Ok);
        var har = app.Record(request);

        var refused = await NewAsync(har, "--rehearse");

        Assert.Equal((2, 0, false), (refused.ExitCode, app.Log.Count, File.Exists(_folder.At("load.cs"))));
        Assert.Contains(expected, refused.Error);
        Assert.Equal((0, 2), ((await NewAsync(har, "--rehearse", "--yes")).ExitCode, app.Log.Count));
    }

    [Fact]
    public async Task Rehearse_VisitWithAnotherHost_NeedsASecondYes()
    {
        await using var app = await SmallApp.StartAsync(_ => "<p>Hi");
        await using var api = await SmallApp.StartAsync(_ => Ok);
        var har = new Har(app.Url).Page("GET /", "<p>Hi").Call($"GET {api.Url}/a", Ok, $"Origin: {app.Url}");

        var refused = await NewAsync(har, "--rehearse");

        Assert.Equal((2, 0, 0), (refused.ExitCode, app.Log.Count, api.Log.Count));
        Assert.Contains($"also sends to {api.Url}", refused.Error);
    }

    [Fact]
    public async Task Rehearse_WithTarget_SendsNothingToTheRecordedHostEvenIfRedirected()
    {
        await using var recorded = await SmallApp.StartAsync(_ => Ok);
        await using var other = await SmallApp.StartAsync(request => request == "GET /a" ? Ok : new Reply("", 302, $"{recorded.Url}/b"));

        var ended = await NewAsync(recorded.Record("GET /a", "GET /b"), "--rehearse", "--target", other.Url);

        Assert.Equal(1, ended.ExitCode);
        Assert.Equal(["GET /a", "GET /b"], other.Log);
        Assert.Empty(recorded.Log);
    }

    [Theory]
    [InlineData(Ok, "{}", 401)]
    [InlineData(Ok, """{"ok":false}""", 200)]
    [InlineData("""{"stand":"gut"}""", """{"stand":"schlecht"}""", 200)]
    [InlineData("{}", "{}", 200)]
    public async Task Rehearse_WrongPassword_IsTriedOnce(string accepted, string refused, int status)
    {
        await using var app = await SmallApp.StartAsync(request => request == Login ? accepted : """{"id":5,"title":"Tea"}""");
        var har = app.Record(Login, """POST /notes {"title":"Tea"}""");
        app.Answer = request => request.StartsWith("POST /login") ? new(refused, status) : new("{}", 401);
        _folder.Write("others.csv", "name,password\nbob,Mistyped-1\n");

        var ended = await NewAsync(har, "--rehearse", "--as", "others.csv");

        Assert.Equal(1, ended.ExitCode);
        Assert.Single(app.Log, request => request.Contains("Mistyped-1"));
        Assert.Contains("Check the account.", ended.Output);
        Assert.DoesNotContain("Mistyped-1", ended.Output + Test);
    }

    [Fact]
    public async Task Rehearse_TrialThatBreaksTheLogin_KeepsTheRealDifference()
    {
        var realm = "4711";
        await using var app = await SmallApp.StartAsync(request => request.Split(' ') switch
        {
            ["GET", "/start"] => $$"""{"realmId":{{realm}}}""",
            [_, "/login", _] => Field(request, "realmId") == realm ? Ok : new Reply("{}", 401),
            [_, "/b", _] => new Reply("{}", realm == "4711" ? 200 : 500),
            _ => Ok,
        });
        var har = app.Record("GET /start", Login.Replace("{", """{"realmId":4711,"""), "POST /b {}");
        realm = "4712";

        var ended = await NewAsync(har, "--rehearse");

        Assert.Contains(app.Log, request => request.Contains("4711"));
        Assert.Contains("POST /b differs", ended.Output);
        Assert.DoesNotContain("Check the account", ended.Output);
        Assert.Contains("realmId = long.Parse(realmId)", Test);
    }

    [Fact]
    public async Task Rehearse_ApplicationThatRefusesEverything_StopsAtTheLimitAndNamesTheLine()
    {
        var fields = Enumerable.Range(0, 12).ToDictionary(index => $"f{(char)('a' + index)}", index => $"Some text {(char)('a' + index)}");
        await using var app = await SmallApp.StartAsync(_ => new("{}", 201));
        var har = app.Record("GET /start", $"POST /notes {JsonSerializer.Serialize(fields)}");
        app.Answer = request => new("{}", request.StartsWith("GET") ? 200 : 422);

        var ended = await NewAsync(har, "--rehearse");

        Assert.Equal(1, ended.ExitCode);
        Assert.InRange(app.Log.Count(request => request.StartsWith("POST")), 3, Rehearsal.MostVisits);
        Assert.Matches(@"(?s)at most 10 times.*again: POST /notes\..*POST /notes differs.*load.cs\(\d+\): .*422", ended.Output);
        Assert.Contains("await user.Call()", LineIn(ended.Output));
    }

    [Fact]
    public async Task Rehearse_Interrupted_StillWritesTheTest()
    {
        using var stop = new CancellationTokenSource();
        await using var app = await SmallApp.StartAsync(_ => Ok);
        var har = app.Record("POST /a {}").Wait(5).Call("POST /b {}", Ok);
        app.Answer = _ =>
        {
            stop.Cancel();
            return Ok;
        };

        Assert.Equal(ExitCode.Interrupted, await CreateAsync(har, terminal: null, stop.Token, "--rehearse"));
        Assert.Equal(["POST /a {}"], app.Log);
        Assert.Contains("\"/b\"", Test);
    }

    [Theory]
    [InlineData("POST", "n", null)]
    [InlineData("POST", "", null)]
    [InlineData("POST", "|", "ann")]
    [InlineData("POST", "y|bob|b", "bob")]
    [InlineData("DELETE", "y|", null)]
    [InlineData("DELETE", "y|yes|", "ann")]
    [Trait("Duration", "Slow")]
    public async Task Record_InATerminal_RehearsesOnlyAfterAYes(string method, string typed, string? account)
    {
        await using var app = await SmallApp.StartAsync(_ => Ok);
        var answers = new Queue<string>(typed.Split('|').Where(_ => typed is not ""));
        var terminal = new Questions(Next, Next);

        Assert.Equal(0, await CreateAsync(app.Record(Login, $"{method} /a"), terminal, TestContext.Current.CancellationToken));
        Assert.Equal(account is null ? 0 : 2, app.Log.Count(request => request.StartsWith("POST /login")));
        Assert.All(app.Log.Where(request => request.Contains("login")), request => Assert.Contains($"\"{account}\"", request));
        Assert.Contains($"\n{account ?? "ann"},", File.ReadAllText(_folder.At("data/users.csv")));

        string? Next() => answers.TryDequeue(out var answer) ? answer : null;
    }

    [Theory]
    [InlineData("""POST /graphql {"query":"{ books { id } }"}""", """{"data":{"books":[]}}""", """{"errors":[{}],"data":null}""")]
    [InlineData("""POST /graphql {"query":"{ books { id } }"}""", """{"data":{"books":[]}}""", """{"errors":[],"data":{"books":null}}""")]
    [InlineData("GET /stock", """{"success":true,"n":1}""", """{"success":false,"n":1}""")]
    [InlineData("GET /stock", """{"n":1}""", "<p>Down for maintenance")]
    [InlineData("GET /stock", "[1]", """{"error":1}""")]
    [InlineData("POST /a {}", """{"ergebnis":"gut"}""", """{"ergebnis":"abgelehnt"}""")]
    [InlineData("""POST /a {"title":"Tea"}""", """{"title":"Tea","status":{"type":"success"}}""", """{"status":{"type":"danger"}}""")]
    public async Task Rehearse_ResponseOfAnotherSort_FailsAtItsCheck(string request, string recorded, string live)
    {
        await using var app = await SmallApp.StartAsync(_ => recorded);
        var har = app.Record(request);
        app.Answer = _ => live;

        var ended = await NewAsync(har, "--rehearse");

        Assert.Equal(1, ended.ExitCode);
        Assert.Contains("Ensure", LineIn(ended.Output));
    }

    [Fact]
    public async Task Rehearse_WordThatChangesInAProvenChange_IsNoCheck()
    {
        var (title, colors) = ("", new Queue<string>(["red", "green", "blue"]));
        await using var app = await SmallApp.StartAsync(request => request.StartsWith("POST")
            ? $$"""{"color":"{{colors.Dequeue()}}","stand":"gut","title":"{{title = Field(request, "title")}}"}"""
            : $$"""["{{title}}"]""");

        Assert.Equal(0, (await NewAsync(app.Record("""POST /notes {"title":"Tea"}""", "GET /notes"), "--rehearse")).ExitCode);
        Assert.Matches(@"(?s)EnsureJson\(""stand"", ""gut""\).*GetAsync.*EnsureContent\(title\)", Test);
        Assert.DoesNotContain("color", Test);
    }

    [Fact]
    public async Task Rehearse_ConstantThatEqualsANewId_StaysIfTheResponsesSaySo()
    {
        var carts = 1;
        await using var app = await SmallApp.StartAsync(request => request.StartsWith("POST /koerbe")
            ? $$"""{"id":{{++carts}}}"""
            : $$"""{"preis":{{3 * int.Parse(Field(request, "menge"))}}}""");

        Assert.Equal(0, (await NewAsync(app.Record("POST /koerbe {}", """POST /kaufen {"menge":2}"""), "--rehearse")).ExitCode);
        Assert.Equal("""POST /kaufen {"menge":2}""", app.Log[^1]);
        Assert.Contains("""user.Recorded("menge", 2)""", Test);
    }

    [Fact]
    public async Task Rehearse_NewIdThatEqualsTheRecordedOneAtFirst_IsStillFollowed()
    {
        var ids = new Queue<int>([3, 3, 4, 5, 6]);
        await using var app = await SmallApp.StartAsync(request => request.StartsWith("POST /a") ? $$"""{"kod":{{ids.Dequeue()}}}""" : Ok);

        Assert.Equal(0, (await NewAsync(app.Record("POST /a {}", "POST /b?spisok=3 {}"), "--rehearse")).ExitCode);
        Assert.Equal(["POST /b?spisok=3 {}", "POST /b?spisok=4 {}"], app.Log.Where(request => request.StartsWith("POST /b")));
        Assert.DoesNotContain("Recorded", Test);
    }

    [Theory]
    [InlineData(2, "GetAsync(\"/find?list=2\"")]
    [InlineData(3, "page.Match(")]
    public async Task Rehearse_NumberInAnInlineScript_IsFollowedOnlyIfItChanges(int live, string expected)
    {
        await using var app = await SmallApp.StartAsync(request => request == "GET /" ? Page(live) : Ok);

        await NewAsync(new Har(app.Url).Page("GET /", Page(2)).Call("GET /find?list=2", Ok), "--rehearse");

        Assert.Equal($"GET /find?list={live}", app.Log[^1]);
        Assert.Contains(expected, Test);

        static string Page(int list) => $"<p>Hi<script>fetch('/find?list={list}')</script>";
    }

    [Fact]
    public async Task Rehearse_TextThatIsSearched_GoesBackToItsTypedForm()
    {
        await using var app = await SmallApp.StartAsync(
            request => Field(request, "was") == "green tea" ? """{"hits":[{"name":"green tea"}]}""" : """{"hits":[]}""");

        var ended = await NewAsync(app.Record("""POST /suche {"was":"green tea"}"""), "--rehearse");

        Assert.Equal(0, ended.ExitCode);
        Assert.Contains("As typed: was in POST /suche.", ended.Output);
        Assert.DoesNotContain("Unique", Test);
    }

    [Fact]
    public async Task Rehearse_TextThatIsDroppedSilently_IsNotReplacedByTheRecordedOne()
    {
        await using var app = await SmallApp.StartAsync(request => request.StartsWith("POST") ? "{}" : """["Green tea"]""");

        var ended = await NewAsync(app.Record("""POST /notes {"title":"Green tea"}""", "GET /notes"), "--rehearse");

        Assert.Equal(1, ended.ExitCode);
        Assert.Contains("EnsureContent(title)", LineIn(ended.Output));
    }

    [Fact]
    public async Task Rehearse_DuplicateOfAWordThatStayed_MakesItUnique()
    {
        HashSet<string> tags = [];
        await using var app = await SmallApp.StartAsync(request => new("{}", tags.Add(Field(request, "wort")) ? 200 : 400));

        Assert.Equal(0, (await NewAsync(app.Record("""POST /tags {"wort":"sommer"}"""), "--rehearse")).ExitCode);
        Assert.Equal(3, tags.Count);
    }

    [Fact]
    public async Task Rehearse_ListWhoseBodyTheFileLacks_HasTheLinkInTheLiveResponse()
    {
        List<string> notes = [];
        await using var app = await SmallApp.StartAsync(request => request.Split(' ', '=') switch
        {
            ["POST", ..] => Add(Field(request, "title")),
            [_, "/list"] => string.Concat(notes.Select((note, at) => $"""<li>{note} <a href="/details?id={at + 1}">Open</a></li>""")),
            [.., var id] => $"<p>{notes[int.Parse(id) - 1]}",
            _ => "",
        });
        var har = app.Record("""POST /notes {"title":"Green tea"}""", "GET /list", "GET /details?id=1");
        har.Entries[1]!["response"]!["content"]!["text"] = null;

        var ended = await NewAsync(har, "--rehearse");

        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.Equal($"GET /details?id={notes.Count}", app.Log[^1]);

        string Add(string note)
        {
            notes.Add(note);
            return Ok;
        }
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Rehearse_PolledJob_WaitsForItsResult()
    {
        var (polls, job) = (0, 6160);
        await using var app = await SmallApp.StartAsync(request => request switch
        {
            "POST /exports" => $$"""{"id":{{++job}}}""",
            _ when request.Contains("/files/") => Ok,
            _ => ++polls % 3 == 0 ? $$"""{"state":"done","fileId":{{job + 1000}}}""" : """{"state":"running"}""",
        });
        var har = app.Record("POST /exports", "GET /exports/6161", "GET /exports/6161", "GET /exports/6161", "GET /files/7161");

        Assert.Equal(0, (await NewAsync(har, "--rehearse")).ExitCode);
        Assert.Equal([.. Enumerable.Repeat("GET /exports/6163", 3), "GET /files/7163"], app.Log[^4..]);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_RecordedValueThatIsRefused_IsNamedAndSentInTheRecordedContext()
    {
        await using var app = await SmallApp.StartAsync(request => request == "GET /app/boats" ? "<p>Hi" : new Reply("{}", 403));
        await NewAsync(new Har(app.Url).Page("GET /app/boats", "<p>Hi", "Accept-Language: de-DE,de;q=0.9")
            .Call("GET /open?boatId=4711", "{}", $"Referer: {app.Url}/app/boats"));

        var result = await RunAsync();

        Assert.Equal(1, result.ExitCode);
        Assert.Matches("From the recording.*boatId.{1,8}4711", Orca.Results.RunReportJson.Write(result.Report!));
        Assert.All(app.Headers, headers => Assert.Equal("de-DE,de;q=0.9", headers["Accept-Language"]));
        Assert.Equal($"{app.Url}/app/boats", app.Headers[app.Log.IndexOf("GET /open?boatId=4711")]["Referer"]);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_FormThatRefusesTheSuffix_SaysThatTheTestAddedIt()
    {
        const string Form = "<form method=post><input name=color><button>Go</button></form>";
        await using var app = await SmallApp.StartAsync(request => request == "GET /" ? Form : $"<p class=errornote>Too long</p>{Form}");
        await NewAsync(new Har(app.Url).Page("GET /", Form).Page("POST / color=Blue", "<p>Blue"));

        Assert.Contains("sent color with a suffix from user.Unique", Orca.Results.RunReportJson.Write((await RunAsync()).Report!));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_TypedTextThatNoRequestSends_FailsEveryIteration()
    {
        await using var app = await SmallApp.StartAsync(_ => "<p>Hi");

        var ended = await NewAsync(new Har(app.Url) { Typed = ["Green tea"] }.Page("GET /", "<p>Hi"));
        var result = await RunAsync();

        Assert.Contains("Incomplete: The visit typed 'Green tea'", ended.Output);
        Assert.Equal((1, 0), (result.ExitCode, result.Report!.Totals.Ok));
    }

    private static string Field(string request, string name) => $"{JsonNode.Parse(request.Split(' ', 3)[2])![name]}";

    private string LineIn(string output) => Test.Split('\n')[int.Parse(Regex.Match(output, @"load\.cs\((\d+)\)").Groups[1].Value) - 1];

    private Task<OrcaProcess> NewAsync(Har har, params string[] options)
    {
        _folder.Write("visit.har", har.Text);
        return OrcaHere.RunAsync(_folder.Path, ["new", "--from", "visit.har", .. options]);
    }

    private async Task<int> CreateAsync(Har har, Questions? terminal, CancellationToken ct, params string[] options)
    {
        var (output, parsed) = (Console.Out, OrcaCommand.Parse(["new", .. options]));
        Console.SetOut(TextWriter.Null);
        try
        {
            return await RecordedTest.FromFileAsync(_folder.Write("visit.har", har.Text), _folder.At("load.cs"), parsed, terminal, ct);
        }
        finally
        {
            Console.SetOut(output);
        }
    }

    private async Task<LoadTestResult> RunAsync()
    {
        using var test = new WrittenTest(_folder.At("load.cs"));
        return await test.RunAsync(accounts: "");
    }
}
