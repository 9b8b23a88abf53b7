#:sdk Orca.Sdk@3.0.0
#:package Humanizer.Core@2.14.1
#:project Acme.Client
// For tests/long/drones/run: each request shows the target that the package, the project, and the data have arrived.
using Humanizer;

var test = LoadTest.Create(args);
var users = test.Data("users.csv").ReadCsv(row => row["token"].Length);

await test
    .Scenario("shop", Load.Rate(30).For(seconds: 3), (user, ct) => user.Http.GetStringAsync($"/{"user".Pluralize()}/{Acme.Client.Calendar.Opening}/{users.Sum()}", ct))
    .RunAsync();
