#:sdk Orca.Sdk@2.8.0
#:package Orca.Blazor@2.8.0

await LoadTest.Create(args)
    .Scenario("shop", Load.Iterations(6, users: 2).For(minutes: 5),
        start: async (user, ct) => await user.Answer("shop.currency", "EUR").OpenBlazorAsync("/orders", until: "prices in EUR", ct),
        run: async (user, page, ct) =>
        {
            var customer = user.Unique("Ada");
            await user.Http.GetStringAsync("/orders/stock", ct);
            await page.Think(seconds: 0.1, upTo: 0.3).Fill("Customer", customer).ClickAsync("Order", until: $"Thank you, {customer}", ct);
            await page.Fill("Search", customer).PressAsync("Search", "Enter", until: $"Found {customer}", ct);
        })
    .Threshold("shop/Order errors < 1%")
    .RunAsync();
