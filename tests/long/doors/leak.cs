#:sdk Orca.Sdk@3.0.0
#:property PackageId=Acme.Leak
#:property NoWarn=CA2266
#:include LeakLoadTest.cs

await LoadTest.Create(args)
    .Target("TARGET")
    .Plan(plan => plan.Secret("pin", "shopPin").Parameter("second", "SECOND").Quorum(2))
    .Scenario<Acme.Leaks.LeakLoadTest>("leak", Load.Iterations(2, users: 2).For(minutes: 5))
    .RunAsync();
