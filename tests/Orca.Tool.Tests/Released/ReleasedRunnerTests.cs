using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Orca.Measurement.Queues;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Queues;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The runner, the scopes, the queue, and the comparison with rows and plans of 2.6 keep their results.</summary>
public sealed class ReleasedRunnerTests
{
    private const string Release = "2.6";

    // The host checks the run and the counts of its queue.
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Host_ThatDecoratesTheRunner_LeadsTheLibrary()
    {
        using var folder = ReleasedRecord.Copy(Release);
        string[] options = ["--feed", folder.At("library"), "--Orca:Cache", folder.At("cache"), "--Orca:NuGetConfigRoot", folder.Path];
        var requests = 0;

        await ReleasedProgram.PassAsync(
            Release, "host/runner.1.6.0.nupkg", app => app.MapGet("/", () => Interlocked.Increment(ref requests)), options: options);

        Assert.Equal(12, requests);
    }

    [Theory]
    [InlineData("library")]
    [InlineData("comparison/baseline")]
    [InlineData("comparison/new")]
    public void Report_WithAQueueOrPlans_KeepsEveryFigure(string folder)
    {
        var file = Directory.GetFiles(ReleasedRecord.PathOf(folder, Release), "report.json", SearchOption.AllDirectories).Single();
        var stored = JsonNode.Parse(File.ReadAllText(file))!;

        var report = Workshop.Good(RunReportJson.Read(File.ReadAllText(file)));

        stored["schema"] = null;
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(RunReportJson.Write(report))));
    }

    // A leader that takes over a run reads it.
    [Fact]
    public void Receipt_Read_HasTheCountsOfTheReport()
    {
        var json = JsonNode.Parse(ReleasedRecord.Read("library/report.json", Release))!["plan"]!.ToJsonString();
        var plan = Workshop.Good(PlanFile.Read([new PlanLayer("orca.json", json)], new()));

        var receipt = QueueReceipt.Decode(File.ReadAllBytes(ReleasedRecord.PathOf("library/receipt.bin", Release)))!;

        var account = QueueAccount.Decode(Assert.Single(receipt.Accounts), plan.Queues.Single(), plan);
        Assert.Equal((24, 12, 12, 12), (account.Sent, account.Delivered, account.Withdrawn, account.Delay.Count));
    }

    [Fact]
    public async Task Comparison_OfTheStoredRuns_FindsTheSameRowsAndTheLostIndex()
    {
        using var folder = ReleasedRecord.Copy(Release);
        var stored = JsonNode.Parse(ReleasedRecord.Read("comparison/comparison.json", Release))!["work"]!.AsArray();

        var ended = await OrcaHere.RunAsync(folder.Path, "compare", "comparison/baseline", "comparison/new", "--json", "--out", "out");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("IX_Lines_OrderId", ended.Output);

        // The texts are for people, so their words may change.
        foreach (var row in stored)
        {
            row!["text"] = null;
        }

        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(ended.Output)!["work"]));
    }
}
