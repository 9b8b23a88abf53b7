#:sdk Orca.Sdk@3.0.0
#:package Orca.Pages@3.0.0

var test = LoadTest.Create(args);
var (users, count, think) = (test.Parameter("visitors", 10), test.Parameter("count", 1_000_000), test.Parameter("think", 0.0));
await test.Scenario("order", Load.Iterations(count, users).For(minutes: 30), async (user, ct) =>
{
    // The users arrive one after the other, within one think time.
    await user.ThinkAsync(TimeSpan.FromSeconds(user.Iteration == 0 ? think * user.Id / users : 0));
    var page = await user.OpenPageAsync("/", ct);
    await user.ThinkAsync(TimeSpan.FromSeconds(think));
    await page.Fill("Title", "Green tea").Fill("Amount", "2").ClickAsync("Save", ct);
}).RunAsync();
