#:sdk Orca.Sdk@3.0.0

// 1,000 requests a second to 100 endpoints, in three named stages.
var test = LoadTest.Create(args);
string[] names = ["early", "steady", "late"];
string[] paths = [.. Enumerable.Range(0, 100).Select(i => $"/{(char)('k' + (i / 10))}/{(char)('k' + (i % 10))}")];
test.Workload([.. names.Select(name => Load.Rate(1_000).For(seconds: 10).Named(name))]);
test.Scenario("visit", Load.Weight(1), (user, ct) => user.Http.GetAsync(paths[user.Iteration % paths.Length], ct));
foreach (var name in test.Parameter("limits", false) ? names : [])
{
    test.Threshold($"*/* p95 < 5s during {name}");
}

await test.RunAsync();
