#:sdk Orca.Sdk@2.3.0
#:package Orca.Pages@2.3.0

var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var users = DataFeed.Circular(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));

await test.Scenario("visit", Load.Iterations(1, users: 1).For(seconds: 600), async (user, ct) =>
{
    var (name, password) = users.Next(user);
    var page = await user.OpenPageAsync("/admin/", ct);
    await page.Fill("Username", name).Fill("Password", password).ClickAsync("Log in", ct);
    page.EnsurePath("/admin/");
    return name;
}, async (user, name, ct) =>
{
    var page = await user.OpenPageAsync("/admin/", ct);
    await page.Think(seconds: 3).Within(".model-group").ClickAsync("Add", ct);
    var newName = user.Unique("Groceries");
    await page.Think(seconds: 4).Fill("Name", newName).ClickAsync("Save", ct);
    page.EnsurePath("/admin/auth/group/").EnsureText(newName);
}).RunAsync();
