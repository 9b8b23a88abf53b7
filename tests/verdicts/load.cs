#:sdk Orca.Sdk@2.3.0
using Orca.Plans;

// The test that .ci/verdicts runs. Both kinds of load ask for 20 requests a second.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var page = test.Parameter("page", "/");
var isClosed = test.Parameter("model", "open") == "closed";
LoadStage load = isClosed ? Load.Users(5).For(seconds: 8) : Load.Rate(20).For(seconds: 8);

test.Scenario("shop", load, async (user, ct) => await user.StepAsync("home", ct => user.Http.GetStringAsync(page, ct)));
if (isClosed)
{
    test.Pace("shop", TimeSpan.FromMilliseconds(250));
}

await test.RunAsync();
