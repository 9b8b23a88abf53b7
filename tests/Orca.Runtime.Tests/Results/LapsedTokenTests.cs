using Orca.Measurement;
using Orca.Results;

namespace Orca.Tests.Results;

public sealed class LapsedTokenTests
{
    [Theory]
    [InlineData("errors < 1%", 401, Verdict.Invalid)]
    [InlineData("errors < 1%", 500, Verdict.Failed)]
    [InlineData("http.errors < 1%", 500, Verdict.Failed)]
    [InlineData("errors < 55%", 500, Verdict.Invalid)]
    public void Verdict_ATenthGets401AndHalfAnotherStatus_ExcusesOnlyThe401s(string limit, int other, Verdict verdict)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("shop", 100, 1)) with { Thresholds = Thresholds.Parse([limit]) });
        var drone = new Recorder(3, ["shop"]);
        var recorder = drone[0];
        var request = new RequestMeasurement(recorder.StepOf("list"), recorder.Endpoints.NumberOf("GET /"));
        recorder.Rare.TokenLapsed("The provider was down.");
        foreach (var status in Enumerable.Range(0, 100).Select(i => i switch { < 10 => 401, < 60 => other, _ => 200 }))
        {
            var error = status == 200 ? null : $"{status}";
            var failure = error is null ? null : new RequestFailure(error, "GET /", () => null);
            recorder.Request(MeasuredPart.Measured, request with { Status = status, Failure = failure, FirstByte = 1, Total = 1 });
            recorder.Started(MeasuredPart.Measured);
            recorder.Iteration(MeasuredPart.Measured, 5_000_000, 5_000_000, error, default);
        }

        var empty = run.Drones[0].Cut(1, final: true);
        run.Ledger.Add(drone.Cut(empty.Header, empty.Health));

        Assert.Equal(verdict, run.Complete(1).Verdict);
    }
}
