using System.Diagnostics;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tool.Commands;

namespace Orca.Tests.Tool;

/// <summary>The options of a run mean the same, however it is started.</summary>
public sealed class RunOptionsTests : IDisposable
{
    // These tests are about options, not about the speed of the machine.
    internal const string AnySpeed = """--set limits={"lateness":"30s","notStarted":1,"delivered":0}""";

    private const string Plan = """{ "package": "load", "scenarios": { "requests": { "test": "program", "load": [ { "users": 1, "for": "1h" } ] } } }""";

    private const string Source = """
        var test = LoadTest.Create(args);
        var page = test.Parameter("page", "home");
        _ = test.Parameter("file", "") is { Length: > 0 } file ? DataFeed.Circular(test.Data(file).ReadCsv(row => row["name"])) : null;
        await test.Scenario("requests", Load.Users(1).For(hours: 1), async (user, ct) => await user.Http.GetStringAsync(page, ct)).SetUp(_ => Task.CompletedTask).RunAsync();
        """;

    private static readonly string[] Samples =
    [
        "--rate 1,5", "--users 1,000", "--for 5min", "--threshold p99<1s", "--set seed=7", "--target http://localhost/", "--quorum 1", "--param a=b", "--environment staging",
        "--once", "--drones 2", "--redis redis://:pw@localhost:1/2", "--swarm a", "--tenant b", "--push feed", "--no-push", "--feed feed", "--cache cache", "--out out",
        "--quiet", "--open", "--live", "--verbose", "--json", "--elastic http://localhost:1", "--kibana http://localhost:2", "--otlp http://localhost:3",
    ];

    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("""--threshold count>1 --set thresholds=["count>2"]""", "10 s, pace 0, 2 thresholds")]
    [InlineData("--users 2 --for 1m --set scenarios.a.pace=1s --set warmUp=30s", "60 s, pace 1, 0 thresholds")]
    [InlineData("""--for 3s --set scenarios.b.load=[{"users":1,"for":"1h"}]""", "3 s, pace 0, 0 thresholds")]
    [InlineData("""--for 3s --set scenarios.a={"load":[{"users":1,"for":"1h"}]}""", "3 s, pace 0, 0 thresholds")]
    [InlineData("--rate 100/min --set scenarios.a.load[0].for=4s", "4 s, pace 0, 0 thresholds")]
    [InlineData("--rate 5 --set scenarios.a.load[0].rate=9", "'--rate' and a setting give 'a' different loads.")]
    [InlineData("--users 5 --set scenarios.a.load.0.users=9", "'--users' and a setting give 'a' different loads.")]
    [InlineData("--for 5s --set scenarios.a.load[0].for=9s", "'--for' and a setting give 'a' different loads.")]
    public void Options_WithSettings_ApplyOrAreRefused(string line, string expected)
    {
        var built = new Orca.Plans.RunPlanBuilder("load").Scenario("a", Load.Rate(1).For(seconds: 10)).Build(Workshop.Good(new ProgramArguments(line.Split(' ')).ReadOverrides()));

        Assert.Equal(expected, built.TryGet(out var plan, out var problems) ? $"{plan.Duration.TotalSeconds} s, pace {plan.Scenarios[0].Pace.TotalSeconds}, {plan.Thresholds.Length} thresholds" : problems[0].What);
    }

    [Fact]
    public void Options_ThatAProgramApplied_AreNeitherRepeatedNorUndone()
    {
        var load = new LoadOverride { Users = 2, Thresholds = { " P99<1s" }, IsApplied = true };
        var builder = new Orca.Plans.RunPlanBuilder("load").Scenario("a", Load.Users(2).For(seconds: 1)).Threshold(" P99<1s");

        Assert.Single(Workshop.Good(Build("seed", "1")).Thresholds);
        Assert.Single(Workshop.Good(Build("thresholds", "[]")).Thresholds);
        Assert.Contains("different loads", Workshop.OnlyProblem(Build("scenarios.a.load[0].users", "3")).What);

        Outcome<Orca.Plans.RunPlan> Build(string path, string value) => builder.Build(Workshop.Good(load.ToLayers(new Dictionary<string, string> { [path] = value })));
    }

    [Theory]
    [InlineData("localhost:1", "Endpoints__0=localhost:1")]
    [InlineData("rediss://ann:p%40w@localhost:1/0", "Endpoints__0=localhost:1 User=ann Password=p@w Tls=True Database=0")]
    public void Redis_ForAnOlderProgram_IsExportedWithAllThatItNames(string address, string expected) => Assert.Equal(
        expected.Split(' ').Select(setting => $"Orca__Redis__{setting}"),
        Orca.Hosting.Connectors.RedisAddress.ToEnvironment(address).Select(setting => $"{setting.Key}={setting.Value}"));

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

    [Fact]
    public void Parse_EachNameOfEachOption_IsReadByToolAndProgram() => Assert.All(RunOptions.All, option =>
    {
        var value = Samples.Select(sample => sample.Split(' ')).Single(sample => sample[0] == option.Name)[1..];
        foreach (var parsed in option.Names.Split(' ').SelectMany(name => new[] { OrcaCommand.Parse(["run", ".", name, .. value]), new ProgramArguments([name, .. value]).Parse() }))
        {
            Assert.Empty(parsed.Errors);
            Assert.Equal(value.FirstOrDefault("true"), parsed.Get(option));
            Assert.Equal([option], RunOptions.All.Where(parsed.Has));
        }
    });

    [Fact]
    public void Fuzz_Arguments_AreRefusedOrReadAlike() => Fuzz.Run(500, random =>
    {
        // An argument of a process can't contain a null character.
        string[] args = [.. Enumerable.Range(0, random.Next(1, 4)).SelectMany(_ => Fuzz.Mutate(random, Samples).Replace("\0", "").Split(' '))];
        var program = new ProgramArguments(args, _folder.Path);
        program.Declare("a", "");
        _ = program.ReadOverrides().TryGet(out var layers, out _) && new Orca.Plans.RunPlanBuilder("load").Scenario("a", Load.Users(1).For(seconds: 1)).Build(layers).TryGet(out _, out _);

        // Only the tool has response files, bundled letters, and a source after '--'.
        if (program.Check().Count == 0 && !args.Any(word => word is ['@', ..] or ['-', not '-', ..] or "--" or ['-', '-', 'a', ..]))
        {
            var (tool, own) = (OrcaCommand.Parse(["run", ".", .. args]), program.Parse());
            Assert.Empty(tool.Errors);
            Assert.All(RunOptions.All, option => Assert.Equal(own.GetAll(option), tool.GetAll(option)));
        }
    });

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
        Assert.Equal(source is "orca.json" or "load@1.0.0", ended.Error.Contains("This run skips SetUp of load"));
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

    [Theory]
    [InlineData("--otlp localhost:4318")]
    [InlineData("--otlp http://ada:secret@localhost:4318")]
    [InlineData("--set nope=1")]
    [InlineData("--swarm No_Such")]
    [InlineData("--threshold fast")]
    [InlineData("--elastic nowhere")]
    public async Task Run_ProjectWithABadOption_PacksNothing(string option)
    {
        _folder.Write("Shop.csproj", "<Project />");
        _folder.Write("orca.json", Plan);

        var ended = await OrcaHere.RunAsync(_folder.Path, $"run . {option}".Split(' '));

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.DoesNotContain("Packing", ended.Error);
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
