using Microsoft.AspNetCore.Http;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Dashboard.Pages;
using Orca.Hosting;
using Orca.Hosting.History;

namespace Orca.Dashboard;

/// <summary>The history of each test, and the runs that only the store has.</summary>
internal sealed class HistoryEndpoints(VisibleRuns visible, RunCatalog catalog, RecentChanges changes)
{
    private static readonly TimeSpan WaitForChanges = TimeSpan.FromSeconds(10);

    public void Map(GuardedRoutes routes)
    {
        routes.Get("history", ShowTestAsync);
        routes.Get("history/runs/{run}", ShowRunAsync);
        routes.Get("api/history", ReviewAsync);
    }

    private async Task<IResult> ReviewAsync(Visit visit)
    {
        var all = await visible.ListFinishedAsync(visit, waitsForStore: true);
        var (test, branch) = (visit.Context.Request.Query["test"], visit.Context.Request.Query["branch"]);
        return (await HistoryReview.ReadAsync(catalog, all, test, branch, visit.Aborted)).TryGet(out var review, out var problems)
            ? Visit.Json(review.ToDocument(isCheck: visit.Query("check") == "true"))
            : visit.Reject(StatusCodes.Status404NotFound, string.Join(' ', problems));
    }

    private async Task<IResult> ShowTestAsync(Visit visit)
    {
        var all = await visible.ListFinishedAsync(visit, waitsForStore: true);
        if (!visit.Context.Request.Query.ContainsKey("test"))
        {
            return TestRows.Show(visit, await changes.ListAsync(all, WaitForChanges, visit.Aborted), all.Problem);
        }

        var name = visit.Query("test");
        var runs = all.Runs.FindAll(run => run.Test == name);
        if (runs.Count == 0)
        {
            return visit.Reject(StatusCodes.Status404NotFound, all.Problem?.What ?? "The history has no such test.");
        }

        var skip = int.TryParse(visit.Query("skip"), out var number) ? number : 0;
        var variants = TestVariant.List(runs);
        var chosen = variants.Find(variant => variant.Latest.Load == visit.Query("load")) ?? variants[0];
        var history = new TestHistory(chosen, visit.Query("branch"), skip);
        var read = await catalog.ReadAsync([.. history.Runs.Union(history.Compared)], visit.Aborted);
        return new TrendPage(visit, variants, history, HistoryChanges.Find(history, read))
            .Show(history.Runs.ConvertAll(run => read.Figures[run]), read.Problem ?? all.Problem);
    }

    private async Task<IResult> ShowRunAsync(Visit visit)
    {
        var all = await visible.ListFinishedAsync(visit, waitsForStore: true);
        var named = all.Runs.Where(run => RunIdentity.Names(visit.Route("run"), run.Summary.Id, run.Summary.Announced));
        if (named.MinBy(run => run.Report is not null) is not { } found)
        {
            return visit.Reject(StatusCodes.Status404NotFound, all.Problem?.What ?? "The history has no such run.");
        }

        if (found.Report is not null)
        {
            return TypedResults.LocalRedirect(found.GetLink(visit.Root));
        }

        var read = await catalog.ReadAsync([found], visit.Aborted);
        visit = await visible.OfferDeleteAsync(visit, OrcaRunSummary.Of(found.Summary), plan: null);
        return StoredRunPage.Show(visit, found, read.Figures[found], read.Problem);
    }
}
