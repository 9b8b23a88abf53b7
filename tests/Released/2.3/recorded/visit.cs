#:sdk Orca.Sdk@2.3.0
#:package Orca.Pages@2.3.0

var test = LoadTest.Create(args).Target("http://127.0.0.1:18431/");
var users = DataFeed.Circular(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));
var calls = test.Data("calls.jsonl").ReadCalls(); // No other step depends on these.

await test.Scenario("visit", Load.Iterations(4, users: 2).For(seconds: 86400), async (user, ct) =>
{
    var (name, password) = users.Next(user);
    var page = await user.OpenPageAsync("/login", ct);
    await page.Fill("Name", name).Fill("Password", password).ClickAsync("Log in", ct);
    page.EnsurePath("/notes");
    return name;
}, async (user, name, ct) =>
{
    var page = await user.OpenPageAsync("/notes", ct);
    var csrfToken = page.Read("[name='csrf-token']", "content");
    await calls.SendAsync(user, part: 1, new { csrfToken, name }, ct);
    var title = user.Unique("Groceries");
    await page.Think(seconds: 1).Fill("Title", title).Fill("Color", "Green").ClickAsync("Save", ct);
    page.EnsurePath("/notes/*").EnsureText(title);
}).RunAsync();
