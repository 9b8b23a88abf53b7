namespace Orca.Tests.Results;

/// <summary>Failures that several scenarios, steps, or causes share.</summary>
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

    [Theory]
    [InlineData(30, "GET /cart returned 500: 70 of 100 iterations failed, 30 for this reason.")]
    [InlineData(0, "GET /cart returned 500: all 70 iterations failed, 30 for this reason.")]
    public void Judge_CommonestStatusIsSpreadOverSteps_NamesTheStepThatFailedMostWithItsShare(int passed, string expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 70 + passed, 1)));
        var drone = run.Drones[0].Iterate(passed).Iterate(40, error: "HTTP 502").Iterate(30, error: "HTTP 500");
        drone.Requests("cart", 30, "500", request: "GET http://shop.test/cart").Requests("cart", 40, "200");
        for (var step = 0; step < 10; step++)
        {
            drone.Requests($"page {step}", 4, "502").Requests($"page {step}", 60, "200");
        }

        run.Report(1);

        Assert.Equal(expected, run.Finish(1).Reasons[0].Text);
    }
}
