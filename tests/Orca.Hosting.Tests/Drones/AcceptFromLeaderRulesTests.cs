using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Hosting.Configuration;

namespace Orca.Tests.Hosting.Drones;

public sealed class AcceptFromLeaderRulesTests
{
    // The host is never started, so it connects to nothing.
    [Theory]
    [InlineData("127.0.0.1:1", null, true)]
    [InlineData("[::1]:1 LOCALHOST:1", null, true)]
    [InlineData("redis.invalid", "s3cret", true)]
    [InlineData("redis.invalid", null, false)]
    [InlineData("localhost.invalid", "", false)]
    [InlineData("localhost:1 redis.invalid", null, false)]
    public void Validate_WithoutAllowedPackages_NeedsLoopbackOrAPassword(string endpoints, string? password, bool isValid)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(options => options.AcceptFromLeader = true).UseRedis(redis =>
        {
            Array.ForEach(endpoints.Split(' '), redis.Endpoints.Add);
            redis.Password = password;
        });
        using var host = builder.Build();

        Assert.Equal(isValid ? [] : ["Orca:AcceptFromLeader"], OptionsCheck.FindAll(host.Services).Select(problem => problem.What.Split(' ')[0]));
    }
}
