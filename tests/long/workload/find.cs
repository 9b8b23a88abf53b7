#:sdk Orca.Sdk@3.0.0

// Two endpoints share one worker: one costs 4 ms, and the other 24 ms.
var test = LoadTest.Create(args);
var cheap = test.Parameter("cheap", 50);

await test
    .Workload(Load.Rate(10).For(seconds: 5))
    .Scenario("cheap", Load.Weight(cheap), (user, ct) => user.Http.GetAsync("/serial/4", ct))
    .Scenario("costly", Load.Weight(100 - cheap), (user, ct) => user.Http.GetAsync("/serial/24", ct))
    .RunAsync();
