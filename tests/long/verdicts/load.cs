#:sdk Orca.Sdk@3.0.0
using System.Diagnostics;
using System.Text.RegularExpressions;

// The jobs that tests/long/verdicts/run runs. Both kinds of load on the shop ask for 20 requests a second.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var page = test.Parameter("page", "/");
var job = test.Parameter("job", "open");
var fault = test.Parameter("fault", "none");
var accounts = DataFeed.Circular(Enumerable.Range(0, 6)
    .Select(number => (Name: $"user{number}", Password: fault == "passwords" && number % 3 == 2 ? "wrong-password" : "right-password"))
    .ToArray());

_ = job switch
{
    "open" => test.Scenario("shop", Load.Rate(20).For(seconds: 8), VisitAsync),
    "closed" => test.Scenario("shop", Load.Users(5).For(seconds: 8), VisitAsync).Pace("shop", TimeSpan.FromMilliseconds(250)),
    "editors" => test.Scenario("admin", Load.Users(6).For(seconds: 4), LogInAsync, (user, _, ct) => ListGroupsAsync(user, ct))
        .Pace("admin", TimeSpan.FromMilliseconds(500)),
    "visitors" => test.Scenario("admin", Load.Rate(6).For(seconds: 12), async (user, ct) =>
    {
        await LogInAsync(user, ct);
        await ListGroupsAsync(user, ct);
    }),
    _ => throw new ArgumentException($"Unknown job '{job}'."),
};

if (fault == "teardown")
{
    test.TearDown(_ => throw new InvalidOperationException("Groups were left behind."));
}

await test.RunAsync();

async Task VisitAsync(VirtualUser user, CancellationToken ct)
{
    await user.StepAsync("home", ct => user.Http.GetStringAsync(page, ct));
    if (fault == "stall" && user.Iteration == 80)
    {
        Process.Start("sh", ["-c", "kill -STOP $PPID; sleep 0.7; kill -CONT $PPID"]).Dispose();
    }
}

static async Task ListGroupsAsync(VirtualUser user, CancellationToken ct) =>
    await user.StepAsync("groups", ct => user.Http.GetStringAsync("/admin/auth/group/", ct));

// Django answers a wrong password with 200. The last request would also succeed on the cookie of an earlier visitor.
async Task<string> LogInAsync(VirtualUser user, CancellationToken ct)
{
    const string Address = "/admin/login/?next=/admin/";
    var (name, password) = accounts.Next(user);
    var token = Regex.Match(await user.Http.GetStringAsync(Address, ct), "name=\"csrfmiddlewaretoken\" value=\"(\\w+)\"").Groups[1].Value;
    using var form = new FormUrlEncodedContent([new("username", name), new("password", password), new("csrfmiddlewaretoken", token)]);
    using var response = await user.Http.PostAsync(Address, form, ct);
    var home = await user.Http.GetStringAsync("/admin/", ct);
    return home.Contains("Site administration", StringComparison.Ordinal) ? name : throw new InvalidOperationException("Not logged in.");
}
