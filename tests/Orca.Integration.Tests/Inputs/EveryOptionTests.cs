using System.CommandLine;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Registration;
using Orca.TestKit;
using Orca.Tests.Runs;
using Orca.Tool.Commands;

namespace Orca.Tests.Inputs;

/// <summary>Each option of each command takes effect, or Orca names it. A new option or command needs a row here.</summary>
[Collection(MachineAlone.Name)]
public sealed class EveryOptionTests
{
    private const string Service = "--service ../service/Shop.dll";
    private const string OAuth = "--auth oauth2 --token-url TARGET/probe-token-url --client probe-client";

    private static readonly Probe[] Probes =
    [
        new("--method PATCH", "PATCH /", "usual"),
        new("--header Content-Type:text/probe", @"\|text/probe", "usual"),
        new("--body probe-body", "probe-body", "usual"),
        new("--rate 37", "\"rate\": ?37", "usual"),
        new("--for 270ms", "270ms|\"warmUp\": ?\"54ms", "usual"),
        new("--threshold count~<~98765", "count < 98765", "usual"),
        new("--set http.headers.Authorization=probe-set", "probe-set", "usual"),
        new("--param word=probe-word", "/probe-word", "usual"),
        new("--out probe-out", "probe-out", "usual"),
        new("--cache probe-cache", "probe-cache", "usual"),
        new("--live", "Live: http", "usual"),
        new("--verbose", " info: |< Location", "usual"),
        new("--otlp TARGET/probe-otlp", "POST /probe-otlp", "usual"),
        new("--run-id probe-run", "probe-run", "usual"),
        new("--users 3", "\"users\": ?3,", "counted"),
        new("--iterations 11", "\"iterations\": ?11,", "counted"),
        new("--drones 2 --verbose", "drone-2|2 drones", "counted"),
        new("--open", "Can't open", "counted"),
        new("--prometheus TARGET/probe-prometheus --set targetMetrics.up=up", "/probe-prometheus"),
        new("--kibana TARGET/probe-kibana", "/probe-kibana", "counted"),
        new("--json --swarm Probe!", "\"exitCode\""),
        new("--quiet", @"\A(?!.*(Searching|Looking for|drop\+miss)).*exit code"),
        new("--once", "→ 200"),
        new("--elastic TARGET/probe-elastic", " /probe-elastic"),
        new("--only probe-only", "probe-only"),
        new("--login probe-login.http", "probe-login"),
        new("--renew-login", "finds no token"),
        new("--data probe-data.csv", "probe-data"),
        new("--fail-on-graphql-errors false", @"""expect"":\s*\[\s*""graphql"""),
        new("--scenario probe-scenario", "probe-scenario"),
        new("--target probe-target", "probe-target"),
        new("--quorum 98765", "98,?765"),
        new("--location probe-location=70%", "70%"),
        new("--environment probe-environment", "probe-environment"),
        new("--auth basic --account probe:secret", "Basic cHJvYmU6c2VjcmV0", "login"),
        new("--account probe:secret --auth basic", "Basic cHJvYmU6c2VjcmV0", "login"),
        new("--account-columns probe-column", "columns|scheme"),
        new("--authority probe-authority --auth oauth2", "probe-authority"),
        new($"--token-url TARGET/probe-token-url {OAuth}:x", "POST /probe-token-url", "token"),
        new($"--client probe-client:x {OAuth}:x", "probe-client|cHJvYmUtY2xpZW50", "token"),
        new($"--scope probe-scope {OAuth}:x", "scope=probe-scope", "token"),
        new($"--client-secret-name probeSecret {OAuth}", "probeSecret"),
        new("--resolve probe.test:80:127.0.0.1 --set http.resolve[0]=probe.test:81:127.0.0.1", "set twice"),
        new("--unix-socket /probe/..", "path of a socket"),
        new("--service probe-service", "probe-service|A service that Orca starts only"),
        new($"--prepare probe-prepare {Service}", "probe-prepare|A service that Orca starts only"),
        new($"--seed probe-seed {Service}", "probe-seed|A service that Orca starts only"),
        new($"--service-env MODE=fail {Service}", "No database|A service that Orca starts only"),
        new($"--service-ready /exit {Service}", "code 7|A service that Orca starts only"),
        new($"--service-timeout 123ms --service-env MODE=deaf {Service}", "123 ?ms|A service that Orca starts only"),
        new("--redis CLOSED,connectTimeout=100", "Redis at|can't run the load test on a swarm"),
        new("--server TARGET/probe-server", "POST /probe-server/api/runs|uploads nothing|the server leads it"),
        new("--allow-http", "has no --server"),
        new("--swarm Probe!", "Probe!"),
        new("--tenant Probe!", "Probe!"),
        new("--push probe-push", "probe-push|can't run the load test on a swarm"),
        new("--no-push --push probe-push", "doesn't"),
        new("--feed probe-feed", "probe-feed"),
        new("--diagnose --set target=http://CLOSED", "no process to diagnose|The leader was replaced"),
        new("--count-work --set target=http://CLOSED", "no process to diagnose|The leader was replaced"),
        new("--diagnose-process probe-process", "probe-process"),
        new("--diagnose-redis ENDPOINT --diagnose-process other", "watcher"),
        new("--diagnose-otlp ENDPOINT", "listen|in use"),
        new("--against TARGET/probe-against/ --rounds 1", "probe-against", "comparison"),
        new("--rounds 1 --against TARGET/probe-against/", "New: 1 run|many runs", "comparison"),
        new("--within 37% --against TARGET/probe-against/ --rounds 1", @"0\.37\b|many runs", "comparison"),
        new("--baseline-cache probe-baselines", "probe-baselines"),
        new("--baseline-settings copy", "(?!)"),
        new("--accept", "(?!)"),
        new("--allow-unknown-queries", "(?!)"),
        new("--until probe-until", "probe-until"),
        new("--from 98765", "98,?765|98.8k"),
        new("--max 0.37", @"0\.37/s"),
        new("--package Probe.Missing", @"Probe\.Missing"),
        new("--plan probe-plan.json", "probe-plan"),
        new("--stand-by --run-id other --verbose", "stands by"),
    ];

    // For the commands whose output is always the same. Other options get the value 'probe', or that of their probe above.
    private static readonly string[] Changes =
    [
        "--rate 5 --users 5", "--users 5 --rate 5", "--threshold probe", "--param wort=1", "--set probe=1", "--quorum 7",
        "--from TARGET/other", "--within 37%", "--auth oauth2", "--account a:b", "--token-url probe", "--client a", "--scope a",
        "--client-secret-name a",
        "--listen http://ENDPOINT", "--path /probe", "--host a/b", "--kibana probe", "--elastic probe", "--json", "--quiet",
    ];

    // These need a browser, or a run in progress.
    private static readonly Dictionary<string, string> TestedElsewhere = new()
    {
        ["record"] = "tests/long/recordings/recorder.sh",
        ["--reason"] = "tests/Orca.Integration.Tests/Tool/LoadCommandTests.cs",
    };

    private static readonly string[] Runs =
    [
        $"run TARGET/ {ProbeBench.OneRequest}",
        "run Acme.Probe --once",
        "run Acme.Probe",
        $"run ../requests.http {ProbeBench.OneRequest}",
        "run ../feed/Acme.Probe.1.0.0.nupkg --redis REDIS",
        "program",
        "find ../plan.json --from 10 --max 10 --for 100ms",
        "leaks Acme.Probe --diagnose-process IDLE -n 1",
        "leader --redis REDIS --package Acme.Probe",
        "leader --redis REDIS --stand-by --run-id ORPHAN",
        "resume ORPHAN --redis REDIS",
    ];

    private static readonly string[] Others =
    [
        "validate Acme.Probe", "validate ../requests.http", "list Acme.Probe", "lock ../plan.json", "new --from TARGET/",
        "new --from ../requests.http", "report ../failed/other.json",
        "compare STORED/comparison/baseline STORED/comparison/new", "history --out STORED/..",
        "drones --redis REDIS", "runs --redis REDIS", "load none pause --redis REDIS", "stop none --redis REDIS",
        "elastic setup --elastic TARGET", "elastic replay --elastic TARGET", "elastic files",
        "drone --redis REDIS --allow * --name one", "watch --redis REDIS --process IDLE", "dashboard --listen http://LISTEN",
    ];

    public static TheoryData<string> RunLines => ProbeBench.Choose(Runs);

    public static TheoryData<string> OtherLines => [.. Others];

    private static IEnumerable<Command> Commands =>
        OrcaCommand.Build().Subcommands.SelectMany(command => command.Subcommands.DefaultIfEmpty(command));

    [Fact]
    public void CommandsAndOptions_AllOfThem_AreWalked()
    {
        var walked = Runs.Concat(Others).Select(line => FindCommand(line).Name);
        var options = Runs.SelectMany(line => FindCommand(line).Options).Select(option => option.Name);

        Assert.Empty(options.Except(Probes.Select(probe => probe.Name)));
        Assert.Empty(Commands.Select(command => command.Name).Except(walked).Except(TestedElsewhere.Keys));
        Assert.All(TestedElsewhere, entry => Assert.Contains(entry.Key, File.ReadAllText(Repository.PathOf(entry.Value))));
    }

    [Theory]
    [MemberData(nameof(RunLines))]
    public async Task Option_OfACommandThatLeads_LeavesItsTraceOrIsNamed(string line)
    {
        await using var bench = await ProbeBench.StartAsync();
        var names = FindCommand(line).Options.Select(option => option.Name).ToList();
        var probes = Probes.Where(probe => names.Contains(probe.Name) && !line.Contains($"{probe.Name} ORPHAN"));
        await bench.AssertAnsweredAsync(probes, (input, ct) => bench.WithPeerAsync(line.Contains("REDIS"), async runner =>
        {
            var orphan = line.Contains("ORPHAN") ? await runner.StartAsync(new(ProbeBench.Package), ct) : null;
            orphan?.Abandon();
            input = orphan is null ? input : input.Replace("--set target=http://CLOSED", "");
            await bench.OrcaAsync($"{line.Replace("ORPHAN", orphan?.Id)} {input}", ct);
        }));
    }

    [Theory]
    [InlineData("--set parameters['size']=1 --param size=10", true)]
    [InlineData("--set parameters['size']=10 --param size=10", false)]
    public async Task Setting_ThatAnOptionChanges_IsNamed(string input, bool isNamed)
    {
        await using var bench = await ProbeBench.StartAsync();

        var evidence = await bench.TryAsync(ct => bench.OrcaAsync($"run {ProbeBench.Package} --once {input}", ct), _ => false);

        Assert.Equal(isNamed, evidence.Contains("another option sets the same"));
    }

    [Theory]
    [MemberData(nameof(OtherLines))]
    public async Task Option_OfAnotherCommand_ChangesWhatItLeavesBehind(string line)
    {
        await using var bench = await ProbeBench.StartAsync();
        var report = File.ReadAllText(Repository.PathOf("tests/Stored/2.5/report.json"));
        bench.Folder.Write("failed/other.json", report.Replace("\"passed\",", "\"failed\",").Replace("\"exitCode\": 0", "\"exitCode\": 1"));
        var command = FindCommand(line);
        var isService = command.Name is "drone" or "watch" or "dashboard";
        var usual = await TryAsync("");
        Assert.Equal(usual, await TryAsync(""));

        List<string> ignored = [];
        foreach (var option in command.Options.Where(option => !TestedElsewhere.ContainsKey(option.Name)))
        {
            // EveryKeyTests starts these commands with each key.
            var isKey = isService && CommandOption.Of(option) is { Apply: not null } known && SetsKey(known);
            ignored.AddRange(isKey || await TryAsync(FindChange(option)) != usual ? [] : [FindChange(option)]);
        }

        Assert.True(ignored.Count == 0, $"Ignored: {string.Join(", ", ignored)}\n{usual[..Math.Min(usual.Length, 500)]}");

        async Task<string> TryAsync(string input)
        {
            var evidence = await bench.TryAsync(
                ct => bench.OrcaAsync($"{line} {input}", ct),
                seen => isService && Regex.IsMatch(seen, input == "--quiet" ? ":drones|:watchers" : "is idle|waits for|Dashboard: "));
            var steady = isService ? Regex.Match(evidence, "is idle|waits for|Warning: |exit code|Dashboard: [^?]+").Value : evidence;
            return Regex.Replace(steady, @"\d{8}-\d{6}[\w-]*|\d{4}-\d\d-\d\dT[\d:.]+|avg_ttl=\d+", "");
        }
    }

    [Fact]
    public void Option_Repeated_HasOnlyItsLastValueUnlessTheHelpSaysOtherwise()
    {
        string[] values = ["7", "9", "17", "19", "a=1", "b=2", "a:1", "b", "c", "7s", "9s", "basic", "digest", "Process", "InProcess"];
        values = [.. values, "a:1:127.0.0.1", "b:1:127.0.0.1", "http://a", "http://b"];
        var all = Commands.SelectMany(command => command.Options).Select(CommandOption.Of).OfType<CommandOption>().Distinct();

        Assert.All(all.Where(option => option is { Value: not null, Apply: not null }), option =>
        {
            var valid = values.Where(value => option.Check?.Invoke(value) is null).ToList();
            var keepsFirst = valid.Zip(valid.Skip(1)).Any(pair => Apply(option, pair.First, pair.Second) != Apply(option, pair.Second));
            Assert.True(valid.Count > 1);
            Assert.Equal(option.Help.Contains("Can be repeated"), keepsFirst);
        });

        static string Apply(CommandOption option, params string[] given)
        {
            var options = new Command("any").AddOptions(option).Parse([.. given.Select(value => $"{option.Name}={value}")]).Apply(new());
            return JsonSerializer.Serialize(new object?[] { options, options.Load, options.Tenant });
        }
    }

    private static bool SetsKey(CommandOption option)
    {
        var options = new OrcaOptions();
        option.Apply!(options, "17");
        return GivenKeys.Of(options).Any();
    }

    private static string FindChange(Option option) =>
        Changes.Concat(Probes.Select(probe => probe.Input)).FirstOrDefault(input => input.Split(' ')[0] == option.Name) is { } known
            ? known
            : option.Name + (option.ValueType == typeof(bool) ? "" : " probe");

    private static Command FindCommand(string line) => line == "program"
        ? new Command(line).AddOptions(ExperimentOptions.List(line))
        : OrcaCommand.Parse(line.Split(' ')).CommandResult.Command;
}
