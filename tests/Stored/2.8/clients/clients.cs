#:sdk Orca.Sdk@2.8.0
// The target sends the headers of /slow at once, and its body 200 ms later.
using var plain = new HttpClient();
await LoadTest.Create(args)
    .Scenario("download", Load.Rate(20).For(seconds: 4), (user, ct) => plain.GetStringAsync(new Uri(user.Http.BaseAddress!, "/slow"), ct))
    .Threshold("download errors < 1%")
    .RunAsync();
