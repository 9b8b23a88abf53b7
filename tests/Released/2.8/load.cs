#:sdk Orca.Sdk@2.8.0

var test = LoadTest.Create(args);
var visits = test.Parameter("visits", 20);
using var plain = new HttpClient();
await test
    .Scenario("visit", Load.Iterations(visits, users: 2).For(seconds: 30), async (user, ct) =>
    {
        var page = await user.StepAsync("home", token => user.Http.GetStringAsync("/", token));
        user.Count("pages");
        user.Record("length", page.Length);
        user.Gauge("basket", 3);
        user.Count($"from-{user.Context.Location ?? "anywhere"}");
        using var missing = await user.Http.GetAsync("/missing", ct);
        user.Check("not-found", (int)missing.StatusCode == 404);
        if (user.Context.Parameters["events"] is { } path)
        {
            await using var events = await user.Http.GetStreamAsync($"{path}?text={Uri.EscapeDataString(user.Stamp("news"))}", ct);
            user.Received(await new StreamReader(events).ReadToEndAsync(ct));
        }

        if (user.Context.Parameters["otherHost"] is { } other)
        {
            var product = user.Iteration % 4 == 0 ? "/gone" : "/products/7";
            using var ofTarget = await plain.GetAsync(new Uri(user.Http.BaseAddress!, product), ct);
            using var ofOtherHost = await plain.GetAsync(new Uri(new Uri(other), product), ct);
        }
    })
    .Threshold("visit errors < 1%")
    .Threshold("visit checks > 99%")
    .RunAsync();
