using System.Text;
using System.Text.Json;
using Orca.Execution.Requests;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Sources;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tool.Translating;
using Orca.Tool.Writing;

namespace Orca.Tests.Tool;

public sealed class HttpFileTests : IDisposable
{
    private const string Form = "Content-Type: application/x-www-form-urlencoded";

    private static readonly string[] Samples =
    [
        RequestRunTests.Shop,
        DialectSamples.Handlers,
        DialectSamples.Values,
        DialectSamples.Responses,
        .. DialectSamples.CurlCommands,
        "GET http://a/\nAuthorization: NTLM a b\n###\ncurl --ntlm -u a:b --resolve a:80:127.0.0.1 --unix-socket /a http://a/",
        "@a = {{a}}1\ncurl --http2 --cacert note.txt -E note.txt:{{a}} --key note.txt https://a/",
        "GET /\n> {% if (response.status) { var a = ' a/b'.trim().split('/', 2) } client.test('t', () => client.assert(a.slice(1))) %}",
        "GET /{{a}}\nHost: [::1]:5",
        "https://u:p@localhost/{{$datetime 'yyyy-MM-dd' 1 d}} HTTP/2",
        "### a\nGET /\n###\nPOST /{{a.response.body.$['b'][1]}}\n\n<@ note.txt",
        "/* a */\n# @prompt b\n# @timeout 2 m\nlocalhost:5/a?\n  b={{Shop.Hosts[0]}}\n\n> handler.js\n<> a.json",
        "curl ^\"http://a/?b=1^&c^\" ^\n  -H \"A: \"\"b\"\"\" --data-raw ^\"^{^\\^\"a^\\^\":^\n\n1^}^\"",
    ];

    private readonly TempFolder _folder = new();

    public HttpFileTests()
    {
        _folder.Write("note.txt", "{{a}}");
        _folder.Write("http-client.env.json", """{ "dev": { "a": "dev", "b": "dev", "c": 3 }, "$shared": { "a": "shared", "vault": { "provider": "AzureKeyVault" } } }""");
        _folder.Write(".vscode/settings.json", """
            {
              // The REST Client's
              "editor.tabSize": 2,
              "rest-client.defaultHeaders": { "Accept": "{{far}}" },
              "rest-client.environmentVariables": {
                "$shared": { "far": "away" },
                "dev": { "a": "code", "near": "{{$shared far}}", "Shop": { "Hosts": ["nested"] }, },
                "prod": {},
              },
            }
            """);
        _folder.Write("handler.js", "client.global.set('id', response.status)");
        _folder.Write("http-client.private.env.json", """{ "dev": { "b": "private" } }""");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("@Shop_HostAddress = http://localhost:5\n\nGET {{Shop_HostAddress}}/weatherforecast/\nAccept: application/json\n\n###\n", "http://localhost:5 GET /weatherforecast/")]
    [InlineData("https://localhost?q=a b", "https://localhost GET /?q=a b")]
    [InlineData("  get\tlocalhost:5/x  HTTP/2 ", "http://localhost:5 GET /x")]
    [InlineData("GET /x\nHost: localhost:443", "https://localhost GET /x")]
    [InlineData("GET http://localhost/\n###\nGET http://localhost:5/", "http://localhost GET /, GET http://localhost:5/")]
    [InlineData("GET /{{a}}/{{ b }}/{{c}}", "GET /dev/private/3")]
    [InlineData("@a=1\n# @a = 0\nGET /{{a}}\n###\n@a=2\nGET /{{a}}", "GET /1, GET /2")]
    [InlineData("POST /\n\n<@ .\\note.txt\n\n# The end", "POST / dev")]
    [InlineData("POST /\nContent-Type: multipart/form-data; boundary=b\n\n--b\nA: 1\n\nx\n--b--", "POST / --b\r\nA: 1\r\n\r\nx\r\n--b--")]
    [InlineData("POST /\n\ntext\n\n@id = 5\n###\nGET /{{id}}", "POST / text, GET /5")]
    [InlineData("POST /\nContent-Type: application/json\n\n{}\n\n@id = 5", "POST / {}")]
    [InlineData("GET /{{near}}/{{Shop.Hosts[0]}}", "GET /away/nested")]
    [InlineData("GET /search?\n    q=a:b&\n    page=2\n  Accept: text/html", "GET /search?q=a:b&page=2")]
    [InlineData("/*\n * Licence\n### no\n */\n\n/* one line */\nGET /a", "GET /a")]
    [InlineData("# @no-log\n# @todo ask\nGET /a\n\n<> 2026-03-04T101500.200.json\n>>! out.json", "GET /a")]
    [InlineData("GET /a\n###\nHTTP/1.1 200 OK\nServer: x", "GET /a")]
    [InlineData("< {%\n  request.variables.set('a', 'Pan')\n%}\nGET /{{a}}\n###\nGET /{{a}}", "GET /Pan, GET /dev")]
    [InlineData("shop.example/a", "http://shop.example GET /a")]
    [InlineData("localhost:5 HTTP/1.1", "http://localhost:5 GET /")]
    [InlineData("@q = a&b ü\nGET /?q={{%q}}", "GET /?q=a%26b%20%C3%BC")]
    [InlineData($"POST /\n{Form}\n\nscope=a b&city=Köln&rate=5%&to=a%2Fb+c", "POST / scope=a%20b&city=K%C3%B6ln&rate=5%25&to=a%2Fb+c")]
    [InlineData($"# @no-auto-encoding\nPOST /\n{Form}\n\nscope=a b", "POST / scope=a b")]
    [InlineData("GRAPHQL /\n\nquery { books { id } }", """POST / {"query":"query { books { id } }"}""")]
    [InlineData(
        "GRAPHQL /\n\n{ a(b: \"{\", c: {}) }\n{ \"d\": {{c}} }", """POST / {"query":"{ a(b: \"{\", c: {}) }","variables":{ "d": 3 }}""")]
    [InlineData("POST /\nX-REQUEST-TYPE: GraphQL\n\nquery {\n  a\n}\n\n{}", """POST / {"query":"query {\n  a\n}","variables":{}}""")]
    [InlineData("POST /\n\n{}\n\n> {%\n// ###\nclient.log(new Date())\n%}", "POST / {}")]
    [InlineData("GET /\n\n> handler.js\n###\nGET /{{id}}", "GET /, GET /id")]
    [InlineData("curl -sSX PUT \\\n  -d 'a={{a}}' -d \"b=\\\"\" \\\n  localhost:5/t | jq .", "http://localhost:5 PUT /t a=dev&b=\"")]
    [InlineData(@"curl 'http://a/' --data-raw $'it\'s\n\u0021\xc3\xbc'", "http://a POST / it's\n!ü")]
    [InlineData(
        "curl ^\"http://a/?b=1^&c=^%^20^\" ^\n  --data-raw ^\"^{^\\^\"a^\\^\":^\n\n1^}^\"", "http://a POST /?b=1&c=%20 {\"a\":\n1}")]
    [InlineData("curl \"http://a/\" ^\n  --data-raw \"{\"\"a\"\":1}\"", "http://a POST / {\"a\":1}")]
    [InlineData(@"curl 'http://[::1]:5/?a=\{\{b\}\}\[{{c}}\]'", "http://[::1]:5 GET /?a=%7B%7Bb%7D%7D[3]")]
    [InlineData(@"curl --globoff 'http://a/[1-2]\[{a,b}'", @"http://a GET /[1-2]\[{a,b}")]
    [InlineData("curl -T note.txt 'http://a/b/?c=/'", "http://a PUT /b/note.txt?c=/")]
    [InlineData("curl -T note.txt 'http://a/b?c=/'", "http://a PUT /b?c=/")]
    [InlineData("curl -A '' -H 'User-Agent: b' http://a/", "http://a GET /")]
    [InlineData("@a = {{a}}-1\n@b = {{%b}}-{{a}}\n@far = {{far}}!\nGET /{{a}}/{{b}}/{{far}}", "GET /dev-1/private-dev-1/away!")]
    [InlineData("@a = {{x}}\n@x = {{a}}-1\nGET /{{a}}", "GET /dev-1")]
    public void Read_OrdinaryForm_GivesItsRequests(string text, string expected)
    {
        var list = Workshop.Good(Read(text, "dev"));

        Assert.Equal(expected, $"{list.Target} {string.Join(", ", list.Requests.Select(request => $"{request.Method} {Text(request.Url)} {Text(request.Body)}".Trim()))}".Trim());
    }

    [Theory]
    [InlineData("GET /\n\n> {%\nclient.log(1)\nfor (;;) {}\n%}", 5, "can't translate 'for (;;) {}'")]
    [InlineData("GET /\n\n> {%\nconst a = Date.now()\nclient.global.set('a', a)\n%}\n###\nGET /{{a}}", 4, "can't translate 'Date.now()'")]
    [InlineData("GET /\n\n> {% client.assert(response.time < 5) %}", 3, "can't translate 'response.time'")]
    [InlineData("GET /\n\n> {%\n\nclient.test(\n%}", 6, "isn't valid JavaScript")]
    [InlineData("GET /\n\n> {% client.log(1)", 3, "no closing '%}'")]
    [InlineData("GET /\n\n> {% %}\nGET /b", 4, "Put a line with ###")]
    [InlineData("< {% request.variables.set('a', 1 + 1) %}\nGET /{{a}}", 1, "a fixed text or number")]
    [InlineData("GET /{{id}}\n\n> handler.js", 1, "only after this request")]
    [InlineData("# @ref login\nGET /", 1, "doesn't support '@ref'")]
    [InlineData("# @timeout soon\nGET /", 1, "isn't a time")]
    [InlineData("GET /\n# @no-redirect", 2, "inside a request")]
    [InlineData("@code = 1\n# @prompt code The code\nGET /{{code}}", 3, "--param code=VALUE")]
    [InlineData("curl --proxy a http://b", 1, "option '--proxy'")]
    [InlineData("curl http://a -H \"A: $TOKEN\"", 1, "$processEnv")]
    [InlineData("curl http://a -d 'x", 1, "isn't closed")]
    [InlineData("curl http://a ;\ncurl http://b", 1, "more than one address")]
    [InlineData("curl 'http://a/[1-2]'", 1, "Add -g")]
    [InlineData("curl 'http://a/{a,b}'", 1, "Add -g")]
    [InlineData("curl -A '' http://a/", 1, "--set http.headers.User-Agent=")]
    [InlineData("curl -H accept: http://a/", 1, "--set http.headers.Accept=")]
    [InlineData("curl -e 'b;auto' http://a/", 1, "Remove ';auto'")]
    [InlineData("curl -T note.txt -d b http://a/", 1, "--upload-file together")]
    [InlineData("GET http://a/\nHost: ü", 2, "Punycode")]
    [InlineData("### a\nGET /\n###\nGET http://b.{{a.response.body.*}}/", 4, "isn't an HTTP address")]
    [InlineData("### a\nGET /\n###\nGET http://b:{{a.response.body.*}}/", 4, "isn't an HTTP address")]
    [InlineData("### a\nGET /\n###\nGET http://b{{a.response.body.*}}@c/", 4, "isn't an HTTP address")]
    [InlineData("My requests\nGET /", 1, "isn't an HTTP request")]
    [InlineData("WEBSOCKET ws://localhost/", 1, "isn't an HTTP request")]
    [InlineData("GET /a\n\nGET /b", 3, "Put a line with ###")]
    [InlineData("GET /a\n\nAccept: text/html", 3, "would be sent as a body")]
    [InlineData("POST /\n{ \"a\": 1 }", 2, "isn't a header")]
    [InlineData("GET /\nA: {{c}}", 2, "-e dev")]
    [InlineData("GET /{{vault}}", 1, "reads no secret stores")]
    [InlineData("@x={{x}}\nGET /{{x}}", 2, "refers to itself")]
    [InlineData("GET /{{a}", 1, "no matching")]
    [InlineData("GET /{{$random.beer}}", 1, "isn't supported")]
    [InlineData("GET /{{$processEnv ORCA_NOT_SET}}", 1, "Set ORCA_NOT_SET")]
    [InlineData("GET /{{later.response.body.*}}", 1, "names no request above")]
    [InlineData("### a\nGET /\n###\nGET /{{a.response.body.$..id}}", 4, "isn't supported")]
    [InlineData("GET /\nAuthorization: AWS ann pw", 2, "can't sign in with AWS")]
    [InlineData("GET /\nAuthorization: Digest ann {{$guid}}", 2, "can't change")]
    [InlineData("GET /\nAuthorization: Digest ann pw\n###\ncurl --digest -u bob:pw /", 4, "another login")]
    [InlineData("GET http://a/\n###\nGET http://b/\nAuthorization: NTLM ann pw", 3, "server of the first request")]
    [InlineData("curl --resolve a:80 http://a/", 1, "host:port:address")]
    [InlineData("POST /\n\n< ./nope.json", 3, "No file found")]
    [InlineData("# Nothing", 0, "has no request")]
    [InlineData("@host = http://localhost:5 # dev\nGET {{host}}/a", 2, "puts a comment")]
    [InlineData("@host = http://localhost:5/v1 // dev\nGET {{host}}/a", 2, "puts a comment")]
    [InlineData("@host = http://localhost:5#dev\nGET {{host}}/a", 2, "puts a comment")]
    [InlineData("POST /\nContent-Type: application/x-www-form-urlencoded\n\na=1\nb=2", 5, "Begin it with &")]
    [InlineData("POST /\n\nEXEC find\n@id = 5", 4, "a line of the body")]
    [InlineData("POST /{{id}}\n\n@id = 5\ntext", 3, "a line of the body")]
    [InlineData("@c = {{c}}-1\nGET /{{c}}", 2, "-e dev")]
    [InlineData("curl --cacert nope.pem https://a/", 1, "No file found")]
    [InlineData("curl --key note.txt https://a/", 1, "Add --cert")]
    [InlineData("curl --cert-type DER https://a/", 1, "PEM or P12")]
    [InlineData("curl -E note.txt https://a/\n###\ncurl -E handler.js https://a/", 3, "a run has one")]
    public void Read_WhatOrcaCannotDo_IsRefusedWithItsLine(string text, int line, string expected)
    {
        var problem = Workshop.OnlyProblem(Read(text));

        Assert.Contains(expected, problem.What);
        Assert.Equal(line, problem.Line);
    }

    [Fact]
    public void Read_SeveralProblems_ListsEachCauseOnce() => Assert.Equal(
        [1, 1, 2, 6, 9],
        Read("GET /{{x}}/{{y}}\nA: \a\n###\nGET /{{x}}\n###\nNonsense here\n###\nGET /\n> {% eval('') %}")
            .Problems.Select(problem => problem.Line));

    [Theory]
    [InlineData("3", "login one")]
    [InlineData("LAST", "login one last")]
    [InlineData("free,5", "free sent")]
    [InlineData("6", "login one last")]
    public void Read_Only_GivesThoseAndTheOnesTheyNeed(string only, string expected)
    {
        var text = """
            ### login
            POST /
            > {% client.global.set("token", response.body.token) %}
            ### broken
            GET /{{nothing}}
            > {% while (true) {} %}
            ### one
            GET /{{token}}
            ### free
            GET /
            ### sent
            GET /{{free.request.headers.Accept}}
            ### last
            GET /{{one.response.body.*}}
            """;

        var list = Workshop.Good(Read(text, only: only.Split(',')));

        Assert.Equal(expected, string.Join(' ', list.Requests.Select(request => request.Name)));
        Assert.All(list.Requests.SelectMany(request => request.Url), part => Assert.True(part.Request is null or 1));
    }

    [Theory]
    [InlineData("prod", "GET /", "away")]
    [InlineData("prod", "GET /\naccept: own", "own")]
    [InlineData("dev", "GET /", null)]
    public void Read_EnvironmentOfTheRestClient_BringsItsDefaultHeaders(string environment, string text, string? expected) =>
        Assert.Equal(expected, RequestList.Find(Workshop.Good(Read(text, environment)).Requests[0].Headers, "Accept"));

    [Theory]
    [InlineData("GET /\nAuthorization: ntlm CORP\\ann p w", AuthScheme.Ntlm, "CORP\\ann", "p w")]
    [InlineData("GET /\nAuthorization: Digest {{c}}:pw", AuthScheme.Digest, "3", "pw")]
    [InlineData("curl -u : --negotiate http://a/", AuthScheme.Negotiate, HttpAuth.ProcessAccount, null)]
    public void Read_LoginWithAChallenge_IsASettingAndNoHeader(string text, AuthScheme scheme, string account, string? password)
    {
        var list = Workshop.Good(Read(text, "dev"));

        var auth = list.Http!.Auth!;
        Assert.Equal((scheme, account, password), (auth.Scheme, auth.User ?? auth.Accounts, auth.Password));
        Assert.Empty(list.Requests[0].Headers);
    }

    [Fact]
    public void Read_CurlWithAnEmptyReferer_HasNoHeader() => Assert.Empty(Workshop.Good(Read("curl -e '' http://a/")).Requests[0].Headers);

    [Theory]
    [InlineData("", null)]
    [InlineData("> {% if (response.status === 401) client.global.clear('v') %}", "file")]
    public void Read_ValueThatIsClearedForTheNextIteration_FallsBackToTheVariable(string handler, string? expected)
    {
        var list = Workshop.Good(Read("@v = file\nGET /\n> {% client.global.set('v', 1) %}\n###\nGET /{{v}}\n" + handler));

        Assert.Equal(expected, list.Requests[1].Url[1].Fallback?.Single().Text);
    }

    [Fact]
    public void Read_OnlyWithAnUnknownName_SuggestsOne() =>
        Assert.Contains("Did you mean 'orders'?", Workshop.OnlyProblem(Read("### orders\nGET /", only: ["ordres"])).What);

    [Theory]
    [InlineData("GET /{{c}}", "/3", 1)]
    [InlineData("GET /{{a}}", "/shared", 0)]
    public void Read_NoEnvironmentChosen_TakesTheOnlyOneIfItMust(string text, string path, int notes)
    {
        _folder.Write(".vscode/settings.json", "not about environments");

        var list = Workshop.Good(Read(text));

        Assert.Equal(path, Text(list.Requests[0].Url));
        Assert.Equal(notes, list.Notes.Count(note => note.Contains("'dev'")));
    }

    [Theory]
    [InlineData("", "GET /\n###\n", "", 500)]
    [InlineData("POST /\n\n", "{{%a}}", "", 10_000)]
    [InlineData("GET /{{v0}}\n@v0 = ", "{{%vN}}\n@vN = ", "end", 19)]
    [InlineData("GET /\n", "A: b\n", "", 50_000)]
    [InlineData("curl http://a/", " -s", "", 50_000)]
    [Trait("Duration", "Slow")]
    public void Read_AtALimit_IsAcceptedButNotPastIt(string start, string piece, string end, int limit)
    {
        Assert.Empty(Read(Repeat(limit)).Problems);
        Assert.NotEmpty(Read(Repeat(limit + 1)).Problems);

        string Repeat(int count) => start + string.Concat(Enumerable.Range(1, count).Select(i => piece.Replace("N", $"{i}"))) + end;
    }

    [Theory]
    [InlineData("PUT http://a/\n\n< big", 1 << 20, null, null)]
    [InlineData("PUT http://a/\n\n< big", (1 << 20) + 1, null, "drones in other processes")]
    [InlineData("PUT http://a/\n\n< big\n< big", 600_000, 1, null)]
    [InlineData("PUT http://a/\n\n< big", 1 << 30, 1, null)]
    [InlineData("PUT http://a/\n\n< big", (1 << 30) + 1, 1, "limit of 1 GiB")]
    [InlineData("curl --data-urlencode @big http://a/", 2 << 20, 1, "--data-binary")]
    [InlineData("### a\nPUT http://a/\n\n< big\n###\nGET /{{a.request.body.*}}", 2 << 20, 1, "too large for that")]
    public async Task Prepare_LargeFile_IsForLocalRunsUpToTheLimit(string text, int size, int? drones, string? expected)
    {
        using (var file = File.OpenHandle(_folder.At("big"), FileMode.Create, FileAccess.Write))
        {
            RandomAccess.SetLength(file, size);
        }

        if (Read(text).TryGet(out var list, out var problems))
        {
            var ct = TestContext.Current.CancellationToken;
            problems = (await new RequestRun("a", list).PrepareAsync(new(), drones, TimeProvider.System, ct)).Problems;
        }

        Assert.Equal(expected is null ? 0 : 1, problems.Length);
        Assert.All(problems, problem => Assert.Contains(expected!, problem.What));
    }

    [Fact]
    public void FindUpload_FileThatOnlyAPlanNames_IsRefused() =>
        Assert.Throws<NotSupportedException>(() => UploadFile.Of(new(PartKind.File, _folder.At("note.txt"))));

    [Fact]
    public void Read_VariablesThatMultiply_StopsAtTheLimit() => Assert.Contains("limit of 1 MiB", Workshop.OnlyProblem(
        Read($"@v0={new string('x', 1000)}\n{string.Concat(Enumerable.Range(0, 15).Select(i => $"@v{i + 1}=" + "{{v#}}{{v#}}{{v#}}\n".Replace("#", $"{i}")))}GET /{{{{v15}}}}")).What);

    [Theory]
    [InlineData("(", "1", ")")]
    [InlineData("1+", "1", "")]
    [InlineData("", "response.body", ".a")]
    [InlineData("if(1){", "client.assert(1)", "}")]
    public void Read_HandlerNestedVeryDeep_IsRefused(string before, string middle, string after)
    {
        var nested = string.Concat(Enumerable.Repeat(before, 100_000)) + middle + string.Concat(Enumerable.Repeat(after, 100_000));

        Assert.NotEmpty(Read($"GET /\n> {{% {(after == "}" ? nested : $"client.assert({nested} && a)")} %}}").Problems);
    }

    [Fact]
    public void Read_Latin1_NamesTheEncoding() => Assert.Contains("Line 2 of a.http isn't UTF-8", Workshop.OnlyProblem(Read("\nGET /müller", encoding: Encoding.Latin1)).What);

    [Fact]
    public void Read_OtherEncodingsAndLineEnds_GivesTheSameRequests() => Assert.Single((
        from encoding in new[] { new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32 }
        from end in new[] { "\n", "\r\n", "\r" }
        from margin in new[] { "", "\n \n" }
        select JsonSerializer.Serialize(Workshop.Good(Read((margin + RequestRunTests.Shop + margin).ReplaceLineEndings(end), encoding: encoding)))).Distinct());

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_MutatedFile_IsRefusedOrSendable() => Fuzz.Run(500, random =>
    {
        var text = Fuzz.Mutate(random, Samples);
        if (!Read(text, only: random.Next(8) == 0 ? ["2"] : []).TryGet(out var list, out var problems))
        {
            Assert.NotEmpty(problems);
            Assert.All(problems, problem => Assert.InRange(problem.Line, 0, text.Split('\r', '\n').Length));
            return;
        }

        Assert.Distinct(list.Requests.Select(request => request.Name));
        Assert.All(list.Requests, (request, i) =>
        {
            Assert.True(
                request.Url[0] is { Request: not null } or { Kind: PartKind.Captured } or { Text: ['/', ..] or ['h', 't', 't', 'p', ..] });
            Assert.DoesNotContain(request.GetParts(), part => part.Request >= i);
            Assert.DoesNotContain(request.Headers, header => !header.IsBasic && Text(header.Value).Contains('\n'));
        });
        if (new RequestRun("a", list).BuildSpec(new()).TryGet(out var spec, out _))
        {
            var received = RequestCodec.Decode(spec.Requests!).Requests;
            Assert.Equal(JsonSerializer.Serialize(list.Requests), JsonSerializer.Serialize(received));
            var program = new ProgramWriter(new RequestTranslator(list.Requests).Translate(spec.Plan)).Write().Text
                .Replace("#:sdk", "//");
            Assert.Empty(Microsoft.CodeAnalysis.CSharp.SyntaxFactory.ParseCompilationUnit(program).GetDiagnostics());
        }
    });

    private static string Text(RequestPart[] parts) => string.Concat(parts.Select(part => part.Text));

    private Outcome<RequestList> Read(string text, string? environment = null, Encoding? encoding = null, string[]? only = null)
    {
        File.WriteAllText(_folder.At("a.http"), text, encoding ?? Encoding.UTF8);
        var file = new HttpFile(_folder.At("a.http")) { Only = only ?? [], Translator = HandlerReader.Read };
        return file.Read(environment, new Dictionary<string, string>());
    }
}
