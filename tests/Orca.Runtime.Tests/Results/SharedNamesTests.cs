using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Thresholds whose name fits a step and an endpoint.</summary>
public sealed class SharedNamesTests
{
    private readonly Recorder _drone = new(3, ["requests"]);

    [Theory]
    [InlineData("p95 < 100ms", false, 150)]
    [InlineData("mean <= 100ms", true, 75.5)]
    [InlineData("min < 100ms", true, 1)]
    [InlineData("max > 100ms", false, 1)]
    [InlineData("count <= 20", true, 20)]
    [InlineData("http.errors == 0", false, 20)]
    [InlineData("errors < 1%", false, 50)]
    public void Finish_TwoStepsShareAnEndpoint_UpperLimitsHoldForBoth(string condition, bool passes, double value)
    {
        Step("GET /search", ("GET /search", 1, 200));
        Step("GET /search (2)", ("GET /search", 150, 404));

        var result = Finish(TestKind.HttpFile, $"requests/'GET /search' {condition}").Thresholds[0];

        Assert.Equal(passes, result.Passed);
        Assert.Equal(value, result.Value!.Value, 0.2);
    }

    [Theory]
    [InlineData(false, Verdict.Passed, "endpoint-hidden")]
    [InlineData(true, Verdict.Failed, "threshold-failed")]
    public void Finish_Program_OnlyAStepThatAPageNamedStandsForItsEndpoint(bool isNamedByPage, Verdict verdict, string code)
    {
        Step("GET /search", ("GET /search", 1, 200));
        Step("big", ("GET /search", 150, 200));
        if (isNamedByPage)
        {
            _drone[0].Rare.NamedStep("GET /search");
        }

        var report = Finish(TestKind.Code, "requests/'GET /search' p95 < 100ms");

        Assert.Equal((verdict, code, !isNamedByPage), (report.Verdict, report.Sentence.Code, report.Sentence.IsWarning));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Finish_SlowRedirect_NamesTheSlowerHop(bool hasOtherStep)
    {
        Step("GET /a", ("GET /a", 200, 302), ("GET /b", 300, 200));
        if (hasOtherStep)
        {
            Step("GET /c", ("GET /c", 900, 200));
        }

        var sentence = Finish(TestKind.HttpFile, "requests/'GET /a' p95 < 400ms").Sentence;

        Assert.StartsWith("requests/'GET /a' p95 was 500 ms", sentence.Text, StringComparison.Ordinal);
        Assert.StartsWith("GET /b ", sentence.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'requests' count == 20")]
    [InlineData("'requests'/'GET /a' count == 20")]
    [InlineData("'requests/GET /a' count == 20")]
    public void Finish_QuotesAroundTheScenario_AreNoPartOfItsName(string threshold)
    {
        Step("GET /a", ("GET /a", 1, 200));

        Assert.True(Finish(TestKind.Code, threshold).Thresholds[0].Passed);
    }

    private void Step(string name, params (string Endpoint, long Milliseconds, int Status)[] requests)
    {
        var (recorder, step) = (_drone[0], _drone[0].StepOf(name));
        for (var i = 0; i < 20; i++)
        {
            foreach (var (endpoint, milliseconds, status) in requests)
            {
                var failure = status >= 400 ? new RequestFailure($"{status}", "GET http://shop.test/search", () => "") : null;
                var time = milliseconds * 1_000_000;
                var request = new RequestMeasurement(step, recorder.Endpoints.NumberOf(endpoint));
                recorder.Request(MeasuredPart.Measured, request with { Status = status, FirstByte = time, Total = time, Failure = failure });
            }

            recorder.Step(MeasuredPart.Measured, step, requests.Sum(request => request.Milliseconds) * 1_000_000, null, default);
        }
    }

    private RunReport Finish(TestKind kind, string threshold)
    {
        Assert.True(ThresholdText.Parse(threshold).TryGet(out var parsed, out _));
        var plan = FakeRun.Plan(FakeRun.Fixed("requests", 20, 1));
        var run = new FakeRun(plan with { Thresholds = [parsed], Kind = kind });
        for (var i = 0; i < 20; i++)
        {
            _drone[0].Started(MeasuredPart.Measured);
            _drone[0].Iteration(MeasuredPart.Measured, 5_000_000, 5_000_000, null, default);
        }

        var empty = run.Drones[0].Cut(1, final: true);
        run.Ledger.Add(_drone.Cut(empty.Header, empty.Health));
        return run.Complete(1);
    }
}
