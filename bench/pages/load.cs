#:sdk Orca.Sdk@2.4.0
#:package Orca.Pages@2.4.0

var test = LoadTest.Create(args);
var (users, count, thinks) = (test.Parameter("visitors", 10), test.Parameter("count", 1000), test.Parameter("thinks", false));
var (arrived, before) = (0, 0L);
await test.Scenario("order", Load.Iterations(count, users).For(minutes: 10), async (user, ct) =>
{
    await user.ThinkAsync(TimeSpan.FromMilliseconds(thinks ? user.Id * 10 : 0));
    var page = await user.OpenPageAsync("/", ct);
    page.Fill("Title", "Green tea").Fill("Amount", "2");
    if (thinks)
    {
        var number = Interlocked.Increment(ref arrived);
        before = number == users / 2 ? GC.GetTotalMemory(forceFullCollection: true) : before;
        if (number == users)
        {
            Console.WriteLine($"A thinking user keeps {(GC.GetTotalMemory(forceFullCollection: true) - before) / (users / 2) / 1000} kB");
        }

        await user.ThinkAsync(TimeSpan.FromSeconds(20));
    }

    await page.ClickAsync("Save", ct);
}).RunAsync();
