using System.Text.RegularExpressions;
using Orca.Analysis.Capacity;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Analysis.Capacity;

public sealed class CapacityExperimentResultTests
{
    [Fact]
    public void ToHtml_ShortAndLongTrials_AreTwoLinesThatRise()
    {
        CapacityReport report = new()
        {
            Trials =
            [
                Trial(TrialKind.Search, 5, 110), Trial(TrialKind.Search, 10, 600), Trial(TrialKind.Search, 9, 200),
                Trial(TrialKind.Confirm, 9, 3400), Trial(TrialKind.Confirm, 8, 300),
            ],
        };

        var page = new CapacityExperimentResult(report, new(FakeRun.Open("shop", 10, 1), [])).ToHtml();

        var lines = Regex.Matches(page, "<polyline points=\"([^\"]+)\"").Select(line => line.Groups[1].Value.Split(' ')).ToList();
        Assert.Equal([3, 2], lines.Select(points => points.Length));
        Assert.All(lines, points => Assert.Equal(points.OrderByDescending(FromTop), points));

        static double FromTop(string point) => double.Parse(point.Split(',')[1], System.Globalization.CultureInfo.InvariantCulture);
    }

    [Fact]
    public void Answer_Diagnosed_NamesTheCauseOfTheLowestFailedRateThatHasOne()
    {
        // The first trial at 10/s met a pause of the machine, and passed when it was repeated.
        (int Rate, int P99, string? Cause)[] trials =
            [(10, 900, "gc"), (10, 9, null), (40, 900, "cpu"), (30, 900, "lock"), (25, 600, null)];
        var report = trials.Aggregate(new RateSearch(10, 100, TimeSpan.FromSeconds(5)), (search, trial) => search.After(
            Trial(TrialKind.Search, trial.Rate, trial.P99) with
            {
                Diagnosis = new() { Causes = trial.Cause is { } kind ? [new() { Kind = kind, Text = $"The {kind} was slow" }] : [] },
            })).Conclude();

        var answer = new CapacityExperimentResult(report, new(FakeRun.Open("shop", 10, 1), []));

        Assert.Equal(["Cause at 30/s: the lock was slow"], answer.Notes);
        Assert.All([answer.ToHtml(), answer.ToJson()], text => Assert.Contains("The lock was slow", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(
        900, "At 20/s, GET /orders was the slowest endpoint, with a p95 of 900 ms; 100% of its time was waiting for the response.")]
    [InlineData(90, null)]
    public void Answer_WithoutADiagnosis_NamesTheSlowestEndpointOfTheFailedTime(double p95, string? expected)
    {
        EndpointStatistics Endpoint(string name, double time) => new() { Name = name, Http = new() { Total = new() { P95 = time } } };
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 20, 1)) with
        {
            Thresholds = [Thresholds.That("shop p95 < 500ms", Thresholds.Percentile(95), "<", 500)],
        });
        run.Drones[0].Iterate(20, p95);
        run.Report(1);
        var ran = run.Finish(1);
        var work = ran.Scenarios[0].Measured with { Endpoints = [Endpoint("GET /", 5), Endpoint("GET /orders", p95)] };
        TrialRules rules = new(FakeRun.Open("shop", 20, 1), []);

        var trial = rules.Judge(new(TrialKind.Search, 20), ran with { Scenarios = [ran.Scenarios[0] with { Measured = work }] });

        Assert.Equal(
            expected, new CapacityExperimentResult(new() { FailedRate = 20, Trials = [trial] }, rules).Summary.Causes.SingleOrDefault());
    }

    private static CapacityTrial Trial(TrialKind kind, decimal rate, double p99) =>
        new(kind, rate) { P99 = p99, Verdict = p99 < 500 ? Verdict.Passed : Verdict.Failed };
}
