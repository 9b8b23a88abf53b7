using System.Text.Json.Nodes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Orca.TestKit;

namespace Orca.Tests.Tool.Apis;

/// <summary>Drawn documents with odd names and cyclic schemas, and damaged ones.</summary>
public sealed class OddDocumentTests
{
    private const string Usings = "using System; using System.Collections.Generic; using System.Threading.Tasks; using Orca;";

    private static readonly string[] Names =
    [
        "id", "name", "class", "user", "ct", "test", "api", "token", "Equals", "1st", "größe", "a b", "a.b[0]", "__x", "", "名前",
        "{", "}",
        "\"); Injected(); //", "\nInjected();", "\u2028Injected();", "*/ Injected(); /*", "\\", "//evil.test", "@evil.test", "'", "..",
    ];

    [Fact]
    public async Task New_OddNamesAndCycles_CompilesWithoutAWarningAndKeepsThemText() =>
        await Seeds.EachAsync(1, Seeds.Count(few: 40, many: 2_000), async seed =>
        {
            using var folder = new TempFolder();
            folder.Write("api.json", Draw(new(seed)).ToJsonString());

            var ended = await OrcaHere.RunAsync(folder.Path, "new", "--from", "api.json", "--writes");

            Assert.True(ended.ExitCode == 0, ended.Error);
            var source = File.ReadAllText(folder.At("load.cs")).Replace("#:sdk", "//").Replace("\n#:package", "\n//");
            var compiled = TestCompiler.Parse("load", $"{Usings}\n{source}")
                .AddReferences(((Type[])[typeof(LoadTest), typeof(Problem), typeof(WebPage)])
                    .Select(type => MetadataReference.CreateFromFile(type.Assembly.Location)))
                .WithOptions(new(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable));
            var faults = compiled.GetDiagnostics().Where(found => found.Severity >= DiagnosticSeverity.Warning).ToList();
            Assert.True(faults is [], $"{string.Join('\n', faults)}\n{source}");
            var calls = compiled.SyntaxTrees[0].GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>();
            var addresses = calls
                .Where(call => call.Expression is MemberAccessExpressionSyntax { Name.Identifier.Text: "GetAsync" or "SendAsync" })
                .Select(call => $"{call.ArgumentList.Arguments[^2]}");
            Assert.All(addresses, address => Assert.Matches(@"^\$?""/(?![/\\])", address));
        });

    [Fact]
    public async Task New_DamagedDocument_WritesATestOrOneSentence() =>
        await Seeds.EachAsync(1, Seeds.Count(few: 150, many: 10_000), async seed =>
        {
            using var folder = new TempFolder();
            var random = new Random(seed);
            var text = seed % 2 == 0 ? PetShop.Document : Draw(random).ToJsonString();
            folder.Write("api.yaml", Fuzz.Mutate(random, text));

            var ended = await OrcaHere.RunAsync(folder.Path, "new", "--from", "api.yaml", "--writes");

            Assert.Equal(File.Exists(folder.At("load.cs")) ? 0 : 2, ended.ExitCode);
            Assert.DoesNotContain('\n', ended.Error.TrimEnd());
        });

    private static JsonObject Draw(Random random)
    {
        JsonObject paths = new() { ["/first"] = new JsonObject { ["get"] = Operation([]) } };
        for (var i = 0; i < 4; i++)
        {
            var (list, parameter) = ($"/{Name()}/x{i}", Name().Trim('{', '}') + "p");
            paths[list] = new JsonObject { ["get"] = Operation([]), ["post"] = Operation([]) };
            paths[$"{list}/{{{parameter}}}"] =
                new JsonObject { ["get"] = Operation([parameter]), ["put"] = Operation([parameter]), ["delete"] = Operation([parameter]) };
        }

        return new()
        {
            ["openapi"] = Fuzz.OneOf(random, "3.0.3", "3.1.0"),
            ["servers"] =
                new JsonArray(new JsonObject { ["url"] = Fuzz.OneOf(random, "/", "//evil.test//", $"http://evil.test/{Name()}") }),
            ["paths"] = paths,
            ["components"] = new JsonObject { ["schemas"] = new JsonObject { ["s0"] = Composite(), ["s1"] = Composite() } },
        };

        string Name() => Fuzz.OneOf(random, Names);

        JsonObject Operation(string[] inPath) => new()
        {
            ["tags"] = new JsonArray(Name() + "t"),
            ["summary"] = Name(),
            ["parameters"] = new JsonArray(
                [.. inPath.Select(name => Parameter(name, "path")), Parameter(Name(), Fuzz.OneOf(random, "query", "header"))]),
            ["requestBody"] = Content(Fuzz.OneOf(random, "application/json", "application/x-www-form-urlencoded", "multipart/form-data")),
            ["responses"] = new JsonObject { [Fuzz.OneOf(random, "200", "201")] = Content("application/json") },
        };

        JsonObject Parameter(string name, string place) =>
            new() { ["name"] = name, ["in"] = place, ["required"] = true, ["schema"] = Schema() };

        JsonObject Content(string type) => new() { ["content"] = new JsonObject { [type] = new JsonObject { ["schema"] = Schema() } } };

        JsonObject Composite() => new()
        {
            ["properties"] =
                new JsonObject(random.GetItems(Names, 5).Distinct().Select(name => KeyValuePair.Create(name, (JsonNode?)Schema()))),
            ["required"] = new JsonArray([.. random.GetItems(Names, random.Next(2) * 20).Distinct().Select(name => (JsonNode)name)]),
            [Fuzz.OneOf(random, "allOf", "oneOf")] = new JsonArray(Schema()),
        };

        JsonObject Schema() => random.Next(8) switch
        {
            0 => new() { ["type"] = "array", ["items"] = Schema() },
            1 => new() { ["type"] = "number", ["example"] = JsonNode.Parse(Fuzz.OneOf(random, "-1.5", "1e40", "2E-3", "9e20")) },
            2 => new() { ["type"] = "string", [Fuzz.OneOf(random, "example", "format", "default")] = Name() },
            3 => new() { ["type"] = Fuzz.OneOf(random, "integer", "boolean"), ["maxLength"] = random.Next(30) },
            _ => new() { ["$ref"] = $"#/components/schemas/s{random.Next(3)}" },
        };
    }
}
