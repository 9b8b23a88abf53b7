using Orca.Compare.Tools;

namespace Orca.Compare.Rows;

/// <summary>The rows on costly work at a fixed load, beside k6.</summary>
internal static class BodyRows
{
    private static readonly string K6 = $"k6 run --no-usage-report --quiet --log-output none {Installation.Here}/bodies.js";
    private static readonly TimeSpan Half = TimeSpan.FromSeconds(10);

    public static async Task<IReadOnlyList<Figure>> BodiesAsync(RowSettings settings) =>
    [
        .. await AtRateAsync(settings, "catalog", rate: 50),
        .. await AtRateAsync(settings, "upload", rate: 10),
        .. await AtRateAsync(settings, "film", rate: 1),
    ];

    public static Task<IReadOnlyList<Figure>> RefusedAsync(RowSettings settings) => AtRateAsync(settings, "refused", rate: 1_000);

    public static async Task<IReadOnlyList<Figure>> CrowdAsync(RowSettings settings)
    {
        if (!Yardstick.K6.IsThere)
        {
            return [];
        }

        var program = await (await settings.InstallAsync()).BuildAsync("bodies");
        await using var target = await Nginx.StartAsync(new(IsRsa: false));
        var url = target.NamedTlsUrl;
        var rounds = await Rounds.RunAsync(
            settings.Rounds,
            ("orca", () => MeasureAsync($"{program} --work crowd --target {url} --set http.connections=perUser")),
            ("k6", () => MeasureAsync($"{K6} -e WORK=crowd -e URL={url}")));
        return [rounds.Beside("crowd", "cpu", "s of CPU", "k6"), rounds.Beside("crowd", "requests", "requests", "k6")];

        async Task<Reading> MeasureAsync(string line)
        {
            var before = await target.SettleAsync();
            var command = await Command.RunAsync($"env --chdir {target.Folder} {Chain.Trusting} {line}", Machine.Generator);
            return new() { ["cpu"] = command.CpuSeconds, ["requests"] = await target.SettleAsync() - before };
        }
    }

    // Both tools run at the same time, on one processor. The cost is that of the second half of 20 s.
    private static async Task<IReadOnlyList<Figure>> AtRateAsync(RowSettings settings, string work, int rate)
    {
        if (!Yardstick.K6.IsThere)
        {
            return [];
        }

        var program = await (await settings.InstallAsync()).BuildAsync("bodies");
        await using var target = await Nginx.StartAsync();
        var refusing = $"http://127.0.0.1:{Nginx.FreePort()}/";
        var rounds = await Rounds.RunTogetherAsync(
            settings.Rounds,
            ("orca", () => MeasureAsync($"{program} --work {work} --rate {rate} --target {target.Url} --refusing {refusing}")),
            ("k6", () => MeasureAsync($"{K6} -e WORK={work} -e RATE={rate} -e URL={target.Url} -e REFUSING={refusing}")));
        return [rounds.Beside(work, "cost", "ms/request", "k6"), rounds.Beside(work, "memory", "MB", "k6")];

        async Task<Reading> MeasureAsync(string line)
        {
            using var generator = new Observed(line, folder: target.Folder);
            await Task.Delay(Half);
            var use = await Observed.MeasureUseAsync(() => generator.Cpu, Half);
            return new() { ["cost"] = use / rate, ["memory"] = generator.PeakMegabytes };
        }
    }
}
