using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Hosting;
using Orca.Hosting.Connectors;
using Orca.Hosting.Watchers;
using Orca.Swarm.Redis;
using StackExchange.Redis;

namespace Orca.Tests.Hosting.Connectors;

/// <summary>What Orca hands to StackExchange.Redis for an address. No host starts, so no name is resolved.</summary>
public sealed class RedisDefaultsTests
{
    private const string Managed = "shop.westeurope.redis.azure.net";
    private const string Cache = "shop.redis.cache.windows.net";

    [Theory]
    [InlineData("", $"{Managed}:10000,password=key", $"TLS {Managed}:10000")]
    [InlineData("", $"{Cache}:6380,password=key", $"TLS {Cache}:6380")]
    [InlineData("", $"{Cache},password=key,ssl=true", $"TLS {Cache}:6380")]
    [InlineData("", $"{Managed},password=key,ssl=true", $"TLS {Managed}:10000")]
    [InlineData("", $"redis://:key@{Managed}:10000", $"TLS {Managed}:10000")]
    [InlineData("", $"rediss://:key@{Cache}", $"TLS {Cache}:6380")]
    [InlineData("", "10.0.0.4:10000,password=key,defaults=amr", "TLS 10.0.0.4:10000")]
    [InlineData("", $"{Managed}:10000,sslHost=other.example", $"TLS {Managed}:10000")]
    [InlineData("Endpoints:0=localhost", $"{Managed}:10000", $"TLS {Managed}:10000")]
    [InlineData("Tls=True", Cache, $"TLS {Cache}:6380")] // As Aspire passes its connection string.
    [InlineData($"Endpoints:0={Managed}:10000", "localhost", "plain localhost:6379")]
    [InlineData("Tls=no", $"{Managed}:10000", $"plain {Managed}:10000")]
    [InlineData("", $"{Managed}:10000,ssl=false", $"plain {Managed}:10000")]
    [InlineData("", "10.0.0.4:10000,ssl=false,defaults=amr", "plain 10.0.0.4:10000")]
    [InlineData("", $"redis://{Managed}:10000?ssl=false", $"plain {Managed}:10000")]
    [InlineData("", Cache, $"plain {Cache}:6379")]
    [InlineData("", "redis.example,ssl=true", "TLS redis.example:6379")]
    [InlineData("", "rediss://redis.example", "TLS redis.example:6379")]
    [InlineData("", "redis.example,serviceName=main", "plain redis.example:6379")]
    public void Address_OfTheSwarmOrOfWatchers_GetsTlsAndPort(string setting, string address, string expected)
    {
        using var host = Build(setting, redis => RedisAddress.Read(address, redis));
        var ofWatchers = host.Services.GetRequiredService<IOptionsFactory<RedisOptions>>().Create(WatchersRedis.OptionsName);
        RedisAddress.Read(address, ofWatchers);

        Assert.Equal((expected, expected), (Describe(host), Describe(ofWatchers)));
    }

    [Theory]
    [InlineData($"Endpoints:0={Managed}:10000", $"TLS {Managed}:10000")]
    [InlineData($"Endpoints:0={Cache}:6380 TlsHost=other.example", $"TLS {Cache}:6380")]
    [InlineData($"Endpoints:0={Cache} Tls=true", $"TLS {Cache}:6380")]
    [InlineData($"Endpoints:0={Managed}:10000 Tls=false", $"plain {Managed}:10000")]
    public void Configuration_WithoutAnAddress_GetsTlsAndPort(string settings, string expected)
    {
        using var host = Build(settings, configure: null);

        Assert.Equal(expected, Describe(host));
    }

    [Fact]
    public void Tls_SetBeforeTheConfigurationIsBound_Stays()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.Configure<RedisOptions>(redis => redis.Tls = true);
        builder.AddOrcaLeader().UseRedis(redis => redis.Endpoints.Add("redis.example"));
        using var host = builder.Build();

        Assert.Equal("TLS redis.example:6379", Describe(host));
    }

    [Fact]
    public void ConnectionString_OfAnyHost_MeansWhatItMeansToTheClient()
    {
        string[] hosts =
            [Managed, Cache, "a.redis.cache.chinacloudapi.cn", "a.redisenterprise.cache.azure.net", "redis.example", "10.0.0.4"];
        var strings =
            from host in hosts
            from port in (int[])[6379, 6380, 10000]
            from setting in (string[])["", ",ssl=true", ",ssl=false", ",ssl=true,sslHost=other.example"]
            select $"{host}:{port},password=key{setting}";

        Assert.All(strings, text =>
        {
            var options = new RedisOptions();
            Assert.Null(RedisAddress.Read(text, options));
            Assert.Equal(Derived(ConfigurationOptions.Parse(text)), Derived(new RedisClient(options, "test").CreateConfiguration()));
        });

        static object Derived(ConfigurationOptions client) =>
            (client.Ssl, client.SslHost, client.Protocol, client.DefaultVersion, client.Defaults.GetType(), client.EndPoints.Single());
    }

    [Theory]
    [InlineData("redis.example,ssl=true", "no connection; does a server listen there on port 6379, with TLS?")]
    [InlineData("redis.example:6380,ssl=true", "no connection; does a server listen there, with TLS?")]
    public void Explain_NoConnection_NamesAPortThatTheAddressLacks(string address, string expected)
    {
        var options = new RedisOptions();
        RedisAddress.Read(address, options);
        RedisConnectionException failure = new(ConnectionFailureType.UnableToConnect, CommandFlags.None, "", null, CommandStatus.Unknown);

        Assert.Equal(expected, new RedisClient(options, "test").Explain(failure));
    }

    private static IHost Build(string settings, Action<RedisOptions>? configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var keys = settings.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        builder.Configuration.AddCommandLine([.. keys.Select(one => $"Orca:Redis:{one}")]);
        builder.AddOrcaLeader().UseRedis(configure);
        return builder.Build();
    }

    private static string Describe(IHost host) => Describe(host.Services.GetRequiredService<IOptions<RedisOptions>>().Value);

    private static string Describe(RedisOptions options)
    {
        var client = new RedisClient(options, "test").CreateConfiguration();
        return $"{(client.Ssl ? "TLS" : "plain")} {EndPointCollection.ToString(client.EndPoints.Single())}";
    }
}
