#:sdk Orca.Sdk@3.0.0
using System.Diagnostics;

// The load of tests/long/busy/run: 50 requests a second, or 20 users that can compute after each response.
var test = LoadTest.Create(args);
var path = test.Parameter("path", "/wait/20");
var computes = test.Parameter("computes", 0);
var seconds = test.Parameter("seconds", 10);
Stages load = test.Parameter("closed", false) ? Load.Users(20).For(seconds: seconds) : Load.Rate(50).For(seconds: seconds);

test.Scenario("get", load, async (user, ct) =>
{
    using var response = await user.Http.GetAsync(path, ct);
    var began = Stopwatch.GetTimestamp();
    while (Stopwatch.GetElapsedTime(began).TotalMilliseconds < computes)
    {
        Thread.SpinWait(10);
    }
});

await test.RunAsync();
