using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The rows on the first second. nginx answers within 0.1 ms, so nearly all of a time is what Orca adds.</summary>
internal static class StartRows
{
    public static Task<IReadOnlyList<Figure>> FirstSecondAsync(RowSettings settings) => CompareAsync(
        settings,
        Machine.Generator,
        (orca, url) => Task.FromResult($"{orca.Program} --target {url}"),
        ("first-second.rate", "--rate 5000"),
        ("first-second.users", "--users 64"));

    public static Task<IReadOnlyList<Figure>> ColdDronesAsync(RowSettings settings) => CompareAsync(
        settings,
        Machine.All,
        async (orca, url) => $"{await orca.InstallToolAsync()} run {url} --rate 150",
        ("cold-drones.1", "--drones 1"),
        ("cold-drones.7", "--drones 7"));

    private static async Task<IReadOnlyList<Figure>> CompareAsync(
        RowSettings settings,
        string processors,
        Func<Installation, Uri, Task<string>> command,
        params (string Name, string Options)[] loads)
    {
        var (orca, before) = (await settings.InstallAsync(), await settings.InstallBeforeAsync());
        await using var target = await Nginx.StartAsync();
        List<Figure> figures = [];
        foreach (var (name, options) in loads)
        {
            Subject[] ofBefore = before is null ? [] : [($"{name}.before", () => MeasureAsync(before, options))];
            Subject[] subjects = [(name, () => MeasureAsync(orca, options)), .. ofBefore];
            var rounds = await Rounds.RunAsync(settings.Rounds, subjects);
            figures.AddRange(subjects.Select(subject => new Figure(
                subject.Name,
                rounds.Median(subject.Name, r => r["p99"]),
                "ms, p99",
                "the fourth second",
                rounds.Median(subject.Name, r => r["p99"] / r["later p99"]))));
        }

        return figures;

        async Task<Reading> MeasureAsync(Installation of, string options)
        {
            var (line, reports) = (await command(of, target.Url), new Reports(of));
            using var awake = Machine.KeepAwake();
            using var generator = new Observed($"{line} {options} --for 5s {reports.Option}", processors, of.Folder);
            await generator.WaitForEndAsync();
            var report = await reports.ReadAsync();
            var (first, later) = (report.Intervals[0].Total, report.Intervals[3].Total);
            return new() { ["p99"] = first.Response!.P99, ["later p99"] = later.Response!.P99, ["count"] = first.Ok / (double)later.Ok };
        }
    }
}
