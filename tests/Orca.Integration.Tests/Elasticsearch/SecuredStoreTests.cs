using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>An Elasticsearch that checks privileges. <c>ORCA_SECURED_ELASTICSEARCH</c> has its address and an admin's login.</summary>
[Trait("Duration", "Long")]
public sealed class SecuredStoreTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Delete_KeyMayReadOnlySomeIndexes_NamesThePrivilegesUntilItHasThem()
    {
        var address = Environment.GetEnvironmentVariable("ORCA_SECURED_ELASTICSEARCH");
        Assert.SkipWhen(address is null, "Set ORCA_SECURED_ELASTICSEARCH, as the long part 'stores' does.");
        var (server, swarm) = (new UriBuilder(address), $"test-{Guid.NewGuid():n}");
        var url = server.Uri.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
        using var admin = new HttpClient { BaseAddress = new(url) };
        admin.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(server.Uri.UserInfo)));
        await using var leader = new StoreSetting(url, new PatientClock());
        (leader.Options.UserName, leader.Options.Password) = (server.UserName, server.Password);
        var report = NightlyRuns.Make(1) with { Swarm = swarm };
        await StoreSetting.EndAsync(leader.CreateSink(), report);
        Assert.NotEqual(0, await CountAsync());

        var refused = await DeleteAsync("orca-runs-*", "orca-intervals-*");
        var allowed = await DeleteAsync("orca-*");

        Assert.Equal("Elasticsearch forbids deleting: give Orca's key 'read' and 'delete' on orca-*.", refused?.What);
        Assert.Equal((null, 0), (allowed, await CountAsync()));

        async Task<int> CountAsync()
        {
            using var refreshed = await admin.PostAsync($"orca-*-{swarm}/_refresh", null, Ct);
            return (int)(await admin.GetFromJsonAsync<JsonNode>($"orca-*-{swarm}/_count", Ct))!["count"]!;
        }

        async Task<Problem?> DeleteAsync(params string[] readable)
        {
            object[] indices = [new { names = readable, privileges = "read" }, new { names = "orca-*", privileges = "delete" }];
            var key = new { name = swarm, role_descriptors = new { dashboard = new { indices } } };
            using var created = await admin.PostAsJsonAsync("_security/api_key", key, Ct);
            var encoded = (await created.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Ct))!["encoded"];
            using var archive = new ElasticsearchArchive(new() { Url = url, ApiKey = $"{encoded}" }, swarm, TimeProvider.System);
            return await archive.DeleteAsync(DeletedRun.Of(report.RunId, null, report.StartTime!.Value, report.EndTime), Ct);
        }
    }
}
