#:sdk Orca.Sdk@3.0.0

// Visit.cs as a program, for bench/sweep/run. The script sets the rest of the plan.
var test = LoadTest.Create(args).Workload(Load.Rate(500).For(seconds: 2));
var weights = test.Parameter("weights", 1);
foreach (var (index, name) in Visit.Names(Math.Max(weights, test.Parameter("scenarios", 1))).Index())
{
    _ = index < weights ? test.Scenario<Visit>(name, Load.Weight(1)) : test.Scenario<Visit>(name, Load.Rate(1).For(seconds: 2));
}

await test.RunAsync();
