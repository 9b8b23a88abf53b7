#:sdk Orca.Sdk@3.0.0
using System.Text.RegularExpressions;

// The jobs that tests/long/network/run runs against Django's admin. Each drone has the password as a secret.
var test = LoadTest.Create(args).Target("https://shop.test/");
test.Plan(plan => plan.Secret("password", "password"));
var page = test.Parameter("page", "/admin/auth/group/");
var job = test.Parameter("job", "editors");
var steady = Load.Rate(6).For(seconds: 10);
var burst = Load.Rate(5).For(seconds: 3);

_ = job switch
{
    "editors" => test.Scenario("admin", steady, LogInAsync, (user, _, ct) => OpenAsync(user, ct)),
    "pause" => test.Scenario("admin", [burst, Load.Pause(seconds: 6), burst], LogInAsync, (user, _, ct) => OpenAsync(user, ct)),
    "visitors" => test.Scenario("admin", steady, async (user, ct) =>
    {
        await LogInAsync(user, ct);
        await OpenAsync(user, ct);
    }),
    "careless" => test.Scenario("admin", steady, SubmitLoginAsync, (user, _, ct) => OpenAsync(user, ct)),
    "numbered" => test
        .Scenario("open", Load.Rate(20).For(seconds: 70), (user, ct) => CountAsync(user, user.Iteration, ct))
        .Scenario("closed", Load.Users(6).For(seconds: 70), (user, ct) => CountSlowlyAsync(user, user.Id, ct))
        .Scenario("fixed", Load.Iterations(300, users: 3).For(seconds: 100), (user, ct) => CountSlowlyAsync(user, user.Iteration, ct)),
    "numbered-arrivals" => test.Scenario("open", Load.Rate(20).For(seconds: 30), (user, ct) => CountAsync(user, user.Iteration, ct)),
    _ => throw new ArgumentException($"Unknown job '{job}'."),
};

await test.RunAsync();

async Task OpenAsync(VirtualUser user, CancellationToken ct) => await user.StepAsync("page", ct => user.Http.GetByteArrayAsync(page, ct));

static async Task CountAsync(VirtualUser user, long number, CancellationToken ct) =>
    await user.Http.GetByteArrayAsync($"/numbered/{user.Context.Scenario}/{number}/{Environment.ProcessId}", ct);

static async Task CountSlowlyAsync(VirtualUser user, long number, CancellationToken ct)
{
    await CountAsync(user, number, ct);
    await user.ThinkAsync(TimeSpan.FromSeconds(0.5));
}

// Django answers a wrong password with 200.
static async Task<string> LogInAsync(VirtualUser user, CancellationToken ct)
{
    var home = await SubmitLoginAsync(user, ct);
    return home.Contains("Site administration", StringComparison.Ordinal) ? home : throw new InvalidOperationException("Not logged in.");
}

static async Task<string> SubmitLoginAsync(VirtualUser user, CancellationToken ct)
{
    const string Address = "/admin/login/?next=/admin/";
    var token = Regex.Match(await user.Http.GetStringAsync(Address, ct), "name=\"csrfmiddlewaretoken\" value=\"(\\w+)\"").Groups[1].Value;
    var password = user.Context.Parameters["password"];
    using var form = new FormUrlEncodedContent([new("username", "user0"), new("password", password), new("csrfmiddlewaretoken", token)]);
    using var response = await user.Http.PostAsync(Address, form, ct);
    return await response.Content.ReadAsStringAsync(ct);
}
