using System.Diagnostics;
using System.Globalization;
using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The rows on loads that leave the processor idle, where the fixed costs of a tool count most.</summary>
internal static class LightRows
{
    private const string Timed = "/usr/bin/time -f 'used %U %S %M'";

    public static async Task<IReadOnlyList<Figure>> LightAsync(RowSettings settings)
    {
        if (!Yardstick.K6.IsThere)
        {
            return [];
        }

        var (orca, before) = (await settings.InstallAsync(), await settings.InstallBeforeAsync());
        await using var target = await Nginx.StartAsync();
        var seconds = settings.LightSeconds;
        List<Figure> figures = [];
        foreach (var load in settings.Loads)
        {
            Subject[] ofBefore = before is null ? [] : [("before", () => MeasureOrcaAsync(target, before, load, seconds))];
            var rounds = await Rounds.RunAsync(settings.Rounds,
            [
                ("orca", () => MeasureOrcaAsync(target, orca, load, seconds)),
                ("k6", () => MeasureK6Async(target, load, seconds)),
                .. ofBefore,
            ]);
            var row = $"light.{load}";
            figures.AddRange(
                rounds.Beside(row, "steady", "ms/s", "k6"),
                rounds.Beside(row, "steady", "ms/s", "before") with { MostRatio = PairedRows.MostRatio },
                rounds.Beside(row, "whole", "s of CPU", "k6"),
                rounds.Beside(row, "whole", "s of CPU", "before") with { MostRatio = PairedRows.MostRatio },
                rounds.Beside(row, "memory", "MB", "k6"),
                rounds.Beside(row, "start", "s", "k6"),
                rounds.Beside(row, "first-second", "ms, p99", "before"));
            figures.AddRange(load == "users" ? [] : [rounds.Beside(row, "lateness", "ms, p99", "before")]);
        }

        return figures;
    }

    public static Task<Reading> MeasureK6Async(Nginx target, string load, int seconds)
    {
        var script = load == "users" ? $"--vus 1000 --duration {seconds}s browse.js" : $"-e RATE={load} -e SECONDS={seconds} rate.js";
        return MeasureAsync(target, $"k6 run --no-usage-report --quiet -e URL={target.Url} {script}", seconds);
    }

    /// <summary>Returns the milliseconds of processor time in each second of a load's second half, without its end.</summary>
    public static async Task<double> MeasureSteadyAsync(Func<double> cpu, int seconds)
    {
        var half = TimeSpan.FromSeconds((seconds / 2) - 1);
        await Task.Delay(half);
        return await Observed.MeasureUseAsync(cpu, half);
    }

    private static async Task<Reading> MeasureOrcaAsync(Nginx target, Installation orca, string load, int seconds)
    {
        var line = load == "users" ? $"{await orca.BuildAsync("thinking")} --work browse --users 1000" : $"{orca.Program} --rate {load}";
        var reports = new Reports(orca);
        var reading = await MeasureAsync(target, $"{line} --seconds {seconds} --target {target.Url} {reports.Option}", seconds);
        var report = await reports.ReadAsync();

        // Users who think finish no iteration in the first second. They all send a request then, and those are the run's slowest.
        var first = load == "users" ? report.Scenarios[0].Measured.Endpoints[0].Http.Total : report.Intervals[0].Total.Response;
        reading["first-second"] = first!.P99;
        reading["lateness"] = report.Drones[0].Lateness?.P99 ?? 0;
        return reading;
    }

    private static async Task<Reading> MeasureAsync(Nginx target, string line, int seconds)
    {
        using var awake = Machine.KeepAwake();
        var (before, began) = (await target.SettleAsync(), Stopwatch.GetTimestamp());
        using var generator = new Observed($"{Timed} {line}", folder: target.Folder);
        await generator.WaitForLoadAsync(target, before);
        var start = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var steady = await MeasureSteadyAsync(() => generator.Cpu, seconds);
        var output = await generator.WaitForEndAsync();
        double[] used = [.. output.Split("used ")[^1].Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))];
        return new() { ["steady"] = steady, ["whole"] = used[0] + used[1], ["memory"] = used[2] * 1024 / 1e6, ["start"] = start };
    }
}
