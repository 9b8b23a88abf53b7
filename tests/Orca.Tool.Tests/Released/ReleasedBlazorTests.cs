using System.Text.Json.Nodes;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Released.Sites;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The Blazor test that was written with 2.4 does the same work with today's libraries, and its stored run opens whole.</summary>
public sealed class ReleasedBlazorTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Program_BuiltByTheRelease_StoresAndFindsItsOrdersOnOneCircuitForEachUser()
    {
        var site = new OrdersSite();

        await ReleasedProgram.PassAsync("2.4", "blazor/orders.1.4.0.nupkg", site.Map, site.AddTo);

        Assert.Equal((6, 6, 2), site.Counts);
    }

    [Fact]
    public async Task Report_WithLocationsCircuitsAndACause_KeepsEveryFigureAndShowsThem()
    {
        using var folder = ReleasedRecord.Copy("2.4");
        var stored = JsonNode.Parse(ReleasedRecord.Read("blazor/report.json", "2.4"))!.AsObject();

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "blazor", "--json", "--exit-code");

        stored.Remove("schema");
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(ended.Output)));
        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        var report = Workshop.Good(RunReportJson.Read(ended.Output));
        Assert.Equal(["asia", "eu"], report.Locations!.Value.Select(location => location.Name).Order(StringComparer.Ordinal));
        Assert.Equal(("lock", 12), (report.Diagnosis!.Causes[0].Kind, Assert.Single(report.Diagnosis.Circuits).Most));
        var page = await File.ReadAllTextAsync(folder.At("blazor", "report.html"), TestContext.Current.CancellationToken);
        Assert.All(["CIRCUIT /_blazor", "had up to 12 circuits", "OrdersSite.Reserve", "asia"], text => Assert.Contains(text, page));
    }
}
