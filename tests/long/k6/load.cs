#:sdk Orca.Sdk@3.0.0
#:package Orca.Pages@3.0.0
// The same cases as in script.js, translated by docs/reference/k6.md.
using System.Net;
using System.Runtime.CompilerServices;

var test = LoadTest.Create(args).Target("http://localhost:5490/");
var terms = DataFeed.Circular(test.Data("terms.csv").ReadCsv(row => row["term"]));
var second = TimeSpan.FromSeconds(1);

switch (test.Parameter("case", "script"))
{
    case "executors":
        test.Scenario("constant", Load.Users(2).For(seconds: 2.9), VisitAsync)
            .Scenario("ramp", [Load.RampUsers(0, 2).For(seconds: 2), Load.Users(2).For(seconds: 0.9)], VisitAsync)
            .Scenario("rate", Load.Rate(5).For(seconds: 2), VisitAsync)
            .Scenario("rising", Load.RampRate(0, 10).For(seconds: 2), VisitAsync)
            .Scenario("shared", Load.Iterations(7, users: 3).For(minutes: 10), VisitAsync)
            .Scenario("late", [Load.Pause(seconds: 2), Load.Users(1, iterations: 1)], VisitAsync);
        break;
    case "accounts":
        test.Scenario("first", Load.Users(2, iterations: 2), (_, _) => Task.FromResult(new StrongBox<int>()), LogInAsync)
            .Scenario("second", Load.Users(2, iterations: 2), (_, _) => Task.FromResult(new StrongBox<int>()), LogInAsync);
        break;
    case "script":
        test.SetUp(async (run, ct) => run.Share("ids", new[] { await GetIdAsync(run.Http, "/seed", ct) }))
            .Scenario("shop", Load.Users(1, iterations: 2), GetTokenAsync, ShopAsync)
            .TearDown((run, ct) => run.Http.GetAsync($"/remove/{run.FromSetUp<int[]>("ids")[0]}", ct));
        break;
    case "thresholds":
        test.Scenario("shop", Load.Users(2, iterations: 1), MeasureAsync);
        test.Data("thresholds.csv").ReadCsv(row => row["orca"]).ToList().ForEach(text => test.Threshold(text));
        break;
    case "dropped":
        test.Scenario("shop", Load.Rate(4).For(seconds: 1).Starting(2), (user, ct) => user.Http.GetAsync("/slow?wait=1.5", ct))
            .Threshold("dropped < 1");
        break;
    case "grace":
        test.Scenario("shop", Load.Users(1, iterations: 2).For(seconds: 1), async (user, ct) =>
        {
            await user.ThinkAsync(1.5 * second);
            await user.Http.GetAsync("/within", ct);
            await user.ThinkAsync(5 * second);
            await user.Http.GetAsync("/beyond", ct);
        });
        break;
    case "fail":
        test.Scenario("shop", Load.Users(1, iterations: 2), (user, ct) =>
            user.Http.GetAsync(user.Iteration == 0 ? throw new InvalidOperationException("wrong") : $"/after/{user.Iteration}", ct));
        break;
    case "stop":
        test.Plan(plan => plan.Secret("key", "shopKey"));
        test.Scenario("shop", Load.Users(1, iterations: 5), async (user, ct) =>
        {
            if (user.Iteration == 2)
            {
                user.Context.StopRun("enough");
                return;
            }

            await user.Http.GetAsync($"/before/{user.Iteration}/{user.Context.Parameters["key"]}", ct);
        });
        break;
    case "abort":
        test.Plan(plan => plan.Threshold("http.errors < 1%", after: 3 * second, abort: true));
        test.Scenario("shop", Load.Users(1).For(seconds: 30), async (user, ct) =>
        {
            await user.Http.GetAsync("/refused?status=400", ct);
            await user.ThinkAsync(0.5 * second);
        });
        break;
}

var result = await test.RunAsync();
Console.WriteLine($"Iterations: {result.Report?.Totals.Finished}.");

async Task VisitAsync(VirtualUser user, CancellationToken ct)
{
    await user.Http.GetAsync($"/{user.Context.Scenario}", ct);
    await user.ThinkAsync(second);
}

static Task LogInAsync(VirtualUser user, StrongBox<int> visits, CancellationToken ct) =>
    user.Http.GetAsync($"/account/{user.IdInRun + 1}/{user.Iteration}/{++visits.Value}?wait={(user.IdInRun == 0 ? "0.3" : "0")}", ct);

static async Task<int[]> GetTokenAsync(VirtualUser user, CancellationToken ct)
{
    await user.UseTokenAsync(async (aside, ct) => ($"{await GetIdAsync(aside.Http, "/token", ct)}", TimeSpan.FromHours(1)), ct);
    return user.Context.FromSetUp<int[]>("ids");
}

async Task ShopAsync(VirtualUser user, int[] ids, CancellationToken ct)
{
    var id = await GetIdAsync(user.Http, $"/search/{terms.Next(user)}/{ids[0]}", ct);
    await user.Http.PostAsync("/basket", new StringContent($$"""{"id":{{id}}}"""), ct);
    var sixAtOnce = new ParallelOptions { MaxDegreeOfParallelism = 6, CancellationToken = ct };
    await Parallel.ForEachAsync(Enumerable.Repeat("/batch?wait=0.3", 14), sixAtOnce, async (url, ct) => await user.Http.GetAsync(url, ct));
    var page = await user.OpenPageAsync("/form", ct);
    await page.Fill("who", "ada").ClickAsync("Go", ct);
    await user.Http.GetAsync($"/{page.Match("<p>(.*)</p>")}", ct);
}

async Task MeasureAsync(VirtualUser user, CancellationToken ct)
{
    user.NameNextRequest("find");
    await user.StepAsync("search", ct => user.Http.GetAsync("/search?wait=0.4", ct));
    var polls = 0;
    await user.PollAsync(
        "ready", async ct => (await user.Http.GetAsync("/job", ct)).IsSuccessStatusCode && ++polls >= 3, 0.5 * second, 20 * second);
    await user.StepAsync("read", async ct =>
    {
        await user.Http.GetAsync("/read", ct);
        await user.ThinkAsync(0.5 * second);
    });
    var status = (await user.Http.GetAsync("/broken?status=400&download=1", ct)).StatusCode;
    user.Check("refused", status == HttpStatusCode.BadRequest);
    user.Check("accepted", status == HttpStatusCode.OK);
    user.Expect(404);
    await user.Http.GetAsync("/missing?status=404", ct);
    user.Count("items", 3);
    user.Gauge("level", 7);
    user.Record("size", 20 * (user.IdInRun + 1));
    user.Check("hit", user.IdInRun == 0);
}

static async Task<int> GetIdAsync(HttpClient http, string path, CancellationToken ct) =>
    (await http.GetFromJsonAsync<System.Text.Json.JsonElement>(path, ct)).GetProperty("id").GetInt32();
