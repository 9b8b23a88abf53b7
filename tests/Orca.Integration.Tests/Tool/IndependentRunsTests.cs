using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.Packages;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

/// <summary>Packages that read and write the same names see only their own files, and keep all that they write.</summary>
public sealed class IndependentRunsTests : IDisposable
{
    private const string Plan = """{ "scenarios": { "files": { "load": [ { "iterations": 1, "users": 1, "for": "5m" } ] } } }""";

    private const string Source = """
        namespace Acme;
        using System.IO;
        public sealed class FilesLoadTest : ILoadTest {
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) {
                var state = Path.Combine(AppContext.BaseDirectory, "state.txt");
                var seen = new[] { "accounts.csv", "data/users.csv", state, "result.txt", "data/orders.txt", "../results/ids.txt" };
                var texts = Array.ConvertAll(seen, file => File.Exists(file) ? File.ReadAllText(file) : "none");
                var id = user.Context.RunId;
                Array.ForEach(seen[..3], file => File.AppendAllText(file, id));
                File.WriteAllText("result.tmp", id);
                File.Move("result.tmp", "result.txt", true);
                Directory.CreateDirectory("../results");
                Array.ForEach(seen[4..], file => File.AppendAllText(file, id));
                await user.Http.GetAsync($"/{id}/{string.Join('/', texts)}", ct);
            } }
        """;

    private readonly Workshop _shop = new();
    private readonly ConcurrentQueue<string> _paths = [];

    public IndependentRunsTests()
    {
        _shop.Add(TestPackage.Library("Lib").File("build/state.txt", "0"));
        foreach (var team in "ab")
        {
            _shop.Add(new TestPackage($"Acme.{team}").Source(Source).Depends("Lib", "1.0.0").File("orca.json", Plan)
                .File("lib/net10.0/accounts.csv", $"{team}").File("lib/net10.0/data/users.csv", $"{team}")
                .File($"lib/net10.0/{PackedLists.Copies}", "lib|build/state.txt|state.txt"));
        }
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Run_InEveryOrderOnOneDrone_EachHasItsOwnFiles()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var target = await HttpRun.KestrelAsync(context => Task.Run(() => _paths.Enqueue(context.Request.Path!)));
        var log = new LogLines();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(log);
        builder.AddOrcaDrone(drone =>
        {
            drone.Cache = _shop.Cache;
            drone.NuGetConfigRoot = _shop.Folder;
            drone.Feeds.Add(_shop.Feed);
            drone.AllowedPackages.Add("Acme.*");
        }).UseRedis(options => options.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(Ct);
        var cached = await InstallAsync();

        // Each package follows each.
        string[] runs = ["a1", "a2", "b3", "b4", "a5"];
        foreach (var run in runs)
        {
            await RunAsync(run, $"-t {target.Address()} --redis {redis.PatientAddress} --quorum 1");
        }

        await drones.StopAsync(Ct);

        Assert.Equal(runs.Select(ExpectedPath), _paths);
        Assert.All(runs, run => AssertKept(run, log.All.Select(line => Regex.Match(line, $"run {run} wrote are in (.+)")).Single(
            match => match.Success).Groups[1].Value));
        Assert.Equal(cached, ListCache());
        Assert.False(File.Exists("result.txt"));
    }

    [Fact]
    public async Task Run_TwiceAtOnceWithTwoDronesEach_KeepsTheFilesBesideEachReport()
    {
        await using var target = await HttpRun.KestrelAsync(context => Task.Run(() => _paths.Enqueue(context.Request.Path!)));
        var cached = await InstallAsync();
        string[] runs = ["a1", "a2"];

        var ended = await Task.WhenAll(runs.Select(run =>
            RunAsync(run, $"-t {target.Address()} --drones 2 --iterations 2 --users 2 --out {run}")));

        Assert.Equal(runs.SelectMany(run => Enumerable.Repeat(ExpectedPath(run), 2)), _paths.Order());
        foreach (var (run, process) in runs.Zip(ended))
        {
            var folders = Directory.GetDirectories(Path.Combine(Directory.GetDirectories(Path.Combine(_shop.Folder, run))[0], "files"));
            Assert.Equal(2, folders.Length);
            Assert.All(folders, folder => AssertKept(run, folder));
            Assert.All(folders, folder => Assert.Contains($"The files that the test wrote are in {folder}", process.Error));
        }

        Assert.Equal(cached, ListCache());
        Assert.Empty(Workshop.GetRunFolders(_shop.Cache));
    }

    private static string ExpectedPath(string run) => $"/{run}/{run[0]}/{run[0]}/0/none/none/none";

    private static void AssertKept(string run, string folder) => Assert.Equal(
        [
            $"results/ids.txt {run}", $"test/accounts.csv {run[0]}{run}", $"test/data/orders.txt {run}",
            $"test/data/users.csv {run[0]}{run}", $"test/result.txt {run}", $"test/state.txt 0{run}",
        ],
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .Select(file => $"{Path.GetRelativePath(folder, file).Replace('\\', '/')} {File.ReadAllText(file)}")
                .Order(StringComparer.Ordinal));

    private async Task<OrcaProcess> RunAsync(string run, string options)
    {
        var arguments = $"run Acme.{run[0]} --feed feed --cache cache {options} {RunOptionsTests.AnySpeed}".Split(' ');
        var ended = await OrcaProcess.RunAsync(_shop.Folder, ("Orca__RunId", run), arguments);
        Assert.True(ended.ExitCode == ExitCode.Passed, $"{ended}");
        return ended;
    }

    private async Task<string[]> InstallAsync()
    {
        await _shop.ResolveAsync("Acme.a");
        await _shop.ResolveAsync("Acme.b");
        return ListCache();
    }

    private string[] ListCache() =>
    [
        .. Directory.GetFiles(_shop.Cache, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(file => !file.Contains(PackageCache.Runs, StringComparison.Ordinal))
            .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
