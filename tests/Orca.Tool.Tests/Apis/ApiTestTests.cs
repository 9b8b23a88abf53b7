using System.Text;
using Orca.TestKit;
using Orca.Tests.Tool.Recordings;

namespace Orca.Tests.Tool.Apis;

/// <summary><c>orca new</c> with an OpenAPI document. The server's log and store are the witnesses.</summary>
public sealed class ApiTestTests : IAsyncLifetime
{
    private const string Key = "X-Api-Key: open-sesame";

    private const string WithKeyOfAPattern = """
        // With a comment and a last comma, as people write it.
        { "openapi": "3.1.0", "paths": { "/flags/{code}": { "get": {}, }, "/flags": { "post": { "tags": [ "flags" ],
          "requestBody": { "content":
            { "application/json": { "schema": { "properties": { "code": { "pattern": "^[A-Z]{2}$", "examples": ["DE"] } } } } } } } } } }
        """;

    private readonly TempFolder _folder = new();
    private readonly PetShop _shop = new();
    private SmallApp _app = null!;
    private SmallApp _elsewhere = null!;

    private string Written => File.ReadAllText(_folder.At("load.cs"));

    public async ValueTask InitializeAsync()
    {
        (_app, _elsewhere) = (await SmallApp.StartAsync(_shop.Answer), await SmallApp.StartAsync(_ => "{}"));
        _shop.Elsewhere = new Uri(_elsewhere.Url).Authority;
    }

    public async ValueTask DisposeAsync()
    {
        Assert.Empty(_elsewhere.Log);
        Assert.Equal("Rex", _shop.Pets["7"]);
        await _app.DisposeAsync();
        await _elsewhere.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task New_Address_WritesReadsWithRealValuesAndNoCredential()
    {
        var created = await NewAsync($"{_app.Url}/openapi.yaml", "--header", Key);

        Assert.Contains("5 of 7 reads work", created.Output);
        Assert.All(_app.Log, line => Assert.StartsWith("GET ", line));
        Assert.Contains("// GET /v2/broken answered 500: It broke", Written);
        Assert.DoesNotContain("open-sesame", Written + created.Output);
        var run = await RunAsync();
        Assert.Equal(
            ["GET /v2/owners", "GET /v2/owners/ada%20lovelace/pets", "GET /v2/pets?status=sold", "GET /v2/pets/7", "GET /v2/chips/S-1"],
            _app.Log);
        Assert.All(_app.Headers, headers => Assert.Equal("open-sesame", headers["X-Api-Key"]));
        Assert.Contains("GET /v2/owners/{login}/pets", run.Output);
    }

    [Fact]
    public async Task New_Writes_TouchOnlyWhatTheIterationCreated()
    {
        await NewAsync($"{_app.Url}/openapi.yaml", "--writes", "--header", Key);

        Assert.All(_app.Log, line => Assert.StartsWith("GET ", line));
        await RunAsync();
        var writes = _app.Log.Where(line => !line.StartsWith("GET ", StringComparison.Ordinal)).Select(line => line.Split(" {")[0]);
        Assert.Equal(["POST /v2/pets", "PUT /v2/pets/101", "DELETE /v2/pets/101"], writes);
    }

    [Theory]
    [InlineData("id", "userId: {}, orderId: {}", "POST /orders, DELETE /orders/101")]
    [InlineData("orderId", "userId: {}, id: {}", "POST /orders, DELETE /orders/102")]
    [InlineData("id", "userId: {}", "POST /orders")]
    [InlineData("userId", "userId: {}, id: {}", "POST /orders")]
    [InlineData("number", "id: {}", "POST /orders")]
    public async Task New_WritesBesideOthersIdsAndActions_TouchOnlyTheNewRow(string key, string fields, string expected)
    {
        _folder.Write("a.yaml", $$"""
            openapi: 3.0.3
            paths:
              /orders:
                get: {}
                post: { responses: { '200': { content: { application/json: { schema: { properties: { {{fields}} } } } } } } }
              /orders/{{{key}}}: { get: {}, delete: {} }
              /orders/cancel: { post: { responses: { '201': {} } } }
            """);
        _app.Answer = request => request == "GET /orders" ? """[ { "userId": 1 } ]""" : """{ "userId": 1, "orderId": 101, "id": 102 }""";
        await NewAsync("a.yaml", "--writes", "--target", _app.Url);

        await RunAsync();

        Assert.Equal(expected, string.Join(", ", _app.Log.Where(line => !line.StartsWith("GET ", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("--header", "X-Shop-Access: open-sesame")]
    [InlineData("--account", "ada:open-sesame")]
    public async Task New_CredentialThatTheServerRepeats_StaysOutOfTheTest(string option, string login)
    {
        _folder.Write("a.yaml", """
            openapi: 3.0.3
            paths: { /a: { get: {} }, '/{b}/c': { get: { parameters: [ { name: b, in: path, schema: { default: '' } } ] } } }
            components: { securitySchemes: { key: { type: apiKey, in: header, name: X-Shop-Access } } }
            """);
        _app.Answer = request => request == "GET /a" ? "{}" : new SmallApp.Reply("No YWRhOm9wZW4tc2VzYW1l for open-sesame", 403);

        await NewAsync("a.yaml", "--target", _app.Url, option, login);

        Assert.Equal(["GET /a", "GET /1/c"], _app.Log);
        Assert.Contains(option is "--account" ? "answered 403: No YWRhO*** for ***" : "for ***", Written);
        Assert.DoesNotContain("open-sesame", Written);
    }

    [Fact]
    public async Task New_CreatesThatReferToEachOther_UseNewKeysAndDeleteInReverse()
    {
        _folder.Write("a.yaml", """
            openapi: 3.0.3
            paths:
              /shops:
                get: {}
                post: { requestBody: { content: { application/json: { schema: { properties: { uid: {}, cityId: {} } } } } } }
              /cities:
                post:
                  requestBody: { content: { application/json: { schema: { properties: { name: {}, shopId: { format: uuid } } } } } }
                  responses: { '200': { content: { application/json: { schema: { properties: { id: {} } } } } } }
              /cities/{id}: { delete: {} }
              /shops/:shopUid: { parameters: [ { name: shopUid, in: path } ], get: {}, delete: {} }
            """);
        _app.Answer = request => request.StartsWith('G') ? """[ { "uid": "old" } ]""" : """{ "id": "new" }""";
        await NewAsync("a.yaml", "--writes", "--target", _app.Url);

        await RunAsync();

        Assert.Matches(
            """^GET /shops GET /shops/old POST /cities {"name":"\w+"} POST /shops {"uid":"(load\w+)","cityId":"new"} """
                + @"DELETE /shops/\1 DELETE /cities/new$",
            string.Join(' ', _app.Log));
    }

    [Theory]
    [InlineData("style: deepObject, schema: *size", "", "?f%5Bmin%5D=2&f%5Bmax%5D=1")]
    [InlineData("schema: *size", "", "?min=2&max=1")]
    [InlineData("schema: *size", "--param max-of-a=9", "?min=2&max=9")]
    [InlineData("explode: false, schema: *size", "", "?f=min%2C2%2Cmax%2C1")]
    [InlineData("content: { application/json: { schema: *size } }", "", "?f=%7B%22min%22%3A2%2C%22max%22%3A1%7D")]
    public async Task New_ObjectInTheQuery_IsSentInItsStyle(string parameter, string options, string expected)
    {
        _folder.Write("a.yaml", $$"""
            openapi: 3.0.3
            x-size: &size { properties: { min: { type: integer, example: 2 }, max: { type: integer } } }
            paths: { /a: { get: { parameters: [ { name: f, in: query, required: true, {{parameter}} } ] } } }
            """);
        _app.Answer = _ => "{}";

        await NewAsync("a.yaml", $"--target {_app.Url} {options}".Trim().Split(' '));

        Assert.Equal([$"GET /a{expected}"], _app.Log);
    }

    [Fact]
    public async Task New_BasicLoginAndAKey_SendsBothAndLogsInForTheDocument()
    {
        _app.Answer = _ => """
            { "openapi": "3.0.3", "paths": { "/a": { "get": {} } }, "security": [ { "key": [], "basic": [] } ], "components": {
              "securitySchemes": { "key": { "type": "apiKey", "in": "header", "name": "restKey" }, "basic": { "type": "http" } } } }
            """;

        await OrcaProcess.RunAsync(
            _folder.Path, ("Orca__Secrets__restKey", "k3y"), "new", "--from", $"{_app.Url}/openapi.json", "--account", "ada:pw");

        Assert.Equal(["Basic YWRhOnB3", "Basic YWRhOnB3"], _app.Headers.Select(headers => headers["Authorization"]));
        Assert.Equal("k3y", _app.Headers[1]["restKey"]);
    }

    [Fact]
    public async Task New_ChangeWhoseBodyHasTheKey_KeepsTheKey()
    {
        _folder.Write("a.yaml", """
            openapi: 3.0.3
            paths:
              /users:
                post: &write
                  requestBody: { content: { application/json: { schema: { properties: { login: { type: string } } } } } }
              /users/{login}: { put: *write }
            """);
        _app.Answer = _ => "{}";
        await NewAsync("a.yaml", "--writes");

        await RunAsync("--target", _app.Url);

        var login = _app.Log[0].Split('"')[3];
        Assert.Equal([$$"""POST /users {"login":"{{login}}"}""", $$"""PUT /users/{{login}} {"login":"{{login}}"}"""], _app.Log);
    }

    [Theory]
    [InlineData("getPet", "GET /v2/pets?status=sold", "GET /v2/pets/7")]
    [InlineData("delete /pets/{petId}", "POST /v2/pets", "DELETE /v2/pets/101")]
    [InlineData("OWNERS", "GET /v2/owners", "GET /v2/owners/ada%20lovelace/pets")]
    public async Task New_Only_TakesThoseOperationsAndWhatTheyNeed(string only, params string[] expected)
    {
        await NewAsync($"{_app.Url}/openapi.yaml", "--only", only, "--header", Key);

        await RunAsync();

        Assert.Equal(expected, _app.Log.Select(line => line.Split(" {")[0]));
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\n")]
    public async Task New_FileWithoutATarget_SendsNothingAndTakesTheSchemasWord(string encoding, string lineEnd)
    {
        var text = PetShop.Document.Replace("ELSEWHERE", _shop.Elsewhere).ReplaceLineEndings(lineEnd);
        File.WriteAllText(_folder.At("api.yml"), text, Encoding.GetEncoding(encoding));

        var created = await NewAsync("api.yml", "--only", "getPet");

        Assert.Contains("Orca__Secrets__xApiKey", created.Output);
        Assert.DoesNotContain(_shop.Elsewhere, Written);
        await RunAsync("--target", _app.Url);
        Assert.Equal(["GET /v2/pets?status=sold", "GET /v2/pets/7"], _app.Log);
    }

    [Fact]
    public async Task New_ValueThatNoResponseHas_IsAParameter()
    {
        await NewAsync($"{_app.Url}/openapi.yaml", "--only", "getPet", "--param", "petId=7", "--header", Key);
        _shop.Pets["8"] = "Tom";

        await RunAsync("--petid-of-pets", "8");

        Assert.Equal(["GET /v2/pets/8"], _app.Log);
    }

    [Fact]
    public async Task New_AllIsRefused_SaysHowToLogInAndWritesNothing()
    {
        _app.Answer = request => request == "GET /openapi.yaml" ? _shop.Answer(request) : new("", 401);

        var ended = await OrcaHere.RunAsync(_folder.Path, "new", "--from", $"{_app.Url}/openapi.yaml");

        Assert.Equal((2, false), (ended.ExitCode, File.Exists(_folder.At("load.cs"))));
        Assert.Contains("Set Orca__Secrets__xApiKey", ended.Error);
    }

    [Theory]
    [InlineData("a.json", "{ \"openapi\": \"3.0.0\",\n\"paths\": { ]", "", "at line 2: ']' is an invalid start of a property name")]
    [InlineData("a.json", " ", "", "is empty")]
    [InlineData("a.yaml", "openapi: 3.0.0\npaths:\n  /a: [\n b: }", "", "at line 4")]
    [InlineData("a.yaml", "openapi: 4.0.0\npaths: {}", "", "'4.0.0'")]
    [InlineData("a.yaml", "openapi: 3.1.0\ninfo: { title: a, version: b }\npaths: {}", "", "has no operations")]
    [InlineData("a.json", "<!doctype html>", "", "is a web page")]
    [InlineData("a.json", """{"info":{},"item":[]}""", "", "Postman")]
    [InlineData("a.yaml", PetShop.Document, "--only pest", "'pets'")]
    [InlineData("a.yaml", PetShop.Document, "--only deleteOwner", "would delete what this test hasn't created")]
    [InlineData("a.yaml", PetShop.Document, "--only clear", "would delete what this test hasn't created")]
    [InlineData("a.json", WithKeyOfAPattern, "--only flags --writes", "can't make up a new 'code'")]
    [InlineData("a.yaml", PetShop.Document, "--client load", "--token-url")]
    [InlineData("a.yaml", PetShop.Document, "--param pet=1", "No operation needs a parameter 'pet'")]
    [InlineData("a.yaml", PetShop.Document, "--param login=..", "is empty")]
    [InlineData("a.yaml", PetShop.Document, "--rehearse", "isn't for an OpenAPI document")]
    [InlineData("a.http", "GET http://localhost/", "--writes", "only for an OpenAPI document")]
    public async Task New_BadInput_SaysWhyAndWritesNothing(string file, string text, string options, string expected)
    {
        _folder.Write(file, text);

        var ended = await OrcaHere.RunAsync(_folder.Path, $"new --from {file} {options}".Trim().Split(' '));

        Assert.Contains(expected, ended.Error, StringComparison.OrdinalIgnoreCase);
        Assert.Equal((2, 1), (ended.ExitCode, Directory.GetFileSystemEntries(_folder.Path).Length));
    }

    private async Task<OrcaProcess> NewAsync(string from, params string[] options)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, ["new", "--from", from, .. options]);
        Assert.True(ended.ExitCode == 0, ended.Error);
        return ended;
    }

    private async Task<OrcaProcess> RunAsync(params string[] options)
    {
        _app.Log.Clear();
        _app.Headers.Clear();
        var program = CompiledProgram.Create(_folder, Written);
        var secret = ("Orca__Secrets__xApiKey", "open-sesame");
        var ended = await OrcaProcess.RunProgramAsync(program, _folder.Path, ["--once", .. options], secret);
        Assert.True(ended.ExitCode == 0, $"{ended.Output}{ended.Error}\n{Written}");
        return ended;
    }
}
