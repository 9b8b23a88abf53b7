#:sdk Orca.Sdk@3.0.0
#:package Orca.Blazor@3.0.0

using System.Diagnostics;

var test = LoadTest.Create(args);
var users = test.Parameter("visitors", 100);
using var door = new SemaphoreSlim(20);
var (isGrid, rounds) = (test.Parameter("grid", false), test.Parameter("clicks", 0));
var (opened, clicks, memory, processor) = (0, 0, 0L, TimeSpan.Zero);
await test.Scenario("visit", Load.Iterations(users, users).For(minutes: 20), async (user, ct) =>
{
    // Users arrive as fast as the server takes them.
    await door.WaitAsync(ct);
    var page = await user.OpenBlazorAsync(isGrid ? "/" : "/counter", ct);
    await (isGrid ? page.ClickAsync("Catalog", until: "Article 001", ct) : page.ClickAsync("Click me", until: "Current count: 1", ct));
    CountUser();
    door.Release();
    for (var click = 0; click < rounds; click++)
    {
        var (text, until) = (isGrid, click % 2) switch
        {
            (false, _) => ("Click me", $"Current count: {click + 2}"),
            (_, 0) => ("Next page", "Article 026"),
            _ => ("Previous page", "Article 001"),
        };
        await page.Think(seconds: 0.5).ClickAsync(text, until: until, ct);
        CountClick();
    }

    while (Volatile.Read(ref opened) < users)
    {
        await user.ThinkAsync(TimeSpan.FromSeconds(5));
    }
}).RunAsync();

// What the second half of the users adds to the process, garbage included.
void CountUser()
{
    var number = Interlocked.Increment(ref opened);
    memory = number == users / 2 ? Environment.WorkingSet : memory;
    if (number == users)
    {
        Console.WriteLine($"memory {(Environment.WorkingSet - memory) / (users / 2) / 1000}");
        Console.WriteLine($"peak {Process.GetCurrentProcess().PeakWorkingSet64 / 1_000_000}");
    }
}

// The third quarter of the clicks comes after the compiler's work, and before the first users leave.
void CountClick()
{
    var (number, quarter) = (Interlocked.Increment(ref clicks), users * rounds / 4);
    processor = number == 2 * quarter ? Environment.CpuUsage.TotalTime : processor;
    if (number == 3 * quarter)
    {
        Console.WriteLine($"click {(long)(Environment.CpuUsage.TotalTime - processor).TotalMicroseconds / quarter}");
    }
}
