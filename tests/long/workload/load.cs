#:sdk Orca.Sdk@3.0.0

// The load of tests/long/workload/run: a seed, and then three scenarios that share two stages.
var test = LoadTest.Create(args);
var (first, second) = (test.Parameter("first", "3600/h"), test.Parameter("second", "7200/h"));
var seconds = test.Parameter("seconds", 10);
var seed = test.Parameter("seed-path", "/seed");

await test
    .Scenario("seed", Load.Iterations(60, users: 3).For(minutes: 5), (user, ct) => user.Http.GetAsync(seed, ct))
    .Workload(Load.Rate(first).For(seconds: seconds).Named("steady"), Load.Rate(second).For(seconds: seconds).Named("spike"))
    .StartAfter("seed")
    .Scenario("browse", Load.Weight(60), (user, ct) => user.Http.GetAsync("/browse", ct))
    .Scenario("buy", Load.Weight(30), (user, ct) => user.Http.GetAsync("/buy", ct))
    .Scenario("search", Load.Weight(10), (user, ct) => user.Http.GetAsync("/search", ct))
    .Threshold("*/* p95 < 2s during steady")
    .RunAsync();
