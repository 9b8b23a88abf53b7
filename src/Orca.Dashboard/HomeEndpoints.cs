using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Logging;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Dashboard.Pages;
using Orca.Dashboard.Runs;
using Orca.Dashboard.Starting;
using Orca.Hosting;
using Orca.Hosting.History;
using Orca.Hosting.Leaders;
using Orca.Results;

namespace Orca.Dashboard;

/// <summary>The first page, the history, and the commands that start a run.</summary>
internal sealed class HomeEndpoints(
    RunBoard board,
    SwarmWatch swarm,
    ReportHistory history,
    RunCatalog catalog,
    RecentChanges changes,
    StartChecker checker,
    OrcaRunner runner,
    RunFinder finder,
    RunGate gate,
    TimeProvider clock,
    ILogger<HomeEndpoints> logger)
{
    private const int MostCompared = 20;

    private static readonly TimeSpan WaitForChanges = TimeSpan.FromMilliseconds(100);

    public void Map(GuardedRoutes routes)
    {
        routes.Home(async visit => new PageFrame(visit, "Runs").Show((await CreateHomeAsync(visit)).Write));
        routes.Get("overview", ShowOverviewAsync);
        routes.Get("reports/{**folder}", ShowReportAsync);
        routes.Get("compare", CompareAsync);
        routes.Get("api/drones", _ => Visit.Json(swarm.Drones.Select(drone => new { drone.Drone, drone.Host, drone.Version, drone.Run })));
        routes.Get("api/swarm", DescribeSwarmAsync);
        routes.Get("api/reports", async visit => Visit.Json((await history.ListAsync(visit.Aborted)).Select(run => new { run.Folder, Run = run.Head?.RunId, run.Head?.Name, State = run.Word, run.Sentence, run.Time, run.P99 })));
        routes.Get("api/reports/{**folder}", DownloadAsync);
        routes.Post<StartForm>("api/check", CheckAsync);
        routes.Post<StartForm>("api/runs", StartAsync);
    }

    private static IResult NotFound(Visit visit) => visit.Reject(StatusCodes.Status404NotFound, "The history has no such report.");

    private static IResult Damaged(Visit visit, PastRun run) => visit.Reject(StatusCodes.Status422UnprocessableEntity, run.Sentence);

    // Anyone who can write to the folder could have written the page. So it gets an origin without the dashboard's rights.
    private static PhysicalFileHttpResult ShowStored(Visit visit, FileInfo page)
    {
        visit.Context.Response.Headers.ContentSecurityPolicy = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; "
            + "style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        return TypedResults.PhysicalFile(page.FullName, "text/html");
    }

    private async Task<HomePage> CreateHomeAsync(Visit visit)
    {
        var going = board.Going.Select(RunView.Of).Where(view => view is { IsOver: false, Progress: not null });
        var finished = await catalog.ListKnownAsync(visit.Aborted);
        var tests = await changes.ListAsync(finished, WaitForChanges, visit.Aborted);
        return new(visit, [.. going], swarm, await history.ListRowsAsync(visit.Aborted), finished, tests, clock.GetUtcNow());
    }

    private async Task<IResult> ShowOverviewAsync(Visit visit) =>
        TypedResults.Text(PageFrame.Part((await CreateHomeAsync(visit)).Write).Markup);

    private async Task<IResult> ShowReportAsync(Visit visit)
    {
        var folder = visit.Route("folder");
        if (await history.FindAsync(folder, visit.Aborted) is { } run)
        {
            var page = await run.ReadPageAsync(visit.Aborted);
            return page.TryGet(out var stored, out _) ? RunPage.Show(visit, new(stored.Report), stored.Blocks) : Damaged(visit, run);
        }

        var series = (await history.ListRowsAsync(visit.Aborted)).OfType<PastSeries>().FirstOrDefault(row => row.Folder == folder);
        return series?.Page is { } file ? ShowStored(visit, file) : NotFound(visit);
    }

    private async Task<IResult> DownloadAsync(Visit visit) =>
        await history.FindAsync(visit.Route("folder"), visit.Aborted) is { } run && File.Exists(run.Path) ? TypedResults.PhysicalFile(run.Path, "application/json") : NotFound(visit);

    private async Task<IResult> CompareAsync(Visit visit)
    {
        var folders = visit.Context.Request.Query["run"].OfType<string>().Distinct().ToList();
        if (folders.Count is < 2 or > MostCompared)
        {
            return visit.Reject(StatusCodes.Status400BadRequest, $"Tick 2 to {MostCompared} runs to compare them.");
        }

        List<RunReport> reports = [];
        foreach (var folder in folders)
        {
            if (await history.FindAsync(folder, visit.Aborted) is not { } run)
            {
                return NotFound(visit);
            }

            if (!(await run.ReadAsync(visit.Aborted)).TryGet(out var report, out _))
            {
                return Damaged(visit, run);
            }

            reports.Add(report);
        }

        return ComparePage.Show(visit, [.. reports.OrderBy(report => report.EndTime)]);
    }

    private async Task<IResult> DescribeSwarmAsync(Visit visit)
    {
        try
        {
            return Visit.Json(await runner.GetSwarmAsync(visit.Aborted));
        }
        catch (IOException e)
        {
            return visit.Defer(e.Message);
        }
    }

    private async Task<IResult> CheckAsync(Visit visit, StartForm form)
    {
        var check = await checker.CheckAsync(form, visit.Aborted);
        if (check.Prepared is { } prepared)
        {
            var admitted = await gate.AdmitAsync(visit.Context.User, prepared, visit.Aborted);
            check.Problems.AddRange(admitted.Problems.Select(refusal => new Note(check.File is null ? "package" : "file", refusal.What)));
        }

        return Visit.Json(check);
    }

    private async Task<IResult> StartAsync(Visit visit, StartForm form)
    {
        if (swarm.Outage is { } outage)
        {
            return visit.Defer(outage.ToString());
        }

        var check = await checker.CheckAsync(form, visit.Aborted);
        if (check.Problems.Count > 0)
        {
            return Visit.Json(check, StatusCodes.Status400BadRequest);
        }

        try
        {
            var caller = new Caller(visit.Context.User, form.Key, JsonSerializer.Serialize(form, Visit.JsonOptions));
            var run = await runner.StartAsync(check.Options, check.Prepared!, caller, CancellationToken.None);
            DashboardLog.Commanded(logger, run.Id, visit.User, $"starts {check.Prepared!.Lock.Root}.");

            // The browser opens the run's page next.
            await finder.WaitForNewsAsync(run, CancellationToken.None);
            return Visit.Json(new { Run = run.Id }, StatusCodes.Status201Created);
        }
        catch (OrcaStartException e)
        {
            var text = e.Problems[0].ToString();
            return e switch
            {
                { IsForbidden: true } => visit.Reject(StatusCodes.Status403Forbidden, text),
                { IsTransient: true } => visit.Defer(text, StatusCodes.Status409Conflict),
                { Problems: [{ Code: ProblemCode.KeyInUse }] } => visit.Reject(StatusCodes.Status422UnprocessableEntity, text, "key"),
                _ => visit.Reject(StatusCodes.Status409Conflict, text),
            };
        }
    }
}
