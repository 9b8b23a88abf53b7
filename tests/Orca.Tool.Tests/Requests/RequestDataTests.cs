using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orca.Hosting.HttpFiles;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class RequestDataTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _seen = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("rows.csv", "id,name\n007,a\n2,\"{{b}}, c\"")]
    [InlineData("rows.csv", "Products\n\nName;ID\r\na;007\r\n{{b}}, c;2\r\n")]
    [InlineData("rows.json", """[{"id":"007","name":"a"},{"id":2,"Name":"{{b}}, c"}]""")]
    [InlineData("rows.jsonl", "{\"id\":\"007\",\"name\":\"a\"}\n{\"id\":2,\"name\":\"{{b}}, c\"}")]
    public void Read_DataFile_ReplacesTheVariablesWithItsTexts(string file, string text)
    {
        var columns = Workshop.Good(Read(file, text)).Columns!;

        Assert.Equal(["007", "2"], columns["id"].Values);
        Assert.Equal(["a", "{{b}}, c"], columns["name"].Values);
    }

    [Theory]
    [InlineData("rows.csv", "", "rows.csv is empty")]
    [InlineData("rows.csv", "id,name", "rows.csv has no rows")]
    [InlineData("rows.csv", "id,name\n1,a\n2,b,c", "rows.csv, line 3: The row has 3 fields")]
    [InlineData("rows.csv", "ada,S3cret\nbob,other", "'{{name}}' isn't defined. Name a column of rows.csv")]
    [InlineData("rows.json", """[{"name":1},{}]""", "Row 2 of rows.json has no 'name'")]
    [InlineData("rows.csv", "name,Host\na,b", "'{{host}}' is a column of a data file")]
    [InlineData("rows.json", """[{"name":"a"},{"name":"S3cret\ud800"}]""", "Row 2 of rows.json has half of a character in 'name'")]
    [InlineData("rows.json", """[{"name":"a","S3cret\ud800":1}]""", "rows.json")]
    [InlineData("rows.json", "[1]", "not a valid Row")]
    public void Read_WrongDataFile_SaysWhyOnce(string file, string text, string expected)
    {
        var problem = Workshop.OnlyProblem(Read(file, text)).ToString();

        Assert.Contains(expected, problem);
        Assert.DoesNotContain("S3cret", problem);
    }

    [Theory]
    [InlineData("a.http --data other.csv", "No request uses a column of other.csv")]
    [InlineData("a.http --data large.csv", "The used columns are larger than the limit of 1 MiB")]
    [InlineData("a.http --data large.csv --data ids.csv", "Both large.csv and ids.csv have a column 'id'")]
    [InlineData("a.http --data missing.csv", "No file found at")]
    [InlineData("https://api.test/ --data a=b", "To send a body, use --body")]
    public async Task Validate_DataThatDoesNotFit_IsBadInput(string arguments, string expected)
    {
        _folder.Write("a.http", "@id = 1\nGET https://api.test/{{id}}");
        _folder.Write("other.csv", "key\n1");
        _folder.Write("ids.csv", "id\n1");
        _folder.Write("large.csv", string.Join('\n', Enumerable.Repeat(new string('x', 1_000), 1_100).Prepend("id")));

        var ended = await OrcaHere.RunAsync(_folder.Path, ["validate", .. arguments.Split(' ')]);

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains(expected, ended.Error);
    }

    [Theory]
    [InlineData("DELETE /tags/{{n}}", "c#", "/tags/c%23")]
    [InlineData("DELETE /tags/{{n}}", "#1", "/tags/%231")]
    [InlineData("GET /tags/{{n}}", "../a/b?c 100%", "/tags/..%2Fa%2Fb%3Fc%20100%25")]
    [InlineData("GET /{{n}}/posts?x={{n}}", "why?", "/why%3F/posts?x=why%3F")]
    [InlineData("GET /tags/{{%n}}", "a%20b", "/tags/a%2520b")]
    [InlineData("GET /files/{{n}}.txt", ".", "/files/..txt")]
    [InlineData("GET /{{n}}", "posts/a%20b?page=2", "/posts/a%20b?page=2")]
    [InlineData("GET http://localhost/{{n}}?page=2", "posts/7", "/posts/7?page=2")]
    [InlineData("GET /{{%n}}", "c#/d", "/c%23%2Fd")]
    [InlineData("curl http://localhost -d 'n={{n}}'", "a&c+d", "/ n=a%26c%2Bd")]
    [InlineData("curl http://localhost -d 'n={{%n}}'", "a&c", "/ n=a%26c")]
    [InlineData("curl http://localhost -d 'x=1&{{n}}'", "a=1&c=2", "/ x=1&a=1&c=2")]
    [Trait("Duration", "Slow")]
    public async Task Run_Column_IsEncodedForItsPlace(string request, string value, string expected)
    {
        _folder.Write("a.http", request);
        _folder.Write("rows.csv", $"n\n{value}");

        await RunAsync("--data rows.csv --iterations 1", async received =>
        {
            using var body = new StreamReader(received.Body);
            return $"{received.HttpContext.Features.Get<IHttpRequestFeature>()!.RawTarget} {await body.ReadToEndAsync()}".TrimEnd();
        });

        Assert.Equal([expected], _seen);
    }

    [Theory]
    [InlineData("DELETE /tags/{{n}}", "..", "is empty, '.', or '..'")]
    [InlineData("DELETE /tags/{{%n}}/posts", ".", "is empty, '.', or '..'")]
    [InlineData("DELETE /tags/{{n}}?all=1", "", "is empty, '.', or '..'")]
    [InlineData("DELETE /tags/{{n}}{{n}}", ".", "is empty, '.', or '..'")]
    [InlineData("DELETE /tags/{{n}}", "a%20b", "seems to be percent-encoded already")]
    [InlineData("curl http://localhost -d 'n={{n}}'", "a%20b", "seems to be percent-encoded already")]
    [InlineData("DELETE /{{n}}", "c#", "has a '#'")]
    [InlineData("DELETE /{{n}}?all=1", "why?", "has a '?'")]
    [InlineData("DELETE /{{n}}", "tags/%2e%2e/users", "has '.' or '..' in its path")]
    public async Task Run_DoubtfulValue_IsRejectedBeforeTheLoad(string request, string value, string why)
    {
        await using var server = await ScriptedServer.StartAsync(context => Task.Run(() => _seen.Enqueue(context.Request.Path)));
        _folder.Write("a.http", request);
        _folder.Write("rows.csv", $"n,other\nplain,1\n{value},2");

        var ended = await OrcaHere.RunAsync(_folder.Path, "run", "a.http", "--data", "rows.csv", "--target", server.Urls.Single());

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains($"The value in row 2 of the column 'n' {why}", ended.Error);
        Assert.Empty(_seen);
    }

    [Fact]
    public void Fuzz_DataFile_GivesWholeRowsOrAProblem() => Fuzz.Run(200, random =>
    {
        var read = random.Next(2) == 0
            ? Read("rows.csv", Fuzz.Mutate(random, "id,name\n1,\"a\"\n2,b", "id\nname;id\na;1"))
            : Read("rows.json", Fuzz.Mutate(random, """[{"id":1,"name":"a"},{"id":null,"name":{}}]"""));
        if (read.TryGet(out var list, out var problems))
        {
            Assert.NotEqual(0, Assert.Single(list.Columns!.Values.Select(column => column.Values.Length).Distinct()));
        }
        else
        {
            Assert.All(problems, problem => Assert.Contains("rows.", problem.What));
        }
    });

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_OnTwoDrones_SendsEachRowIntactInAllRequestsOfAnIteration()
    {
        string[] names = ["a&b=c #1", "say \"hi\" \\", "1+1 %41 ü", "{{id}}"];
        _folder.Write("rows.csv", string.Concat(names.Select((name, id) => $"\n{id},\"{name.Replace("\"", "\"\"")}\"").Prepend("id,name")));
        _folder.Write("a.http", """
            POST /{{id}}?name={{name}}
            Content-Type: application/json

            { "quote": "\"", "name": "{{name}}" }

            ###
            POST /{{id}}?name={{name}}
            Content-Type: application/x-www-form-urlencoded

            name={{name}}
            """);

        await RunAsync("--data rows.csv --iterations 8 --users 2 --drones 2", async request =>
        {
            var inBody = request.HasFormContentType
                ? $"{(await request.ReadFormAsync())["name"]}"
                : (await request.ReadFromJsonAsync<Dictionary<string, string>>())!["name"];
            return $"{request.Path} {request.Query["name"]} {inBody}";
        });

        Assert.Equal(names.SelectMany((name, id) => Enumerable.Repeat($"/{id} {name} {name}", 4)), _seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_LoginUsesAFile_ItsUserKeepsThatRow()
    {
        _folder.Write("users.csv", "user,password\nann,S3cretOfAnn\nbob,S3cretOfBob");
        _folder.Write("ids.csv", "id\n1\n2");
        _folder.Write("login.http", "POST /login/{{user}}?password={{password}}");
        _folder.Write("a.http", "GET /{{user}}/{{id}}");

        await RunAsync(
            "--login login.http --data users.csv --data ids.csv --iterations 3 --users 1", request => Task.FromResult($"{request.Path}"));

        Assert.Equal(["/login/ann", "/ann/1", "/ann/2", "/ann/1"], _seen);
        var files = Directory.GetFiles(_folder.At("out"), "*", SearchOption.AllDirectories);
        Assert.All(files, file => Assert.DoesNotContain("S3cret", File.ReadAllText(file)));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_LoginsUnderARate_AllAccountsWork()
    {
        string[] accounts = [.. Enumerable.Range(0, 10).Select(number => $"user{number}")];
        _folder.Write("users.csv", string.Join('\n', accounts.Prepend("user")));
        _folder.Write("login.http", "POST /login/{{user}}");
        _folder.Write("a.http", "GET /orders/{{user}}");

        await RunAsync("--login login.http --data users.csv --rate 10 --for 2s", request => Task.FromResult($"{request.Path}"));

        Assert.All(accounts, account => Assert.Contains($"/orders/{account}", _seen));
    }

    private async Task RunAsync(string options, Func<HttpRequest, Task<string>> describe)
    {
        await using var server = await ScriptedServer.StartAsync(async context => _seen.Enqueue(await describe(context.Request)));
        var ended = await OrcaHere.RunAsync(_folder.Path, $"run a.http --target {server.Urls.Single()} --out out {options}".Split(' '));
        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
    }

    private Outcome<RequestList> Read(string file, string text)
    {
        _folder.Write("a.http", "@id = 1\n@host = https://api.test\nGET {{host}}/{{id}}\n###\nGET {{host}}/{{name}}");
        _folder.Write(file, text);
        return new HttpFile(_folder.At("a.http")) { Data = [_folder.At(file)] }.Read(null, new Dictionary<string, string>());
    }
}
