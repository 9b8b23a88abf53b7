#:project ../../src/Orca.Blazor
#:project ../../src/Orca.Diagnostics

await LoadTest.Create(args)
    .Service("TeaShop")
    .Scenario("shop", Load.Users(40).For(minutes: 1), async (user, ct) =>
    {
        var page = await user.OpenBlazorAsync("/", ct);
        await user.ThinkAsync(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(8));

        // One visitor in eight buys something.
        if (user.Random.Next(8) == 0)
        {
            var name = user.Unique("Ada");
            await page.Fill("Name", name).ClickAsync("Order", until: $"Thank you, {name}", ct);
        }
    })
    .Threshold("shop/Order p95 < 30ms")
    .Diagnose()
    .RunAsync();
