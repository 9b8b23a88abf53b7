using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using Orca.TestKit;
using Orca.Tests.Dashboard;
using Orca.Tests.Results;

namespace Orca.DashboardBench;

/// <summary>A folder, a browser, and the orca command.</summary>
internal sealed class Bench(string tool) : IAsyncDisposable
{
    public TempFolder Folder { get; } = new();

    public Chromium Browser { get; } = new();

    public string Tool => tool;

    public static async Task<WebApplication> StartTargetAsync(RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var target = builder.Build();
        target.Run(answer);
        await target.StartAsync();
        return target;
    }

    /// <summary>Opens an address, and returns the milliseconds from the start of the navigation until the page is usable.</summary>
    public static async Task<double> OpenAsync(IPage page, string address)
    {
        await page.GotoAsync(address);
        await page.UntilAsync("performance.getEntriesByName('orca-open').length");
        return await page.EvaluateAsync<double>("performance.getEntriesByName('orca-open')[0].startTime");
    }

    public static void Print(string what, List<double> milliseconds) =>
        Console.WriteLine($"{what}: {milliseconds.Order().ElementAt(milliseconds.Count / 2):0.##} ms ({milliseconds.Min():0.##} to {milliseconds.Max():0.##})");

    public RunningOrca Start(params string[] arguments) => new(Folder.Path, [tool, .. arguments]);

    public async ValueTask DisposeAsync()
    {
        await Browser.DisposeAsync();
        Folder.Dispose();
    }
}
