using Microsoft.Playwright;
using Orca.Tests.Results;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

/// <summary>The form that starts a run, in a browser. The long part 'team' tries it with a load.cs, and with teams.</summary>
public sealed class StartFormTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private const string Scenario = """ "visit": { "load": [ { "rate": 5, "for": "9m" } ] } """;

    [Fact]
    public async Task Cancel_WhileTheStartIsPreparedOrOnItsWay_LeavesNoRunGoing()
    {
        var (page, _) = await OpenDashboardAsync(browser);
        await FillFormAsync(page, ("package", $"{Target}early"), ("for", "9m"));
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#preview code")).ToContainTextAsync("--for 9m");

        await CancelDuringAsync(page, "check");
        await FillFormAsync(page, ("package", $"{Target}late"));
        await CancelDuringAsync(page, "runs");

        await Expect(page.Locator("#past tbody tr")).ToContainTextAsync("its start was canceled");
        await Expect(page.Locator("h1")).ToHaveTextAsync("No run is in progress.");
        Assert.Single(browser.Requests, address => address.EndsWith("/api/runs", StringComparison.Ordinal));
        Assert.DoesNotContain("GET /early 200", await Nginx.StopAsync());
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Mistake_InAnyField_MarksThatFieldAndKeepsStartInView()
    {
        Publish(Scenario, """ "parameters": { "quantity": 1 }, """);
        var (page, _) = await OpenDashboardAsync(browser);
        await page.SetViewportSizeAsync(1280, 800);
        await FillFormAsync(page, ("package", Target["http://".Length..] + "f"));
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#start-package-note.failed")).ToContainTextAsync("Begin a URL with http://");

        await page.FillAsync("#start-package", Package);
        await page.FillAsync("#start-for", "30s");
        await page.ClickAsync("#start-more summary");
        await Expect(page.Locator("#preview code")).ToContainTextAsync("--for 30s");
        await Expect(page.Locator("#start .primary")).ToBeInViewportAsync(new() { Ratio = 1 });
        await AssertAccessibleAsync(page, "start-more");

        (string Field, string Value, string Words)[] mistakes =
        [
            ("thresholds", "p95 < 200", "unit"), ("scenarios", "vist", "vist"), ("set", "warmUp=soon", "soon"),
            ("parameters", "quantiy=3", "Did you mean 'quantity'?"),
        ];
        foreach (var (field, value, words) in mistakes)
        {
            await page.FillAsync($"#start-{field}", value);
            await page.ClickAsync("#start .primary");
            await Expect(page.Locator($"#start-{field}")).ToBeFocusedAsync();
            await Expect(page.Locator($"#start-{field}-note.failed")).ToContainTextAsync(words);
            await Expect(page.Locator("#start [aria-invalid='true']")).ToHaveCountAsync(1);
            await page.FillAsync($"#start-{field}", "");
        }

        Assert.Empty(await Nginx.StopAsync());
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Urls_ThreePathsOfOneHost_DifferInTheHistoryAndRunAgain()
    {
        var (page, _) = await OpenDashboardAsync(browser);
        Assert.Equal(0, await Start("run", $"{Target}basket", "--users", "1", "-n", "1").ExitAsync());
        await page.ClickAsync("#plans >> text=Start…");
        await Expect(page.Locator("#start-package")).ToHaveValueAsync($"{Target}basket");
        await page.ClickAsync("#start >> text=Cancel");
        foreach (var path in (string[])["cart", "search?q=tea"])
        {
            await FillFormAsync(page, ("package", Target + path), ("load", "1 user"), ("iterations", "1"));
            var before = page.Url;
            await page.ClickAsync("#start .primary");

            // A finished run's page has the button before it has its script.
            await Expect(page).Not.ToHaveURLAsync(before);
            await page.ClickAsync("text=Run again");
            await Expect(page.Locator("#start-package")).ToHaveValueAsync(Target + path);
            await Expect(page.Locator("#start-lacks")).ToBeHiddenAsync();
            await page.ClickAsync("#start >> text=Cancel");
        }

        await page.ClickAsync("nav a");
        var names = page.Locator("#past tbody th");
        await Expect(names).ToHaveTextAsync(["127.0.0.1 GET /search", "127.0.0.1 GET /cart", "127.0.0.1 GET /basket"]);
        await page.FillAsync("#filter", "/cart");
        await Expect(names).ToHaveTextAsync(["127.0.0.1 GET /cart"]);
        await page.ClickAsync("#plans >> text=Start…");
        await Expect(page.Locator("#start-package")).ToHaveValueAsync($"{Target}cart");
        await page.ClickAsync("#start >> text=Cancel");
        await page.ClickAsync("#plans h3 a");
        await Expect(page.Locator("#choose-load option")).ToContainTextAsync(["GET /search", "GET /cart", "GET /basket"]);
        await Expect(page.Locator("main")).Not.ToContainTextAsync(" as of ");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task RunAgain_HttpFileWithAPassword_AsksForItInItsField()
    {
        await File.WriteAllTextAsync(Path.Combine(Shop.Folder, "shop.http"), $$$"""
            @password = of-the-file
            @item = tea

            GET {{{Target}}}{{item}}/{{password}}

            ### Pay
            GET {{{Target}}}broken
            """, TestContext.Current.CancellationToken);
        var (page, _) = await OpenDashboardAsync(browser);
        await FillFormAsync(page, ("file", "shop.http"), ("load", "1 user"), ("iterations", "1"), ("parameter-item", "milk"));
        var password = page.Locator("#start-parameter-password[type=password]");
        await password.FillAsync("first-secret");
        await page.ClickAsync("#start .primary");

        await page.ClickAsync("text=Run again");
        await Expect(page.Locator("main")).ToContainTextAsync("requests of Pay");
        await Expect(page.Locator("#start-lacks")).ToHaveTextAsync("Enter 'password' again, because reports keep no secrets.");
        await page.ClickAsync("#start .primary");
        await Expect(password).ToBeFocusedAsync();
        await password.FillAsync("second-secret");
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#preview code")).ToContainTextAsync("password=***");
        var first = page.Url;
        await page.ClickAsync("#start .primary");
        await Expect(page).Not.ToHaveURLAsync(first);
        await Expect(page.Locator("text=Run again")).ToBeVisibleAsync();

        string[] sent = ["GET /milk/first-secret 200", "GET /milk/second-secret 200"];
        Assert.Equal(sent, (await Nginx.StopAsync()).Where(line => line.EndsWith(" 200", StringComparison.Ordinal)));
        Assert.Empty(browser.Complaints);
    }

    // Holds a command back, as a slow build or feed would, until the dialog is closed.
    private static async Task CancelDuringAsync(IPage page, string command)
    {
        var held = new TaskCompletionSource<IRoute>(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.RouteAsync($"**/api/{command}", held.SetResult, new() { Times = 1 });
        await page.ClickAsync("#start .primary");
        var route = await held.Task.WaitAsync(TestContext.Current.CancellationToken);
        await page.ClickAsync("#start >> text=Cancel");
        await page.RunAndWaitForRequestFinishedAsync(() => route.ContinueAsync(), new() { Predicate = ended => ended == route.Request });
    }
}
