using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orca.Execution.Http;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>GraphQL errors, and the warnings that begin the result of a run or a comparison.</summary>
public sealed class RunWarningTests : IDisposable
{
    private const string Errors = """{"errors":[{"message":"database is down"}],"data":null}""";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a.http", 200, ExitCode.Passed, "This run ignores orca.json")]
    [InlineData("a.http", 500, ExitCode.Failed, "This run ignores orca.json")]
    [InlineData("URL --body {{$guid}}", 200, ExitCode.Passed, "A run of a URL sends {{")]
    [InlineData("URL --body @body.json", 200, ExitCode.Passed, "A run of a URL sends {{")]
    [Trait("Duration", "Slow")]
    public async Task Run_IgnoredInput_IsInTheSentence(string source, int status, int exitCode, string warning)
    {
        await using var server = await ScriptedServer.StartAsync(context => Task.FromResult(context.Response.StatusCode = status));
        _folder.Write("a.http", $"GET {server.Urls.Single()}");
        _folder.Write("body.json", """{ "id": "{{id}}" }""");
        _folder.Write("orca.json", """{ "thresholds": ["p90 < 100ms"] }""");

        var sentence = await RunAsync(exitCode, $"run {source.Replace("URL", server.Urls.Single())} --iterations 2");

        Assert.Contains(warning, sentence.GetProperty(exitCode == ExitCode.Passed ? "text" : "effect").GetString());
    }

    [Theory]
    [InlineData("a.http", ExitCode.Failed, @"^POST /api returned a GraphQL error \(database is down\): all 3 iterations failed.$")]
    [InlineData("URL/graphql --body {}", ExitCode.Failed, "returned a GraphQL error")]
    [InlineData("URL/graphql/admin?query=a", ExitCode.Failed, "returned a GraphQL error")]
    [InlineData("""URL/other --body {"query":"{orders{id}}"}""", ExitCode.Failed, "returned a GraphQL error")]
    [InlineData("""URL/other --body {"query":"mutation"}""", ExitCode.Passed, "^All 3 iterations passed")]
    [InlineData("URL/other --body {}", ExitCode.Passed, "^All 3 iterations passed")]
    [InlineData("a.http --fail-on-graphql-errors", ExitCode.Failed, "database is down")]
    [InlineData("a.http --fail-on-graphql-errors false", ExitCode.Passed, "^All 3 iterations passed")]
    [InlineData("a.http --set http.expect=graphql", ExitCode.Passed, "^All 3 iterations passed")]
    [Trait("Duration", "Slow")]
    public async Task Run_GraphQlErrors_FailUnlessExpected(string source, int exitCode, string expected)
    {
        await using var server = await ScriptedServer.StartAsync(context => context.Response.WriteAsync(Errors));
        _folder.Write("a.http", $"### Orders\nGRAPHQL {server.Urls.Single()}/api\n\n{{ orders }}");

        var sentence = await RunAsync(exitCode, $"run {source.Replace("URL", server.Urls.Single())} --iterations 3");

        Assert.Matches(expected, sentence.GetProperty("text").GetString());
    }

    [Theory]
    [InlineData("--body {}", ExitCode.Failed, "text/html instead of a GraphQL result")]
    [InlineData("--fail-on-graphql-errors", ExitCode.Passed, "^All 3 iterations passed")]
    [Trait("Duration", "Slow")]
    public async Task Run_GraphQlGetsAPage_IsAnErrorIfItSentAQuery(string options, int exitCode, string expected)
    {
        await using var server = await ScriptedServer.StartAsync(TypedResults.Content("<h1>Sign in</h1>", "text/html").ExecuteAsync);

        var sentence = await RunAsync(exitCode, $"run {server.Urls.Single()}/graphql --iterations 3 {options}");

        Assert.Matches(expected, sentence.GetProperty("text").GetString());
    }

    [Theory]
    [InlineData("", "empty instead of a GraphQL result")]
    [InlineData("{\"data\":{\"a\":[1,2", "cut-off JSON instead of a GraphQL result")]
    [Trait("Duration", "Slow")]
    public async Task Run_GraphQlGetsIncompleteJson_Fails(string body, string expected)
    {
        await using var server = await ScriptedServer.StartAsync(TypedResults.Content(body, "application/json").ExecuteAsync);

        var sentence = await RunAsync(ExitCode.Failed, $"run {server.Urls.Single()}/graphql -n 3 --body {{}}");

        Assert.Matches(expected, sentence.GetProperty("text").GetString());
    }

    [Theory]
    [InlineData("--users 1")]
    [InlineData("--users 1 --set warmUp=1s")]
    [Trait("Duration", "Slow")]
    public async Task Run_OpenSubscriptionWithErrors_Fails(string options)
    {
        await using var server = await ScriptedServer.StartAsync(async context =>
        {
            context.Response.ContentType = "text/event-stream";
            while (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.WriteAsync($"event: next\ndata: {Errors}\n\n");
                await Task.Delay(200);
            }
        });

        var sentence = await RunAsync(ExitCode.Failed, $"run {server.Urls.Single()}/graphql --body {{}} --for 3s {options}");

        Assert.Contains("database is down", sentence.GetProperty("text").GetString());
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Once_GraphQlErrorThatRepeatsTheToken_FailsWithoutIt()
    {
        await using var server = await ScriptedServer.StartAsync(context =>
            context.Response.WriteAsync(Errors.Replace("database", $"{context.Request.Headers.Authorization}"[7..])));
        _folder.Write("a.http", $"GRAPHQL {server.Urls.Single()}\n" + "Authorization: Bearer {{$guid}}\n\n{ orders }");

        var ended = await OrcaHere.RunAsync(_folder.Path, "run", "a.http", "--once");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("returned a GraphQL error (*** is down)", ended.Output);
    }

    [Theory]
    [InlineData(429, "{}", "--set http.expect=429", ExitCode.Passed, "[.] The statuses of GET /graphql changed: 429 went from 0% to 100%")]
    [InlineData(200, Errors, "--users 1", ExitCode.Failed, "fails more often")]
    [InlineData(200, "{}", "--users 1", ExitCode.Passed, "^(?!The statuses)")]
    [Trait("Duration", "Slow")]
    public async Task Compare_NewBuildGivesUp_SaysThatFirst(int status, string body, string options, int exitCode, string expected)
    {
        var isNew = false;
        await using var server = await ScriptedServer.StartAsync(context =>
        {
            context.Response.StatusCode = isNew ? status : 200;
            return context.Response.WriteAsync(isNew ? body : "{}");
        });
        var run = $"run {server.Urls.Single()}/graphql --iterations 20 {options}";
        await RunAsync(ExitCode.Passed, $"{run} --out old");
        isNew = true;
        await RunAsync(exitCode, $"{run} --out new");

        Assert.Matches(expected, (await RunAsync(exitCode, "compare old new")).GetString());
    }

    [Theory]
    [InlineData("""[{"data":1},{"errors":[{"message":"no"}]}]""", "no")]
    [InlineData("""{"errors":[{"code":7}]}""", """{"code":7}""")]
    [InlineData("""{"data":{"errors":[{"message":"a field"}]}}""", null)]
    [InlineData("event: next\ndata: {\"errors\":[{\"message\":\"no\"}]}\n\n", "no")]
    [InlineData("---\r\n\r\n{\"data\":1}\r\n---\r\n\r\n{\"incremental\":[{\"errors\":[{\"message\":\"no\"}]}]}\r\n-----", "no")]
    [InlineData("""{"incremental":[{"data":1}],"completed":[{"id":"0","errors":[{"message":"no"}]}]}""", "no")]
    [InlineData("""{"payload":{"errors":[{"message":"no"}]}}""", "no")]
    [InlineData("""{"errors":[]}""", null)]
    [InlineData("""{"errors":null}""", null)]
    public void FindError_Response_ReadsOnlyItsOwnErrors(string body, string? expected) =>
        Assert.Equal(expected, GraphQlResponse.FindError(body));

    [Fact]
    public void Fuzz_GraphQlResponse_HasAnErrorOnlyWithThatMember() => Fuzz.Run(500, random =>
    {
        var body = Fuzz.Mutate(random, Errors, $"[{Errors},1]", """{"errors":["a",null]}""");
        if (GraphQlResponse.FindError(body) is not null)
        {
            Assert.Matches(@"""errors""\s*:\s*\[", body);
        }
    });

    private async Task<JsonElement> RunAsync(int exitCode, string line)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, [.. line.Split(' '), "--json"]);
        Assert.True(ended.ExitCode == exitCode, ended.Error + ended.Output);
        return JsonElement.Parse(ended.Output).GetProperty("sentence");
    }
}
