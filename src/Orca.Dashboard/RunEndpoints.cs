using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Dashboard.Access;
using Orca.Dashboard.Pages;
using Orca.Dashboard.Runs;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Dashboard;

/// <summary>The page, the events, and the commands of a run. <c>--live</c> serves only these, and has no runner.</summary>
internal sealed class RunEndpoints(
    RunBoard board,
    TimeProvider clock,
    IHostApplicationLifetime lifetime,
    ILogger<RunEndpoints> logger,
    OrcaRunner? runner = null,
    RunGate? gate = null,
    VisibleRuns? visible = null)
{
    private const int MaxReason = 200;

    // A host with a runner stops its runs before its web server, so its pages get their reports.
    public RunFeed Feed { get; } = new(clock, runner is null ? lifetime.ApplicationStopping : board.Closed);

    public void Map(GuardedRoutes routes)
    {
        routes.Get("runs/{run}", ShowAsync);
        routes.Get("api/runs", ListAsync);
        routes.Get("api/runs/{run}", visit => WithRunAsync(visit, run => Visit.Json(RunJson.Of(run))));
        routes.Get("api/runs/{run}/progress", visit => WithRunAsync(visit, run =>
            Visit.Json(RunJson.WithProgress(run, Number(visit, "intervals") ?? 0))));
        routes.Get("api/runs/{run}/report", visit => WithRunAsync(visit, run => Download(visit, run)));
        routes.Get("api/runs/{run}/events", visit => WithRunAsync(visit, async run => Stream(await AskGateAsync(visit, run), run)));
        routes.Post<StopCommand>("api/runs/{run}/stop", StopAsync);
        routes.Post<LoadCommand>("api/runs/{run}/load", ChangeLoadAsync);
        if (runner is not null)
        {
            routes.Post<EmptyCommand>("api/runs/{run}/renew", (visit, _) => WithRunAsync(visit, run => RenewAsync(visit, run)));
            routes.Post<EmptyCommand>("api/runs/{run}/delete", (visit, _) =>
                WithRunAsync(visit, run => DeleteAsync(visit, run), OrcaAction.Delete));
        }
    }

    private static int? Number(Visit visit, string name) => int.TryParse(visit.Query(name), out var number) ? number : null;

    private static IResult NotFound(Visit visit, OrcaAction? action = null) => visit.Reject(
        StatusCodes.Status404NotFound,
        $"No run '{visit.Route("run")}' {(action is OrcaAction.Stop or OrcaAction.Change ? "is in progress" : "was found")}.");

    private static IResult Download(Visit visit, OrcaRun run) => run.Tracker.News.Result switch
    {
        null => visit.Reject(StatusCodes.Status409Conflict, "The run hasn't ended yet."),
        { Report: { } report } => TypedResults.Stream(body => RunReportJson.WriteAsync(report, body, visit.Aborted), "application/json"),
        _ => visit.Reject(StatusCodes.Status404NotFound, "This host has no report of the run."),
    };

    private static async Task<IResult> RenewAsync(Visit visit, OrcaRun run)
    {
        if (run.Summary.StartedBy != RunGate.NameOf(visit.Context.User))
        {
            return visit.Reject(StatusCodes.Status403Forbidden, "Only the user who started a run can renew its lease.");
        }

        return await run.RenewAsync(visit.Aborted) is { } outage ? visit.Defer(outage.ToString()) : Visit.Json(new { Run = run.Id });
    }

    private Task<IResult> WithRunAsync(Visit visit, Func<OrcaRun, IResult> answer) =>
        WithRunAsync(visit, run => Task.FromResult(answer(run)));

    private async Task<IResult> WithRunAsync(Visit visit, Func<OrcaRun, Task<IResult>> answer, OrcaAction? action = null)
    {
        OrcaRun? run;
        try
        {
            var id = visit.Route("run");
            run = runner is null ? board.Find(id) : await runner.FindAsync(id, visit.Aborted);
        }
        catch (IOException e)
        {
            return visit.Defer(e.Message);
        }

        return run switch
        {
            null => NotFound(visit, action),
            _ when !IsShown(visit, run, action) => NotFound(visit, action),
            { Completion.IsCompleted: true, State: not OrcaRunState.Ended } => visit.Defer((await run.Completion).Problems[0].ToString()),
            _ => await answer(run),
        };
    }

    private bool IsShown(Visit visit, OrcaRun run, OrcaAction? action) =>
        gate is null || (action is { } wanted ? gate.ShowsFor(wanted, visit.Context.User, run) : visible!.Shows(visit, run));

    private Task<IResult> CommandAsync(Visit visit, OrcaAction action, Func<OrcaRun, Task<IResult>> command) =>
        WithRunAsync(visit, run => run.State == OrcaRunState.Ended ? Task.FromResult(NotFound(visit, action)) : command(run), action);

    private async Task<Visit> AskGateAsync(Visit visit, OrcaRun run)
    {
        if (gate is null || visible is null || !visit.MayOperate)
        {
            return visit;
        }

        var isOnlooker = run.State != OrcaRunState.Ended && !await OffersAsync(OrcaAction.Stop) && !await OffersAsync(OrcaAction.Change);
        return await visible.OfferDeleteAsync(visit with { IsOnlooker = isOnlooker }, run.Summary, run.Plan);

        Task<bool> OffersAsync(OrcaAction action) => gate.OffersAsync(action, visit.Context.User, run.Summary, run.Plan, visit.Aborted);
    }

    private async Task<IResult> ListAsync(Visit visit)
    {
        if (runner is null || visit.Query("all") != "true")
        {
            return Visit.Json(board.Going.Where(run => visible?.Shows(visit, run) != false).Select(RunJson.Of));
        }

        var all = await runner.ListForAsync(visit.Context.User, visit.Aborted);
        return Visit.Json(all.Skip(Number(visit, "skip") ?? 0).Take(Number(visit, "take") ?? HomePage.MostRows).Select(RunJson.Of));
    }

    private async Task<IResult> ShowAsync(Visit visit)
    {
        // The page of a stored report opens without reading all its intervals.
        var id = visit.Route("run");
        if (visible is not null && board.Find(RunIdentity.GetId(id)) is null && await visible.FindReportOfRunAsync(visit, id) is { } past
            && (!past.IsUnfinished || past.IsRunning(clock.GetUtcNow())))
        {
            // Each replica can have another name for the folder, so a redirect could lead nowhere.
            return await RunPage.ShowAsync(await visible.OfferDeleteAsync(visit, past), past);
        }

        return await WithRunAsync(visit, async run => RunJson.IsOnlyArchived(run)
            ? TypedResults.LocalRedirect($"{visit.Root}history/runs/{Uri.EscapeDataString(id)}")
            : RunPage.Show(await AskGateAsync(visit, run), RunView.Of(run)));
    }

    private IResult Stream(Visit visit, OrcaRun run)
    {
        if (RunJson.IsOnlyArchived(run))
        {
            return NotFound(visit);
        }

        // Otherwise nginx holds the events back.
        visit.Context.Response.Headers["X-Accel-Buffering"] = "no";
        var after = long.TryParse(visit.Context.Request.Headers["Last-Event-ID"], out var id) || long.TryParse(visit.Query("after"), out id) ? id : 0;
        var scope = visit.Query("scope") is { Length: > 0 } named ? named : "all";
        return TypedResults.ServerSentEvents(Feed.StreamAsync(visit, run, scope, after));
    }

    private async Task<IResult> StopAsync(Visit visit, StopCommand command)
    {
        var reason = PlainText.OneLine(command.Reason).Trim();
        if (reason.Length is 0 or > MaxReason)
        {
            return visit.Reject(StatusCodes.Status400BadRequest, $"Write why you stop the run, in at most {MaxReason} characters.", "reason");
        }

        var user = RunGate.NameOf(visit.Context.User);
        var stop = new StopRequest(user is null ? reason : $"{user}: {reason}", command.Interrupted) { By = user };
        return await CommandAsync(visit, OrcaAction.Stop, async run =>
        {
            if (gate is not null && await gate.RefuseAsync(visit.Context.User, OrcaAction.Stop, run, visit.Aborted) is { } refusal)
            {
                return visit.Reject(StatusCodes.Status403Forbidden, refusal.What);
            }

            return await run.SendStopAsync(stop, visit.Aborted) switch
            {
                null => Done(visit, $"stops it: {Credentials.Hide(reason)}", new { Run = run.Id }),
                { IsTemporary: true } outage => visit.Defer(outage.ToString()),
                var problem => visit.Defer(problem.ToString(), StatusCodes.Status409Conflict),
            };
        });
    }

    private Task<IResult> ChangeLoadAsync(Visit visit, LoadCommand command) => CommandAsync(visit, OrcaAction.Change, async run =>
    {
        Outcome<LoadChange> changed;
        try
        {
            var wanted = new LoadChange("", command.Scenario, command.Load, default, visit.User);
            changed = await (runner?.ChangeLoadAsync(run, visit.Context.User, wanted, visit.Aborted)
                ?? run.ChangeLoadAsync(wanted.Scenario, wanted.Load, wanted.By, visit.Aborted));
        }
        catch (UnauthorizedAccessException e)
        {
            return visit.Reject(StatusCodes.Status403Forbidden, e.Message);
        }

        if (!changed.TryGet(out var change, out var problems))
        {
            return visit.Reject(StatusCodes.Status400BadRequest, problems[0], "load");
        }

        var answer = new { change.Scenario, change.Load, From = change.From.TotalMilliseconds, Text = change.ToString() };
        return Done(visit, $"changes the load: {change}", answer);
    });

    private async Task<IResult> DeleteAsync(Visit visit, OrcaRun run)
    {
        try
        {
            return (await runner!.DeleteAsync(run, visit.Context.User, visit.Aborted)).TryGet(out _, out var problems)
                ? Visit.Json(new { Run = run.Id })
                : visit.Reject(StatusCodes.Status409Conflict, problems[0]);
        }
        catch (UnauthorizedAccessException e)
        {
            return visit.Reject(StatusCodes.Status403Forbidden, e.Message);
        }
    }

    private IResult Done(Visit visit, string action, object answer)
    {
        DashboardLog.Commanded(logger, visit.Route("run"), visit.User, action);
        return Visit.Json(answer);
    }

    private sealed record StopCommand(string Reason = "", bool Interrupted = false);

    private sealed record EmptyCommand;

    private sealed record LoadCommand(string Scenario = LoadChange.AllScenarios, string Load = "");
}
