using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The rows on tests with many endpoints, at 1,000 requests a second, whose times spread from 1 to 100 ms.</summary>
internal static class SizeRows
{
    private const int Rate = 1_000, Endpoints = 100;

    // The pool would stay at a few threads under this load. Its variable is hexadecimal.
    private const string ManyThreads = "env DOTNET_PROCESSOR_COUNT=32 DOTNET_ThreadPool_ForceMinWorkerThreads=20";

    public static async Task<IReadOnlyList<Figure>> EndpointsAsync(RowSettings settings)
    {
        var (orca, before, seconds) = (await settings.InstallAsync(), await settings.InstallBeforeAsync(), settings.SecondsOr(40));
        Subject[] ofBefore = before is null ? [] : [("before", () => RunFileAsync(before, Endpoints, seconds))];
        var rounds = await Rounds.RunAsync(
            settings.Rounds,
            [("orca", () => RunFileAsync(orca, Endpoints, seconds)), ("one", () => RunFileAsync(orca, 1, seconds)), .. ofBefore]);
        return
        [
            rounds.Beside("endpoints", "cpu", "s", "one") with { MostRatio = 1.3 },
            rounds.Beside("endpoints", "memory", "MB", "one") with { MostRatio = 1.5 },
            rounds.Beside("endpoints", "cpu", "s", "before"),
            rounds.Beside("endpoints", "memory", "MB", "before"),
        ];
    }

    public static async Task<IReadOnlyList<Figure>> ThreadsAsync(RowSettings settings)
    {
        var (orca, seconds) = (await settings.InstallAsync(), settings.SecondsOr(40));
        await orca.InstallToolAsync();
        var rounds = await Rounds.RunTogetherAsync(
            settings.Rounds,
            ("orca", () => RunFileAsync(orca, Endpoints, seconds, prefix: ManyThreads)),
            ("one CPU", () => RunFileAsync(orca, Endpoints, seconds)));
        return [rounds.Beside("threads", "memory", "MB", "one CPU") with { MostRatio = 1.5 }];
    }

    public static async Task<IReadOnlyList<Figure>> ThresholdsAsync(RowSettings settings)
    {
        if (!Yardstick.K6.IsThere)
        {
            return [];
        }

        var (orca, seconds) = (await settings.InstallAsync(), settings.SecondsOr(300));
        await orca.InstallToolAsync();
        var thresholds = string.Concat(Enumerable.Range(0, Endpoints).Select(i => $" --threshold 'requests/page{i} p95 < 1s'"));
        var k6 = $"k6 run --no-usage-report --quiet {Installation.Here}/endpoints.js -e SECONDS={seconds}";
        var rounds = await Rounds.RunTogetherAsync(
            settings.Rounds,
            ("orca", () => RunFileAsync(orca, Endpoints, seconds, thresholds)),
            ("k6", () => MeasureAsync(url => $"{k6} -e URL={url}", seconds)));
        return [rounds.Beside("thresholds", "cpu", "s", "k6") with { MostRatio = 0.7 }, rounds.Beside("thresholds", "memory", "MB", "k6")];
    }

    public static async Task<IReadOnlyList<Figure>> LimitsAsync(RowSettings settings)
    {
        var (orca, seconds) = (await settings.InstallAsync(), settings.SecondsOr(120));
        var line = $"{await orca.BuildAsync("steps")} --seconds {seconds} {new Reports(orca).Option}";
        var rounds = await Rounds.RunAsync(settings.Rounds, ("orca", () => MeasureAsync(url => $"{line} --target {url}", seconds)));
        return
        [
            new("limits.cpu", rounds.Median("orca", r => r["cpu"]), "s"),
            new("limits.memory", rounds.Median("orca", r => r["memory"]), "MB") { Goal = "< 1,000" },
            new("limits.report", rounds.Median("orca", r => r["idle"]), "s after the last request") { Goal = "< 10" },
        ];
    }

    public static async Task<IReadOnlyList<Figure>> DayAsync(RowSettings settings)
    {
        // The limits are those of deploy/kubernetes, where .NET gives the heap 384 of 512 MiB.
        var port = Nginx.FreePort();
        using var redis = new Observed($"redis-server --bind 127.0.0.1 --port {port} --save '' --maxmemory 192mb", Machine.All);
        var leader = $"dotnet {typeof(Own).Assembly.Location} load day-leader --port {port} "
            + $"--seconds {settings.SecondsOr(90_000)} --precision {settings.Precision}";
        var command = await Command.RunAsync($"env DOTNET_GCHeapHardLimit=0x18000000 {leader}", Machine.All);
        var reading = Reading.FromJson(command.Output.Split('\n').Last(line => line.StartsWith('{')));
        return [.. reading.Select(value => new Figure($"day.{value.Key}", value.Value, "MB"))];
    }

    private static async Task<Reading> RunFileAsync(Installation orca, int endpoints, int seconds, string options = "", string prefix = "")
    {
        var (tool, file) = (await orca.InstallToolAsync(), $"{orca.Folder}/{Path.GetRandomFileName()}.http");
        return await MeasureAsync(WriteFile, seconds);

        string WriteFile(string url)
        {
            File.WriteAllLines(file, Enumerable.Range(0, endpoints).Select(i => $"### page{i}\nGET {url}page{i}\n"));
            return $"{prefix} {tool} run {file} --rate {Rate / endpoints} --for {seconds}s {new Reports(orca).Option}{options}";
        }
    }

    /// <summary>Runs a command against a new target, whose count must confirm the load.</summary>
    private static async Task<Reading> MeasureAsync(Func<string, string> getLine, int seconds)
    {
        var port = Nginx.FreePort();
        var url = $"http://127.0.0.1:{port}/";
        using var target = new Observed($"node {Installation.Here}/spread.mjs {port}", Machine.Target);
        using var awake = Machine.KeepAwake();
        await ReadStatusAsync(url);
        var command = await Command.RunAsync($"{Command.WithPeak} {getLine(url)}", Machine.Generator);
        var reading = await ReadStatusAsync(url);
        reading["cpu"] = command.CpuSeconds;
        reading["memory"] = command.PeakMegabytes;
        return reading["count"] >= 0.99 * Rate * seconds ? reading : throw new InvalidOperationException(command.Output);
    }

    private static async Task<Reading> ReadStatusAsync(string url)
    {
        using var client = new HttpClient();
        for (var tries = 0; ; tries++)
        {
            try
            {
                return Reading.FromJson(await client.GetStringAsync(new Uri($"{url}status")));
            }
            catch (HttpRequestException) when (tries < 100)
            {
                await Task.Delay(50);
            }
        }
    }
}
