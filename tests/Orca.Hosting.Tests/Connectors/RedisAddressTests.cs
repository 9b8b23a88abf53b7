using Orca.Hosting.Commands;
using Orca.Hosting.Connectors;
using Orca.Swarm.Redis;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Connectors;

public sealed class RedisAddressTests
{
    [Theory]
    [InlineData("one:1, two", "one:1 two|||False|0")]
    [InlineData("redis://:S3cret@one:1/2", "one:1||S3cret|False|2")]
    [InlineData("REDISS://ann:a%40b@[::1]:1", "[::1]:1|ann|a@b|True|0")]
    [InlineData("redis://:a/b#c,d@e=@one/", "one||a/b#c,d@e=|False|0")]
    [InlineData("redis://one?db=3&password=a@b", "one||a@b|False|3")]
    [InlineData("one:1,password=S3cret=,ssl=True,abortConnect=False", "one:1||S3cret=|True|0")]
    [InlineData("User=ann,defaultDatabase=4,one:1", "one:1|ann||False|4")]
    public void Read_UsualForm_SetsTheOptions(string text, string expected)
    {
        var options = new RedisOptions();

        Assert.Null(RedisAddress.Read(text, options));
        Assert.Equal(expected, $"{string.Join(' ', options.Endpoints)}|{options.User}|{options.Password}|{options.Tls}|{options.Database}");
    }

    [Theory]
    [InlineData("redis://:S3cret@one:port")]
    [InlineData("redis://:S3cret")]
    [InlineData("http://:S3cret@one")]
    [InlineData("S3cret@one:1")]
    [InlineData("one:1,pasword=S3cret")]
    [InlineData("one:1,password=a,S3cret")]
    [InlineData("one:1,password=S3cret,proxy=Twemproxy")]
    public void Check_RefusedAddress_ShowsNoPassword(string text) => Assert.DoesNotContain("S3cret", Assert.Single(new ProgramArguments(["--redis", text]).Check()).ToString());

    [Theory]
    [InlineData("one:port")]
    [InlineData("one:1,proxy=Twemproxy")]
    [InlineData("ssl=true")]
    public void Check_RefusedAddress_MasksNoPartOfTheAdvice(string text) =>
        Assert.Equal($"'--redis' {RedisAddress.Read(text, new())}", Assert.Single(new ProgramArguments(["--redis", text]).Check()).What);

    [Fact]
    public void Read_Sentinels_SetsServiceAndBothPasswords()
    {
        var options = new RedisOptions();

        Assert.Null(RedisAddress.Read("one:1,two:1,serviceName=main,sentinelPassword=b,password=a", options));
        Assert.Equal(("main", "a", "b"), (options.ServiceName, options.Password, options.SentinelPassword));
    }

    [Fact]
    public void Apply_ConfiguredConnectTimeout_IsKept()
    {
        var options = new RedisOptions { ConnectTimeout = TimeSpan.FromSeconds(20) };

        CommandHost.Apply(new System.CommandLine.Command("test").AddOptions(RunOptions.Redis).Parse("--redis one:1"), options);

        Assert.Equal(("one:1", 20), (Assert.Single(options.Endpoints), options.ConnectTimeout.Seconds));
    }

    [Fact]
    public void Fuzz_Address_IsRefusedOrHasServers() => Fuzz.Run(2000, random =>
    {
        var options = new RedisOptions();
        var fault = RedisAddress.Read(Fuzz.Mutate(random, "redis://", "rediss://ann:S3cret@[::1]:1/2?ssl=true", "one:1,password=S3cret,connectTimeout=500"), options);

        Assert.DoesNotContain("S3cret", fault ?? "");
        Assert.True(fault is not null || (options.Endpoints.Count > 0 && options.Endpoints.All(endpoint => RedisClient.ParseEndpoint(endpoint) is not null)));
    });
}
