using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Dashboard.Runs;
using Orca.Hosting.History;
using Orca.Hosting.Leaders;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the first page: the runs that are going on, the drones, and the history.</summary>
internal sealed class HomePage(
    Visit visit,
    IReadOnlyList<RunView> going,
    SwarmWatch swarm,
    IReadOnlyList<HistoryEntry> past,
    FinishedRuns finished,
    List<TestNews> tests,
    DateTimeOffset now)
{
    public const int MostRows = 50;

    public required IReadOnlyList<ListedDrone> Drones { get; init; }

    /// <summary>Gets the places in line of the runs that the visitor may not see.</summary>
    public required int[] HiddenPlaces { get; init; }

    public void Write(Markup page)
    {
        var drones = Drones;
        List<HistoryEntry> rows = [.. past.Where(row => row is not PastRun { IsUnfinished: true } || !IsShownAbove(row))];
        var count = going.Count + rows.Count(row => row.IsRunning(now) && !IsShownAbove(row));
        var runs = count == 0 ? "No run is in progress" : $"{Figures.Count(count, "run")} in progress";
        var free = !swarm.IsSwarm ? "" : drones.Count == 0 ? ", and the swarm has no drones" : $", {drones.Count(drone => drone is { Run: null, Mismatch: null })} of {Figures.Count(drones.Count, "drone")} free";
        page.Add($"<h1 class=\"headline\">{(swarm.Outage is { } outage ? outage.What : $"{runs}{free}.")}</h1>");
        page.Add($"<div class=\"beside\" id=\"now\"{Trusted.If(going.Count + drones.Count == 0, " hidden")}>");
        if (going.Count > 0)
        {
            page.Add($"<section class=\"stack\" id=\"going\" aria-label=\"Runs that are going on\">");
            foreach (var view in going.Where(view => view.Place is null).Take(MostRows))
            {
                WriteRun(view, page);
            }

            WriteLine([.. going.Where(view => view.Place is not null).OrderBy(view => view.Place!.Number)], page);
            page.Add($"</section>");
        }

        if (drones.Count > 0)
        {
            WriteDrones(drones, page);
        }

        page.Add($"</div>");
        new HistoryPart(visit, rows, finished, tests, now).Write(page);
    }

    private static string NameOwner(Results.RunReport report) => report.StartedBy is { } user ? $"by {user}" : "";

    // A run of an experiment may have no report yet, but has the name of its plan.
    private bool IsShownAbove(HistoryEntry row) =>
        going.Any(view => row is PastExperiment ? row.Head is null || view.Report.Name == row.Name : view.Report.RunId == row.Head?.RunId);

    private void WriteRun(RunView view, Markup page)
    {
        var (report, plan) = (view.Report, view.Progress!.Plan);
        page.Add($"""
            <a class="card going" data-key="{report.RunId}" href="{visit.Root}runs/{Uri.EscapeDataString(report.RunId)}">
            <header><h2>{HistoryPart.BreakAtDots(report.Name)}</h2><small>{NameOwner(report)}</small><p>{report.Sentence.Text}</p>
            <span class="verdict {HistoryEntry.GetTone(report)}">{view.Word}</span></header>
            """);
        LoadShape.Of((view.Expected ?? plan).Scenarios, view.Changes)?.Draw(report.RunTime, page);
        page.Add($"""
            <dl><div><dt>rate now</dt><dd>{Figures.Rate(view.Latest?.Rate ?? 0)}</dd></div>
            <div><dt>p99 now{WorkText.Qualify(view.Latest?.Active)}</dt><dd>{Figures.Time(view.LatestP99)}</dd></div>
            <div><dt>failed so far</dt><dd>{Figures.Percent((double)report.Totals.Failed / Math.Max(1, report.Totals.Finished))}</dd></div>
            <div><dt>{(plan.Iterations is null ? "of" : "for")} {WorkText.SayLength(plan)}</dt><dd>{Figures.Clock(report.RunTime)}</dd></div></dl></a>
            """);
    }

    private void WriteLine(List<RunView> waiting, Markup page)
    {
        if (waiting.Count == 0)
        {
            return;
        }

        var hidden = new Queue<int>(HiddenPlaces.Order().Take(MostRows));
        var part = waiting.Count > MostRows ? $"the first {MostRows} of {waiting.Count}" : "";
        page.Add($"<section class=\"card\" id=\"line\"><h2>Waiting for drones <small>{part}</small></h2><ol>");
        foreach (var view in waiting.Take(MostRows))
        {
            while (hidden.TryPeek(out var place) && place < view.Place!.Number)
            {
                page.Add($"<li>{hidden.Dequeue()}. <span>{RunDemand.HiddenName}</span></li>");
            }

            var report = view.Report;
            page.Add($"""
                <li data-key="{report.RunId}">{view.Place!.Number}.
                <a href="{visit.Root}runs/{Uri.EscapeDataString(report.RunId)}">{report.Name}</a>
                <span>{NameOwner(report)}</span><small>{report.RunId}</small></li>
                """);
        }

        page.Add($"</ol></section>");
    }

    private void WriteDrones(IReadOnlyList<ListedDrone> drones, Markup page)
    {
        page.Add($"<section class=\"card\" id=\"swarm\"><h2>Drones <small>{(drones.Count > MostRows ? $"the first {MostRows}" : "")}</small></h2><ul class=\"drones\" tabindex=\"0\" aria-label=\"Drones\">");
        foreach (var drone in drones.Take(MostRows))
        {
            var report = going.FirstOrDefault(view => view.Report.RunId == drone.Run)?.Report;
            var name = drone.Location is { } location ? $"{drone.Drone} · {location}" : drone.Drone;
            page.Add($"<li title=\"{drone.Mismatch ?? $"Orca {drone.Version} on {drone.Host}"}\"><b>{name}</b><span>{(drone.Mismatch is null ? report?.Name ?? drone.Run ?? "free" : "can't join")}</span>");
            if (report?.Intervals.LastOrDefault()?.Drones.FirstOrDefault(figures => figures.Drone == drone.Drone) is { } latest)
            {
                page.Add($"<span class=\"room\"><i style=\"width:{100 * latest.Cpu:0}%\"></i></span><small title=\"CPU usage\">{100 * latest.Cpu:0}%</small>");
            }

            page.Add($"</li>");
        }

        page.Add($"</ul></section>");
    }
}
