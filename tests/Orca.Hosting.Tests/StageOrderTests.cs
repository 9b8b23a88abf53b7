using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting;

/// <summary>Stages that follow each other, with a real leader and a real drone in this process.</summary>
[Trait("Duration", "Slow")]
public sealed class StageOrderTests
{
    [Fact]
    public async Task RunAsync_StageAfterIterations_DoesNotWaitForTheirTimeLimit()
    {
        using var folder = new TempFolder();
        Stages load = [Load.Iterations(5, users: 1).For(hours: 1), Load.Iterations(7, users: 2).For(hours: 1)];

        var result = await LoadTest.Create()
            .Scenario("import", load, (_, _) => ValueTask.CompletedTask)
            .Results(leader => leader.Services.Configure<OrcaOptions>(options => options.Out = folder.Path))
            .RunAsync(TestContext.Current.CancellationToken);

        var report = result.Report!;
        Assert.Equal([5, 7], report.Scenarios[0].Stages!.Value.Select(stage => stage.Finished));
        Assert.Equal((Verdict.Passed, 0), (report.Verdict, report.LoadChanges.Length));
    }
}
