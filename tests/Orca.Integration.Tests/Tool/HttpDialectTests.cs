using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

/// <summary>Checks what a server gets from a .http file, through the tool, the program of <c>orca new</c>, and a drone.</summary>
public sealed class HttpDialectTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _seen = [];
    private WebApplication _server = null!;
    private int _logins;

    public enum Sender
    {
        Tool,
        Program,
        Drone,
    }

    public static TheoryData<Sender> Senders => [.. Enum.GetValues<Sender>()];

    public async ValueTask InitializeAsync() => _server = await HttpRun.KestrelAsync(AnswerAsync);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task Send_HandlersAndValues_ArriveAsTheEditorsSendThem(Sender sender)
    {
        Write("a.http", $"{DialectSamples.Handlers}\n###\n{DialectSamples.Values}");

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        var (id, mail) = (_seen.ElementAt(2)[5..41], _seen.ElementAt(2).Split('|')[4]);
        Assert.True(Guid.TryParse(id, out _));
        Assert.Matches(@"^[a-z]{16}@example\.com$", mail);
        Assert.Equal(
            [
                "POST /json|||||",
                """POST /status/404?next=43&spare=default&all=200-7-42&other=421||Bearer abc|||{"id":42} { "id": 42 }""",
                $$"""PUT /{{id}}?q=a%20b%26%C3%BC|application/json|||{{mail}}|{ "id": "{{id}}", random }""",
                $"POST /form|application/x-www-form-urlencoded||||id={id}&mail={mail}&t=a%20b&%C3%BC&year=next%20month&local=time",
                $$$"""POST /graphql|application/json||||{"query":"query { a(b: \"{{{id}}}\") }","variables":{ "c": 1 }}""",
                "GET /redirect|||||",
                "GET /cookie/ignored|||||",
                "GET /cookie/kept|||||",
                "GET /without|||||",
                "GET /redirect|||kept=1||",
                "GET /there|||kept=1||",
            ],
            _seen.Select(request => Regex.Replace(
                Regex.Replace(request, """(?<=, )"name": "[a-zA-Z]{6}", "price": 1\.[5-9]\d*, "hex": "[\da-f]{3}"(?= )""", "random"),
                $@"(?<=year=){(DateTime.UtcNow.Year + 1).ToString(CultureInfo.InvariantCulture)}%20\d\d&local=[\d-]+T[\d:]+[+-]\d\d:\d\d$",
                "next%20month&local=time")));
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task Send_ValuesOfAResponse_ArriveAsJavaScriptComputesThem(Sender sender)
    {
        Write("a.http", DialectSamples.Responses);

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(
            [
                "GET /values|||||",
                "POST /next?a=1&v=handler|||one=1|ü|1.5 1000 9007199254740993 object undefined",
                "GET /next?a=1&v=file|||||",
            ],
            _seen);
    }

    [Theory]
    [InlineData(Sender.Tool)]
    [InlineData(Sender.Program)]
    public async Task Send_ValueAfterTheServer_ReachesNoOtherServer(Sender sender)
    {
        await using var other = await RecordingTarget.StartAsync();
        Write("a.http", """
            GET http://localhost:5001/

            > {% client.global.set("slashes", "//OTHER/a"); client.global.set("at", "@OTHER/a") %}
            ###
            GET http://localhost:5001{{slashes}}
            ###
            GET http://localhost:5001{{at}}
            """.Replace("OTHER", new Uri(other.Url).Authority, StringComparison.Ordinal));

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Contains("must begin with /", Regex.Replace(ended.Output, @"\s+", " "));
        Assert.Equal(["GET /|||||", $"GET //{new Uri(other.Url).Authority}/a|||||"], _seen);
        Assert.Empty(other.Requests);
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task Send_CurlCommands_ArriveAsFromCurl(Sender sender)
    {
        _folder.Write("note.txt", "one &\r\ntwo\n");
        Write("a.sh", string.Join('\n', DialectSamples.CurlCommands));
        Write("a.http", string.Join("\n###\n", DialectSamples.CurlCommands));
        var curl = await OrcaProcess.RunCommandAsync(["bash", "-e", "a.sh"], _folder.Path);
        Assert.True(curl.ExitCode == 0, curl.ToString());
        string[] expected = [.. _seen.Select(Unify)];
        _seen.Clear();

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(DialectSamples.CurlCommands.Length + 1, expected.Length);
        Assert.Equal(expected, _seen.Select(Unify));

        // Each client has its own boundaries, and its own case for escapes.
        static string Unify(string request) =>
            Regex.Replace(Regex.Replace(request, @"-{20,}\w+", "boundary"), "%..", escape => escape.Value.ToUpperInvariant());
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task Send_WithALogin_EachUserLogsInOnceAndKeepsItsValues(Sender sender)
    {
        Write("login.http", "# @name login\nPOST http://localhost:5001/login\n\n> {% client.global.set('token', response.body) %}");
        Write(
            "a.http",
            "GET http://localhost:5001/me?again={{login.response.body.*}}\nAuthorization: Bearer {{token}}\n###\nGET /{{nothing}}");

        var ended = await SendAsync(sender, ["--login", "login.http", "--only", "1"], iterations: 30, users: 3);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(3, _logins);
        Assert.Equal(33, _seen.Count);
        Assert.All(_seen.Where(request => request[0] == 'G'), request => Assert.Matches(@"again=(user\d)\|\|Bearer \1\|\1=1\|", request));
    }

    [Theory]
    [InlineData(Sender.Tool)]
    [InlineData(Sender.Program)]
    public async Task Send_AssertionFails_FailsTheStepAndSendsNothingWithoutItsValue(Sender sender)
    {
        Write("a.http", """
            GET http://localhost:5001/json

            > {% client.test("created", function () { client.assert(response.status === 201, "not 201"); client.global.set("a", 1) }) %}
            ###
            GET http://localhost:5001/{{a}}
            """);

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Contains("not 201", ended.Output);
        Assert.Equal(["GET /json|||||"], _seen);
    }

    [Theory]
    [InlineData(Sender.Tool)]
    [InlineData(Sender.Program)]
    public async Task Send_LoginIsRefused_SendsNothingElse(Sender sender)
    {
        Write("login.rest", "POST http://localhost:5001/status/401");
        Write("a.http", "GET http://localhost:5001/me");

        var ended = await SendAsync(sender, ["--login", "login.rest"], iterations: 1, users: 1);

        Assert.NotEqual(ExitCode.Passed, ended.ExitCode);
        Assert.Contains("401", ended.Output + ended.Error);
        Assert.Equal(["POST /status/401|||||"], _seen.Distinct());
    }

    [Theory]
    [InlineData(Sender.Tool, "GET http://127.0.0.1:PORT/ntlm\nAuthorization: NTLM CORP\\user1 PASSWORD", @"CORP\user1")]
    [InlineData(Sender.Program, "curl --digest -u user1:PASSWORD --resolve a.test:PORT:127.0.0.1 http://a.test:PORT/digest", "user1")]
    public async Task Send_LoginWithAChallenge_ApacheSeesTheAccount(Sender sender, string text, string account)
    {
        await using var apache = await ApacheServer.StartAsync();
        Write("a.http", text.Replace("PORT", $"{apache.Port}").Replace("PASSWORD", ApacheServer.PasswordOf(1)));

        var ended = await SendOnceAsync(sender);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(account, Assert.Single(await apache.StopAsync(), line => line.Status == "200").Account);
        var written = Directory.GetFiles(_folder.At("orca-reports"), "*", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(_folder.Path, "*.cs"));
        Assert.All(written, file => Assert.DoesNotContain("S3cret", File.ReadAllText(file)));
    }

    private void Write(string file, string text) =>
        _folder.Write(file, text.Replace("http://localhost:5001", _server.Urls.Single(), StringComparison.Ordinal));

    private Task<OrcaProcess> SendOnceAsync(Sender sender) => SendAsync(sender, [], iterations: 1, users: 1);

    private async Task<OrcaProcess> SendAsync(Sender sender, string[] options, int iterations, int users)
    {
        var load = $$"""[{"iterations":{{iterations}},"users":{{users}},"for":"1m"}]""";
        string[] plan = ["--set", $"scenarios.requests.load={load}", .. RunOptionsTests.AnySpeed.Split(' ')];
        if (sender == Sender.Tool)
        {
            return await OrcaProcess.RunAsync(_folder.Path, ["run", "a.http", .. options, .. plan]);
        }

        if (sender == Sender.Program)
        {
            var created = await OrcaProcess.RunAsync(_folder.Path, ["new", "--from", "a.http", .. options]);
            Assert.True(created.ExitCode == ExitCode.Passed, created.ToString());
            var source = await File.ReadAllTextAsync(_folder.At("load.cs"), TestContext.Current.CancellationToken);
            var password = ("Orca__Secrets__accountPassword", ApacheServer.PasswordOf(1));
            return await OrcaProcess.RunProgramAsync(CompiledProgram.Create(_folder, source), _folder.Path, plan, password);
        }

        await using var redis = await RedisServer.StartAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            drone.Cache = _folder.At("cache");
            drone.AllowedPackages.Add("Orca.Http");
            drone.AllowedTargets.Add("127.0.0.1");
        }).UseRedis(connection => connection.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(TestContext.Current.CancellationToken);
        var ended = await OrcaProcess.RunAsync(
            _folder.Path, ["run", "a.http", .. options, .. plan, "--redis", redis.PatientAddress, "--quorum", "1"]);
        await drones.StopAsync(TestContext.Current.CancellationToken);
        return ended;
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, response, headers) = (context.Request, context.Response, context.Request.Headers);
        using var body = new StreamReader(request.Body);
        var text = await body.ReadToEndAsync();
        _seen.Enqueue($"{request.Method} {request.Path}{request.QueryString}|{request.ContentType}|{headers.Authorization}|"
            + $"{headers.Cookie}|{headers["X-Mail"]}|{text}");
        switch (request.Path.Value!.Split('/'))
        {
            case [_, "status", var status]:
                response.StatusCode = int.Parse(status, CultureInfo.InvariantCulture);
                break;
            case [_, "cookie", var name]:
                response.Cookies.Append(name, "1");
                break;
            case [_, "redirect"]:
                response.Redirect("/there");
                break;
            case [_, "login"]:
                var user = $"user{Interlocked.Increment(ref _logins)}";
                response.Cookies.Append(user, "1");
                await response.WriteAsync(user);
                break;
            case [_, "json"]:
                (response.ContentType, response.Headers["X-Id"]) = ("application/json", "7");
                await response.WriteAsync("""{ "token": "abc", "none": null, "items": [ { "id": 42 } ] }""");
                break;
            case [_, "values"]:
                (response.Headers.SetCookie, response.Headers.Location) = (new(["one=1", "two=2"]), "/next?a=1");
                await response.WriteAsync("""{ "price": 1.50, "exp": 1e3, "id": 9007199254740993, "none": null }""");
                break;
            default:
                break;
        }
    }
}
