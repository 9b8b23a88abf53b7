using System.Security.Cryptography;
using Orca.TestKit;
using Orca.Tests.App;

namespace Orca.Tests;

public sealed class ActionTests
{
    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(typeof(BlazorUsers).Assembly));

    [Fact]
    public Task PublicApi_OfSignalR_MatchesSnapshot() => Verify(PublicApi.Of(typeof(HubUsers).Assembly));

    [Theory]
    [InlineData(Mode.PerPage, "/counter")]
    [InlineData(Mode.Global, "/counter", Traits = ["Duration", "Slow"])]
    [InlineData(Mode.PerPage, "/classic", Traits = ["Duration", "Slow"])]
    public async Task Click_MoreOftenThanTheServerBuffersBatches_ShowsEachCount(Mode mode, string address)
    {
        await using var server = await Server.StartAsync(mode);

        var result = await server.VisitAsync(address, async (page, ct) =>
        {
            Assert.Equal("Count: 0, live", page.Read("[role=status]"));
            Assert.Equal("live", page.Match(@"Count: 0, (\w+)"));
            for (var count = 1; count <= 12; count++)
            {
                await page.ClickAsync("Add", until: $"Count: {count},", ct);
            }
        });

        Assert.Equal((12, 1, 1), (server.Shop.Logged.Count, server.Shop.Opened, server.Shop.Closed));
        Assert.Equal(12, result.Step("Add").Ok);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Form_WithEachKindOfField_ReachesTheServersModel()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/order", (page, ct) => page
            .Fill("Quantity", "3").Fill("Express", true).Fill("Day", "2031-05-17").Fill("Time", "08:30").Fill("Note", "\"Hot\" ☕")
            .Fill("country", "France").Fill("cities", ["Paris", "Nice"]).Fill("Card", true).Fill("Customer", "Ada")
            .ClickAsync("Save", until: "Saved", ct));

        Assert.Equal(["Ada|3|True|2031-05-17|08:30|\"Hot\" ☕|Paris+Nice|card"], server.Shop.Logged);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Keys_TypedAndPressed_ReachTheirHandlersOneByOne()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/order", async (page, ct) =>
        {
            await page.Fill("Search", "tea").PressAsync("Search", "Enter", until: "Found tea", ct);
            await page.Fill("Size", "Large").Fill("Customer", "Ada").Fill("Quantity", "2")
                .PressAsync("Quantity", "Enter", until: "Saved", ct);
            await page.Fill("Quantity", "4").SubmitAsync(until: "Ada|4", ct);
        });

        Assert.Equal(["input t", "input te", "input tea", "Large", "Ada|2|False|||||cash", "Ada|4|False|||||cash"], server.Shop.Logged);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Files_UpAndDown_TravelWhole()
    {
        await using var server = await Server.StartAsync();
        var content = new byte[600_000];
        new Random(1).NextBytes(content);

        var result = await server.VisitAsync("/order", async (page, ct) =>
        {
            await page.SetInputFile("Photos", "a.png", content, "image/png").SetInputFile("Photos", "b.txt", "b"u8.ToArray(), "text/plain")
                .GotoAsync("/faults", until: "Throw", ct);
            await page.ClickAsync("Download", ct);
        });

        Assert.Equal([$"a.png image/png {Hash(content)}", $"b.txt text/plain {Hash("b"u8.ToArray())}"], server.Shop.Logged);
        Assert.Equal(200_000, server.Shop.Download!.Position);
        Assert.Equal(1, result.Step("Upload Photos").Ok);

        static string Hash(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Click_ByRowTextOrSelector_BubblesUnlessItIsStopped()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/counter", async (page, ct) =>
        {
            var error = await Assert.ThrowsAsync<PageException>(() => page.ClickAsync("Delete", ct));
            Assert.StartsWith("2 links or buttons match 'Delete'", error.Message);
            await page.Within("tr:contains('Milk')").ClickAsync("Delete", ct);
            await page.ClickAsync("Tea", ct);
            await page.ClickAsync("button.plus", ct);
        });

        Assert.Equal(["delete Milk", "row Tea", "icon"], server.Shop.Logged);
    }

    [Theory]
    [InlineData("Locked", "The button 'Locked' is disabled on /counter.")]
    [InlineData("Secret", "'Secret' on /counter is hidden.")]
    [InlineData("Idle", "'Idle' on /counter reaches no handler, link, or form.")]
    [InlineData("Print", "'Print' on /counter reaches no handler, link, or form.")]
    [InlineData("Count: 0, live", "'Count: 0, live' on /counter reaches no handler, link, or form.")]
    [InlineData("Ad", "No link or button 'Ad' on /counter. It has 'Add',")]
    [Trait("Duration", "Slow")]
    public async Task Click_WithoutAnEffect_Fails(string text, string message)
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<PageException>(() => server.VisitAsync("/counter", (page, ct) => page.ClickAsync(text, ct)));

        Assert.StartsWith(message, error.Message);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Saved")]
    [Trait("Duration", "Slow")]
    public async Task Form_WithValidationMessages_IsRefusedEachTime(string? until)
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/order", async (page, ct) =>
        {
            page.Fill("Customer", "A").Fill("Quantity", "10");
            for (var attempt = 0; attempt < 2; attempt++)
            {
                var error = await Assert.ThrowsAsync<FormRefusedException>(
                    () => until is null ? page.ClickAsync("Save", ct) : page.ClickAsync("Save", until, ct));
                Assert.Equal("The form on /order was refused: 'The name is too short. Order 1 to 9'.", error.Message);
            }

            await page.Fill("Customer", "Ada").ExpectRefusal().ClickAsync("Save", ct);
            Assert.Equal("Order 1 to 9.", page.Refusal);
            await page.Fill("Quantity", "9").ClickAsync("Save", ct);
            Assert.Null(page.Refusal);
        });

        Assert.Single(server.Shop.Logged);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Refusal_ThatStaysOnThePage_FailsOnlyAnotherAttempt()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/order", async (page, ct) =>
        {
            await page.Fill("Customer", "A").ExpectRefusal().ClickAsync("Save", ct);
            await page.ClickAsync("Delete", until: "Sure?", ct);
            await page.ClickAsync("Delete", until: "Deleted", ct);
            await Assert.ThrowsAsync<FormRefusedException>(() => page.ClickAsync("Save", ct));
            await Assert.ThrowsAsync<FormRefusedException>(() => page.PressAsync("Customer", "Enter", ct));
        });

        Assert.Equal(["Deleted"], server.Shop.Logged);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Dialog_ThatAHandlerAwaits_EndsTheClickAndTakesTheNext()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/order", async (page, ct) =>
        {
            await page.ClickAsync("Delete", ct);
            await page.EnsureText("Sure?").ClickAsync("Delete", ct);
            page.EnsureText("Deleted");
        });
    }

    [Theory]
    [InlineData(Mode.PerPage, "GET /counter, GET /order, GET /counter")]
    [InlineData(Mode.Global, "GET /counter")]
    [Trait("Duration", "Slow")]
    public async Task Links_WithinTheApplication_KeepTheCircuit(Mode mode, string loads)
    {
        await using var server = await Server.StartAsync(mode);

        await server.VisitAsync("/counter", async (page, ct) =>
        {
            await page.ClickAsync("Order", until: "Customer", ct);
            Assert.Equal("/order", page.Address.AbsolutePath);
            await page.ClickAsync("Counter", until: "Count: 0, live", ct);
            await page.ClickAsync("Add", until: "Count: 1", ct);
            Assert.Equal(mode == Mode.Global ? "The counter" : page.Title, page.Title);
        });

        Assert.Equal(1, server.Shop.Opened);
        Assert.Equal(loads, string.Join(", ", server.Shop.Requests.Where(request => !request.Contains("/_", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData(Mode.PerPage, "Prevented", "/events")]
    [InlineData(Mode.PerPage, "Too late", "/about")]
    [InlineData(Mode.Global, "Too late", "/events")]
    [Trait("Duration", "Slow")]
    public async Task Link_WithPreventDefault_StaysUnlessItIsEnhanced(Mode mode, string text, string path)
    {
        await using var server = await Server.StartAsync(mode);

        await server.VisitAsync("/events", async (page, ct) =>
        {
            await page.ClickAsync(text, ct);
            Assert.Equal(path, page.Address.AbsolutePath);
        });
    }

    [Theory]
    [InlineData(Mode.PerPage)]
    [InlineData(Mode.Global)]
    [Trait("Duration", "Slow")]
    public async Task Fragments_OfAddressesAndLinks_AreTreatedAsInABrowser(Mode mode)
    {
        await using var server = await Server.StartAsync(mode);

        await server.VisitAsync("/details#start", async (page, ct) =>
        {
            await page.ClickAsync("Down", ct);
            await page.ClickAsync("Where", until: "At details#start.", ct);
            await page.ClickAsync("Tab", ct);
            await page.ClickAsync("Where", until: "At details?tab=2#end.", ct);
            await page.ClickAsync("Bare", until: "Welcome", ct);
        });
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task EnterAndStreams_InTheirRareForms_DoWhatABrowserDoes()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/details", async (page, ct) =>
        {
            await page.Fill("Note", "a").PressAsync("Note", "Enter", ct);
            await page.Answer("getBytes", "tea"u8.ToArray()).ClickAsync("Read", until: "At tea.", ct);
            var error = await Assert.ThrowsAsync<PageException>(() => page.PressAsync("Code", "Enter", ct));
            Assert.EndsWith("The page stops it with preventDefault.", error.Message);
        });

        Assert.Equal(["a", "a\n"], server.Shop.Logged);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Navigation_WithAGuardOrAForcedLoad_DoesWhatTheServerSays()
    {
        await using var server = await Server.StartAsync(Mode.Global);

        await server.VisitAsync("/faults", async (page, ct) =>
        {
            await page.Fill("Guard", true).ClickAsync("About", ct);
            await page.EnsurePath("/faults").Fill("Guard", false).ClickAsync("About", until: "About us", ct);
            Assert.Equal(1, server.Shop.Opened);
            await page.GotoAsync("/faults", until: "Throw", ct);
            await page.ClickAsync("Reload", until: "About us", ct);
        });

        Assert.Equal((3, 3), (server.Shop.Opened, server.Shop.Closed));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Form_WithoutAHandler_IsPostedWithItsToken()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/counter", async (page, ct) =>
        {
            await page.Fill("Why", "bye").ClickAsync("Leave", until: "About us", ct);
            await page.ClickAsync("Counter", until: "live", ct);
        });

        Assert.Equal(["bye"], server.Shop.Logged);
        Assert.Equal((2, 2), (server.Shop.Opened, server.Shop.Closed));
    }
}
