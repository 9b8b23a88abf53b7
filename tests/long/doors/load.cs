#:sdk Orca.Sdk@3.0.0
#:package Microsoft.Data.Sqlite@10.0.15
#:property PackageId=Acme.File
#:property NoWarn=CA2266
#:include OrderLoadTest.cs

using var http = new HttpClient();

await LoadTest.Create(args)
    .Target("TARGET")
    .Plan(plan => plan.Secret("pin", "shopPin").Quorum(2))
    .Queue("shipped", TimeSpan.FromSeconds(30))
    .SetUp((run, ct) => http.GetStringAsync(new Uri(run.Target!, "/program/setup"), ct))
    .TearDown((run, ct) => http.GetStringAsync(new Uri(run.Target!, "/program/teardown"), ct))
    .Scenario<Acme.Orders.OrderLoadTest>("order", Load.Iterations(6, users: 2).For(minutes: 5))
    .RunAsync();
