namespace Orca.Tests.Results;

/// <summary>Scenarios that fail for the same cause share one finding, which can't name a single scenario.</summary>
public sealed class SharedFailureTests
{
    [Fact]
    public void Judge_AllRequestsOfTwoScenariosFailed_GivesOneReason()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1), FakeRun.Open("browse", 100, 1)));
        for (var scenario = 0; scenario < 2; scenario++)
        {
            run.Drones[0].Iterate(100, scenario: scenario)
                .Requests("card", 80, "500", scenario: scenario).Requests("card", 20, "TimeoutException", scenario: scenario);
        }

        run.Report(1);

        var reason = Assert.Single(run.Finish(1).Reasons);
        Assert.Equal("GET /products returned 500, and several scenarios had no successful request.", reason.Text);
    }
}
