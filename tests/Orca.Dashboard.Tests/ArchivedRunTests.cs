using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Orca.Analysis.Trends;
using Orca.Hosting;
using Orca.Hosting.History;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>Runs that another replica has stored.</summary>
public sealed class ArchivedRunTests : HostedDashboard, IRunArchive
{
    private static readonly RunReport Failed = NightlyRuns.Make(1) with { Verdict = Verdict.Failed, StartedBy = "ada" };
    private static readonly RunReport Unstarted =
        NightlyRuns.Make(2) with { Verdict = Verdict.Aborted, ExitCode = ExitCode.Interrupted, StartTime = null };

    private OrcaAccessRequest? _asked;

    [Fact]
    public async Task Id_OnlyInTheStore_HasItsResultAndItsPage()
    {
        var run = await GetAsync($"api/runs/{Failed.RunId}");
        using var page = await Client.GetAsync($"runs/{Failed.RunId}", Ct);

        Assert.Equal(("failed", ExitCode.Failed, "ada"), ($"{run["state"]}", (int)run["exitCode"]!, $"{run["startedBy"]}"));
        Assert.Equal($"/load/history/runs/{Failed.RunId}", $"{page.Headers.Location}");
        Assert.Equal(404, await StatusOfAsync($"GET api/runs/{Failed.RunId}/report"));
        Assert.Equal(ExitCode.Interrupted, (int)(await GetAsync($"api/runs/{Unstarted.RunId}"))["exitCode"]!);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task History_RunsThatReplicasKeepWithTheirOwnTimes_HasEachOnce()
    {
        await new FilesSink(Reports).StoreAsync(Unstarted with { EndTime = Unstarted.EndTime.AddMinutes(-5) }, Ct);
        var followed = Failed with { StartTime = Failed.StartTime!.Value.AddSeconds(1.5) };

        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ =>
            Task.Run(() => ActivatorUtilities.CreateInstance<ReportHistory>(App.Services).KeepAsync(followed, Ct))));
        App.Services.GetRequiredService<ReportHistory>().Expire();

        Assert.Equal(2, Directory.GetFileSystemEntries(Reports).Length);
        Assert.Equal(2, (await App.Services.GetRequiredService<RunCatalog>().ListAsync(Ct)).Runs.Count);
    }

    [Fact]
    public async Task Delete_OnlyInAStoreThatIsAway_AsksTheRuleHidesItAndSaysWhatIsLeft()
    {
        var response = await PostAsync($"api/runs/{Failed.RunId}/delete", new { }, HttpStatusCode.Conflict);

        Assert.EndsWith("is left, and Orca keeps trying. The store is away.", $"{response["problems"]![0]!["text"]}");
        Assert.Equal((OrcaAction.Delete, "ada", Failed.Target), (_asked!.Action, _asked.StartedBy, _asked.Plan.Target));
        Assert.Equal(404, await StatusOfAsync($"GET api/runs/{Failed.RunId}"));
        Assert.Equal(200, await StatusOfAsync($"GET api/runs/{Unstarted.RunId}"));
    }

    Task<Problem?> IRunArchive.DeleteAsync(DeletedRun run, CancellationToken ct) => Task.FromResult<Problem?>(new("The store is away."));

    Task<ArchivedRuns> IRunArchive.ListAsync(CancellationToken ct) =>
        Task.FromResult(new ArchivedRuns([RunSummary.Of(Failed), RunSummary.Of(Unstarted)]));

    Task<Outcome<Dictionary<string, List<FinalFigures>>>> IRunArchive.ReadAsync(IReadOnlyCollection<string> runIds, CancellationToken ct) =>
        throw new NotSupportedException();

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<IRunArchive>(this);
        builder.AddOrcaRunner(options => options.AllowDelete = true).Authorize(request => (_asked = request) is not null);
        return base.Build(builder);
    }
}
