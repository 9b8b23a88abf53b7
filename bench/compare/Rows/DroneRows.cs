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
        Subject[] ofK6 = Yardstick.K6.IsThere ? [("k6", () => LightRows.MeasureK6Async(target, "10", seconds))] : [];
        var rounds = await Rounds.RunAsync(settings.Rounds, [("orca", MeasureAsync), .. ofK6]);
        return
        [
            new("drone.idle.steady", rounds.Median("orca", r => r["idle"]), "ms/s"),
            new("drone.idle.memory", rounds.Median("orca", r => r["idle memory"]), "MB"),
            rounds.Beside("drone.10", "steady", "ms/s", "k6"),
            rounds.Beside("drone.10", "memory", "MB", "k6"),
        ];

        async Task<Reading> MeasureAsync()
        {
            using var awake = Machine.KeepAwake();
            using var swarm = new OneDrone(orca);
            await Task.Delay(Settling);
            Reading reading = new() { ["idle"] = await swarm.Drone.MeasureUseAsync(Idling), ["idle memory"] = swarm.Drone.Megabytes };
            var before = await target.SettleAsync();
            using var leader = swarm.Lead($"--target {target.Url} --rate 10 --seconds {seconds}");
            await leader.WaitForLoadAsync(target, before);
            (reading["steady"], reading["memory"]) = (await LightRows.MeasureSteadyAsync(swarm.Drone, seconds), swarm.Drone.Megabytes);
            return reading;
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
