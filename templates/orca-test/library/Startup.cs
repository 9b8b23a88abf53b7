using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Company.LoadTests_1;

/// <summary>Registers services. A test takes singletons in its constructor, and scoped ones from <c>user.Services</c>.</summary>
public sealed class Startup : ILoadTestStartup
{
    public void ConfigureServices(IServiceCollection services, IConfiguration parameters)
    {
        services.AddSingleton(new SiteOptions(parameters["path"] ?? "/"));
    }
}

/// <summary>The parameters of <c>orca.json</c>.</summary>
public sealed record SiteOptions(string HomePath);
