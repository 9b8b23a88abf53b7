using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Orca.TestKit;
using Orca.Tests.Diagnostics;

namespace Orca.Tests.Tool;

/// <summary>Whole runs that stay in the default tests. Each has fixed iterations, and no limit on a time.</summary>
public sealed class EndToEndTests
{
    [Fact]
    public async Task Program_SubmitsAFormOnTwoDrones_ServerGetsEachSubmission()
    {
        var orders = 0;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var site = builder.Build();
        site.Run(async context =>
        {
            var isOrder = context.Request.HasFormContentType && (await context.Request.ReadFormAsync())["tea"] == "green";
            Interlocked.Add(ref orders, isOrder ? 1 : 0);
            context.Response.ContentType = "text/html";
            await context.Response.WriteAsync(isOrder ? "Thanks" : "<form method=post><input name=tea><button>Order</button></form>");
        });
        await site.StartAsync(TestContext.Current.CancellationToken);
        using var folder = new TempFolder();
        var program = CompiledProgram.Create(folder, """
            await LoadTest.Create(args).Scenario("order", Load.Iterations(6, users: 2).For(minutes: 10), async (user, ct) =>
            {
                var page = await user.OpenPageAsync("/", ct);
                await page.Fill("tea", "green").ClickAsync("Order", ct);
            }).RunAsync();
            """);

        var ended = await OrcaProcess.RunProgramAsync(program, folder.Path, ["--target", site.Urls.Single(), "--drones", "2", "--json"]);

        Assert.True(ended.ExitCode == 0, ended.Error);
        Assert.Equal((6, 6), (orders, JsonElement.Parse(ended.Output).GetProperty("totals").GetProperty("ok").GetInt32()));
    }

    [Fact]
    public async Task CountWork_CheckoutCallsThePaymentService_CountsOneCallForEachRequest()
    {
        using var shop = await Shop.StartAsync();
        using var folder = new TempFolder();
        folder.Write("shop.http", $$"""
            POST {{shop.Address}}checkout
            Content-Type: application/json

            { "product": 1 }
            """);

        var ended = await OrcaHere.RunAsync(
            folder.Path, $"run shop.http --iterations 8 --count-work --diagnose-process {shop.ProcessId} --json".Split(' '));

        Assert.True(ended.ExitCode == 0, ended.Error);
        var checkout = JsonElement.Parse(ended.Output).GetProperty("work").GetProperty("endpoints")[0];
        Assert.Equal((8, 1), (checkout.GetProperty("counted").GetInt32(), checkout.GetProperty("calls").GetProperty("mean").GetDouble()));
    }
}
