#:sdk Orca.Sdk@3.0.0

// What most tests do, for bench/profile/record.
await LoadTest.Create(args)
    .Scenario("rate", Load.RampRate(10, 50).For(seconds: 3), VisitAsync)
    .Scenario("users", Load.Users(2).For(seconds: 3), VisitAsync)
    .Threshold("http.p95 < 1m")
    .Threshold("rate/page errors < 100%")
    .RunAsync();

static async ValueTask VisitAsync(VirtualUser user, CancellationToken ct)
{
    var page = await user.StepAsync("page", ct => user.Http.GetStringAsync("/", ct));
    user.Check("is empty", page.Length == 0);
    await user.StepAsync("file", ct => user.Http.GetByteArrayAsync("/files/1", ct));
    using var order = await user.StepAsync("order", ct => user.Http.PostAsJsonAsync("/orders", new { Item = "tea" }, ct));
    await user.ThinkAsync(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(100));
}
