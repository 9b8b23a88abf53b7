using System.Globalization;
using Orca.Compare.Tools;
using Orca.Results;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The row on everyday runs: the cost of a whole command, with its start and its report.</summary>
/// <remarks>At low rates, the tools of a round share one processor. They start in turn, so that each start has it alone.</remarks>
internal static class WholeRows
{
    private const string K6 = "k6 run --no-usage-report --quiet";
    private const int Endpoints = 100, MostSharedRate = 100;
    private static readonly TimeSpan Stagger = TimeSpan.FromSeconds(4);

    public static async Task<IReadOnlyList<Figure>> RunAsync(RowSettings settings)
    {
        var (orca, before) = (await settings.InstallAsync(), await settings.InstallBeforeAsync());
        await orca.InstallToolAsync();
        await (before?.InstallToolAsync() ?? Task.CompletedTask);
        await using var target = await Nginx.StartAsync();
        using var awake = Machine.KeepAwake();
        List<Figure> figures = [];
        foreach (var way in settings.Ways)
        {
            var run = new Run(target, way.Split('.')[0], int.Parse(way.Split('.')[1], CultureInfo.InvariantCulture), settings.LightSeconds);
            Subject[] ofBefore = before is null ? [] : [("before", () => run.MeasureAsync(before))];
            Subject[] ofK6 = Yardstick.K6.IsThere ? [("k6", run.MeasureK6Async)] : [];
            Subject[] subjects = [("orca", () => run.MeasureAsync(orca)), .. ofBefore, .. ofK6];
            var rounds = run.Rate <= MostSharedRate
                ? await Rounds.RunTogetherAsync(settings.Rounds, [.. subjects.Select(InTurn)])
                : await Rounds.RunAsync(settings.Rounds, subjects);
            figures.AddRange(
                rounds.Beside($"whole.{way}", "cpu", "s", "k6"),
                rounds.Beside($"whole.{way}", "cpu", "s", "before") with { MostRatio = PairedRows.MostRatio },
                rounds.Beside($"whole.{way}", "memory", "MB", "k6"));
        }

        return figures;
    }

    private static Subject InTurn(Subject subject, int turn)
    {
        return (subject.Name, RunLaterAsync);

        async Task<Reading> RunLaterAsync()
        {
            await Task.Delay(turn * Stagger);
            return await subject.RunAsync();
        }
    }

    private sealed record Run(Nginx Target, string Way, int Rate, int Seconds)
    {
        public Task<Reading> MeasureK6Async() => TimeAsync(Way == "endpoints"
            ? $"{K6} -e SECONDS={Seconds} -e URL={Target.Url} {Installation.Here}/endpoints.js"
            : $"{K6} -e SECONDS={Seconds} -e URL={Target.Url} -e RATE={Rate} {Target.Folder}/rate.js");

        public async Task<Reading> MeasureAsync(Installation orca)
        {
            var reports = new Reports(orca);
            var ofProgram = $"--rate {Rate} --seconds {Seconds} --target {Target.Url} {reports.Option}";
            var reading = await (Way switch
            {
                "url" => TimeAsync($"{orca.Tool} run {Target.Url} --rate {Rate} --for {Seconds}s {reports.Option}"),
                "file" => TimeAsync($"{orca.Program} {ofProgram}"),
                "drone" => TimeDroneAsync(orca, ofProgram),
                "endpoints" =>
                    TimeAsync($"{orca.Tool} run {WriteRequests(orca)} --rate {Rate / Endpoints} --for {Seconds}s {reports.Option}"),
                _ => throw new ArgumentException($"There is no way '{Way}'. {Comparison.Usage}"),
            });

            // A drone's CPU time doesn't show whether its leader succeeded.
            return (await reports.ReadAsync()).Verdict == Verdict.Passed
                ? reading
                : throw new InvalidOperationException("A run didn't pass.");
        }

        private static async Task<Reading> TimeAsync(string line)
        {
            var command = await Command.RunAsync($"{Command.WithPeak} {line}", Machine.Generator);
            return new() { ["cpu"] = command.CpuSeconds, ["memory"] = command.PeakMegabytes };
        }

        // What the run costs a waiting drone, with its test process. The leader and Redis have the other processor.
        private async Task<Reading> TimeDroneAsync(Installation orca, string options)
        {
            using var swarm = new OneDrone(orca);
            await Task.Delay(Stagger);
            var idle = swarm.Drone.Cpu;
            using var leader = swarm.Lead(options);
            await Task.Delay(TimeSpan.FromSeconds(Seconds));
            var memory = swarm.Drone.Megabytes;
            await leader.WaitForEndAsync();
            return new() { ["cpu"] = swarm.Drone.Cpu - idle, ["memory"] = memory };
        }

        private string WriteRequests(Installation orca)
        {
            var file = $"{orca.Folder}/endpoints.http";
            File.WriteAllLines(file, Enumerable.Range(0, Endpoints).Select(i => $"### page{i}\nGET {Target.Url}page{i}\n"));
            return file;
        }
    }
}
