using System.Net;
using Microsoft.AspNetCore.Builder;
using Orca.Hosting;
using Orca.Outputs.Files;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>A host with <c>KeepRuns</c>, but without <c>AllowDelete</c>, that starts with runs of several ages in its folder.</summary>
public sealed class RetentionTests : HostedDashboard
{
    private string[] _kept = [];

    public override async ValueTask InitializeAsync()
    {
        await StoreAsync("old", daysAgo: 91, Reports);
        var annotated = await StoreAsync("annotated", daysAgo: 91, Reports);
        await File.WriteAllTextAsync(Path.Combine(annotated, "notes.md"), "mine", Ct);
        var running = await StoreAsync("soak", daysAgo: 0, Reports, days: 100);
        File.Move(Path.Combine(running, "report.json"), Path.Combine(running, "unfinished.json"));
        var stranger = Directory.CreateDirectory(Path.Combine(Reports, "coverage")).FullName;
        await File.WriteAllTextAsync(Path.Combine(stranger, "report.json"), "{}", Ct);
        File.SetLastWriteTimeUtc(Path.Combine(stranger, "report.json"), DateTime.UnixEpoch);
        string[] whole =
            [running, stranger, await StoreAsync("young", daysAgo: 89, Reports), await StoreAsync("base", daysAgo: 91, $"{Reports}/kept")];
        _kept = [.. whole.SelectMany(Directory.GetFiles).Append(Path.Combine(annotated, "notes.md")).Order(StringComparer.Ordinal)];
        await base.InitializeAsync();
    }

    [Fact]
    public async Task KeepRuns_AtTheStart_RemovesOnlyOrcasFilesOfOldRuns()
    {
        while ((await GetAsync("api/reports")).AsArray().Any(report => $"{report!["run"]}" is "old" or "annotated"))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), Ct);
        }

        Assert.Equal(_kept, Directory.GetFiles(Reports, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Delete_WithoutTheOption_IsRefusedAndNotOffered()
    {
        var refusal = await PostAsync("api/runs/young/delete", new { }, HttpStatusCode.Forbidden);

        Assert.Contains("Orca:AllowDelete is off", refusal.ToJsonString());
        Assert.DoesNotContain("Delete…", await Client.GetStringAsync("runs/young", Ct));
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        builder.AddOrcaRunner(options => options.KeepRuns = TimeSpan.FromDays(90));
        return base.Build(builder);
    }

    private static async Task<string> StoreAsync(string id, int daysAgo, string folder, int days = 0)
    {
        var end = DateTimeOffset.UtcNow.AddDays(-daysAgo);
        var report = NightlyRuns.Make(1) with { RunId = id, StartTime = end.AddDays(-days), EndTime = end };
        var files = new FilesSink(folder);
        var stored = Workshop.Good(await files.StoreAsync(report, Ct));
        await files.EndAsync(stored, Ct);
        return stored.Folder!;
    }
}
