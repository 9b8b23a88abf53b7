using System.Globalization;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;
using Orca.Tests.Swarm;

namespace Orca.Tests.Tool;

/// <summary>Changes the load of real runs. The log of nginx, with the number and the time of each arrival, is the witness.</summary>
[Collection(MachineAlone.Name)]
public sealed class LoadCommandTests : IDisposable
{
    private const string Body = """
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await user.Http.GetStringAsync($"/{user.Iteration}", ct);
        """;

    private const string LogsTime = "rewrite ^ $uri/$msec; return 200 ok;";

    private readonly Workshop _shop = new Workshop().Add(TestPackage.WithTest("Acme.Steered", body: Body));

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _shop.Dispose();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Load_OnThreeDronesOverRedis_TargetLogsTheChangedSchedule()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var target = await NginxServer.StartAsync(LogsTime);
        var (swarm, progress) = (new HostedSwarm(_shop, redis), new Progress());
        using var drones = swarm.Drones(3, more: host => host.Services.PostConfigure<OrcaOptions>(options => options.Isolation = TestIsolation.Process));
        await drones.StartAsync(Ct);
        var running = swarm.Leader(Plan(target), "steered", host => host.Services.AddSingleton<IRunSink>(progress)).RunOrcaAsync(Ct);
        List<(int From, int Rate)> schedule = [(0, 100)];
        foreach (var (load, rate) in new[] { ("200/s", 200), ("50/s", 50), ("pause", 0), ("planned", 100), ("pause", 0) })
        {
            await progress.ReachAsync(Math.Max(1, schedule[^1].From - 3), running);
            schedule.Add(((int)JsonNode.Parse(await OrcaAsync("load", "steered", "go", load, "--json"))!["fromMs"]! / 1000, rate));
        }

        await progress.ReachAsync(schedule[^1].From + 1, running);
        await OrcaAsync("stop", "steered", "--reason", "seen enough");
        var report = (await running).Report!;
        await drones.StopAsync(Ct);

        AssertLogged(schedule, await target.StopAsync(), report);
        Assert.EndsWith(": seen enough.", report.Sentence.Text);
        Assert.Contains("The load was changed by hand: 200/s from", await File.ReadAllTextAsync(Path.Combine(report.Folder!, "report.html"), Ct));

        async Task<string> OrcaAsync(params string[] arguments)
        {
            var ended = await OrcaProcess.RunAsync(_shop.Folder, [.. arguments, "--redis", redis.PatientAddress]);
            Assert.True(ended.ExitCode == 0, ended.Error);
            return ended.Output;
        }
    }

    [Fact]
    public async Task ChangeLoadAsync_InOneProcess_TargetLogsTheChangedSchedule()
    {
        await using var target = await NginxServer.StartAsync(LogsTime);
        var progress = new Progress();
        var host = new HostedSwarm(_shop, null).Alone(Plan(target), 3, host => host.Services.AddSingleton<IRunSink>(progress));
        var run = host.Services.GetRequiredService<OrcaRun>();
        Assert.Equal("The run hasn't started yet.", Workshop.OnlyProblem(await run.ChangeLoadAsync("go", "pause", "ada", Ct)).What);
        var running = host.RunOrcaAsync(Ct);
        List<(int From, int Rate)> schedule = [(0, 100)];
        foreach (var rate in new[] { 200, 0 })
        {
            await progress.ReachAsync(Math.Max(1, schedule[^1].From - 1), running);
            schedule.Add(((int)Workshop.Good(await run.ChangeLoadAsync("go", $"{rate}/s", "ada", Ct)).From.TotalSeconds, rate));
        }

        await progress.ReachAsync(schedule[^1].From + 1, running);
        run.Stop("seen enough");
        var report = (await running).Report!;

        AssertLogged(schedule, await target.StopAsync(), report);
        Assert.Equal("The run has ended.", Workshop.OnlyProblem(await run.ChangeLoadAsync("go", "pause", "ada", Ct)).What);
    }

    private static string Plan(NginxServer target) => $$"""
        {
          "package": "Acme.Steered@1.0.0", "quorum": 3, "target": "http://127.0.0.1:{{target.Port}}/",
          "scenarios": { "go": { "test": "sample", "load": [ { "rate": 100, "for": "10m" } ] } }
        }
        """;

    private static void AssertLogged(List<(int From, int Rate)> schedule, string[] log, RunReport report)
    {
        var due = schedule.Zip(schedule.Skip(1), (now, next) => Enumerable.Range(0, (next.From - now.From) * now.Rate).Select(k => now.From + ((double)k / now.Rate))).SelectMany(times => times).ToList();
        var logged = log.Select(line => line.Split(' ', '/'))
            .Select(parts => (Number: int.Parse(parts[2], CultureInfo.InvariantCulture), At: double.Parse(parts[3], CultureInfo.InvariantCulture) - (report.StartTime!.Value.ToUnixTimeMilliseconds() / 1000.0)))
            .OrderBy(request => request.Number).ToList();
        Assert.Equal(Enumerable.Range(0, due.Count), logged.Select(request => request.Number));

        // The clocks of leader and drones differ a little. An arrival that is a second late would be missing above.
        var delays = logged.Select(request => request.At - due[request.Number]).Order().ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"{due.Count} arrivals of {string.Join(' ', schedule)}, after {delays[0]:0.000} s to {delays[^1]:0.000} s, median {delays[delays.Count / 2]:0.000} s");
        Assert.True(delays[0] > -0.1, $"An arrival was {-delays[0]} s early.");
        Assert.Equal((due.Count, due.Count, 3), (report.Completeness.Scenarios[0].ArrivalsPlanned, report.Totals.Ok, report.Drones.Length));
        Assert.Equal(schedule.Skip(1).Select(stretch => TimeSpan.FromSeconds(stretch.From)), report.LoadChanges.Select(change => change.From));
    }

    private sealed class Progress : IRunSink
    {
        private readonly Channel<RunInterval> _intervals = Channel.CreateUnbounded<RunInterval>();

        public string Name => "progress";

        public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct) => _intervals.Writer.WriteAsync(interval, ct);

        public async Task ReachAsync(int second, Task running) =>
            Assert.NotSame(running, await Task.WhenAny(running, _intervals.Reader.ReadAllAsync(Ct).FirstAsync(interval => interval.To.TotalSeconds >= second, Ct).AsTask()));
    }
}
