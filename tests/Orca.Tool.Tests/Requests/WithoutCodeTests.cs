using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>What the run of a URL or a .http file says, against the log of a real server.</summary>
[Trait("Duration", "Slow")]
public sealed class WithoutCodeTests : IAsyncLifetime
{
    private const string Articles = """
        # @name create
        POST /articles

        ###
        DELETE /articles/{{create.response.body.$.slug}}

        ### list
        GET /{{create.response.body.$.tenant}}/tags?of={{create.response.body.$.slug}}

        ###
        GET /files/{{create.response.body.$.path}}

        ###
        GET /page{{$randomInt 1 1000}}/v-{{$guid}}/7
        """;

    private const string Password = """{ "password": "S3cret-S3cret" }""";

    private readonly TempFolder _folder = new();
    private BlogTarget _blog = null!;
    private int _runs;

    private JsonNode Report =>
        JsonNode.Parse(
            File.ReadAllText(Directory.GetFiles(_folder.At($"run{_runs}"), "report.json", SearchOption.AllDirectories).Single()))!;

    private string Advice => (string)Report["sentence"]!["advice"]!;

    private IEnumerable<string> Endpoints =>
        Report["scenarios"]![0]!["measured"]!["endpoints"]!.AsArray().Select(one => $"{one!["name"]} {one["http"]!["requests"]}");

    public async ValueTask InitializeAsync() => _blog = await BlogTarget.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _blog.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("")]
    [InlineData("### GET /flaky")]
    public async Task Run_ThresholdNamesAStepAndAnEndpoint_FailsWhoeverNamedTheStep(string title)
    {
        var ended = await RunAsync(
            $"{title}\nGET /flaky", "-n", "20", "--threshold", "requests/'GET /flaky' errors < 1%", "--threshold", "http.errors < 50%");

        Assert.Equal(4, _blog.Log.Count(line => line == "GET /flaky 404"));
        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Contains("GET /flaky returned 404", (string)Report["sentence"]!["text"]!);
        Assert.Equal(20, (double)Report["thresholds"]![0]!["value"]!);
    }

    [Theory]
    [InlineData("item", true)]
    [InlineData("other", false)]
    public async Task Run_ThresholdNamesATitleOfTwoRequests_WarnsThatItCoversOne(string second, bool warns)
    {
        var file = $"### item\nGET /flaky\n\n### {second}\nGET /flaky";

        var ended = await RunAsync(file, "-n", "1", "--threshold", "requests/item errors < 1");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.Equal(warns, Regex.Replace(ended.ToString(), @"\s+", " ").Contains("The next is 'item (2)'"));
    }

    [Theory]
    [InlineData("/login", "--once", "> POST {0}/login HTTP/1.1", "< HTTP/1.1 401 Unauthorized", "< Nobody has")]
    [InlineData("/login", "-n 2", "The login failed: 'login' returned 401.", "POST {0}/login → 401 Nobody has")]
    [InlineData("/other-login", "--once", "$.token' a value", "< HTTP/1.1 200 OK", "< {{ \"jwt\": \"***\" }}")]
    [InlineData("/other-login", "-n 2", "$.token' a value", "POST {0}/other-login → 200 {{ \"jwt\": \"***\" }}")]
    public async Task Run_LoginFails_ShowsItsRequestAndResponseWithoutSecrets(string path, string load, params string[] expected)
    {
        _folder.Write("login.http", $"# @name login\nPOST {path}\nContent-Type: application/json\n\n{Password}");

        var ended = await RunAsync(
            "GET /todos\nAuthorization: Bearer {{login.response.body.$.token}}", ["--login", "login.http", .. load.Split(' ')]);

        var files = load == "--once" ? [] : Directory.GetFiles(_folder.At("run1"), "*", SearchOption.AllDirectories);
        Assert.NotEqual(ExitCode.Passed, ended.ExitCode);
        Assert.All(expected, text => Assert.Contains(string.Format(null, text, _blog.Url), Regex.Replace(ended.Output, @"\s+", " ")));
        Assert.True(load == "--once" || (string)Report["sentence"]!["request"]!["request"]! == $"POST {_blog.Url}{path}");
        Assert.All(
            files.Select(File.ReadAllText).Append(ended.ToString()),
            text => Assert.DoesNotMatch($"S3cret|{BlogTarget.Session}| at Orca\\.", text));
    }

    [Fact]
    public async Task Run_ValuesInPaths_ShareAnEndpoint()
    {
        await RunAsync(Articles, "-n", "25");

        Assert.Equal(25, _blog.Log.Where(line => line.StartsWith("DELETE", StringComparison.Ordinal)).Distinct().Count());
        Assert.Equal(
            ["DELETE /articles/{id} 25", "GET /files/a/b 25", "GET /page{id}/v-{id}/{id} 25", "GET /{id}/tags 25", "POST /articles 25"],
            Endpoints);
        Assert.DoesNotContain("endpoints-vary", Report.ToJsonString());
    }

    [Fact]
    public async Task Run_ThresholdNamesOneValue_KeepsItsEndpoint()
    {
        var ended = await RunAsync(Articles, "-n", "3", "--threshold", "requests/'GET /acme/tags' count == 3");

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Contains("GET /acme/tags 3", Endpoints);
    }

    [Fact]
    public async Task Compare_WithARunOfAnEarlierVersion_MatchesTheEndpointsAndWritesJUnit()
    {
        // Thresholds on single values give the names that 2.4 gave.
        var file = Articles.Replace("$.slug}}\n\n### list", "$.tenant}}{{$randomInt 1 3}}\n\n### list");
        string[] names = ["GET /acme/tags", "DELETE /articles/acme1", "DELETE /articles/acme2"];
        await RunAsync(file, ["-n", "30", .. names.SelectMany(name => new[] { "--threshold", $"requests/'{name}' count > 0" })]);
        var path = Directory.GetFiles(_folder.At("run1"), "report.json", SearchOption.AllDirectories).Single();
        File.WriteAllText(path, Regex.Replace(File.ReadAllText(path), @"Orca\.Http@[^""]+", "Orca.Http@2.4.0"));
        await RunAsync(file, "-n", "30");

        var ended = await OrcaHere.RunAsync(_folder.Path, "compare", "run1", "run2", "-o", "both", "--json");

        var comparison = JsonNode.Parse(ended.Output)!.ToJsonString();
        var tests = XDocument.Load(Directory.GetFiles(_folder.At("both"), "junit.xml", SearchOption.AllDirectories).Single())
            .Descendants("testcase");
        Assert.DoesNotContain("some runs lack", comparison);
        Assert.Contains("list (GET /{id}/tags)", tests.Select(test => (string?)test.Attribute("name")));
        Assert.Equal(ended.ExitCode != ExitCode.Passed, tests.First().HasElements);
    }

    [Fact]
    public async Task Run_WholeAddressFromAResponse_NotesTheManyEndpoints()
    {
        await RunAsync("# @name create\nPOST /articles\n###\nGET {{create.response.headers.Location}}", "-n", "25");

        Assert.Contains("25 endpoints of 'requests' got only one request each.", Report["notes"]!.ToString().Replace("\\u0027", "'"));
    }

    [Fact]
    public async Task New_ValuesInPaths_NamesTheEndpoints()
    {
        _folder.Write("a.http", Articles);

        await OrcaHere.RunAsync(_folder.Path, "new", "--from", "a.http", "-t", _blog.Url);

        Assert.Contains("user.NameNextRequest(\"DELETE /articles/{id}\");", File.ReadAllText(_folder.At("load.cs")));
    }

    [Theory]
    [InlineData("POST /register\n###\nGET /todos\n###\nDELETE /todos/1",
        "POST /register returned 400 for all 2 requests.")]
    [InlineData("POST /register\n###\n# @name a\nPOST /login\n###\nGET /{{a.response.body.$.id}}",
        "POST /register returned 400, and then POST /login returned 401 for all 2 requests.")]
    public async Task Run_OneFailureCausesOthers_NamesTheFirst(string file, string expected)
    {
        await RunAsync(file, "-n", "2");

        Assert.Equal(expected, (string)Report["sentence"]!["text"]!);
        Assert.Equal("The password is too short.", (string)Report["sentence"]!["request"]!["body"]!);
    }

    [Theory]
    [InlineData("/gone", "add (--set) (\\S+)\\.$")]
    [InlineData("/todos", "add (-H) \"(.+)\"")]
    public async Task Run_UrlWithTheAdvisedOption_Passes(string path, string option)
    {
        var first = await RunAsync([_blog.Url + path, "-n", "2"]);
        var second =
            await RunAsync([_blog.Url + path, "-n", "2", .. Regex.Match(Advice, option).Groups.Values.Skip(1).Select(part => part.Value)]);

        Assert.Equal((ExitCode.Failed, ExitCode.Passed), (first.ExitCode, second.ExitCode));
    }

    [Fact]
    public async Task Run_FileWithTheAdvisedLine_Passes()
    {
        var first = await RunAsync("GET /flaky", "-n", "5");
        var second = await RunAsync($"GET /flaky\n\n{Regex.Match(Advice, "the line '(.+)' below").Groups[1]}", "-n", "5");

        Assert.Equal((ExitCode.Failed, ExitCode.Passed), (first.ExitCode, second.ExitCode));
        Assert.Equal(2, _blog.Log.Count(line => line == "GET /flaky 404"));
    }

    private Task<OrcaProcess> RunAsync(string file, params string[] options)
    {
        _folder.Write("a.http", file);
        return RunAsync(["a.http", "-t", _blog.Url, .. options]);
    }

    private Task<OrcaProcess> RunAsync(string[] arguments) =>
        OrcaHere.RunAsync(_folder.Path, ["run", .. arguments, "-o", $"run{++_runs}", .. RunOptionsTests.AnySpeed.Split(' ')]);
}
