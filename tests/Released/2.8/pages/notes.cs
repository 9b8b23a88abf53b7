#:sdk Orca.Sdk@2.8.0
#:package Orca.Pages@2.8.0

var test = LoadTest.Create(args);
var users = DataFeed.Circular(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));
await test
    .SetUp((run, _) =>
    {
        run.Share("title", "Shopping");
        return Task.CompletedTask;
    })
    .Scenario("write", Load.Iterations(6, users: 2).For(minutes: 5),
        start: async (user, ct) =>
        {
            var (name, password) = users.Next(user);
            var page = await user.OpenPageAsync("/notes", ct);
            await page.Fill("Name", name).Fill("Password", password).ClickAsync("Log in", ct);
            return page.EnsurePath("/notes");
        },
        run: async (user, page, ct) =>
        {
            var title = user.Unique(user.Context.FromSetUp("title"));
            await page.Fill("Title", title).Fill("Color", "Green").ClickAsync("Save", ct);
            await page.EnsureText(title).ClickAsync("All notes", ct);
            page.EnsureText("Your notes");
        })
    .Threshold("write/Save errors < 1%")
    .RunAsync();
