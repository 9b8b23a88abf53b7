using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tool.Commands;

namespace Orca.Tests.Tool;

/// <summary>The options of a run mean the same, however it is started.</summary>
public sealed class RunOptionsTests : IDisposable
{
    // These tests are about options, not about the speed of the machine.
    internal const string AnySpeed = """--set limits={"lateness":"30s","notStarted":1,"delivered":0}""";

    private const string Plan = """{ "package": "load", "scenarios": { "requests": { "test": "program", "load": [ { "users": 1, "for": "1h" } ] } } }""";

    private static readonly string[] Samples =
    [
        "--rate 1,5", "--users 1,000", "--for 5min", "--threshold p99<1s", "--set seed=7", "--target http://localhost/", "--quorum 1", "--param a=b", "--environment staging",
        "--once", "--drones 2", "--redis redis://:pw@localhost:1/2", "--swarm a", "--tenant b", "--push feed", "--no-push", "--feed feed", "--cache cache", "--out out",
        "--quiet", "--open", "--live", "--verbose", "--json", "--elastic http://localhost:1", "--kibana http://localhost:2", "--otlp http://localhost:3",
        "--prometheus http://localhost:4",
        "--diagnose", "--count-work", "--diagnose-process Shop", "--diagnose-otlp 4317", "--diagnose-redis localhost",
        "--service src/Shop", "--prepare ./seed", "--service-env a=b", "--service-ready /health", "--service-timeout 2m",
        "--iterations 1,000", "--scenario browse",
        "--auth ntlm", "--account ada:a:b", "--resolve shop.test:443:127.0.0.1,[::1]", "--unix-socket shop.sock",
        "--account-columns user,password", "--location eu=70%",
        "--authority https://id.test/", "--token-url https://id.test/token", "--client load:a:b", "--client-secret-name load",
        "--scope orders", "--seed ./fill",
    ];

    private readonly TempFolder _folder = new();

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

    [Theory]
    [InlineData("ada:1:{", "ada", "1:{", null)]
    [InlineData("users.CSV", null, null, "users.CSV")]
    [InlineData("process", null, null, "process")]
    public void Options_ForLoginAndNetwork_SetThePlan(string account, string? user, string? password, string? accounts)
    {
        var line = $"--auth NTLM --account {account} --resolve a:1:10.0.0.1 --resolve b:2:::1 --unix-socket /run/a.sock";
        var layers = Workshop.Good(new ProgramArguments(line.Split(' ')).ReadOverrides());

        var plan = Workshop.Good(new Orca.Plans.RunPlanBuilder("load").Scenario("a", Load.Rate(1).For(seconds: 1)).Build(layers));

        var http = plan.Scenarios[0].Http;
        Assert.Equal(new(Orca.Plans.AuthScheme.Ntlm) { User = user, Password = password, Accounts = accounts }, http.Auth);
        Assert.Equal("a:1:10.0.0.1 b:2:::1 /run/a.sock", $"{string.Join(' ', http.Resolve)} {http.UnixSocket}");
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
    public void Parse_LocationsWithCommas_SaysToRepeatTheOption() =>
        Assert.Contains("Repeat the option", Assert.Single(OrcaCommand.Parse(["run", ".", "--location", "eu,us"]).Errors).Message);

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
}
