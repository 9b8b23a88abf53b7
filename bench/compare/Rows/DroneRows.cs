using Orca.Compare.Tools;
using Orca.Results;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The rows on a drone with little to do. Its test process counts too, but neither the leader nor Redis.</summary>
internal static class DroneRows
{
    private const int RateUnderQuota = 50;
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5), Idling = TimeSpan.FromSeconds(10);

    public static async Task<IReadOnlyList<Figure>> LightAsync(RowSettings settings)
    {
        var (orca, seconds) = (await settings.InstallAsync(), settings.LightSeconds);
        await orca.InstallToolAsync();
        await using var target = await Nginx.StartAsync();
        var idle = await Rounds.RunAsync(settings.Rounds, ("orca", MeasureIdleAsync));
        List<Figure> figures =
        [
            new("drone.idle.steady", idle.Median("orca", r => r["steady"]), "ms/s"),
            new("drone.idle.memory", idle.Median("orca", r => r["memory"]), "MB"),
        ];
        foreach (var rate in (string[])["10", "100"])
        {
            Subject[] ofK6 = Yardstick.K6.IsThere ? [("k6", () => LightRows.MeasureK6Async(target, rate, seconds))] : [];
            var rounds = await Rounds.RunAsync(settings.Rounds, [("orca", () => MeasureAsync(rate)), .. ofK6]);
            figures.AddRange(
                rounds.Beside($"drone.{rate}.test", "steady", "ms/s", "k6"),
                new($"drone.{rate}.both.steady", rounds.Median("orca", r => r["both"]), "ms/s"),
                rounds.Beside($"drone.{rate}.both", "memory", "MB", "k6"));
        }

        return figures;

        async Task<Reading> MeasureIdleAsync()
        {
            using var awake = Machine.KeepAwake();
            using var swarm = new OneDrone(orca);
            await Task.Delay(Settling);
            var steady = await Observed.MeasureUseAsync(() => swarm.Drone.Cpu, Idling);
            return new() { ["steady"] = steady, ["memory"] = swarm.Drone.Megabytes };
        }

        async Task<Reading> MeasureAsync(string rate)
        {
            using var awake = Machine.KeepAwake();
            using var swarm = new OneDrone(orca);
            var before = await target.SettleAsync();
            using var leader = swarm.Lead($"--target {target.Url} --rate {rate} --seconds {seconds}");
            await leader.WaitForLoadAsync(target, before);
            var test = LightRows.MeasureSteadyAsync(() => swarm.Drone.ChildCpu, seconds);
            var both = LightRows.MeasureSteadyAsync(() => swarm.Drone.Cpu, seconds);
            return new() { ["steady"] = await test, ["both"] = await both, ["memory"] = swarm.Drone.Megabytes };
        }
    }

    public static async Task<IReadOnlyList<Figure>> QuotaAsync(RowSettings settings)
    {
        var (orca, seconds) = (await settings.InstallAsync(), settings.LightSeconds);
        await orca.InstallToolAsync();
        await using var target = await Nginx.StartAsync();
        var rounds = await Rounds.RunAsync(settings.Rounds, ("orca", MeasureAsync));
        return
        [
            new("quota.missing", rounds.Worst("orca", r => r["missing"]), "requests at nginx, worst round") { Goal = "0" },
            new("quota.p50", rounds.Median("orca", r => r["p50"]), "ms"),
            new("quota.p99", rounds.Median("orca", r => r["p99"]), "ms"),
        ];

        async Task<Reading> MeasureAsync()
        {
            using var awake = Machine.KeepAwake();
            await using var quota = await CpuQuota.CreateAsync(processors: 0.1);
            using var swarm = new OneDrone(orca, quota.Prefix);
            var (before, reports) = (await target.SettleAsync(), new Reports(orca));
            using var leader = swarm.Lead($"--target {target.Url} --rate {RateUnderQuota} --seconds {seconds} {reports.Option}");
            var output = await leader.WaitForEndAsync();
            var report = await reports.ReadAsync();
            var times = report.Verdict == Verdict.Passed ? report.Totals.Response! : throw new InvalidOperationException(output);
            var missing = (RateUnderQuota * seconds) - (await target.SettleAsync() - before);
            return new() { ["missing"] = missing, ["p50"] = times.P50, ["p99"] = times.P99 };
        }
    }
}
