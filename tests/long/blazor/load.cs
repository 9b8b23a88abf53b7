#:sdk Orca.Sdk@3.0.0
#:package Orca.Blazor@3.0.0

var test = LoadTest.Create(args);
var twenty = Load.Iterations(20, users: 20).For(minutes: 5);
var accounts = DataFeed.Unique(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));
var (isNamed, choice) = (test.Parameter("named", true), test.Parameter("choice", "Coffee"));
var visits = 0;

// The template: a static log-in, interactive pages, a streamed page, and a static form on the way out.
test.Scenario("notes", twenty, async (user, ct) =>
{
    var (name, password) = accounts.Next(user);
    var page = await user.OpenBlazorAsync("/notes", ct);
    await page.Fill("Email", name).Fill("Password", password).ClickAsync("Log in", until: "Title", ct);
    var title = user.Unique("Shopping");
    await page.Fill("Title", title).ClickAsync("Save", until: $"Saved {title}", ct);
    await page.ClickAsync("Counter", until: "Current count: 0", ct);
    await page.ClickAsync("Click me", until: "Current count: 1", ct);
    await page.ClickAsync("Weather", until: "Summary", ct);
    await page.ClickAsync("Logout", until: "Register", ct);
});

// The same visit for each library: a form, a dialog, tabs, and the second page of a grid.
test.Scenario("orders", twenty, async (user, ct) =>
{
    var page = await user.OpenBlazorAsync("/", ct);
    var name = isNamed ? user.Unique("Ada") : "";
    page.Fill("Customer", name).Fill("Quantity", "3").Fill("Express", true).Fill("Product", "Coffee").Fill("Delivery", "2031-05-17");
    await page.ClickAsync("Save", until: "Is this order right?", ct);
    await page.ClickAsync("Confirm", until: $"Saved {name}", ct);
    await page.ClickAsync("Catalog", until: "Article 001", ct);
    await page.ClickAsync("Next page", until: "Article 026", ct);
    await page.Within("tbody tr:nth-child(5)").ClickAsync("Reserve", until: "Reserved Article 030", ct);
});

// What works with Fluent UI, whose fields and tabs are web components: options, buttons, a submit, a dialog, and a grid.
test.Scenario("fluent", twenty, async (user, ct) =>
{
    var name = user.Unique("Ada");
    var page = await user.OpenBlazorAsync($"/?customer={name}", ct);
    await page.ClickAsync(choice, ct);
    await page.ClickAsync("Save", until: "Is this order right?", ct);
    await page.ClickAsync("Confirm", until: $"Saved {name}", ct);
    await page.GotoAsync($"/?customer={name}&tab=catalog", ct);
    await page.ClickAsync("Go to next page", until: "Article 026", ct);
    await page.Within("tbody tr:nth-child(5)").ClickAsync("Reserve", until: "Reserved Article 030", ct);
});

// Circuits open and close all the time, about five a second.
test.Scenario("counter", Load.Users(20).For(minutes: 20), async (user, ct) =>
{
    var page = await user.OpenBlazorAsync("/counter", ct);
    await page.Think(seconds: 2).ClickAsync("Click me", until: "Current count: 1", ct);
    await page.Think(seconds: 2).ClickAsync("Click me", until: "Current count: 2", ct);
    if (Interlocked.Increment(ref visits) is var visit && visit % 100 == 0)
    {
        Console.WriteLine($"heap {visit} {GC.GetTotalMemory(forceFullCollection: true)}");
    }
});

await test.RunAsync();
