using System.Diagnostics;
using System.Text.Json.Nodes;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

/// <summary>The options of a run have the same effect in the tool and in a compiled program.</summary>
public sealed class RunOptionsTests : IDisposable
{
    // These tests are about options, not about the speed of the machine.
    internal const string AnySpeed = """--set limits={"lateness":"30s","notStarted":1,"delivered":0}""";

    private const string Plan = """{ "package": "load", "scenarios": { "requests": { "test": "program", "load": [ { "users": 1, "for": "1h" } ] } } }""";

    private const string Source = """
        var test = LoadTest.Create(args);
        var page = test.Parameter("page", "home");
        _ = test.Parameter("file", "") is { Length: > 0 } file ? DataFeed.Circular(test.Data(file).ReadCsv(row => row["name"])) : null;
        await test.Scenario("requests", Load.Users(1).For(hours: 1), async (user, ct) => await user.Http.GetStringAsync(page, ct)).RunAsync();
        """;

    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("other")]
    [InlineData("json")]
    public async Task Program_ThatPrintsAndHasTimes_KeepsJsonAndValuesWhole(string parameter)
    {
        var program = CompiledProgram.Create(_folder, $"""
            var test = LoadTest.Create(args);
            test.Parameter("{parameter}", false);
            test.Parameter("at", TimeOnly.MinValue);
            test.Parameter("since", DateTime.UnixEpoch.AddMilliseconds(5));
            Console.WriteLine("Hello");
            await test.Scenario("a", Load.Rate(5).For(seconds: 1), (user, ct) => Task.CompletedTask).RunAsync();
            """);

        var ended = await OrcaProcess.RunProgramAsync(program, _folder.Path, $"--json --set parameters.at=10:15:45 {AnySpeed}".Split(' '));

        Assert.StartsWith("Hello", parameter == "json" ? ended.Output : ended.Error);
        var report = parameter == "json" ? File.ReadAllText(Directory.GetFiles(_folder.At("orca-reports"), "report.json", SearchOption.AllDirectories)[0]) : ended.Output;
        var values = JsonNode.Parse(report)!["plan"]!["parameters"]!;
        Assert.Equal(("10:15:45.0000000", "1970-01-01T00:00:00.0050000Z"), ((string)values["at"]!, (string)values["since"]!));
    }

    [Theory]
    [InlineData("http://127.0.0.1:1/shop")]
    [InlineData("shop.http")]
    [InlineData("orca.json")]
    [InlineData("load@1.0.0")]
    [InlineData("program")]
    [InlineData("dotnet")]
    public async Task Run_FromEachSource_ObeysTheSameOptions(string source)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("shop.http", "GET /{{page}}");
        _folder.Write("orca.json", Plan);
        _folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        var program = CompiledProgram.Create(_folder, Source);
        new TestPackage("load", "1.0.0").File("lib/net10.0/load.dll", File.ReadAllBytes(program)).File("orca.json", Plan).WriteTo(Directory.CreateDirectory(_folder.At("feed")).FullName);
        var options = $"-t {target.Url}/v2/ --rate 7,5 --for 2s --threshold count>100 --set seed=7 -p page=shop -d 2 -q 2 --swarm team -f feed --cache cache -o out --json {AnySpeed}".Split(' ');

        var ended = await (source == "dotnet" ? OrcaProcess.RunProgramAsync(program, _folder.Path, options) : OrcaProcess.RunAsync(_folder.Path, ["run", source, .. options]));

        Assert.True(ended.ExitCode == ExitCode.Failed, ended.Error);
        var report = JsonNode.Parse(ended.Output)!;
        var stage = report["plan"]!["scenarios"]!["requests"]!["load"]![0]!;
        Assert.Equal((7.5m, "2s", 7, "team", 2), ((decimal)stage["rate"]!, (string)stage["for"]!, (int)report["plan"]!["seed"]!, (string)report["swarm"]!, report["drones"]!.AsArray().Count));
        Assert.Equal(target.Requests.Count, (int)report["totals"]!["ok"]!);
        Assert.Equal(["GET /v2/shop|||"], target.Requests.Distinct());
        Assert.Single(Directory.GetFiles(_folder.At("out"), "report.html", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("SetUp")]
    [InlineData("TearDown")]
    public async Task Run_PackageOfAProgramWithLeaderCode_IsRefusedBeforeTheLoad(string call)
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        var program = CompiledProgram.Create(_folder, Source.Replace(".RunAsync()", $".{call}(ct => Task.CompletedTask).RunAsync()"));
        new TestPackage("load").File("lib/net10.0/load.dll", File.ReadAllBytes(program)).File("orca.json", Plan)
            .WriteTo(_folder.At("feed"));

        var ended = await OrcaProcess.RunAsync(_folder.Path, $"run load@1.0.0 -t {target.Url} -f feed --cache cache".Split(' '));

        Assert.Matches($"load needs its {call}, .* ISwarmSetup", ended.Error);
        Assert.Equal((ExitCode.BadInput, 0), (ended.ExitCode, target.Requests.Count));
    }

    [Theory]
    [InlineData("--file nope.csv", "nope.csv: File not found")]
    [InlineData("--file /srv/users.csv", "'/srv/users.csv' isn't in the folder 'data'")]
    [InlineData("--file ../users.csv", "'../users.csv' isn't in the folder 'data'")]
    [InlineData("--file header.csv", "header.csv: The file has no rows")]
    [InlineData("--elastic http://127.0.0.1:1", "'--elastic' needs the package")]
    [InlineData("--otlp http://127.0.0.1:1", "'--otlp' needs the package Orca.OpenTelemetry.")]
    [InlineData("--live", "'--live' needs the package Orca.Dashboard.")]
    [InlineData("--redis redis://:S3cret@127.0.0.1:1", "'dotnet run' can't run the load test on a swarm: use 'orca run . --redis ADDRESS'.")]
    public async Task Program_BadInput_SaysOneLineAndEndsWithTwo(string line, string expected)
    {
        var program = CompiledProgram.Create(_folder, Source);
        _folder.Write("program/bin/Debug/data/header.csv", "name\n");

        var ended = await OrcaProcess.RunProgramAsync(program, _folder.Path, line.Split(' '));

        Assert.StartsWith(expected, Assert.Single(ended.Error.TrimEnd().Split('\n')));
        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
    }

    [Fact]
    public async Task Run_ProgramWithElastic_UsesTheSinkOfTheTool()
    {
        await using var target = await RecordingTarget.StartAsync();
        CompiledProgram.Create(_folder, Source);

        var ended = await OrcaProcess.RunAsync(_folder.Path, $"run program -t {target.Url} --rate 5 --for 1s --elastic http://127.0.0.1:{Ports.Free()} {AnySpeed}".Split(' '));

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.NotEmpty(Directory.GetFiles(_folder.At("orca-reports"), "*.ndjson*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Run_ProgramWithOtlp_UsesTheExporterOfTheTool()
    {
        await using var target = await RecordingTarget.StartAsync();
        CompiledProgram.Create(_folder, Source);

        var ended = await OrcaProcess.RunAsync(_folder.Path, $"run program -t {target.Url} --rate 5 --for 1s --otlp {target.Url}/otlp/ {AnySpeed}".Split(' '));

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Contains("orca.requests", target.Requests.Last(request => request.StartsWith("POST /otlp/v1/metrics|application/x-protobuf", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Run_HangUp_EndsWithAReport()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows can't send the signal.");
        await using var target = await RecordingTarget.StartAsync();

        // The tests may run under nohup, whose children ignore the signal.
        string[] command = [.. OperatingSystem.IsLinux() ? (string[])["--default-signal=HUP"] : [], "dotnet", CompiledProgram.Create(_folder, Source), "-t", target.Url, "--rate", "10", "--for", "1m", "--quiet"];
        using var process = Process.Start(new ProcessStartInfo("env", command) { WorkingDirectory = _folder.Path, RedirectStandardOutput = true })!;
        await target.FirstRequest.WaitAsync(TimeSpan.FromMinutes(1), Ct);
        Signals.Send(process.Id, 1);
        await process.WaitForExitAsync(Ct);

        var report = File.ReadAllText(Assert.Single(Directory.GetFiles(_folder.At("orca-reports"), "report.json", SearchOption.AllDirectories)));
        Assert.Equal((ExitCode.Aborted, target.Requests.Count), (process.ExitCode, (int)JsonNode.Parse(report)!["totals"]!["ok"]!));
        Assert.Contains("SIGHUP", report);
    }

    [Fact]
    public async Task Run_ItsCommandIsKilled_EndsWithAReport()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only on Linux does Orca watch the command.");
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("Load.csproj", $"""
            <Project>
              <PropertyGroup><TargetFramework>net10.0</TargetFramework><RunCommand>dotnet</RunCommand><RunArguments>"{CompiledProgram.Create(_folder, Source)}"</RunArguments></PropertyGroup>
              <Target Name="ComputeRunArguments" />
            </Project>
            """);
        using var command = Process.Start(new ProcessStartInfo("dotnet", $"run --no-build -- -t {target.Url} --rate 10 --for 1m --quiet") { WorkingDirectory = _folder.Path, RedirectStandardOutput = true })!;
        await target.FirstRequest.WaitAsync(TimeSpan.FromMinutes(1), Ct);

        command.Kill();

        Assert.Contains("the command that started it was killed", await command.StandardOutput.ReadToEndAsync(Ct));
        var report = File.ReadAllText(Assert.Single(Directory.GetFiles(_folder.At("orca-reports"), "report.json", SearchOption.AllDirectories)));
        Assert.Equal(target.Requests.Count, (int)JsonNode.Parse(report)!["totals"]!["ok"]!);
    }
}
