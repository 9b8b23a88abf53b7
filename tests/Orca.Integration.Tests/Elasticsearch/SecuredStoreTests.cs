using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>An Elasticsearch that checks privileges. <c>ORCA_SECURED_ELASTICSEARCH</c> has its address and an admin's login.</summary>
/// <remarks>Two more users have the same password, and may delete. One reads all indexes, and one only those of the history.</remarks>
[Trait("Duration", "Long")]
public sealed class SecuredStoreTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Delete_UserMayReadOnlySomeIndexes_NamesThePrivilegesUntilItHasThem()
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

        var refused = await DeleteAsync("reads_some");
        var allowed = await DeleteAsync("reads_all");

        Assert.Equal("Elasticsearch forbids deleting: give Orca's key 'read' and 'delete' on orca-*.", refused?.What);
        Assert.Equal((null, 0), (allowed, await CountAsync()));

        async Task<int> CountAsync()
        {
            using var refreshed = await admin.PostAsync($"orca-*-{swarm}/_refresh", null, Ct);
            return (int)(await admin.GetFromJsonAsync<JsonNode>($"orca-*-{swarm}/_count", Ct))!["count"]!;
        }

        async Task<Problem?> DeleteAsync(string user)
        {
            ElasticsearchOptions options = new() { Url = url, UserName = user, Password = server.Password };
            using var archive = new ElasticsearchArchive(options, swarm, TimeProvider.System);
            return await archive.DeleteAsync(DeletedRun.Of(report.RunId, null, report.StartTime!.Value, report.EndTime), Ct);
        }
    }
}
