using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Results;

namespace Orca.Tests.Dashboard;

/// <summary>What the tests of the dashboard share: nginx as the target, a feed with a test, and processes of the orca command.</summary>
public abstract class DashboardSetting : IAsyncLifetime
{
    protected const string Package = "Acme.Shop";

    private readonly Stack<IAsyncDisposable> _started = [];

    private protected Workshop Shop { get; } = new();

    private protected NginxServer Nginx { get; private set; } = null!;

    protected string Target => $"http://127.0.0.1:{Nginx.Port}/";

    public async ValueTask InitializeAsync() => _started.Push(Nginx = await NginxServer.StartAsync("location / { return 200 ok; } location /broken { return 500; }"));

    public async ValueTask DisposeAsync()
    {
        foreach (var started in _started)
        {
            await started.DisposeAsync();
        }

        Shop.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Waits until the charts show a run time.</summary>
    protected static Task ReachAsync(IPage page, int seconds) => page.UntilAsync($"document.documentElement.dataset.until >= {seconds}");

    protected static async Task StopByKeyboardAsync(IPage page)
    {
        await page.PressAsync("#ask-stop", "Enter");
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator("#reason-note")).ToContainTextAsync("Write why");
        await page.Keyboard.TypeAsync("enough\n");
    }

    /// <summary>Checks a page in both themes, wide and narrow. To look at it, name a folder for pictures in ORCA_TEST_PICTURES.</summary>
    protected static async Task AssertAccessibleAsync(IPage page, string name)
    {
        foreach (var (scheme, width) in ((ColorScheme, int)[])[(ColorScheme.Dark, 500), (ColorScheme.Light, 1400)])
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.SetViewportSizeAsync(width, 1000);
            await page.UntilAsync($"document.documentElement.dataset.theme === '{scheme}'.toLowerCase() && document.documentElement.scrollWidth <= {width}");
            var found = await page.RunAxe();
            if (Environment.GetEnvironmentVariable("ORCA_TEST_PICTURES") is { } folder)
            {
                await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{width}.png") });
            }

            Faults.None(found.Violations.Where(rule => rule.Impact is "serious" or "critical").Select(rule => $"{name}, {width} px: {rule.Id} in {rule.Nodes[0].Html}"));
        }
    }

    /// <summary>Puts a package on the feed, whose test <c>visit</c> sends one request.</summary>
    protected void Publish(string scenarios, string more = "") => Shop.Add(new TestPackage(Package)
        .Source("""public sealed class VisitLoadTest : ILoadTest { public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await user.Http.GetStringAsync("/", ct); }""")
        .File("orca.json", $$"""{ {{more}} "target": "{{Target}}", "limits": { "lateness": "10s" }, "scenarios": { {{scenarios}} } }"""));

    private protected RunningOrca Start(params string[] arguments) =>
        StartProgram(["dotnet", RunningOrca.Built, .. arguments, "--feed", Shop.Feed, "--cache", Shop.Cache]);

    private protected RunningOrca StartProgram(string[] command)
    {
        var orca = new RunningOrca(Shop.Folder, command);
        _started.Push(orca);
        return orca;
    }

    /// <summary>Starts <c>orca dashboard</c>, and opens its home page.</summary>
    private protected async Task<(IPage Page, RunningOrca Orca)> OpenDashboardAsync(Chromium browser, params string[] options)
    {
        var orca = Start(["dashboard", "--listen", "http://127.0.0.1:0", .. options]);
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        return (page, orca);
    }

    /// <summary>Opens the form, and fills its fields by their names.</summary>
    protected static async Task FillFormAsync(IPage page, params (string Field, string Value)[] fields)
    {
        await page.ClickAsync("text=Start a run");
        foreach (var (field, value) in fields)
        {
            await (field == "file" ? page.SelectOptionAsync("#start-file", value) : page.FillAsync($"#start-{field}", value));
        }
    }

    /// <summary>Starts redis-server and three drones, and returns the server's address.</summary>
    protected async Task<string> StartSwarmAsync(params string[] droneOptions)
    {
        var redis = await RedisServer.StartAsync();
        _started.Push(redis);
        Start(["drone", "--redis", redis.PatientAddress, "--allow", Package, "--drones", "3", "--name", "fjord", "--isolation", "InProcess",
            .. droneOptions]);
        return redis.PatientAddress;
    }

    protected RunReport ReadOnlyReport(string folder = "orca-reports") =>
        Workshop.Good(RunReportJson.Read(File.ReadAllText(Assert.Single(Directory.GetFiles(Path.Combine(Shop.Folder, folder), "report.json", SearchOption.AllDirectories)))));
}
