using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Dashboard;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Swarm.Redis;
using Orca.TestKit;

namespace Orca.Tests.Released;

public sealed class ReleasedConfigurationTests
{
    private static readonly JsonSerializerOptions Json = new() { Converters = { new JsonStringEnumConverter() } };

    private static readonly string[] Required =
        ["Orca:Plan=orca.json", "Orca:AllowedPackages:0=*", "Orca:Redis:Endpoints:0=redis.example:6379", "Orca:Elasticsearch:Url=https://elastic.example"];

    // The changelog has a step for this key, which had no effect.
    public static TheoryData<string> Lines =>
    [
        .. File.ReadLines(ReleasedRecord.PathOf("configuration.txt"))
            .Where(line => !line.StartsWith("Orca:Profile=", StringComparison.Ordinal)),
    ];

    [Theory]
    [MemberData(nameof(Lines))]
    public void Key_InAHost_IsValidAndSetsItsOption(string line)
    {
        string[] settings = [.. line.Split(' ').Select(setting => setting.Replace("ca.pem", ReleasedRecord.PathOf("ca.pem")))];
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddCommandLine([.. Required, .. settings]);
        builder.AddOrcaLeader().UseRedis().AddElasticsearch();
        builder.AddOrcaDrone().UseRedis();
        builder.AddOrcaDashboard();
        using var host = builder.Build();

        // Getting the options validates them. The host doesn't start, so it connects to nothing.
        using var options = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(
            new Dictionary<string, object>
            {
                ["Orca"] = host.Services.GetRequiredService<IOptions<OrcaOptions>>().Value,
                ["Orca:Redis"] = host.Services.GetRequiredService<IOptions<RedisOptions>>().Value,
                ["Orca:Elasticsearch"] = host.Services.GetRequiredService<IOptions<ElasticsearchOptions>>().Value,
                ["Orca:Dashboard"] = host.Services.GetRequiredService<IOptions<DashboardOptions>>().Value,
            },
            Json));

        var bound = new ConfigurationBuilder().AddJsonStream(options).Build();
        Assert.All(settings.Select(setting => setting.Split('=', 2)), pair => Assert.Equal(pair[1], bound[pair[0]], ignoreCase: true));
    }
}
