#:sdk Orca.Sdk@2.4.0
#:package Orca.Pages@2.4.0

var test = LoadTest.Create(args).Target("http://127.0.0.1:18431/");
test.Plan(plan => plan.Http(new() { Headers = new Dictionary<string, string> { ["Accept-Language"] = "en-US,en;q=0.9" } }));
var users = DataFeed.Circular(test.Data("users.csv").ReadCsv(row => (Name: row["name"], Password: row["password"])));

await test.Scenario("visit", Load.Iterations(4, users: 2).For(seconds: 86400), async (user, ct) =>
{
    var (name, password) = users.Next(user);
    user.Cookies.Clear(); // An earlier start can have failed after its log-in.
    var page = await user.OpenPageAsync("/tasks/login", ct);
    await page.Fill("Name", name).Fill("Password", password).ClickAsync("Log in", ct);
    page.EnsurePath("/tasks");
    return name;
}, async (user, name, ct) =>
{
    await user.ThinkAsync(TimeSpan.FromSeconds(0), TimeSpan.FromSeconds(1.5));
    var page = await user.OpenPageAsync("/tasks", ct);
    page.EnsurePath("/tasks");
    var csrfToken = page.Read("[name='csrf-token']", "content");
    var api = page.Call().Header("Accept", "application/json");
    var meReply = await api.GetAsync("/tasks/api/me", ct);
    meReply.EnsureJson("themeId");
    var folderId = meReply.Json("inboxId");
    // Guessed: folder id in POST /tasks/api/folders/42/items is inboxId from GET /tasks/api/me
    var title = user.Unique("Water the plants");
    var itemReply = await api.Think(seconds: 0.5, upTo: 1.5).Header("X-CSRF-Token", csrfToken).Json(new { title })
        .SendAsync("POST", $"/tasks/api/folders/{folderId}/items", ct);
    itemReply.EnsureJson("status", "created");
    var itemId = itemReply.Json("id");
    var itemsReply = await api.Think(seconds: 0.5, upTo: 1.5).Until("state", "ready", everySeconds: 1)
        .GetAsync($"/tasks/api/items/{itemId}", ct);
    itemsReply.EnsureContent(title);
}).RunAsync();
