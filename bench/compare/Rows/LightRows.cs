using System.Diagnostics;
using System.Globalization;
using Orca.Compare.Tools;

namespace Orca.Compare.Rows;

/// <summary>The rows on loads that leave the processor idle, where the fixed costs of a tool count most.</summary>
internal static class LightRows
{
    private const int Seconds = 30;
    private const string Timed = "/usr/bin/time -f 'used %U %S %M'", K6 = "k6 run --no-usage-report --quiet";

    public static async Task<IReadOnlyList<Figure>> LightAsync(RowSettings settings)
    {
        if (!Yardstick.All.Single(tool => tool.Name == "k6").IsThere)
        {
            return [];
        }

        var orca = await settings.InstallAsync();
        var thinking = await orca.BuildAsync("thinking");
        await using var target = await Nginx.StartAsync();
        (string Name, string Orca, string K6)[] loads =
        [
            .. ((int[])[10, 100, 1_000]).Select(rate => ($"{rate}", $"{orca.Program} --rate {rate}", $"-e RATE={rate} rate.js")),
            ("users", $"{thinking} --work browse --users 1000", $"--vus 1000 --duration {Seconds}s browse.js"),
        ];
        List<Figure> figures = [];
        foreach (var load in loads)
        {
            var rounds = await Rounds.RunAsync(
                settings.Rounds,
                ("orca", () => MeasureAsync(target, $"{load.Orca} --seconds {Seconds} --target {target.Url}")),
                ("k6", () => MeasureAsync(target, $"{K6} -e URL={target.Url} -e SECONDS={Seconds} {load.K6}")));
            figures.AddRange(Beside("steady", "ms/s"), Beside("whole", "s of CPU"), Beside("memory", "MB"), Beside("start", "s"));

            Figure Beside(string what, string unit) => new(
                $"light.{load.Name}.{what}", rounds.Median("orca", r => r[what]), unit, "k6", rounds.Ratio("orca", "k6", r => r[what]));
        }

        return figures;
    }

    // The steady cost is that of the load's second half, without its last second.
    private static async Task<Reading> MeasureAsync(Nginx target, string line)
    {
        var half = TimeSpan.FromSeconds((Seconds / 2) - 1);
        using var awake = Machine.KeepAwake();
        var (before, began) = (await target.SettleAsync(), Stopwatch.GetTimestamp());
        using var generator = new Observed($"{Timed} {line}", folder: target.Folder);
        await generator.WaitForLoadAsync(target, before);
        var start = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await Task.Delay(half);
        var cpu = generator.Cpu;
        await Task.Delay(half);
        var steady = (generator.Cpu - cpu) * 1e3 / half.TotalSeconds;
        var output = await generator.WaitForEndAsync();
        double[] used = [.. output.Split("used ")[^1].Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))];
        return new() { ["steady"] = steady, ["whole"] = used[0] + used[1], ["memory"] = used[2] * 1024 / 1e6, ["start"] = start };
    }
}
