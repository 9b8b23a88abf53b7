#:sdk Orca.Sdk@3.0.0
#:package Azure.Identity@1.17.1

var credential = new Azure.Identity.DefaultAzureCredential();
await LoadTest.Create(args)
    .Target("http://localhost:5490/")
    .Token(async (_, ct) =>
    {
        var token = await credential.GetTokenAsync(new(["api://orders/.default"]), ct);
        return (token.Token, token.ExpiresOn - DateTimeOffset.UtcNow);
    })
    .Scenario("orders", Load.Rate(20).For(minutes: 10), (user, ct) => user.Http.GetStringAsync("/orders", ct))
    .RunAsync();
