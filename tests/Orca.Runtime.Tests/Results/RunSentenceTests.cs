using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Tests the sentence that all outputs of a run begin with.</summary>
public class RunSentenceTests
{
    private const string Get = "GET http://localhost:5080/products";

    [Theory]
    [InlineData("500", """{ "error": "no table" }""", "GET /products returned 500 for all 100 requests. Check the target's log.")]
    [InlineData("401", "", "GET /products returned 401 for all 100 requests. Check the login or the token that the test sends.")]
    [InlineData("HttpRequestException.ConnectionError", "Connection refused (localhost:5080)", "localhost:5080 refused connections: all 100 iterations failed. Start the target, or correct its address.")]
    [InlineData("HttpRequestException.NameResolutionError", "Name or service not known (localhost:5080)", "The host name 'localhost' is unknown: all 100 iterations failed. Correct the target's address, or check DNS.")]
    [InlineData("HttpRequestException.SecureConnectionError", "The remote certificate is invalid because of errors in the certificate chain: UntrustedRoot", "The certificate of localhost:5080 is self-signed, or its CA is unknown: all 100 iterations failed. Put your root CA into the folder 'data', and add --set http.trust=FILE. To accept any certificate, add --set http.trust=any.")]
    [InlineData(
        "HttpRequestException.SecureConnectionError",
        "The remote certificate is invalid because of errors in the certificate chain: PartialChain",
        "The certificate of localhost:5080 lacks an intermediate, or its root CA is unknown: all 100 iterations failed. "
            + "Put your root CA into the folder 'data', and add --set http.trust=FILE. "
            + "To accept any certificate, add --set http.trust=any.")]
    [InlineData("TimeoutException", "no response within 2 s", "GET /products gave no response within 2 s: all 100 iterations failed. Make the target faster, lower the load, or raise the timeout.")]
    public void Summarize_AllRequestsFail_NamesCauseAndRemedy(string result, string detail, string sentence)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        run.Drones[0].Iterate(100, error: "HttpRequestException").Requests("(http)", 100, result, detail, Get);

        var report = run.Finish(1);

        Assert.Equal(sentence, report.Sentence.ToString());
        Assert.Equal(new(Get, int.TryParse(result, out var status) ? status : null, detail), report.Sentence.Request);
    }

    [Theory]
    [InlineData("VersionNegotiationError", 100, "check-http-version")]
    [InlineData("HttpProtocolError", 100, "check-http-version")]
    [InlineData("HttpProtocolError", 50, "check-log")]
    public void Summarize_TargetLacksTheHttpVersion_NamesTheSetting(string error, int failed, string advice)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        run.Drones[0].Iterate(100 - failed).Requests("(http)", 100 - failed, "200")
            .Iterate(failed, error: "HttpRequestException").Requests("(http)", failed, $"HttpRequestException.{error}", "No HTTP/2", Get);

        Assert.Equal(advice, run.Finish(1).Sentence.AdviceCode);
    }

    [Fact]
    public void Summarize_ThresholdOnDroppedArrivalsWithoutARate_SaysThatItNeedsOne()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("pay", 1, 1)) with { Thresholds = Thresholds.Parse("dropped < 1") });
        run.Drones[0].Iterate(100);

        Assert.Equal(
            "No arrival was scheduled, so none could be dropped. Only a rate can drop arrivals. "
            + "Remove the threshold, or give the scenario a rate.",
            run.Finish(1).Sentence.ToString());
    }

    [Fact]
    public void Summarize_TargetStopsDuringTheRun_SaysWhenAndCountsAllScenariosOnce()
    {
        var refused = "HttpRequestException.ConnectionError";
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("browse", 10, 10), FakeRun.Open("pay", 10, 10)));
        for (var second = 1; second <= 10; second++)
        {
            foreach (var scenario in (int[])[0, 1])
            {
                _ = second <= 7
                    ? run.Drones[0].Iterate(10, scenario: scenario).Requests("(http)", 10, "200", scenario: scenario)
                    : run.Drones[0].Iterate(10, scenario: scenario, error: refused).Requests("(http)", 10, refused, "Connection refused (localhost:5080)", Get, scenario);
            }

            run.Report(second);
        }

        Assert.Equal("localhost:5080 refused connections from 7 s on: 60 of 200 iterations failed.", run.Finish(10).Sentence.Text);
    }

    [Fact]
    public void Summarize_RequestsTimeOutFromSecond7On_SaysThatThisIsWhenTheyEnded()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 20, 10)));
        for (var second = 1; second <= 10; second++)
        {
            _ = second <= 7
                ? run.Drones[0].Iterate(20).Requests("(http)", 20, "200")
                : run.Drones[0].Iterate(20, error: "TimeoutException").Requests("(http)", 20, "TimeoutException", "no response within 2 s", Get);
            run.Report(second);
        }

        Assert.Equal(
            "GET /products gave no response within 2 s, with timeouts from 7 s on: 60 of 200 iterations failed.", run.Finish(10).Sentence.Text);
    }

    [Theory]
    [InlineData("200", null)]
    [InlineData("404", "If the test expects this status, call user.Expect(404) first.")]
    public void Summarize_OnceWhichLeavesThresholdsOut_AdvisesNone(string status, string? advice)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("pay", 1, 10)));
        run.Drones[0].Iterate(1).Requests("(http)", 1, "200").Requests("(http)", 1, status, "", Get);

        var report = run.Finish(1);

        Assert.Equal((Verdict.Passed, advice), (report.Verdict, report.Sentence.Advice));
    }

    [Fact]
    public void Summarize_ErrorsBreakThresholds_BeginsWithTheErrorsAndCountsTheThresholds()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with
        {
            Thresholds =
            [
                Thresholds.That("pay errors < 1%", new(StatisticKind.Errors), "<", 0.01, percent: true),
                Thresholds.That("pay/refund p95 < 1s", Thresholds.Percentile(95), "<", 1000),
                Thresholds.That("pay p95 < 1s", Thresholds.Percentile(95), "<", 1000),
            ],
        });
        run.Drones[0].Iterate(60).Iterate(40, error: "HttpRequestException").Requests("(http)", 60, "200").Requests("(http)", 40, "503");

        var sentence = run.Finish(1).Sentence;

        Assert.Equal("GET /products returned 503: 40 of 100 iterations failed.", sentence.Text);
        Assert.Equal("2 of 3 thresholds failed.", sentence.Effect);
    }

    [Fact]
    public void Summarize_TestThrowsThoughRequestsSucceed_BlamesTheTest()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        run.Drones[0].Iterate(100, error: "KeyNotFoundException").Requests("(http)", 100, "404");

        var sentence = run.Finish(1).Sentence;

        Assert.Equal("All 100 iterations of 'pay' failed with KeyNotFoundException: a message of KeyNotFoundException. Also, 100 of 100 requests (100%) failed: GET /products returned 404. Run it with --once to see each step.", sentence.ToString());
        Assert.Null(sentence.Request);
    }

    [Fact]
    public void Summarize_SomeRequestsFailFromSecond7On_SaysWhen()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 20, 10)));
        for (var second = 1; second <= 10; second++)
        {
            _ = second <= 7
                ? run.Drones[0].Iterate(20).Requests("(http)", 20, "200")
                : run.Drones[0].Iterate(15).Iterate(5, error: "HttpRequestException").Requests("(http)", 15, "200").Requests("(http)", 5, "500", "", Get);
            run.Report(second);
        }

        Assert.Equal("GET /products returned 500 from 7 s on: 15 of 200 iterations failed.", run.Finish(10).Sentence.Text);
    }

    [Theory]
    [InlineData(1, "That leaves the threshold undecided.")]
    [InlineData(2, "Both thresholds are undecided.")]
    public void Summarize_DronesMissedArrivals_SaysThatThresholdsAreUndecided(int thresholds, string effect)
    {
        var p99 = Thresholds.That("pay p99 < 1s", Thresholds.Percentile(99), "<", 1000);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 2000, 1)) with { Thresholds = [.. Enumerable.Repeat(p99, thresholds)] });
        run.Drones[0].Iterate(1500).MachineShare = 0.97;
        run.Drones[0][0].Missed = 500;

        var sentence = run.Finish(1).Sentence;

        Assert.EndsWith("in use, 26% of that by Orca.", sentence.Text, StringComparison.Ordinal);
        Assert.Equal($"So 500 of 2,000 arrivals (25%) of 'pay' were not started. {effect}", sentence.Effect);
    }

    [Fact]
    public void Summarize_StoppedRunFailsItsThreshold_DoesNotBlameTheStop()
    {
        var p99 = Thresholds.That("pay p99 < 0.001ms", Thresholds.Percentile(99), "<", 0.001);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 2000, 1)) with { Thresholds = [p99] });
        run.Drones[0].Iterate(2000);

        var report = run.Finish(1, ending => ending with { Aborted = new("The run was stopped: the host stops") });

        Assert.Equal("The run was stopped: the host stops. The threshold failed.", report.Sentence.ToString());
    }

    [Fact]
    public void Summarize_TestThrows_NamesItsLine()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        run.Drones[0].Iterate(100, error: "KeyNotFoundException");
        run.Drones[0][0].Errors["KeyNotFoundException"].Facts = new() { Message = "No key 'cart'.", Place = "load.cs:12" };

        Assert.Equal("All 100 iterations of 'pay' failed at load.cs:12 with KeyNotFoundException: No key 'cart'.", run.Finish(1).Sentence.Text);
    }

    [Fact]
    public void Summarize_SlowTarget_NamesTheSlowestStep()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = [Thresholds.That("pay p50 < 20ms", Thresholds.Percentile(50), "<", 20)] });
        run.Drones[0].Iterate(100, milliseconds: 64).Step("cart", 100, 4).Step("card", 100, 60);

        Assert.Equal("pay p50 was 64.1 ms. It must be less than 20 ms. Look at step 'card' first: its p50 was 60 ms.", run.Finish(1).Sentence.ToString());
    }

    [Theory]
    [InlineData(false, "All 100 iterations passed at 100/s, with a p99 of 12.1 ms. To fail a run that is too slow, add a threshold such as 'pay p99 < 40ms'.")]
    [InlineData(true, "The threshold 'pay p95 < 20ms' passed at 100/s, with 12.1 ms.")]
    public void Summarize_PassedRun_SaysHowWell(bool hasThreshold, string sentence)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = hasThreshold ? [Thresholds.That("pay p95 < 20ms", Thresholds.Percentile(95), "<", 20)] : [] });
        run.Drones[0].Iterate(100, milliseconds: 12);

        Assert.Equal(sentence, run.Finish(1).Sentence.ToString());
    }
}
