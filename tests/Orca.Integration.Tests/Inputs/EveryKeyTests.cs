using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Dashboard;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Registration;
using Orca.Swarm.Redis;
using Orca.Tests.Runs;
using Orca.Tests.Tool;

namespace Orca.Tests.Inputs;

/// <summary>Each key of the configuration takes effect in each role, or Orca names it. A new key or role needs a row here.</summary>
[Collection(MachineAlone.Name)]
public sealed class EveryKeyTests
{
    private const string Token = "a-token-for-this-test";

    private static readonly Probe[] Probes =
    [
        new("Cache=probe-cache", "probe-cache", "usual"),
        new("RunId=probe-run", "probe-run", "usual"),
        new("Set:tags.probe=probe-set", "probe-set", "usual"),
        new("Out=probe-out", "probe-out", "usual"),
        new("Drones=2", "probe-name-2", "usual"),
        new("Name=probe-name", "probe-name", "usual"),
        new("Location=probe-location", "probe-location", "usual"),
        new("Console=Verdict", @"\A(?!.*drop\+miss).*(PASSED|INVALID)", "usual"),
        new("MemoryLimit=268435456", "/memory-268435456", "usual"),
        new("PassedVariables:0=PROBE", "/probe-variable/", "usual"),
        new("Isolation=InProcess", $"/process-{Environment.ProcessId}/", "isolated"),
        new("CacheLimit=1", @"\A(?!.*cache.stale.1\.0\.0).*acme\.probe.*end of files", "isolated"),
        new("Secrets:word=probe-secret", "probe-secret", "isolated"),
        new("MaxRuns=1", @"MaxRuns allows \(1\)"),
        new("HandOverRuns=true", "handsOver.:true", "terms"),
        new("QueueTimeout=01:02:03", "queueTimeout.:.01:02:03", "terms"),
        new("KeepRuns=00:00:01", "Redis keeps a run for a day"),
        new("AllowDelete=true", "was deleted by|is in progress"),
        new("Swarm=probe-swarm", "probe-swarm"),
        new("Feeds:0=probe-feed NuGetConfigRoot=../other", "probe-feed"),
        new("NuGetConfigRoot=../other", "probe-root"),
        new("Mode=Resume RunId=other", "stands by for run other|other is not known"),
        new("Package=Acme.Missing", @"Acme\.Missing"),
        new("Version=9.8.7", @"9\.8\.7"),
        new("SendPackages=true", "SendsPackages"),
        new("Plan=probe-plan.json", "probe-plan"),
        new("Environment=probe-environment", "probe-environment"),
        new("Once=true", "→ 200", "once"),
        new("Verbose=true Once=true", "< Location", "once"),
        new("Diagnose=true Set:target=http://CLOSED", "no process to diagnose"),
        new("CountWork=true Set:target=http://CLOSED", "no process to diagnose"),
        new("DiagnoseProcesses:0=probe-process", "probe-process"),
        new("DiagnoseRedis=a:b:c:probe", "DiagnoseRedis"),
        new("DiagnoseOtlp=ENDPOINT", "listen|in use"),
        new("DiagnoseOtlpToken=short DiagnoseOtlp=CLOSED", "at least 16"),
        new("Prometheus:Url=probe", "isn't the address of Prometheus"),
        new("WatchedProcesses:1=probe-watched", "probe-watched"),
        new("AllowLeakTests=true", "Looking for leaks"),
        new("AllowedPackages:0=Probe.Other", @"AllowedPackages \(Probe\.Other\)"),
        new("AllowedFeeds:0=probe-allowed", "probe-allowed"),
        new("AcceptFromLeader=true", "GET /from-leader"),
        new("AllowedTargets:0=probe.test", @"AllowedTargets \(probe\.test\)"),
        new("LendAccount=true", "GET /|[Nn]egotiate"),
        new("Redis:Database=3", "db3:"),
        new("Dashboard:Token=short", "Token .--token. must"),
        new("Elasticsearch:Url=TARGET/probe-elastic", " /probe-elastic"),
    ];

    // Where a role needs no package, or no test code runs, these hold without leaving a trace.
    private static readonly Dictionary<string, string[]> Trivial = new()
    {
        ["program"] = ["Feeds", "NuGetConfigRoot", "Cache", "CacheLimit", "Isolation"],
        ["url"] = ["Feeds", "NuGetConfigRoot", "Cache", "CacheLimit", "Isolation", "PassedVariables"],
        ["watcher"] = ["Feeds", "NuGetConfigRoot", "Cache", "CacheLimit"],
    };

    public static TheoryData<string> Roles =>
        ProbeBench.Choose(["runner with Redis", "drone", "leader", "swarm", "runner", "dashboard", "watcher", "program", "url"]);

    [Fact]
    public void Keys_AllOfThem_HaveAProbe() => Assert.Equal(
        typeof(OrcaOptions).GetProperties().Select(key => key.Name).Concat(OrcaOptionsRules.Subsections).Order(),
        Probes.Select(probe => probe.Key).Order());

    [Theory]
    [MemberData(nameof(Roles))]
    public async Task Key_InARole_LeavesItsTraceOrIsNamed(string role)
    {
        await using var bench = await ProbeBench.StartAsync();

        await bench.AssertAnsweredAsync(Probes.ExceptBy(Trivial.GetValueOrDefault(role, []), probe => probe.Key), (input, ct) =>
        {
            File.SetLastWriteTimeUtc(bench.Folder.Write("work/cache/stale/1.0.0/.nupkg.metadata", "{}"), DateTime.UnixEpoch);
            return bench.WithPeerAsync(role is "leader" or "runner with Redis", _ => PlayAsync(bench, role, input, ct));
        });
    }

    [Fact]
    public async Task Keys_OfSectionsThatAHostLacksOrInTheWrongShape_AreAllNamed()
    {
        await using var bench = await ProbeBench.StartAsync();
        string[] keys =
        [
            .. List<RedisOptions>("Redis"), .. List<DashboardOptions>("Dashboard"), .. List<ElasticsearchOptions>("Elasticsearch"),
            "AllowedTargets", "Set:http:timeout", "Secrets:shop:key",
        ];
        var input = string.Join(' ', keys.Select(key => $"{key}=1"));

        var evidence = await bench.TryAsync(ct => PlayAsync(bench, "swarm", input, ct), _ => false);

        Assert.All(keys, key => Assert.Matches($@"Orca:{key}\b[^.]* no effect", evidence));
        Assert.Contains("GET /plain/", evidence);

        static IEnumerable<string> List<T>(string section) => typeof(T).GetProperties().Select(key => $"{section}:{key.Name}");
    }

    private static Task PlayAsync(ProbeBench bench, string role, string input, CancellationToken ct)
    {
        // Some keys only show with a plan that needs them.
        var hasDrones = role is not ("leader" or "runner with Redis");
        var setting = input.Contains("Secrets:word") && hasDrones ? """http.headers.Authorization={"secret":"word"}"""
            : input.Contains("LendAccount") ? """http.auth={"scheme":"negotiate","accounts":"process"}"""
            : "precision=3";
        var own = role switch
        {
            "leader" or "swarm" => $"Package={ProbeBench.Package} Set:{setting}",
            "drone" when input.Contains("Secrets:word") => "AllowedPackages:0=Acme.* AllowedTargets:0=127.0.0.1",
            "drone" => "AllowedPackages:0=Acme.*",
            "watcher" => "WatchedProcesses:0=IDLE",
            "program" or "url" => "",
            _ => $"Set:{setting}",
        };
        foreach (var pair in bench.Split($"{own} {input}").Select(pair => pair.Split('=', 2)))
        {
            Environment.SetEnvironmentVariable($"Orca__{pair[0].Replace(":", "__")}", pair[1]);
        }

        return role switch
        {
            "leader" => bench.OrcaAsync("leader --redis REDIS", ct),
            "swarm" => Build(host => host.AddOrcaSwarm()).RunOrcaAsync(ct),
            "runner" => StartRunsAsync(Build(host => host.AddOrcaRunner()), input, ct),
            "runner with Redis" => StartRunsAsync(
                Build(host => host.AddOrcaRunner().UseRedis(redis => redis.Endpoints.Add(bench.Split("ENDPOINT")[0]))), input, ct),
            "dashboard" => UseDashboardAsync(bench, input, ct),
            "drone" => Task.WhenAll(bench.OrcaAsync("drone --redis REDIS", ct), LeadAsync(bench, input, setting, ct)),
            "watcher" => Task.WhenAll(bench.OrcaAsync("watch --redis REDIS", ct), FindLeaksAsync(bench, input, ct)),
            "program" when input.Contains("Set:target") => bench.OrcaAsync("program --target http://CLOSED", ct),
            "program" => bench.OrcaAsync($"program --set {setting}", ct),
            _ => bench.OrcaAsync($"run TARGET/ {ProbeBench.OneRequest} --set {setting}", ct),
        };
    }

    private static IHost Build(Action<HostApplicationBuilder> addRole)
    {
        var builder = CommandHost.Create(LogLevel.Information);
        addRole(builder);
        return builder.Build();
    }

    private static int CountRuns(string input) => input.Contains("MaxRuns") ? 2 : 1;

    private static async Task StartRunsAsync(IHost host, string input, CancellationToken ct)
    {
        using var _ = host;
        await host.StartAsync(CancellationToken.None);
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        try
        {
            var starts = Enumerable.Range(0, CountRuns(input)).Select(_ => runner.StartAsync(new(ProbeBench.Package), ct));
            var run = (await Task.WhenAll(starts))[0];
            await run.Completion.WaitAsync(ct);
            if (input.Contains("AllowDelete"))
            {
                await runner.DeleteAsync(run.Id, new(), ct);
            }
        }
        catch (OrcaStartException e)
        {
            Console.WriteLine(e.Message);
        }
        finally
        {
            await host.StopAsync(CancellationToken.None);
        }
    }

    private static async Task UseDashboardAsync(ProbeBench bench, string input, CancellationToken ct)
    {
        var serving = bench.OrcaAsync($"dashboard --listen http://LISTEN {(input.Contains("Dashboard:") ? "" : $"--token {Token}")}", ct);
        var address = bench.Split("http://LISTEN/api/runs")[0];
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", Token) } };
        for (var started = 0; started < CountRuns(input) && !serving.IsCompleted;)
        {
            try
            {
                using var response = await http.PostAsJsonAsync(address, new { ProbeBench.Package }, CancellationToken.None);
                var text = await response.Content.ReadAsStringAsync(CancellationToken.None);
                Console.WriteLine(text);
                if (input.Contains("AllowDelete"))
                {
                    using var deleted = await http.PostAsJsonAsync($"{address}/{JsonNode.Parse(text)!["run"]}/delete", new { }, ct);
                    Console.WriteLine(await deleted.Content.ReadAsStringAsync(CancellationToken.None));
                }

                started++;
            }
            catch (HttpRequestException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), CancellationToken.None);
            }
        }

        await serving;
    }

    // This leader reads no configuration, so all traces are the drone's.
    private static Task<LoadTestResult> LeadAsync(ProbeBench bench, string input, string setting, CancellationToken ct)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaLeader(options =>
        {
            options.Package = ProbeBench.Package;
            options.Cache = bench.Folder.At("cache-of-peer");
            options.Console = ConsoleOutput.None;
            options.SendPackages = input.Contains("AcceptFromLeader");
            options.Set["parameters.word"] = options.SendPackages ? "from-leader" : "plain";
            RunOptions.Set.Apply!(options, setting);
        }).UseRedis(redis => redis.Endpoints.Add(bench.Split("ENDPOINT")[0]));
        return builder.Build().RunOrcaAsync(ct);
    }

    private static async Task FindLeaksAsync(ProbeBench bench, string input, CancellationToken ct)
    {
        while (input.Contains("AllowLeakTests") && !ct.IsCancellationRequested)
        {
            string[] command = ["env", "-u", "Orca__AllowLeakTests", "dotnet", OrcaProcess.Program, "leaks", "-n", "1"];
            var options = bench.Split("http://CLOSED/ --diagnose-redis REDIS --diagnose-process IDLE");
            var ended = await OrcaProcess.RunCommandAsync([.. command, .. options], ".");
            Console.WriteLine(ended.Output + ended.Error);
        }
    }
}
