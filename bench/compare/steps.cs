// A load test at Orca's limits: 1,000 steps and 200 endpoints, at 1,000 requests a second.
var test = LoadTest.Create(args);
var load = Load.Rate(1000).For(seconds: test.Parameter("seconds", 10));
var sent = 0;
await test.Target("http://127.0.0.1/").Scenario("load", load, async (user, ct) =>
{
    var number = Interlocked.Increment(ref sent);
    await user.StepAsync($"step {number % 1000}", ct => user.Http.GetStringAsync($"/page{number % 200}", ct));
}).RunAsync();
