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
    VisibleRuns visible,
    RecentChanges changes,
    StartChecker checker,
    StartChoices choices,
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
        routes.Get("api/drones", visit =>
            Visit.Json(visible.ListDrones(visit).Select(drone => new { drone.Drone, drone.Host, drone.Version, drone.Run })));
        routes.Get("api/swarm", DescribeSwarmAsync);
        routes.Get("api/reports", async visit => Visit.Json((await visible.ListReportsAsync(visit)).Select(run =>
            new { run.Folder, Run = run.Head?.RunId, run.Head?.Name, State = run.Word, run.Sentence, run.Time, run.P99 })));
        routes.Get("api/reports/{**folder}", DownloadAsync);
        routes.Post<StartForm>("api/check", CheckAsync);
        routes.Post<StartForm>("api/runs", StartAsync);
    }

    private static IResult NotFound(Visit visit) => visit.Reject(StatusCodes.Status404NotFound, "The history has no such report.");

    // Anyone who can write to the folder could have written the page. So it gets an origin without the dashboard's rights.
    private static PhysicalFileHttpResult ShowStored(Visit visit, FileInfo page)
    {
        visit.Context.Response.Headers.ContentSecurityPolicy = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; "
            + "style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        return TypedResults.PhysicalFile(page.FullName, "text/html");
    }

    private async Task<HomePage> CreateHomeAsync(Visit visit)
    {
        var going = board.Going.Select(run => (IsShown: visible.Shows(visit, run), View: RunView.Of(run)))
            .Where(run => run.View is { IsOver: false, Progress: not null }).ToLookup(run => run.IsShown, run => run.View);
        var finished = await visible.ListFinishedAsync(visit, waitsForStore: false);
        var tests = await changes.ListAsync(finished, WaitForChanges, visit.Aborted);
        return new(visit, [.. going[true]], swarm, await visible.ListRowsAsync(visit), finished, tests, clock.GetUtcNow())
        {
            Drones = visible.ListDrones(visit),
            HiddenPlaces = [.. going[false].Select(view => view.Place?.Number).OfType<int>()],
        };
    }

    private async Task<IResult> ShowOverviewAsync(Visit visit) =>
        TypedResults.Text(PageFrame.Part((await CreateHomeAsync(visit)).Write).Markup);

    private async Task<IResult> ShowReportAsync(Visit visit)
    {
        var folder = visit.Route("folder");
        if (await visible.FindReportAsync(visit, folder) is { } run)
        {
            return await RunPage.ShowAsync(await visible.OfferDeleteAsync(visit, run), run);
        }

        var experiment = (await visible.ListRowsAsync(visit)).OfType<PastExperiment>().FirstOrDefault(row => row.Folder == folder);
        return experiment?.Page is { } file ? ShowStored(visit, file) : NotFound(visit);
    }

    private async Task<IResult> DownloadAsync(Visit visit) =>
        await visible.FindReportAsync(visit, visit.Route("folder")) is { } run && File.Exists(run.Path)
            ? TypedResults.PhysicalFile(run.Path, "application/json")
            : NotFound(visit);

    private async Task<IResult> CompareAsync(Visit visit)
    {
        var references = visit.Context.Request.Query["run"].OfType<string>().Distinct().ToList();
        if (references.Count is < 2 or > MostCompared)
        {
            return visit.Reject(StatusCodes.Status400BadRequest, $"Tick 2 to {MostCompared} runs to compare them.");
        }

        List<RunReport> reports = [];
        foreach (var reference in references)
        {
            var (report, rejection) = await ReadComparedAsync(visit, reference);
            if (report is null)
            {
                return rejection!;
            }

            reports.Add(report);
        }

        return ComparePage.Show(visit, [.. reports.OrderBy(report => report.EndTime)]);
    }

    // Another replica has shown the list, so this one may have the run only in Redis so far.
    private async Task<(RunReport? Report, IResult? Rejection)> ReadComparedAsync(Visit visit, string reference)
    {
        if ((await visible.FindReportAsync(visit, reference) ?? await visible.FindReportOfRunAsync(visit, reference)) is { } past
            && (!past.IsUnfinished || !swarm.IsSwarm || past.Folder == reference))
        {
            return (await past.ReadAsync(visit.Aborted)).TryGet(out var report, out _)
                ? (report, null)
                : (null, RunPage.ShowDamaged(visit, past));
        }

        try
        {
            if (await runner.FindForAsync(visit.Context.User, reference, visit.Aborted) is { } run
                && await finder.HasEndedAsync(run, visit.Aborted) && run.Tracker.News.Result?.Report is { } report)
            {
                return (report, null);
            }
        }
        catch (IOException e)
        {
            return (null, visit.Defer(e.Message));
        }

        return (null, visit.Reject(StatusCodes.Status404NotFound, "This host has no report of one of the ticked runs. Tick others."));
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
        var check = await checker.CheckAsync(visit, form);
        if (check.Prepared is { } prepared && await choices.ProbeAsync(visit, prepared) is { Refusal: { } refusal } answer)
        {
            var allowed = await choices.ListEnvironmentsAsync(visit, form, check.Source, prepared);
            var field = answer.HasReason ? null : check.Source.File is null ? "package" : "file";
            check.Refuse(StartChoices.AskForEnvironment(form, prepared, allowed) ?? new(field, refusal.What), allowed);
        }

        return Visit.Json(check);
    }

    private async Task<IResult> StartAsync(Visit visit, StartForm form)
    {
        if (swarm.Outage is { } outage)
        {
            return visit.Defer(outage.ToString());
        }

        var check = await checker.CheckAsync(visit, form);
        if (check.Temporary is { } temporary)
        {
            var isUnlisted = temporary.Code == ProblemCode.UnknownVersion;
            var status = isUnlisted ? StatusCodes.Status400BadRequest : StatusCodes.Status503ServiceUnavailable;
            return visit.Defer(temporary.ToString(), status);
        }

        if (check.Problems.Count > 0)
        {
            gate.LogRefusal(visit.Context.User, OrcaAction.Start, runId: null, PlainText.OneLine(check.Problems[0].Text));
            return Visit.Json(check, StatusCodes.Status400BadRequest);
        }

        try
        {
            var caller = new Caller(visit.Context.User, form.Key, JsonSerializer.Serialize(form, Visit.JsonOptions), form.ListFields())
            {
                Lease = check.Lease,
            };
            var run = await runner.StartAsync(check.Options, check.Prepared!, caller, CancellationToken.None);
            DashboardLog.Commanded(logger, run.Id, visit.User, $"starts {check.Prepared!.Lock.Root}.");

            // The browser opens the run's page next.
            await finder.WaitForNewsAsync(run, CancellationToken.None);
            return Visit.Json(new { Run = run.Id }, StatusCodes.Status201Created);
        }
        catch (OrcaStartException e)
        {
            var allowed = e.IsForbidden ? await choices.ListEnvironmentsAsync(visit, form, check.Source, check.Prepared!) : [];
            var text = e.Problems[0].ToString();
            return e switch
            {
                _ when StartChoices.AskForEnvironment(form, check.Prepared!, allowed) is { } note =>
                    visit.Reject(StatusCodes.Status403Forbidden, note.Text, note.Field),
                { Problems: [{ IsTemporary: true }, ..] } => visit.Defer(text),
                { IsForbidden: true } => visit.Reject(StatusCodes.Status403Forbidden, text),
                { IsTransient: true } => visit.Defer(text, StatusCodes.Status409Conflict),
                { Problems: [{ Code: ProblemCode.KeyInUse }] } => visit.Reject(StatusCodes.Status422UnprocessableEntity, text, "key"),
                _ => visit.Reject(StatusCodes.Status409Conflict, text),
            };
        }
    }
}
