using Orca.Results;

namespace Orca.Tests.Results;

public sealed class RequestClockTests
{
    [Theory]
    [InlineData(RequestClock.Kernel, "kernel", "kernel")]
    [InlineData(RequestClock.Usual, "usual", "usual")]
    [InlineData(RequestClock.Mixed, "kernel", "usual")]
    [InlineData(RequestClock.Kernel, "kernel", "refused")]
    [InlineData(null, "refused", "refused")]
    public void Report_ClocksOfTheDrones_NamesThoseThatGotResponses(RequestClock? expected, params string[] drones)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("browse", 2, 1)), drones.Length);
        foreach (var (drone, clock) in run.Drones.Zip(drones))
        {
            drone.Iterate(10).Requests("get", 10, clock == "refused" ? "HttpRequestException.ConnectionError" : "200");
            drone[0].Steps["get"].Http!.ByKernel = clock == "kernel" ? 10 : 0;
        }

        Assert.Equal(expected, run.Finish(1).Setup!.Clock);
    }

    [Fact]
    public void ClockOf_ReportBefore3_IsTheUsualOne()
    {
        Assert.Equal(RequestClock.Usual, RunSetup.ClockOf(null));
        Assert.Equal(RequestClock.Usual, RunSetup.ClockOf(new() { OrcaVersion = "2.8.0" }));
    }

    [Theory]
    [InlineData(107, 20, "Requests waited 107 ms inside Orca (p99). Their times leave that out.")]
    [InlineData(107, 2000, null)]
    [InlineData(3, 1, null)]
    public void Report_RequestsWaited_HasANoteIfThatIsNotable(double waited, long time, string? expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("browse", 2, 1)));
        var http = run.Drones[0].Iterate(1).Requests("get", 1, "200", waited: waited)[0].Steps["get"].Http!;
        http.ByKernel = 1;
        http.Total.Record(time * 1_000_000);

        var report = run.Finish(1);

        Assert.Equal(expected, report.Notes.SingleOrDefault(note => note.Contains("inside Orca", StringComparison.Ordinal)));
    }
}
