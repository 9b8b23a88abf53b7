using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting;

/// <summary>Locations on the command line, and with a real leader and real drones in this process.</summary>
public sealed class LocalLocationsTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(3, 3)]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_NoSwarm_GivesEachLocationDronesAndJustEnoughRows(int asked, int drones)
    {
        using var folder = new TempFolder();
        var rows = DataFeed.Unique(Enumerable.Range(0, 200));
        ConcurrentBag<(string Location, int Row)> seen = [];

        var result = await LoadTest.Create()
            .Scenario("redeem", Load.Iterations(200, users: 10).For(hours: 1), (user, _) =>
            {
                seen.Add((user.Context.Location!, rows.Next(user)));
                return ValueTask.CompletedTask;
            })
            .Plan(plan => plan.Location("eu", 0.7).Location("<b>asia"))
            .Results(leader => leader.Services.Configure<OrcaOptions>(options => (options.Out, options.Drones) = (folder.Path, asked)))
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal((Verdict.Passed, drones), (result.Report!.Verdict, result.Report.Drones.Length));
        Assert.Equal((140, 60), (seen.Count(one => one.Location == "eu"), seen.Count(one => one.Location == "<b>asia")));
        Assert.Equal(Enumerable.Range(0, 200), seen.Select(one => one.Row).Order());
        Assert.Contains(result.Report.Events, happened => happened.Text.StartsWith("This run has no swarm", StringComparison.Ordinal));
    }

    [Fact]
    public void ReadOverrides_Locations_ReplaceThoseOfThePlan()
    {
        var overrides = Workshop.Good(new ProgramArguments(["--location", "1=70%", "--location", "US East"]).ReadOverrides());

        var plan = Workshop.Good(new RunPlanBuilder("shop").Scenario("buy", Load.Users(5).For(seconds: 9)).Location("eu").Build(overrides));

        Assert.Equal<LocationShare>([new("1", 0.7), new("US East", 0.3)], plan.Locations);
    }

    [Theory]
    [InlineData("eu=70", "has no valid share. Write 0.1% to 100%, such as eu=70%.")]
    [InlineData("eu=70%,asia=30%", "has several shares. Give each location separately.")]
    [InlineData("70%", "has no valid name. Use 1 to 100 characters, without '=', '%', '[', or control characters.")]
    public void Check_BadLocation_GivesOneSentence(string text, string fault) =>
        Assert.Equal($"'--location {text}' {fault}", Assert.Single(new ProgramArguments(["--location", text]).Check()).What);

    [Fact]
    public void Declare_ParameterNamedLocation_WinsOverTheOption()
    {
        var arguments = new ProgramArguments(["--location", "100% Berlin"]);

        Assert.Equal("100% Berlin", arguments.Declare("location", ""));
        Assert.Empty(arguments.Check());
        Assert.Empty(Workshop.Good(arguments.ReadOverrides()));
    }
}
