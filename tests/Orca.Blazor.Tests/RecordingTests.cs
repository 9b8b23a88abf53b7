using System.Runtime.Loader;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tests.App;
using Orca.Tool.Commands;
using Orca.Tool.Recordings;
using Orca.Tool.Writing;

namespace Orca.Tests;

/// <summary>Records a visit at the server, and runs the test that Orca writes of it. tests/long/recordings does so with Chromium.</summary>
public sealed partial class RecordingTests : IDisposable
{
    private const string Token = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.c2lnbmVk";

    private static readonly RunPlan Plan = RecordedTest.ReadPlan(OrcaCommand.Parse(["new"])).TryGet(out var plan, out _)
        ? plan
        : throw new InvalidOperationException("The command has no plan.");

    private readonly TempFolder _folder = new();
    private readonly Wiretap _tap = new();

    private string Test => File.ReadAllText(_folder.At("load.cs"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [Trait("Duration", "Slow")]
    [InlineData(Mode.PerPage)]
    [InlineData(Mode.Global)]
    public async Task WrittenTest_OfAFormAndADialog_StoresWhatThePersonDid(Mode mode)
    {
        await using var server = await Server.StartAsync(mode, _tap.Use);
        await server.VisitAsync("/counter", async (page, ct) =>
        {
            await page.Within("tr:contains(Milk)").ClickAsync("Delete", ct);
            await page.ClickAsync("button.icon", ct);
            await page.ClickAsync("Order", until: "Customer", ct);
            await page.Fill("Customer", "Ann Lee").Fill("Quantity", "12").ExpectRefusal().ClickAsync("Save", ct);
            await page.Fill("Quantity", "3").Fill("Express", true).Fill("Day", "2031-05-17").Fill("Time", "10:30").Fill("country", "France")
                .Fill("cities", ["Paris", "Nice"]).Fill("Card", "Card").ClickAsync("Save", until: "Saved", ct);
            await page.Fill("Search", "tea").PressAsync("Search", "Enter", until: "Found", ct);
            await page.Fill("Size", "Large").ClickAsync("Delete", ct);
            await page.ClickAsync("Delete", until: "Deleted", ct);
        });
        string[] recorded = [.. server.Shop.Logged];

        Assert.Equal(0, await CreateAsync(rehearses: false));
        var logged = await RunAsync(server);

        Assert.Contains(""".ClickAsync("Save", until: customer, ct)""", Test);
        Assert.Contains(""".ClickAsync("Delete", until: "Deleted", ct)""", Test);
        Assert.Equal(2, logged.Where(line => line.StartsWith("Ann Lee", StringComparison.Ordinal)).Distinct().Count());
        Assert.Equal([.. WithoutKeys(recorded), .. WithoutKeys(recorded)], WithoutKeys(logged).Select(line => Suffix().Replace(line, "")));

        static IEnumerable<string> WithoutKeys(string[] log) => log.Where(line => !line.StartsWith("input ", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task RehearsedTest_OfALoginInACircuit_UsesTheAccountsAndTheBrowsersAnswers()
    {
        await using var server = await RecordDiaryAsync();

        Assert.Equal(0, await CreateAsync(rehearses: true, new Account("bob", "S3cret-of-bob")));
        var rehearsed = server.Shop.Logged.Count;
        var logged = await RunAsync(server);

        Assert.Equal((6, 4), (rehearsed, logged.Distinct().Count()));
        Assert.All(logged.Chunk(2), visit => Assert.Matches(@"^bob wrote (Rain\w{5,16}) at 640, bob pinned \1$", string.Join(", ", visit)));
        Assert.Equal("{\"measure\":640}\n", File.ReadAllText(_folder.At("data/answers.jsonl")));
        Assert.DoesNotMatch(@"S3cret|eyJ|\bann\b", Test);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Recording_ThatLacksSomething_GivesAProblemOrATestThatFails()
    {
        await using var server = await RecordDiaryAsync();
        var har = Encoding.UTF8.GetString(_tap.ToHar());

        Assert.DoesNotContain("user.Fail", Convert(har));
        Assert.Contains("lacks the WebSocket messages", Convert(har.Replace("_webSocketMessages", "other")));
        Assert.Contains("doesn't repeat the event 'close'", Convert(Change(har, Rename)));
        Seeds.Each(0, Seeds.Count(20, 500), seed =>
        {
            var random = new Random(seed);
            Assert.NotEmpty(Convert(Change(har, bytes => [.. bytes.Select(each => random.Next(3_000) == 0 ? (byte)random.Next() : each)])));
        });

        static byte[] Rename(byte[] bytes) => Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace("\"click\"", "\"close\""));
    }

    private static string Change(string har, Func<byte[], byte[]> change)
    {
        var file = JsonNode.Parse(har)!;
        foreach (var frame in file["log"]!["entries"]!.AsArray().SelectMany(entry => entry!["_webSocketMessages"]?.AsArray() ?? []))
        {
            frame!["data"] = System.Convert.ToBase64String(change(System.Convert.FromBase64String((string)frame["data"]!)));
        }

        return file.ToJsonString();
    }

    private static string Convert(string har) =>
        RecordedTest.Convert(Encoding.UTF8.GetBytes(har), Plan, "users.csv").TryGet(out var converted, out var problems)
            ? new ProgramWriter(converted.Visit.Script).Write().Text
            : problems[0].What;

    private async Task<Server> RecordDiaryAsync()
    {
        var server = await Server.StartAsync(Mode.PerPage, _tap.Use);
        await server.VisitAsync("/diary", async (page, ct) =>
        {
            page.Answer("measure", 640).Answer("whoAmI", Token);
            await page.Fill("Who", "ann").Fill("Word", "S3cret-of-ann").SubmitAsync(until: "Hello", ct);
            await page.Fill("Entry", "Rain").PressAsync("Entry", "Enter", until: "Rain", ct);
            await page.ClickAsync("Pin", until: "pinned", ct);
        });
        return server;
    }

    private Task<int> CreateAsync(bool rehearses, params List<Account> others) => RecordedTest.CreateAsync(
        _tap.ToHar(), _folder.At("load.cs"), Plan, new(rehearses, allowsAll: true, others, terminal: null), isOnlyCopy: false,
        TestContext.Current.CancellationToken);

    /// <summary>Compiles the written test, runs two iterations in this process, and returns what the server has logged.</summary>
    private async Task<string[]> RunAsync(Server server)
    {
        var source = Pause().Replace(Test, "").Replace("#:", "//").Replace("Create(args)", "Create(\"visit\")")
            .Replace("test.Data(", "new DataFile(args[0] + ").Replace("Iterations(1,", "Iterations(2,")
            .Replace("await test.Scenario(", "Last.Result = await test.Scenario(");
        Type[] used = [typeof(Problem), typeof(LoadTest), typeof(WebPage), typeof(BlazorUsers)];
        using var image = new MemoryStream();
        var compiled = TestCompiler.Parse("load", $$"""
            using System; using System.Collections.Generic; using Orca;
            {{source}}
            static class Last { public static LoadTestResult? Result; }
            """)
            .AddReferences(used.Select(type => MetadataReference.CreateFromFile(type.Assembly.Location)))
            .WithOptions(new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable))
            .Emit(image);
        Assert.True(compiled.Success, $"{string.Join('\n', compiled.Diagnostics)}\n{source}");
        image.Position = 0;
        var program = new AssemblyLoadContext(name: null, isCollectible: true).LoadFromStream(image);
        server.Shop.Logged.Clear();
        await Task.Run(() => program.EntryPoint!.Invoke(null, [new[] { _folder.At("data") + Path.DirectorySeparatorChar }]));
        var report = ((LoadTestResult)program.GetType("Last")!.GetField("Result")!.GetValue(null)!).Report!;
        Assert.True(report.Totals.Ok == 2, $"{report.Sentence}\n{Test}");
        return [.. server.Shop.Logged];
    }

    [GeneratedRegex(@"(?<=^Ann Lee)\w+")]
    private static partial Regex Suffix();

    [GeneratedRegex(@"await user\.ThinkAsync.*|\.Think\([^)]*\)")]
    private static partial Regex Pause();
}
