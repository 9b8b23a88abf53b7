#:sdk Orca.Sdk@2.8.0
#:include Printer.cs
// With '-e staging -e soak', four users print three jobs each.
using System.Net.Http.Json;

var test = LoadTest.Create(args);
Stages load = test.Parameter("profile", "smoke") == "soak" ? Load.Users(4, iterations: 3) : Load.Users(2, iterations: 1);
test.SetUp(async (run, ct) =>
{
    using var created = await run.Http.PostAsync("/jobs/key", null, ct);
    run.Share("shop", "corner");
    run.Share("account", (User: "ada", Key: await created.Content.ReadAsStringAsync(ct)));
    run.Share("items", await run.Http.GetFromJsonAsync<Item[]>("/jobs/items", ct));
});
test.TearDown((run, ct) => run.Http.DeleteAsync($"/jobs/key?key={run.FromSetUp<(string, string)>("account").Item2}", ct));
test.Scenario("print", load, async (user, _) =>
{
    var (_, key) = user.Context.FromSetUp<(string, string)>("account");
    var items = user.Context.FromSetUp<ItemId[]>("items");
    var item = items[user.IdInRun % items.Length].Id;
    var job = await user.StepAsync("order", ct => Printer.OrderAsync(user.Http, user.Context.FromSetUp("shop"), key, item, ct));
    await user.PollAsync(
        "ready", ct => user.Http.GetFromJsonAsync<bool>($"/jobs/{job}", ct), TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(1));
});
await test.Threshold("http.p95 < 1m").Threshold("print/ready errors < 1%").Threshold("print/ready p95 < 1m").RunAsync();
