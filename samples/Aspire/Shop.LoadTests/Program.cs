using Orca;

await LoadTest.Create(args)
    .Scenario("browse", Load.Rate(100).For(seconds: 5), async (user, ct) => await user.Http.GetStringAsync("/products", ct))
    .Threshold("browse p99 < 250ms")
    .RunAsync();
