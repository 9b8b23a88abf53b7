#:project ../src/Orca.Diagnostics

using System.Net.Http.Json;

// Without a database, the shop also has the faults cpu, gc, threads, http-pool, downstream, and wait. Try --fault threads.
var test = LoadTest.Create(args);
var fault = test.Parameter("fault", "lock");

// The system under load knows nothing of Orca. Its fault begins after 180 requests.
await test
    .Service("SlowShop", environment: new Dictionary<string, string> { ["fault"] = fault, ["onset"] = "180" })
    .SetUp(async (run, ct) =>
    {
        // A new application compiles code for its first requests.
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var first = await client.PostAsJsonAsync($"{run.Target}checkout", new { product = 1 }, ct);
    })
    .Scenario("shop", Load.Rate(20).For(seconds: 12), async (user, ct) =>
    {
        var product = user.Random.Next(1, 100);
        await user.Http.GetStringAsync("/products", ct);
        await user.Http.GetStringAsync($"/products/{product}", ct);
        using var order = await user.Http.PostAsJsonAsync("/checkout", new { product }, ct);
    })
    .Threshold("shop p99 < 500ms")
    .Diagnose()
    .RunAsync();
