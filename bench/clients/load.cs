#:sdk Orca.Sdk@3.0.0

using var http = new HttpClient();

await LoadTest.Create(args)
    .Scenario("get", Load.Iterations(400_000, users: 16).For(minutes: 5), (user, ct) => http.GetByteArrayAsync(user.Context.Target, ct))
    .RunAsync();
