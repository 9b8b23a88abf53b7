using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.TestKit;

namespace Orca.Tests.Tool.Recordings;

public sealed class RecordedTestTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task New_TextThatLooksLikeCode_IsSentAsRecordedWithTheValuesOfAnotherUser()
    {
        const string Odd = "\"); Environment.Exit(9); // {name} {{0}} \\ \"\"\" \u2028\u0001\n#:package Other */";
        await using var target = await RecordingTarget.StartAsync();
        var har = new Har(target.Url)
            .Call($$"""POST /login {"user":"ann","password":"{{Har.Password}}"}""", $$"""{"token":"{{Har.Token}}","items":[{"id":7}]}""")
            .Call($"POST /notes {Body("ann")}", """{"items":[]}""", $"Authorization: Bearer {Har.Token}")
            .Call("POST /orders", "{}", "< Location: /orders/3")
            .Call("GET /orders/3")
            .Call($"POST /settings {Body("ann")}")
            .Call("""POST /settings/ann {"by":"ann","all":[null,1.50,true,{}]}""", "{}", $"Authorization: Bearer {Har.Token}")
            .Call("POST /ping a%5B%5D=b%26c&user=ann");
        var further = Enumerable.Range(1, 40).Select(page => $"GET /notes?page={page}").ToList();
        further.ForEach(request => har.Call(request));
        _folder.Write("visit.har", har.Text);

        Assert.Equal(0, (await OrcaHere.RunAsync(_folder.Path, "new", "--from", "visit.har")).ExitCode);
        Assert.Equal($"name,password\nann,{Har.Password}\n", File.ReadAllText(_folder.At("data/users.csv")));
        Assert.Contains("/users.csv", File.ReadAllLines(_folder.At("data/.gitignore")));
        var code = File.ReadAllText(_folder.At("load.cs"));
        Assert.DoesNotMatch("S3cret|k3J9x", code);
        Assert.Equal([".gitignore", "users.csv"], Directory.GetFiles(_folder.At("data")).Select(Path.GetFileName).Order());
        var program = CompiledProgram.Create(_folder, code);
        File.Delete(_folder.At("data/users.csv"));
        _folder.Write("program/bin/Debug/data/users.csv", "name,password\nbob,other\n");
        var run = await OrcaProcess.RunProgramAsync(program, _folder.Path, ["--once"]);

        Assert.True(run.ExitCode == 0, run.ToString());
        Assert.Equal(
            [
                """POST /login|application/json||{"user":"bob","password":"other"}""",
                $"POST /notes|application/json|Bearer abc|{Body("bob")}", "POST /orders|||", "GET /orders/7|||",
                $"POST /settings|application/json||{Body("bob")}",
                """POST /settings/bob|application/json|Bearer abc|{"by":"bob","all":[null,1.50,true,{}]}""",
                "POST /ping|application/x-www-form-urlencoded||a%5B%5D=b%26c&user=bob", .. further.Select(request => $"{request}|||"),
            ],
            target.Requests);

        static string Body(string name) => JsonSerializer.Serialize(
            new { @class = Odd, note = $"{name} {Odd}", more = new JsonObject { [Odd] = new JsonArray(null, 1.50m, -3, 1e300) } });
    }

    [Fact]
    public async Task New_FilesExist_OverwritesNone()
    {
        _folder.Write("visit.har", Har.LoggedIn("Hi").Text);
        _folder.Write("data/users.csv", "mine");

        var first = await OrcaHere.RunAsync(_folder.Path, "new", "--from", "visit.har", "--users", "5");
        var second = await OrcaHere.RunAsync(_folder.Path, "new", "--from", "visit.har");

        Assert.Equal((0, 2, "mine"), (first.ExitCode, second.ExitCode, File.ReadAllText(_folder.At("data/users.csv"))));
        Assert.Matches(@"(?s)users2\.csv.*Load\.Users\(5\)", File.ReadAllText(_folder.At("load.cs")));
    }

    [Theory]
    [InlineData("new --from given.har.json", """{"log":{"entries":[""", "breaks in line 1")]
    [InlineData("new --from given.har.json", """{"log":{"entries":[]}}""", "no page or call")]
    [InlineData("new --from given.har.json", """{"log":{"entries":[{"request":{"method":"GET","url":"http://a.test"}}]}}""", "no response")]
    [InlineData("new --from other.har", "", "Can't read other.har")]
    [InlineData("record shop", "", "isn't an HTTP address")]
    [InlineData("record http://shop.test/ --har given.har.json", "", "already exists")]
    [InlineData("record http://shop.test/ --browser missing", "", "orca new --from visit.har")]
    public async Task Command_BadInput_SaysWhyAndWritesNothing(string command, string file, string expected)
    {
        _folder.Write("given.har.json", file);

        var ended = await OrcaHere.RunAsync(_folder.Path, command.Split(' '));

        Assert.Equal(2, ended.ExitCode);
        Assert.Contains(expected, ended.Error);
        Assert.Single(Directory.GetFileSystemEntries(_folder.Path));
    }
}
