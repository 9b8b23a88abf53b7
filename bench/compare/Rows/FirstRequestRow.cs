using System.Diagnostics;
using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The row on the time from the start of a command until nginx counts its requests.</summary>
internal static class FirstRequestRow
{
    // A first stage of less than 5 s would never wait for the JIT.
    private static readonly Case[] Cases =
    [
        new("url.100", Machine.All, "--rate 100 --for 2s", UsesTool: true),
        new("100", Machine.All, "--rate 100 --seconds 2"),
        new("1000", Machine.All, "--rate 1000 --seconds 5"),
        new("one-cpu.100", Machine.Generator, "--rate 100 --seconds 2"),
        new("one-cpu.1000", Machine.Generator, "--rate 1000 --seconds 5"),
        new("one-cpu.ramp", Machine.Generator, "--ramp 100 --rate 10000 --seconds 10"),
        new("one-cpu.warm-up", Machine.Generator, "--users 64 --seconds 5 --set warmUp=4s"),
    ];

    public static async Task<IReadOnlyList<Figure>> RunAsync(RowSettings settings)
    {
        var orca = await settings.InstallAsync();
        var before = await settings.InstallBeforeAsync();
        await using var target = await Nginx.StartAsync();
        List<Figure> figures = [];
        foreach (var each in Cases)
        {
            Subject[] ofBefore = before is null ? [] : [("before", () => MeasureAsync(target, before, each))];
            var rounds = await Rounds.RunAsync(settings.Rounds, [("orca", () => MeasureAsync(target, orca, each)), .. ofBefore]);
            var row = $"first-request.{each.Name}";
            figures.AddRange(rounds.Beside(row, "start", "s", "before"), rounds.Beside(row, "first-second", "ms, p99", "before"));
        }

        return figures;
    }

    private static async Task<Reading> MeasureAsync(Nginx target, Installation orca, Case load)
    {
        var command = load.UsesTool ? $"{await orca.InstallToolAsync()} run" : $"{orca.Program} --target";
        var reports = new Reports(orca);
        using var awake = Machine.KeepAwake();
        var requests = await target.SettleAsync();
        var watch = Stopwatch.StartNew();
        using var generator = new Observed($"{command} {target.Url} {load.Options} {reports.Option}", load.Processors, orca.Folder);
        await generator.WaitForLoadAsync(target, requests);
        watch.Stop();
        await generator.WaitForEndAsync();
        var report = await reports.ReadAsync();
        return new() { ["start"] = watch.Elapsed.TotalSeconds, ["first-second"] = report.Intervals[0].Total.Response!.P99 };
    }

    private sealed record Case(string Name, string Processors, string Options, bool UsesTool = false);
}
