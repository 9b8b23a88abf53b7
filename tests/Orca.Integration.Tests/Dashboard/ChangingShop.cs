using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>Lets two leaders take turns in 30 real runs against a shop, whose payment is slower from commit b100027 on.</summary>
/// <remarks>The search is slow in four more runs of another branch, and in four invalid ones, whose users read too long.</remarks>
internal static class ChangingShop
{
    public const string Package = "Acme.Shop.LoadTests";

    private const int Commits = 30, FirstSlow = 27;

    private const string Test = """
        public sealed class CheckoutLoadTest : ILoadTest
        {
            private static int _visits;

            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
            {
                var page = await user.StepAsync("search", async token => await user.Http.GetStringAsync("/products", token));
                await user.StepAsync("pay", async token => await user.Http.PostAsync("/payments", null, token));
                await user.ThinkAsync(TimeSpan.FromHours(page.Length * (Interlocked.Increment(ref _visits) % 2)));
            }
        }
        """;

    private const string Plan = """
        { "limits": { "lateness": "10s" }, "thresholds": [ "checkout p95 < 5s" ],
          "scenarios": { "checkout": { "load": [ { "rate": 15, "for": "1s" } ] } } }
        """;

    /// <summary>Writes the reports of each leader to a subfolder, and returns them.</summary>
    public static async Task<List<RunReport>> RunAsync(string folder, string swarm, string? store, CancellationToken ct)
    {
        using var shop = new Workshop();
        shop.Add(CreatePackage("1.0.0"), CreatePackage("2.0.0"));
        Dictionary<string, int> delays = [];
        var page = "";
        var web = WebApplication.CreateEmptyBuilder(new());
        web.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var target = web.Build();
        target.Run(async context =>
        {
            await Task.Delay(delays.GetValueOrDefault(context.Request.Path), ct);
            await context.Response.WriteAsync(page, ct);
        });
        using var first = BuildLeader(shop, Path.Combine(folder, "first"), swarm, store);
        using var second = BuildLeader(shop, Path.Combine(folder, "second"), swarm, store);
        await Task.WhenAll(target.StartAsync(ct), first.StartAsync(ct), second.StartAsync(ct));

        List<RunReport> reports = [];
        foreach (var (commit, branch, isInvalid) in ListRuns())
        {
            delays["/products"] = branch == "main" && !isInvalid ? 80 : 240;
            delays["/payments"] = commit < FirstSlow ? 50 : 150;
            page = isInvalid ? "long read" : "";
            var request = new OrcaRunRequest(Package)
            {
                Version = commit < 20 ? "1.0.0" : "2.0.0",
                Target = new(target.Urls.First()),
                Tags = { ["commit"] = $"b1{commit:00000}", ["branch"] = branch },
                Set = { ["grace"] = isInvalid ? "1s" : "30s" },
            };
            var leader = reports.Count % 2 == 0 ? first : second;
            var run = await leader.Services.GetRequiredService<IOrcaRunner>().StartAsync(request, ct);
            reports.Add((await run.Completion.WaitAsync(ct)).Report!);
        }

        await Task.WhenAll(first.StopAsync(ct), second.StopAsync(ct));
        return reports;
    }

    private static IEnumerable<(int Commit, string Branch, bool IsInvalid)> ListRuns() =>
        Enumerable.Range(1, Commits).Select(commit => (Commit: commit, "main", false))
            .Concat(Enumerable.Repeat((Commit: 10, "idea", false), 4))
            .Concat(Enumerable.Repeat((Commit: 15, "main", true), 4))
            .OrderBy(run => run.Commit);

    private static TestPackage CreatePackage(string version) => new TestPackage(Package, version).Source(Test).File("orca.json", Plan);

    private static IHost BuildLeader(Workshop shop, string folder, string swarm, string? store)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var runner = builder.AddOrcaRunner(options =>
        {
            options.Out = folder;
            options.Swarm = swarm;
            options.Cache = shop.Cache;
            options.NuGetConfigRoot = shop.Folder;
            options.Isolation = TestIsolation.InProcess;
            options.Feeds.Add(shop.Feed);
        });
        if (store is not null)
        {
            runner.AddElasticsearch((Orca.Elasticsearch.ElasticsearchOptions options) => options.Url = store);
        }

        return builder.Build();
    }
}
