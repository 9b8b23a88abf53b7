using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;
using Orca.Tests.Tool.Services;
using Orca.Tool.Commands;

namespace Orca.Tests.Inputs;

/// <summary>A target, Redis, and a test of each kind. It runs Orca in this process, and collects all that Orca leaves behind.</summary>
internal sealed class ProbeBench : IAsyncDisposable
{
    public const string Package = "Acme.Probe";
    public const string OneRequest = """--set scenarios.requests.load=[{"iterations":1,"users":1,"for":"1m"}]""";

    private const string Iteration = """
        await user.Http.GetAsync($"/{user.Context.Parameters["word"] ?? "plain"}/process-{Environment.ProcessId}/"
            + $"{Environment.GetEnvironmentVariable("PROBE")}/memory-{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes}", ct);
        """;

    private const string ListKeys = """
        local keys = redis.call('keys', '*')
        for i, key in ipairs(keys) do
          local run = tostring(redis.pcall('hget', key, 'run'))
          keys[i] = key .. (string.match(run, 'SendsPackages') or '') .. (string.match(run, '"terms":%b{}') or '')
        end
        return table.concat(keys, ' ')
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly TempFolder _folder = new();
    private readonly RedisServer _redis;
    private readonly RecordingTarget _target;
    private readonly Process _idle;
    private readonly int _closedPort = Ports.Free();
    private readonly int _dashboardPort = Ports.Free();
    private readonly Lazy<string> _program;

    private ProbeBench(RedisServer redis, RecordingTarget target)
    {
        (_redis, _target) = (redis, target);
        var plan = $$"""
            { "package": "{{Package}}", "target": "{{target.Url}}", "parameters": { "word": "plain" }, "grace": "1s",
              "scenarios": { "sample": { "load": [ { "iterations": 1, "users": 1, "for": "1m" } ] } } }
            """;
        TestPackage.WithTest(Package, body: $"public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => {Iteration}")
            .File("orca.json", plan).WriteTo(_folder.At("feed"));
        _folder.Write("plan.json", plan);
        _folder.Write("requests.http", $"@word = plain\nGET {target.Url}/{{{{word}}}}");
        WriteFeed("nuget.config", "feed");
        WriteFeed("other/nuget.config", "probe-root");
        SampleService.Create(_folder, "service");
        _idle = Process.Start("dotnet", [_folder.At("service", "Shop.dll"), "child"]);
        _program = new(CompileProgram);
    }

    public TempFolder Folder => _folder;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public static async Task<ProbeBench> StartAsync() => new(await RedisServer.StartAsync(), await RecordingTarget.StartAsync());

    /// <summary>Takes the first two doors, and all with <c>ORCA_LONG</c>, because each takes about half a minute.</summary>
    public static TheoryData<string> Choose(string[] doors) =>
        [.. Environment.GetEnvironmentVariable("ORCA_LONG") is null ? doors[..2] : doors];

    /// <summary>Gives a door each probe, and fails for those that it neither uses nor names.</summary>
    public async Task AssertAnsweredAsync(IEnumerable<Probe> probes, Func<string, CancellationToken, Task> door)
    {
        List<string> faults = [];
        foreach (var batch in probes.GroupBy(probe => probe.Batch ?? probe.Name))
        {
            // A refusal names one probe and ends the command, so the others get another try.
            for (List<Probe> open = [.. batch]; open.Count > 0;)
            {
                var input = string.Join(' ', open.Select(probe => probe.Input));
                var evidence = await TryAsync(ct => door(input, ct), seen => open.TrueForAll(probe => probe.IsAnswered(seen)));
                if (open.RemoveAll(probe => probe.IsAnswered(evidence)) == 0)
                {
                    faults.Add($"Ignored: {input}\n{evidence[..Math.Min(evidence.Length, 500)]}");
                    break;
                }
            }
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    /// <summary>Runs something in an empty folder until it ends, or has left enough evidence.</summary>
    public async Task<string> TryAsync(Func<CancellationToken, Task> run, Func<string, bool> isEnough)
    {
        await _redis.CommandAsync("FLUSHALL");
        _target.Requests.Clear();
        using var process = new BorrowedProcess(_folder.At("work"));
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        stopping.CancelAfter(Patience);
        var running = Task.Run(() => run(stopping.Token), Ct);
        var evidence = "";
        for (var hasEnded = false; !hasEnded && !isEnough(evidence);)
        {
            hasEnded = await Task.WhenAny(running, Task.Delay(TimeSpan.FromMilliseconds(200), Ct)) == running;
            evidence = await CollectAsync(process.Output);
        }

        await stopping.CancelAsync();
        await Task.WhenAny(running);
        await (running.IsCanceled ? Task.CompletedTask : running);
        return evidence;
    }

    public string[] Split(string line) =>
    [
        .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => word.Replace('~', ' ').Replace("TARGET", _target.Url)
            .Replace("CLOSED", $"127.0.0.1:{_closedPort}").Replace("ENDPOINT", _redis.Endpoint).Replace("REDIS", _redis.PatientAddress)
            .Replace("LISTEN", $"127.0.0.1:{_dashboardPort}")
            .Replace("IDLE", $"{_idle.Id}").Replace("STORED", Repository.PathOf("tests", "Stored", "2.5"))),
    ];

    /// <summary>Runs a command of the tool, or with <c>program</c> a compiled load.cs.</summary>
    public async Task OrcaAsync(string line, CancellationToken ct)
    {
        if (Split(line) is not ["program", .. var arguments])
        {
            Console.WriteLine($"exit code {await OrcaCommand.InvokeAsync(Split(line), ct)}");
            return;
        }

        var ended = await OrcaProcess.RunProgramAsync(_program.Value, Environment.CurrentDirectory, arguments);
        Console.WriteLine($"{ended.Output}{ended.Error}exit code {ended.ExitCode}");
    }

    /// <summary>Runs something beside a host on Redis, which reads no configuration. It has a runner, and optionally a drone.</summary>
    public async Task WithPeerAsync(bool hasDrone, Func<IOrcaRunner, Task> run)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaRunner(options =>
        {
            options.Cache = _folder.At("cache-of-peer");
            options.AcceptFromLeader = true;
            options.Isolation = TestIsolation.InProcess;
        }).UseRedis(redis => redis.Endpoints.Add(_redis.Endpoint));
        _ = hasDrone ? builder.AddOrcaDrone() : null;
        using var host = builder.Build();
        await host.StartAsync(Ct);
        try
        {
            await run(host.Services.GetRequiredService<IOrcaRunner>());
        }
        finally
        {
            await host.StopAsync(Ct);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _idle.Kill();
        _idle.Dispose();
        await _target.DisposeAsync();
        await _redis.DisposeAsync();
        _folder.Dispose();
    }

    private string CompileProgram()
    {
        var program = CompiledProgram.Create(_folder, $$"""
            await LoadTest.Create(args).Target("{{_target.Url}}")
                .Scenario("sample", Load.Iterations(1, users: 1).For(minutes: 1), async (user, ct) => { {{Iteration}} }).RunAsync();
            """);

        // Without this file, a program can't start a service.
        var files = new FileInfo(program).Directory!.GetFiles("*.dll").Select(file => $"\"{file.Name}\": {{}}");
        File.WriteAllText(Path.ChangeExtension(program, ".deps.json"), $$"""
            { "runtimeTarget": { "name": "any" }, "targets": { "any": { "load/1.0.0": { "runtime": { {{string.Join(',', files)}} } } } },
              "libraries": { "load/1.0.0": { "type": "project", "serviceable": false, "sha512": "" } } }
            """);
        return program;
    }

    private void WriteFeed(string file, string feed) => _folder.Write(
        file, $"""<configuration><packageSources><clear /><add key="own" value="{feed}" /></packageSources></configuration>""");

    private async Task<string> CollectAsync(string console)
    {
        var evidence = new StringBuilder(console).AppendJoin('\n', _target.Requests);
        foreach (var command in (string[][])[["EVAL", ListKeys, "0"], ["INFO", "keyspace"]])
        {
            evidence.AppendLine(await _redis.CommandAsync(command));
        }

        try
        {
            foreach (var path in Directory.GetFileSystemEntries(".", "*", SearchOption.AllDirectories).Order())
            {
                evidence.AppendLine(path).Append(Path.GetExtension(path) is ".json" or ".cs" ? await File.ReadAllTextAsync(path, Ct) : "");
            }

            evidence.Append("end of files");
        }
        catch (IOException)
        {
            // Orca has just moved a file. The next look finds it.
        }

        return evidence.ToString();
    }
}
