using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Swarm.Redis;

namespace Orca.Tests.Hosting.Configuration;

public sealed class ConfiguredValuesTests
{
    [Theory]
    [InlineData("00:00:01.5", "True", "1000")]
    [InlineData("1500ms", "yes", "1,000")]
    [InlineData("1.5s", "1", "0x3E8")]
    public void BindValues_OrdinaryForms_MeanTheSameAndTextStaysText(string timeout, string tls, string database)
    {
        var services = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder()
            .AddInMemoryCollection([new("R:timeout", timeout), new("R:Tls", tls), new("R:Database", database), new("R:Password", "1,000")]).Build());
        services.AddOptions<RedisOptions>().BindValues("R");
        using var provider = services.BuildServiceProvider();

        var options = provider.GetRequiredService<IOptions<RedisOptions>>().Value;

        Assert.Equal((TimeSpan.FromSeconds(1.5), true, 1000, "1,000"), (options.Timeout, options.Tls, options.Database, options.Password));
    }
}
