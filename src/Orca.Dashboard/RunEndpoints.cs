using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Dashboard.Pages;
using Orca.Dashboard.Runs;
using Orca.Plans;

namespace Orca.Dashboard;

/// <summary>The page, the events, and the commands of a run. <c>--live</c> serves only these.</summary>
internal sealed class RunEndpoints(RunBoard board, TimeProvider clock, IHostApplicationLifetime lifetime, ILogger<RunEndpoints> logger, ReportHistory? history = null)
{
    private const int MaxReason = 200;

    public RunFeed Feed { get; } = new(clock, lifetime.ApplicationStopping);

    public void Map(GuardedRoutes routes)
    {
        routes.Get("runs/{run}", ShowAsync);
        routes.Get("api/runs", _ => Visit.Json(board.Going.Select(run => Describe(run.View))));
        routes.Get("api/runs/{run}", DescribeAsync);
        routes.Get("api/runs/{run}/events", StreamAsync);
        routes.Post<StopCommand>("api/runs/{run}/stop", StopAsync);
        routes.Post<LoadCommand>("api/runs/{run}/load", ChangeLoadAsync);
    }

    private static object Describe(RunView view) => new
    {
        Run = view.Report.RunId,
        view.Report.Name,
        State = view.Word,
        view.IsOver,
        Sentence = view.Report.Sentence.ToString(),
        RunTime = view.Report.RunTime.TotalMilliseconds,
        Iterations = view.Report.Totals.Finished,
        view.Report.Totals.Failed,
        view.Report.Totals.Response?.P99,
    };

    private static IResult NotFound(Visit visit) => visit.Reject(StatusCodes.Status404NotFound, $"No run '{visit.Route("run")}' is in progress.");

    private WatchedRun? FindGoing(Visit visit) => board.Find(visit.Route("run")) is { View.IsOver: false } run ? run : null;

    private async Task<PastRun?> FindPastAsync(Visit visit) => history is null ? null : await history.FindFinishedAsync(visit.Route("run"), near: null, visit.Aborted);

    private async Task<IResult> ShowAsync(Visit visit) =>
        board.Find(visit.Route("run")) is { } run ? RunPage.Show(visit, run.View)
        : await FindPastAsync(visit) is { } past ? TypedResults.LocalRedirect(past.GetLink(visit.Root))
        : NotFound(visit);

    private async Task<IResult> DescribeAsync(Visit visit) =>
        board.Find(visit.Route("run")) is { } run ? Visit.Json(Describe(run.View))
        : await FindPastAsync(visit) is { Head: { } head } ? Visit.Json(Describe(new(head)))
        : NotFound(visit);

    private async Task<IResult> StreamAsync(Visit visit)
    {
        var run = board.Find(visit.Route("run"));
        if (run is null)
        {
            return await FindPastAsync(visit) is { } past && (await past.ReadAsync(visit.Aborted)).TryGet(out var report, out _)
                ? TypedResults.ServerSentEvents(RunFeed.Ended(visit, new(report)))
                : NotFound(visit);
        }

        // Otherwise nginx holds the events back.
        visit.Context.Response.Headers["X-Accel-Buffering"] = "no";
        var after = long.TryParse(visit.Context.Request.Headers["Last-Event-ID"], out var id) || long.TryParse(visit.Query("after"), out id) ? id : 0;
        return TypedResults.ServerSentEvents(Feed.StreamAsync(visit, run, visit.Query("scope") is { Length: > 0 } scope ? scope : "all", after));
    }

    private async Task<IResult> StopAsync(Visit visit, StopCommand command)
    {
        var reason = PlainText.OneLine(command.Reason).Trim();
        if (reason.Length is 0 or > MaxReason)
        {
            return visit.Reject(StatusCodes.Status400BadRequest, $"Write why you stop the run, in at most {MaxReason} characters.", "reason");
        }

        return FindGoing(visit) is not { } run ? NotFound(visit)
            : await run.Swarm.StopAsync(run.Id, $"{visit.User}: {reason}", visit.Aborted) is { } problem ? visit.Reject(StatusCodes.Status409Conflict, problem.ToString())
            : Done(visit, $"stops it: {Credentials.Hide(reason)}", new { Run = run.Id });
    }

    private async Task<IResult> ChangeLoadAsync(Visit visit, LoadCommand command) =>
        FindGoing(visit) is not { } run ? NotFound(visit)
        : (await run.Swarm.ChangeLoadAsync(run.Id, command.Scenario, command.Load, visit.User, clock, visit.Aborted)).TryGet(out var change, out var problems)
            ? Done(visit, $"changes the load: {change}", new { change.Scenario, change.Load, From = change.From.TotalMilliseconds, Text = change.ToString() })
            : visit.Reject(StatusCodes.Status400BadRequest, problems[0].ToString(), "load");

    private IResult Done(Visit visit, string action, object answer)
    {
        DashboardLog.Commanded(logger, visit.Route("run"), visit.User, action);
        return Visit.Json(answer);
    }

    private sealed record StopCommand(string Reason = "");

    private sealed record LoadCommand(string Scenario = LoadChange.AllScenarios, string Load = "");
}
