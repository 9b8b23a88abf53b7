using System.Text.Json.Nodes;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>Comparisons and searches that the tool starts, from each source.</summary>
public sealed class ExperimentTests : IDisposable
{
    private const string Plan = """{ "scenarios": { "requests": { "test": "program", "load": [ { "users": 1, "for": "1h" } ] } } }""";
    private const string TenIterations = """--set scenarios.requests.load=[{"iterations":10,"users":1,"for":"1m"}]""";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("http://127.0.0.1:1/shop")]
    [InlineData("shop.http")]
    [InlineData("load@1.0.0")]
    [InlineData("program")]
    public async Task AgainstAndFind_FromEachSource_MakeTheirRuns(string source)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("shop.http", "GET /shop");
        _folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        var program = Compile(_folder, """await user.Http.GetStringAsync("shop", ct)""");
        new TestPackage("load", "1.0.0").File("lib/net10.0/load.dll", File.ReadAllBytes(program)).File("orca.json", Plan).WriteTo(Directory.CreateDirectory(_folder.At("feed")).FullName);
        var options = $"{source} -t {target.Url}/B/ -f feed --cache cache {RunOptionsTests.AnySpeed}";

        var comparison = await RunAsync($"run {options} --against {target.Url}/A/ --rounds 1 {TenIterations}", ExitCode.Passed);
        var order = string.Concat(target.Requests.Chunk(10).Select(run => run.Distinct().Single()["GET /".Length]));
        var capacity = await RunAsync($"find {options} --from 20 --max 25 --for 100ms --until p99<1m", ExitCode.Passed);

        Assert.Equal(("ABBA", "cannotTell"), (order, (string)comparison["finding"]!));
        Assert.Equal(("maximum", 25), ((string)capacity["limit"]!, (int)capacity["rate"]!));
        Assert.Equal(2, Directory.GetDirectories(_folder.At("orca-reports")).Count(folder => File.Exists(Path.Combine(folder, "summary.md"))));
    }

    [Theory]
    [InlineData("", "/shop?a=1")]
    [InlineData("/old?a=2", "/old?a=2")]
    public async Task Against_Url_TakesAServerOrAWholeAddress(string path, string expected)
    {
        await using var target = await RecordingTarget.StartAsync();
        await using var baseline = await RecordingTarget.StartAsync();

        await RunAsync($"run {target.Url}/shop?a=1 --against {baseline.Url}{path} --rounds 1 {TenIterations}", ExitCode.Passed);

        Assert.Equal(Enumerable.Repeat($"GET {expected}|||", 20), baseline.Requests);
    }

    [Fact]
    public async Task Against_OtherCheckout_RunsItsOwnTest()
    {
        using var other = new TempFolder();
        Compile(other, "await Task.Yield()");
        Compile(_folder, "await Task.FromException(new InvalidOperationException())");

        var comparison = await RunAsync($"run program --against {other.Path} --rounds 1 --max 3 {TenIterations}", ExitCode.Failed);

        Assert.Equal("requests fails more often: its failures went from 0% to 100%.", (string)comparison["sentence"]!);
    }

    [Fact]
    public async Task Against_CheckoutsWhoseCodeStartsOneService_IsBadInput()
    {
        using var other = new TempFolder();
        Services.SampleService.Create(_folder, "service");
        var code = $"""
            await LoadTest.Create(args).Service(@"{_folder.At("service", "Shop.dll")}")
                .Scenario("requests", Load.Users(1).For(hours: 1), async (user, ct) => await user.Http.GetAsync("/", ct)).RunAsync();
            """;
        foreach (var program in new[] { CompiledProgram.Create(other, code), CompiledProgram.Create(_folder, code) })
        {
            // The process that guards a service needs this file.
            File.Copy(Path.ChangeExtension(OrcaProcess.Program, ".deps.json"), Path.ChangeExtension(program, ".deps.json"));
        }

        var result = await RunAsync($"run program --against {other.Path} {TenIterations}", ExitCode.BadInput);

        Assert.Contains("Both builds would start", $"{result}");
    }

    [Theory]
    [InlineData("{url}/A/")]
    [InlineData("{checkout}")]
    public async Task Against_Feeds_GoOnWhereTheLastRunStopped(string baseline)
    {
        const string Iteration = """
            await user.Http.GetStringAsync(
                $"/{DataFeed.Circular(System.Linq.Enumerable.Range(0, 99)).Next(user)}"
                + $"/{DataFeed.Unique(System.Linq.Enumerable.Range(0, 99)).Next(user)}", ct)
            """;
        await using var target = await RecordingTarget.StartAsync();
        using var other = new TempFolder();
        Compile(other, Iteration);
        Compile(_folder, Iteration);
        baseline = baseline.Replace("{url}", $"{target.Url}").Replace("{checkout}", other.Path);

        await RunAsync($"run program -t {target.Url}/ --against {baseline} --rounds 1 {TenIterations}", ExitCode.Passed);

        Assert.Equal(["GET /0/0|||", "GET /0/1|||", "GET /10/2|||", "GET /10/3|||"], target.Requests.Chunk(10).Select(run => run[0]));
    }

    // Its parameter has the name of an option of the search.
    private static string Compile(TempFolder folder, string iteration) => CompiledProgram.Create(folder, $"""
        var test = LoadTest.Create(args);
        test.Parameter("max", 0);
        await test.Scenario("requests", Load.Users(1).For(hours: 1), async (user, ct) => {iteration}).RunAsync();
        """);

    private async Task<JsonNode> RunAsync(string line, int exitCode)
    {
        var ended = await OrcaProcess.RunAsync(_folder.Path, [.. line.Split(' '), "--json"]);
        Assert.True(ended.ExitCode == exitCode, ended.Error);
        return JsonNode.Parse(ended.Output)!;
    }
}
