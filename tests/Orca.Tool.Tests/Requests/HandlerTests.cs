using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Execution.Requests;
using Orca.TestKit;
using Orca.Tool.Translating;

namespace Orca.Tests.Tool;

public sealed class HandlerTests : IDisposable
{
    // Rider's client, which runs the tests after the script.
    private const string Witness = """
        for (const script of require("./scripts.json")) {
            const values = {}, tests = [];
            const client = { test: (_, run) => tests.push(run), global: { set: (k, v) => values[k] = v, get: k => values[k] } };
            new Function("client", "response", script)(client, { status: 200 });
            for (const run of tests) run();
            console.log(encodeURIComponent(values.out));
        }
        """;

    private static readonly string[] Texts =
        ["''", "'/'", "'a'", "'/a/b//1'", "'2'", "'ab ab'", "'$&$$$1'", "\"$`-$'\"", @"'\ufeff\t a\u0085\u00a0'"];

    private static readonly string[] Numbers = ["0", "1", "2", "5", "-1", "-3", "1.9", "-0.5", "4294967297", "1e30"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, 150)]
    [InlineData(true, 10)]
    [Trait("Duration", "Slow")]
    public async Task Run_RandomScripts_GiveTheValuesThatNodeGives(bool asProgram, int count)
    {
        await using var target = await RecordingTarget.StartAsync();
        var first = Seeds.First(0);
        string[] scripts = [.. Enumerable.Range(first, count).Select(seed => DrawScript(new(seed)))];
        _folder.Write("scripts.json", JsonSerializer.Serialize(scripts));
        var requests = scripts.Select(script => $"> {{% {script} %}}\n###\nPOST /\n\n{{{{out}}}}\n");
        _folder.Write("a.http", $"GET {target.Url}/\n{string.Concat(requests)}");
        var expected = (await NodePackages.RunAsync(_folder, Witness)).Trim().Split('\n');

        var ended = await OrcaHere.RunAsync(_folder.Path, asProgram ? ["new", "--from", "a.http"] : ["run", "a.http", "--once"]);
        if (asProgram)
        {
            var source = await File.ReadAllTextAsync(_folder.At("load.cs"), TestContext.Current.CancellationToken);
            ended = await OrcaProcess.RunProgramAsync(CompiledProgram.Create(_folder, source), _folder.Path, ["--once"]);
        }

        Assert.True(ended.ExitCode == ExitCode.Passed, $"{Seeds.HowToRepeat(first)}\n{ended}");
        var sent = expected.Select(line => $"POST /|||{Uri.UnescapeDataString(line)}");
        var failure = Record.Exception(() => Assert.Equal(sent, target.Requests.Skip(1)));
        Assert.True(failure is null, $"{Seeds.HowToRepeat(first)}\n{failure}");
    }

    [Theory]
    [InlineData("", "if (response.status) {} else {", "client.assert(1)", "}", 20, "20 deep")]
    [InlineData("", "if (response.status) ", "client.assert(1)", "", 20, "20 deep")]
    [InlineData("", "client.test('a', () => {", "client.assert(1)", "})", 20, "20 deep")]
    [InlineData("", "{", "const a = 1", "}", 20, "20 deep")]
    [InlineData("", "if (response.status) {} else ", "client.assert(1)", "", 100, "100 conditions")]
    [InlineData("const a = ", "response.body.a + ", "1", "", 99, "100 terms")]
    [InlineData("const a = `", "${response.status}-", "`", "", 100, "100 terms")]
    public void Read_AtALimit_IsAcceptedButNotPastIt(string start, string open, string middle, string close, int limit, string expected)
    {
        Assert.NotEmpty(RequestCodec.Encode([new("a", "GET", [], [], []) { Handler = Workshop.Good(Read(limit)) }]).Json);
        Assert.Contains(expected, Workshop.OnlyProblem(Read(limit + 1)).What);

        Outcome<HandlerAction[]> Read(int count) => HandlerReader.Read(
            string.Concat([start, .. Enumerable.Repeat(open, count), middle, .. Enumerable.Repeat(close, count)]), isBeforeRequest: false);
    }

    [Theory]
    [InlineData("const a = 1; { client.assert(a); const a = 2 }")]
    [InlineData("{ let a = 1 } client.assert(a)")]
    [InlineData("client.test('t', () => { var a = 1 }); client.assert(a)")]
    [InlineData("{ const response = 1 }")]
    [InlineData("const a = 'a'.replace(/a/g, '')")]
    [InlineData("const a = 'a'.slice(0, null)")]
    [InlineData("const a = 'a'.slice('0x1')")]
    [InlineData("const a = 'a'.toUpperCase()")]
    public void Read_WhatWouldMeanSomethingElse_IsRefused(string script) =>
        Assert.Contains("can't translate", Workshop.OnlyProblem(HandlerReader.Read(script, isBeforeRequest: false)).What);

    [Theory]
    [InlineData("response.body.token", "\"abc\"")]
    [InlineData("response.body.items[0]", """{"id":9007199254740993}""")]
    [InlineData("response.body.items.slice(1)", "[2]")]
    public void Apply_CapturesAPartOfABody_KeepsOnlyThatPart(string expression, string expected)
    {
        const int Size = 1 << 20, Users = 40;
        var body = $$"""{ "token": "abc", "items": [{ "id": 9007199254740993 }, 2], "rest": "{{new string('x', Size)}}" }""";
        var handler = Workshop.Good(HandlerReader.Read($"client.global.set('a', {expression})", isBeforeRequest: false));
        var before = GC.GetTotalMemory(forceFullCollection: true);

        var values = Enumerable.Range(0, Users).Select(_ => Capture(handler, body)).ToList();

        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, Size * Users / 2);
        Assert.All(values, value => Assert.Equal(expected, value!.ToJsonString()));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static JsonNode? Capture(HandlerAction[] handler, string body)
    {
        using var response = new HttpResponseMessage();
        var run = new HandlerRun(null!, null!, null!, response) { Values = [], BodyText = body, SentBody = "" };
        run.Apply(handler);
        return run.Values["a"];
    }

    private static string DrawScript(Random random)
    {
        return $"client.global.set('out', '>'); const c = 0; {Block(3)} var a = a ?? 7, b = b ?? 8; {Show("a")} {Show("b")} "
            + string.Concat(Enumerable.Range(0, 6).Select(_ => Show(Cut())));

        static string Show(string value) => $"client.global.set('out', client.global.get('out') + ';' + ({value} ?? '-'));";

        string Name() => Fuzz.OneOf(random, "a", "b", "c");

        string Block(int depth) => string.Join(' ', Enumerable.Range(0, random.Next(1, 4)).Select(_ => Statement(depth - 1)));

        string Statement(int depth) => random.Next(depth > 0 ? 8 : 3) switch
        {
            0 => $"var {Fuzz.OneOf(random, "a", "b")} = {random.Next(3)};",
            1 => $"var {Fuzz.OneOf(random, "a", "b")} = ({Name()} ?? response.status) + 1;",
            2 => Show(Name()),
            3 => $"{{ let c = {random.Next(9)}; {Block(depth)} }}",
            4 => $"if (!{Name()}) {{ {Block(depth)} }}",
            5 => $"if ({Name()}) {Statement(0)} else {Statement(depth - 1)}",
            6 => $"{{ client.test('t', () => {{ {Block(depth)} }}); const c = {random.Next(9)}; }}",
            _ => $"client.test('t', function () {{ {Block(depth)} }});",
        };

        string Arguments(int count) =>
            string.Join(", ", Enumerable.Range(0, count).Select(_ => Fuzz.OneOf(random, random.Next(2) == 0 ? Texts : Numbers)));

        string Cut() => Fuzz.OneOf(random, Texts) + random.Next(6) switch
        {
            0 => ".trim()",
            1 => $".replace({Fuzz.OneOf(random, "'a'", "''", "1")}, {Arguments(1)})",
            2 => $".split('/').slice({Arguments(random.Next(3))})[0]?.[0]",
            _ => $".{Fuzz.OneOf(random, "split", "slice", "substring")}({Arguments(random.Next(3))})",
        };
    }
}
