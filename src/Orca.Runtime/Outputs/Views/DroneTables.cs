using System.Globalization;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables with a row for each drone. Of a large swarm, they show the most unusual ones.</summary>
internal static class DroneTables
{
    private const int MostOnPage = 30;
    private const int MostOnConsole = 10;

    /// <summary>What each drone's users experienced. Drones on one machine differ too little for the console.</summary>
    public static Table Times(RunReport report)
    {
        var drones = report.Drones.Length > 1 && report.Drones.Any(drone => drone.Response is not null) ? Choose(report) : [];
        var hasRequests = report.Drones.Any(drone => drone.Requests > 0);
        var table = Table.Of("Response times by drone", drones,
        [
            new("drone", drone => drone.Lost ? $"{drone.Id} ({(WorkText.WasStopped(report, drone) ? "stopped" : "lost")})" : drone.Id)
            {
                Width = 30,
            },
            new("iterations", drone => Cell.Count(drone.Ok + drone.Failed)) { Width = 11 },
            new("failed", drone => Cell.Failures(drone.Failed), Priority.High) { Width = 9 },
            new("p50", drone => Cell.Time(TimesOf(drone)?.P50), Priority.Low) { Width = 9 },
            new("p95", drone => Cell.Time(TimesOf(drone)?.P95)) { Width = 9 },
            new("p99", drone => Cell.Time(TimesOf(drone)?.P99), Priority.Low) { Width = 9 },
            new("requests", drone => hasRequests ? Cell.Count(drone.Requests) : null, Priority.PageOnly),
            new("failed requests", drone => hasRequests ? Cell.Failures(drone.FailedRequests) : null,
                report.Drones.Any(drone => drone.FailedRequests > drone.Failed) ? Priority.High : Priority.PageOnly),
            new("connect", drone => hasRequests ? Cell.Time(drone.ConnectTime) : null, Priority.High) { Width = 9 },
            new("transfer", drone =>
                hasRequests ? Cell.Figure($"{Figures.Bytes((long)drone.BytesPerSecond)}/s", drone.BytesPerSecond) : null,
                Priority.Low),
        ]);
        var differ = report.Drones.DistinctBy(drone => drone.Host).Count() > 1 || Named(report).Count > 0;
        var without = report.Drones.Any(drone => drone.Active is not null) ? " and think time" : "";
        return table with
        {
            For = differ ? ShownIn.All : ShownIn.Page,
            MostRows = MostOnConsole,
            Notes =
            [
                new($"Times are those of iterations, without the warm-up{without}. Connect is a drone's quickest TCP handshake.",
                    ShownIn.Page),
                new(report.WarmUp > TimeSpan.Zero ? "The counts of drones include the warm-up." : null),
                new(DescribeChoice(report)),
            ],
        };
    }

    public static Table Health(RunReport report, bool isLive)
    {
        var table = Table.Of("Drones", Choose(report),
        [
            new("drone", Name),
            new("host", drone => drone.Host ?? "–", Priority.Low),
            new("state", drone => drone switch
            {
                { HandedOver: true, Finished: true } => "replaced",
                _ when WorkText.WasStopped(report, drone) => "stopped",
                { Lost: true } => new("lost", Tone.Bad),
                { Finished: true } => "finished",
                _ => isLive ? "working" : new Cell("unfinished", Tone.Doubtful),
            }),
            new("joined", drone => drone.JoinedAt is { } at ? Cell.Duration(at) : null, Priority.PageOnly),
            new("measured until", drone => Cell.Duration(drone.MeasuredTo), Priority.PageOnly),
            new("share", drone => Cell.Share(drone.Share), Priority.Low),
            new("started", drone => Cell.Count(drone.Started), Priority.Low),
            new("failed", drone => Cell.Count(drone.Failed), Priority.Low),
            new("dropped", drone => Cell.Count(drone.Dropped), Priority.PageOnly),
            new("missed", drone => Cell.Count(drone.Missed), Priority.PageOnly),
            new("interrupted", drone => Cell.Count(drone.Interrupted), Priority.PageOnly),
            new("CPU", drone => Cell.Figure($"{Figures.Percent(drone.Cpu)} of {Figures.Count(drone.Processors)}", drone.Cpu)),
            new("GC pauses", drone => Cell.Time(drone.GcPause.TotalMilliseconds), Priority.PageOnly),
            new("memory", drone => Cell.Bytes(drone.WorkingSet), Priority.Low),
            new("lateness p99", drone => Cell.Time(drone.Lateness?.P99), Priority.High),
            new("scheduling p99", drone => Cell.Time(drone.SchedulingDelay?.P99), Priority.PageOnly),
        ]);
        var unfinished = report.Completeness.DronesUnfinished;
        var lack = $"The final measurements of {string.Join(", ", unfinished)} didn't arrive, "
            + $"so the report lacks the work after {(unfinished.Length == 1 ? "its" : "their")} last interval.";
        return table with { For = ShownIn.Page, Notes = [new(unfinished.IsEmpty ? null : lack), new(DescribeChoice(report))] };

        static Cell Name(DroneReport drone)
        {
            var about = string.Create(CultureInfo.InvariantCulture, $"life {drone.Life}, slots {drone.Slots}, epoch {drone.Epoch}");
            return new(drone.Id) { Html = new($"<span title=\"{Markup.Escape(about)}\">{Markup.Escape(drone.Id)}</span>") };
        }
    }

    private static TimeStatistics? TimesOf(DroneReport drone) => drone.Active ?? drone.Response;

    private static HashSet<string> Named(RunReport report) =>
        [.. report.Reasons.Concat(report.Remarks).Where(one => one.Drones.Length < report.Drones.Length).SelectMany(one => one.Drones)];

    private static string? DescribeChoice(RunReport report) => report.Drones.Length > MostOnPage
        ? $"These are the most unusual of {Figures.Count(report.Drones.Length)} drones. report.json has them all."
        : null;

    /// <summary>Returns a few drones by rank. Of more, those come first that were lost or named, or are furthest above the usual.</summary>
    private static DroneReport[] Choose(RunReport report)
    {
        if (report.Drones.Length <= MostOnConsole)
        {
            return [.. report.Drones];
        }

        // The floors keep small differences of small figures from counting.
        (Func<DroneReport, double> Read, double Floor)[] figures =
        [
            (drone => (double)drone.Failed / Math.Max(1, drone.Started), 0.01),
            (drone => TimesOf(drone)?.P95 ?? 0, 1),
            (drone => Math.Max(drone.Lateness?.P99 ?? 0, drone.SchedulingDelay?.P99 ?? 0), 10),
        ];
        var usual =
            Array.ConvertAll(figures, one => one.Floor + report.Drones.Select(one.Read).Order().ElementAt(report.Drones.Length / 2));
        var named = Named(report);
        return
        [
            .. report.Drones
                .OrderByDescending(drone =>
                    (drone.Lost, named.Contains(drone.Id), figures.Select((one, i) => one.Read(drone) / usual[i]).Max()))
                .Take(MostOnPage),
        ];
    }
}
