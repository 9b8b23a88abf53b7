using System.Diagnostics;
using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>Contains the rows on the cost of a request. Every tool is measured alike: the processor time of its processes, by the requests that nginx counts.</summary>
internal static class HttpRows
{
    private const int Seconds = 10;
    private const int WarmFrom = 20;

    public static async Task<IReadOnlyList<Figure>> CostAsync(RowSettings settings)
    {
        var (orca, before) = (await settings.InstallAsync(), await settings.InstallBeforeAsync());
        await orca.InstallToolAsync();
        await using var target = await Nginx.StartAsync();
        var load = $"--target {target.Url} --seconds 60";
        Subject[] subjects =
        [
            ("load.cs", () => MeasureAsync(target, $"{orca.Program} {load}", orca.Folder, warmBeside: target.Url)),
            .. Yardstick.All.Where(tool => tool.IsThere).Select(tool => new Subject(tool.Name, () => MeasureAsync(target, tool.Line(target.Url, 60)))),
            ("url", () => MeasureAsync(target, $"{orca.Tool} run {target.Url} --users 64 --for 60s", orca.Folder)),
            ("drone", () => MeasureDroneAsync(target, orca, load)),
            ("no-reactor", () => MeasureAsync(target, $"{orca.Program} {load} --set http.reactor=false", orca.Folder)),
            .. before is null ? [] : (Subject[])[("before", () => MeasureAsync(target, $"{before.Program} {load}", before.Folder))],
        ];
        var rounds = await Rounds.RunAsync(settings.Rounds, subjects);
        return
        [
            .. subjects.Select(subject => Cost(rounds, subject.Name, "wrk")),
            WarmCost(rounds, "load.cs"),
            .. ((string[])["k6", "no-reactor", "before"]).Where(rounds.Has).Select(other => Cost(rounds, "load.cs", other)),
        ];
    }

    public static async Task<IReadOnlyList<Figure>> TlsAsync(RowSettings settings)
    {
        var orca = await settings.InstallAsync();
        await using var target = await Nginx.StartAsync();
        var rounds = await Rounds.RunAsync(
            settings.Rounds,
            ("tls", () => MeasureAsync(target, $"{orca.Program} --target {target.TlsUrl} --seconds 60 --set http.trust=any", orca.Folder, warmBeside: target.TlsUrl)),
            ("wrk", () => MeasureWrkAsync(target, target.TlsUrl)));
        return [Cost(rounds, "tls", "wrk"), WarmCost(rounds, "tls")];
    }

    public static Task<Reading> MeasureWrkAsync(Nginx target, Uri url) => MeasureAsync(target, Yardstick.Wrk.Line(url, 60));

    private static Figure Cost(Rounds rounds, string name, string yardstick) =>
        new($"cost.{name}.first", rounds.Median(name, r => r["first"]), "µs/request", yardstick, rounds.Ratio(name, yardstick, r => r["first"]));

    private static Figure WarmCost(Rounds rounds, string name) =>
        new($"cost.{name}.warm", rounds.Median(name, r => r["warm"]), "µs/request", "wrk", rounds.Median(name, r => r["warm"] / r["warm wrk"]));

    private static async Task<Reading> MeasureAsync(Nginx target, string line, string? folder = null, Uri? warmBeside = null)
    {
        using var awake = Machine.KeepAwake();
        var before = await target.SettleAsync();
        using var generator = new Observed(line, folder: folder);
        await generator.WaitForLoadAsync(target, before);
        var reading = await SampleAsync(target, generator);
        if (warmBeside is not null)
        {
            await Task.Delay(TimeSpan.FromSeconds(WarmFrom - Seconds));
            var wrk = Yardstick.Wrk.Line(warmBeside, 60);
            (reading["warm"], reading["warm wrk"]) = await Turns.TakeAsync(target, generator, wrk, from: 1, to: 1 + Seconds);
        }

        return reading;
    }

    private static async Task<Reading> MeasureDroneAsync(Nginx target, Installation orca, string load)
    {
        using var awake = Machine.KeepAwake();
        var before = await target.SettleAsync();
        using var swarm = new OneDrone(orca);
        using var leader = swarm.Lead(load);
        await leader.WaitForLoadAsync(target, before);
        return await SampleAsync(target, swarm.Drone);
    }

    private static async Task<Reading> SampleAsync(Nginx target, Observed generator)
    {
        var (requests, cpu, began) = (await target.CountRequestsAsync(), generator.Cpu, Stopwatch.GetTimestamp());
        await Task.Delay(TimeSpan.FromSeconds(Seconds));
        requests = await target.CountRequestsAsync() - requests;
        var cost = (generator.Cpu - cpu) * 1e6 / requests;
        return new() { ["first"] = cost, ["rate"] = requests / Stopwatch.GetElapsedTime(began).TotalSeconds };
    }
}
