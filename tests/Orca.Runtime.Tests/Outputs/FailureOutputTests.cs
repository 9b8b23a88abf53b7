using System.Text;
using Orca.Measurement;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Execution;
using Orca.Tests.Oracles;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

/// <summary>How the outputs name refused log-ins and failed requests.</summary>
public sealed class FailureOutputTests
{
    private int _refusals;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 3)]
    public void Start_OneAccountIsRefused_NamesItsRow(int row, int drones) =>
        Assert.Equal($"Check row {row} of a feed, which a failed start took.", LogIn(row, drones).Sentence.Advice);

    [Fact]
    public void Start_FailsLessOftenThanIterations_StillShowsInTheProgress()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("shop", 6, 2)));
        run.Drones[0].Iterate(5, error: "Busy").Step(StepMeasurement.StartUser, 4, failed: 2);

        Assert.Contains("! Starting a user failed 2 times.", new ConsoleProgress(new(false)).Interval(run.Report(1)[0]).Last());
    }

    [Fact]
    public void Start_IsRefusedAgainAndAgain_ShowsEachTimeInTheProgressAndTheChart()
    {
        var report = LogIn(refused: 2, drones: 1);

        Assert.Contains("! Starting a user failed 1 time.", new ConsoleProgress(new(false)).Interval(report.Intervals[2]).Last());
        Assert.Equal(_refusals, report.Intervals.Sum(interval => interval.CountFailedStarts()));
        Assert.All(["all", "s0"], scope =>
            Assert.Equal("failed starts", ChartData.Read(report, scope).GetProperty("errors")[0].GetProperty("kind").GetString()));
    }

    [Theory]
    [InlineData(503, "Busy\n", "GET /a → 503\nBusy")]
    [InlineData(503, "", "GET /a → 503")]
    [InlineData(null, "Refused", "GET /a →\nRefused")]
    [InlineData(null, "", "GET /a")]
    public void Request_AsText_HasAnArrowOnlyIfSomethingFollows(int? status, string body, string expected) =>
        Assert.Equal(expected, new FailedRequest("GET /a", status, body).Text);

    [Theory]
    [InlineData("GET http://shop/a/1", "GET /a/1 returned 503")]
    [InlineData("GET http://shop/a/2", "GET /a/… returned 503")]
    [InlineData("POST http://shop/b", "shop returned 503")]
    [InlineData("GET http://pay/a/1", "The target returned 503")]
    public void Requests_FailOnTwoDrones_AreNamedByWhatTheyShare(string other, string expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 2, 1)), drones: 2);
        foreach (var (drone, request) in run.Drones.Zip(["GET http://shop/a/1", other]))
        {
            var http = new HttpMeasurement(run.Started.Plan.Precision) { Requests = 1, Broken = 1 };
            http.Errors["503"] = new(1, $"{request}\nBusy") { Facts = new() { Request = request, Message = "Busy" } };
            drone.Iterate(1, error: HttpMeasurement.StatusPrefix + "503")[0].Steps["in"] = new(run.Started.Plan.Precision) { Http = http };
        }

        Assert.StartsWith(expected, run.Finish(1).Sentence.Text);
    }

    [Fact]
    public async Task Totals_OfThePageAndTheSummary_NameFailedIterationsAndTheWarmUp()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 5, 1)));
        run.Drones[0].Iterate(3).Iterate(2, error: "Refused");
        var report = run.Finish(1) with { WarmUp = TimeSpan.FromSeconds(3) };
        using var page = new MemoryStream();

        await ReportPage.WriteAsync(report, page, TestContext.Current.CancellationToken);

        Assert.Contains("<b>5</b> iterations, 5/s, 2 failed</span>", Encoding.UTF8.GetString(page.ToArray()));
        Assert.Contains("The metrics leave out 3s of warm-up.", SummaryFile.Write(report));
    }

    private RunReport LogIn(int refused, int drones)
    {
        var accounts = DataFeed.Circular(Enumerable.Range(1, 6));
        var test = new FakeLoadTest
        {
            StartUser = (user, _) => accounts.Next(user) == refused ? throw new InvalidOperationException($"No {++_refusals}") : default,
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(1)),
        };
        Script shop = new("shop", [new UsersStage(6, 6, TimeSpan.FromSeconds(4))], []) { LogsIn = true };
        return new OracleRun(new([shop], new()) { Drones = drones }) { Tests = (_, _) => test }.Run();
    }
}
