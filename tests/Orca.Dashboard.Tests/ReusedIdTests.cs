using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Hosting.History;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>Deleting a run that shares its ID or its result with others. ReusedIdOnRealServerTests adds a real store.</summary>
public sealed class ReusedIdTests : HostedDashboard
{
    [Fact]
    public async Task Delete_IdOfThreeRuns_IsOfferedForTheLatestAndRemovesOnlyThat()
    {
        string[] folders = [await StoreAsync(Make(hoursAgo: 72)), await StoreAsync(Make(hoursAgo: 20)), await StoreAsync(Make(1))];
        var pages = await Task.WhenAll(folders.Select(folder => Client.GetStringAsync($"reports/{Path.GetFileName(folder)}", Ct)));

        await PostAsync("api/runs/nightly/delete", new { });

        Assert.Equal([false, false, true], pages.Select(page => page.Contains("Delete…", StringComparison.Ordinal)));
        Assert.Equal([true, true, false], folders.Select(Directory.Exists));
    }

    [Fact]
    public async Task Delete_EarlierOfTwoAnnouncedRunsFromItsPage_RemovesOnlyThat()
    {
        var report = Make(hoursAgo: 1) with { Announced = DateTimeOffset.FromUnixTimeMilliseconds(1_000) };
        var later = report with { Announced = report.Announced.Value.AddSeconds(1), StartTime = report.StartTime!.Value.AddSeconds(1) };
        string[] folders = [await StoreAsync(report), await StoreAsync(later)];
        Assert.Contains("href=\"/load/runs/nightly_1000\"", await Client.GetStringAsync("./", Ct));
        Assert.Contains("value=\"nightly_1000\">Delete…", await Client.GetStringAsync("runs/nightly_1000", Ct));

        await PostAsync("api/runs/nightly_1000/delete", new { });
        await PostAsync("api/runs/nightly_1000/delete", new { }, HttpStatusCode.NotFound);

        Assert.Equal([false, true], folders.Select(Directory.Exists));
    }

    [Fact]
    public async Task Delete_RunOfASeries_IsRefused()
    {
        var folder = await StoreAsync(Make(1) with { Tags = Make(1).Tags.Add(FeedPositions.Name, "0") });

        await PostAsync("api/runs/nightly/delete", new { }, HttpStatusCode.Conflict);

        Assert.True(Directory.Exists(folder));
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        builder.AddOrcaRunner(options => options.AllowDelete = true);
        return base.Build(builder);
    }

    private static RunReport Make(int hoursAgo)
    {
        var start = DateTimeOffset.UtcNow.AddHours(-hoursAgo);
        return NightlyRuns.Make(1) with { RunId = "nightly", StartTime = start, EndTime = start.AddMinutes(1), Events = [] };
    }

    private async Task<string> StoreAsync(RunReport report)
    {
        var folder = Workshop.Good(await new FilesSink(Reports).StoreAsync(report, Ct)).Folder!;
        App.Services.GetRequiredService<ReportHistory>().Expire();
        return folder;
    }
}
