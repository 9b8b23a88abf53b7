using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class RequestRunTests : IDisposable
{
    internal const string Shop = """
        @host = http://localhost:5001

        # @name login
        POST {{host}}/login HTTP/1.1
        Authorization: Basic ann pw
        Content-Type: application/x-www-form-urlencoded

        user = ann &
        shop = 1

        ### Order
        // A comment.
        POST {{host}}/orders
            ?n={{$randomInt 5 6}}
            &at={{$timestamp -1 h}}
        Authorization: Bearer {{login.response.body.$.token}}
        Content-Type: application/json

        {"id":"{{$guid}}","by":"Müller\\",
         "item":{{login.response.body.$.items[0].id}}}

        ###
        PUT {{login.response.headers.Location}}

        < ./note.txt
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_HttpFileAndAnUnknownCharset_ReadsTheResponse()
    {
        await using var target = await RecordingTarget.StartAsync();
        target.ContentType = "application/json; charset=utf8mb4";
        _folder.Write("Shop.http", Shop.Replace("http://localhost:5001", target.Url));
        _folder.Write("note.txt", "");

        var ended = await OrcaHere.RunAsync(_folder.Path, ["run", "Shop.http", "--once"]);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Contains(target.Requests, request => request.Contains("|Bearer abc|", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Slow")]
    public async Task Run_HttpFileOrTheProgramFromIt_SendsItsRequestsInOrder(bool asProgram)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("Shop.http", Shop.Replace("http://localhost:5001", target.Url));
        _folder.Write("note.txt", "# {{kept}}\r\n");

        var ended = await OrcaHere.RunAsync(_folder.Path, asProgram ? ["new", "--from", "Shop.http"] : ["run", "Shop.http", "--once"]);
        ended = asProgram ? await OrcaProcess.RunProgramAsync(CompiledProgram.Create(_folder, File.ReadAllText(_folder.At("load.cs"))), _folder.Path, ["--once"]) : ended;

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(
            [
                "POST /login|application/x-www-form-urlencoded|Basic YW5uOnB3|user=ann&shop=1",
                "POST /orders?n=5&at=*|application/json|Bearer abc|{\"id\":\"*\",\"by\":\"Müller\\\\\",\n \"item\":42}",
                "PUT /orders/7|||# {{kept}}\r\n",
            ],
            target.Requests.Select(request => Regex.Replace(request, @"[\da-f-]{36}|\d{10}", "*")));
        Assert.Contains("Order", ended.Output);
    }

    [Theory]
    [InlineData("{{$dotenv HOOK}}")]
    [InlineData("{{hook}}")]
    [Trait("Duration", "Slow")]
    public async Task RunAndNew_PrivateAddress_IsSentButNeverWritten(string address)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("a.http", $"@host = {target.Url}\nPOST {address}");
        _folder.Write(".env", $"HOOK={target.Url}/hooks/7/S3cret?k=S3cret2");
        _folder.Write("http-client.private.env.json", """{ "$shared": { "hook": "{{host}}/hooks/{{$randomInt 7 8}}/S3cret?k=S3cret2" } }""");

        var ended = await OrcaHere.RunAsync(_folder.Path, $"run a.http -n 10 -o out {RunOptionsTests.AnySpeed}".Split(' '));
        var created = await OrcaHere.RunAsync(_folder.Path, "new", "out/load.cs", "--from", "a.http");

        Assert.Equal(["POST /hooks/7/S3cret?k=S3cret2|||"], target.Requests.Distinct());
        Assert.Contains("Orca__Secrets__hook_path", created.Output, StringComparison.OrdinalIgnoreCase);
        Assert.All(Directory.GetFiles(_folder.At("out"), "*", SearchOption.AllDirectories).Select(File.ReadAllText).Append(ended.ToString()), text => Assert.DoesNotContain("S3cret", text));
    }

    [Theory]
    [InlineData("errors < 0.1%")]
    [InlineData("http.errors < 5%")]
    public async Task New_Threshold_IsTheOnlyOneOfTheTest(string threshold)
    {
        await OrcaHere.RunAsync(_folder.Path, "new", "--threshold", threshold);

        Assert.Contains(threshold, Assert.Single(File.ReadAllLines(_folder.At("load.cs")), line => line.Contains(".Threshold(")));
    }

    [Theory]
    [InlineData("new --from bob:S3cret@localhost:1/products", "Created")]
    [InlineData("run bob:S3cret@localhost/products", "'***@localhost/products' isn't an HTTP address")]
    [InlineData("run bob:a/S3cret@localhost:1", "isn't an HTTP address")]
    [InlineData("run . -p password:S3cret", "'--param password…' has no value")]
    [InlineData("run . -p password:S3cret==", "'--param password…' has no value")]
    [InlineData("run . -p password:S3cretA=", "'--param password…' has no value")]
    [InlineData("run . -p password S3cret", "in quotes")]
    [InlineData("run . -H X-Api-Key: S3cret", "in quotes")]
    [InlineData("run -H Authorization: Bearer S3cret .", "in quotes")]
    [InlineData("new -H X-Api-Key: S3cret", "in quotes")]
    public async Task Command_PasswordInAnOddPlace_IsNotShown(string line, string expected)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, line.Split(' '));

        Assert.Contains(expected, ended.Output + ended.Error);
        Assert.DoesNotContain("S3cret", ended.Output + ended.Error);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_UrlThatFails_SendsTheBodyAndShowsNoCredential()
    {
        await using var target = await RecordingTarget.StartAsync();
        var body = $"[\"{new string('x', 200_000)}\"]";
        _folder.Write("order.json", body);

        var line = $"run {target.Url}/fail -n 10 -X put --body @order.json {RunOptionsTests.AnySpeed} -H";
        var ended = await OrcaHere.RunAsync(_folder.Path, [.. line.Split(' '), "Authorization: Bearer S3cret-S3cret"]);

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Equal([$"PUT /fail|application/json|Bearer S3cret-S3cret|{body}"], target.Requests.Distinct());
        Assert.All(
            Directory.GetFiles(_folder.At("orca-reports"), "*", SearchOption.AllDirectories).Select(File.ReadAllText).Append(ended.ToString()),
            text => Assert.DoesNotMatch("S3cret", text));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_ResponseWithoutAValue_FailsAndSendsNothingWrong()
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("a.http", "### a\nGET /\n###\nGET /{{a.response.body.$.nope}}");

        var ended = await OrcaHere.RunAsync(_folder.Path, $"run a.http -n 10 -t {target.Url} {RunOptionsTests.AnySpeed}".Split(' '));

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Contains("has no $.nope", ended.Output);
        Assert.Equal(["GET /|||"], target.Requests.Distinct());
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_OnceWithoutAValue_DoesNotAdviseOnce()
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("a.http", "### a\nGET /\n###\nGET /{{a.response.body.$.nope}}");

        var ended = await OrcaHere.RunAsync(_folder.Path, "run", "a.http", "--once", "-t", target.Url);

        Assert.Contains("MissingValue", ended.Output);
        Assert.DoesNotContain("--once", ended.Output);
    }

    [Fact]
    public async Task New_PrivateValue_StaysOutOfTheProgram()
    {
        _folder.Write("a.http", "GET http://localhost/{{$dotenv KEY}}");
        _folder.Write(".env", "KEY='S3cret'");

        var ended = await OrcaHere.RunAsync(_folder.Path, "new", "--from", "a.http", "--rate", "1,5");

        var program = File.ReadAllText(_folder.At("load.cs"));
        Assert.Contains("Orca__Secrets__KEY", ended.Output);
        Assert.Contains("Load.Rate(1.5m).For(seconds: 10)", program);
        Assert.DoesNotContain("S3cret", program);
        CompiledProgram.Create(_folder, program);
    }
}
