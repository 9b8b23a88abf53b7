using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

/// <summary>How the process of a load test ends: its exit code, and its report.</summary>
public sealed class ProgramEndTests : IDisposable
{
    private const string Visit = """.Scenario("visit", Load.Iterations(2, 1).For(minutes: 1), (user, ct) => Task.CompletedTask)""";

    private readonly TempFolder _folder = new();

    private JsonNode Report => JsonNode.Parse(
        File.ReadAllText(Directory.GetFiles(_folder.At("orca-reports"), "report.json", SearchOption.AllDirectories).Single()))!;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Run_PassesAfterOneThatFailed_KeepsTheExitCode()
    {
        var ended = await RunAsync($"""
            await LoadTest.Create(args){Visit}.Threshold("count > 5").RunAsync();
            (await LoadTest.Create(args){Visit}.RunAsync()).EnsurePassed();
            """);

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
    }

    [Fact]
    public async Task Run_BesideAPlanFile_PassesAndWarnsFirst()
    {
        _folder.Write("orca.json", """{ "thresholds": ["count > 5"] }""");

        var ended = await RunAsync($"await LoadTest.Create(args){Visit}.RunAsync();");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.StartsWith("This run ignores orca.json", (string?)Report["sentence"]!["text"]);
    }

    [Theory]
    [InlineData(2, ExitCode.Interrupted)]
    [InlineData(Signals.Terminate, ExitCode.Aborted)]
    public async Task Signal_DuringSetUp_CancelsItAndLeavesAReport(int signal, int expected)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The program signals itself through the C library.");
        var program = CompiledProgram.Create(_folder, $$"""
            await LoadTest.Create(args){{Visit}}
                .SetUp(async ct =>
                {
                    try { kill(Environment.ProcessId, {{signal}}); await Task.Delay(-1, ct); }
                    finally { await Task.Yield(); Console.WriteLine("Unwound"); }
                })
                .TearDown(_ => Console.Out.WriteLineAsync("Torn down"))
                .RunAsync();
            [System.Runtime.InteropServices.DllImport("libc")] static extern int kill(int process, int signal);
            """);

        // A job in the background inherits that SIGINT is ignored.
        var ended = await OrcaProcess.RunCommandAsync(["env", "--default-signal=INT", "dotnet", program], _folder.Path);

        Assert.Equal((expected, "aborted"), (ended.ExitCode, (string?)Report["verdict"]));
        Assert.Matches("(?s)Unwound.*Torn down", ended.Output);
    }

    [Fact]
    public async Task Sigterm_DuringTheLoad_IsNamedInTheReports()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The program signals itself through the C library.");

        var ended = await RunAsync($$"""
            await LoadTest.Create(args).Scenario("visit", Load.Users(1).For(minutes: 1), async (user, ct) =>
            {
                _ = user.Iteration == 0 ? kill(Environment.ProcessId, {{Signals.Terminate}}) : 0;
                await user.ThinkAsync(TimeSpan.FromSeconds(0.2));
            }).RunAsync();
            [System.Runtime.InteropServices.DllImport("libc")] static extern int kill(int process, int signal);
            """);

        const string reason = "The run was stopped: the process was asked to end (SIGTERM)";
        Assert.Equal(ExitCode.Aborted, ended.ExitCode);
        Assert.StartsWith(reason, (string?)Report["sentence"]!["text"], StringComparison.Ordinal);
        var junit = Directory.GetFiles(_folder.At("orca-reports"), "junit.xml", SearchOption.AllDirectories).Single();
        Assert.Contains(reason, await File.ReadAllTextAsync(junit, TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AsyncLambda_WithoutATask_Throws_EndsTheRunWithAReport()
    {
        await using var target = await RecordingTarget.StartAsync();

        var ended = await RunAsync($$"""
            await LoadTest.Create(args).Target("{{target.Url}}").Scenario("visit", Load.Users(1).For(minutes: 1), async (user, ct) =>
            {
                new List<string> { "fail" }.ForEach(async path => await user.Http.GetStringAsync(path, ct));
                await user.ThinkAsync(TimeSpan.FromSeconds(0.2));
            }).RunAsync();
            """);

        Assert.Equal(ExitCode.Aborted, ended.ExitCode);
        Assert.Matches("Code that nothing awaits failed.* with HttpRequestException", (string?)Report["sentence"]!["text"]);
    }

    [Theory]
    [InlineData("http://127.0.0.1:1/shop")]
    [InlineData("shop.http")]
    public async Task Iterations_WithoutCode_SendExactlyThatMany(string source)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("shop.http", "GET /shop");

        var ended = await OrcaProcess.RunAsync(
            _folder.Path, $"run {source} -t {target.Url} -n 7 --users 3 -d 2 --scenario requests {RunOptionsTests.AnySpeed}".Split(' '));

        Assert.Equal((ExitCode.Passed, 7), (ended.ExitCode, target.Requests.Count));
    }

    [Fact]
    public async Task TearDown_ThrowsAfterALoadOnASwarm_FailsTheRun()
    {
        var ct = TestContext.Current.CancellationToken;
        await using var redis = await RedisServer.StartAsync();
        var program = CompiledProgram.Create(_folder, $"""
            var test = LoadTest.Create(args);
            test.Parameter("basket", 1);
            await test{Visit}{Visit.Replace("visit", "other")}.TearDown(_ => throw new Exception("off by 2")).RunAsync();
            """);
        var feed = Directory.CreateDirectory(_folder.At("feed")).FullName;
        _folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        new TestPackage("load", "1.0.0").File("lib/net10.0/load.dll", await File.ReadAllBytesAsync(program, ct)).WriteTo(feed);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            (drone.Drones, drone.Cache, drone.NuGetConfigRoot) = (2, _folder.At("cache"), _folder.Path);
            drone.Feeds.Add(feed);
            drone.AllowedPackages.Add("load");
        }).UseRedis(connection => connection.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(ct);

        var options = $"--redis {redis.PatientAddress} -q 2 -f feed --cache cache -n 9 --users 2 --scenario visit -p baskte=5".Split(' ');
        var ended = await OrcaProcess.RunProgramAsync(
            program, _folder.Path, [.. options, "--threshold", "other count > 0"], ("Orca__Package", "load"));
        await drones.StopAsync(ct);

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.ToString());
        Assert.Equal(("teardown-failed", 9), ((string?)Report["sentence"]!["code"], (int)Report["totals"]!["ok"]!));
        Assert.Contains("baskte", Report["notes"]!.ToString(), StringComparison.Ordinal);
    }

    private Task<OrcaProcess> RunAsync(string source) =>
        OrcaProcess.RunProgramAsync(CompiledProgram.Create(_folder, source), _folder.Path, RunOptionsTests.AnySpeed.Split(' '));
}
