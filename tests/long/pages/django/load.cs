#:sdk Orca.Sdk@3.0.0
#:package Orca.Pages@3.0.0

var test = LoadTest.Create(args);
var users = DataFeed.Unique(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));
await test.Scenario("write", Load.Iterations(20, users: 20).For(minutes: 5), async (user, ct) =>
{
    var (name, password) = users.Next(user);
    var page = await user.OpenPageAsync("/admin/auth/group/", ct);
    await page.Fill("Username", name).Fill("Password", password).ClickAsync("Log in", ct);
    var title = user.Unique("Shopping");
    await page.ClickAsync("Add group", ct);
    await page.Fill("Name", title).ClickAsync("Save", ct);
    page.EnsureText(title);
}).RunAsync();
