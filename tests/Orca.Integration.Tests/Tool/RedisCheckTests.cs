using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Connectors;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

public sealed class RedisCheckTests
{
    private int _attempts;

    [Fact]
    public async Task Run_FirstHandshakesTimeOut_ConnectsLater()
    {
        await using var redis = await RedisServer.StartAsync();
        redis.Freeze();

        var problem = await RunAsync(() =>
        {
            if (_attempts < 3)
            {
                return $"{redis.Endpoint},connectTimeout=200";
            }

            redis.Thaw();
            return redis.PatientAddress;
        });

        Assert.Null(problem);
        Assert.Equal(3, _attempts);
    }

    [Fact]
    public async Task Run_ServerNeverAnswers_GivesUp()
    {
        await using var redis = await RedisServer.StartAsync();
        redis.Freeze();

        Assert.NotNull(await RunAsync(() => $"{redis.Endpoint},connectTimeout=200"));
        Assert.Equal(5, _attempts);
    }

    [Fact]
    public async Task Run_RefusedConnectionOrPassword_FailsAtOnce()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.CommandAsync("CONFIG", "SET", "requirepass", "S3cret");

        Assert.Contains("needs a password", (await RunAsync(() => redis.PatientAddress))?.What);
        Assert.Contains("does a server listen", (await RunAsync(() => $"127.0.0.1:{Ports.Free()},connectTimeout=100"))?.What);
        Assert.Equal(2, _attempts);
    }

    private Task<Problem?> RunAsync(Func<string> getAddress) => RedisCheck.RunAsync(
        () =>
        {
            _attempts++;
            var address = getAddress();
            var builder = Host.CreateEmptyApplicationBuilder(new());
            builder.AddOrcaLeader().UseRedis(options => RedisAddress.Read(address, options));
            return builder.Build();
        },
        TestContext.Current.CancellationToken);
}
