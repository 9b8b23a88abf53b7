using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

public sealed class ExtensionsStartup : ILoadTestStartup
{
    public void ConfigureServices(IServiceCollection services, IConfiguration parameters)
    {
        services.AddOptions<PingOptions>().Bind(parameters).ValidateDataAnnotations().ValidateOnStart();
        services.AddMemoryCache().AddHttpClient().MeasureHttpClients().AddHostedService<Pinger>().StartHostedServices();
    }
}

public sealed class PingOptions
{
    [Url]
    public string Ping { get; set; } = "";
}

public sealed class Pinger(IOptions<PingOptions> options, IMemoryCache cache, IHttpClientFactory clients) : IHostedService
{
    public Task StartAsync(CancellationToken ct) => cache.Set("ping", clients.CreateClient().GetAsync(options.Value.Ping, ct));

    public Task StopAsync(CancellationToken ct) => Task.CompletedTask;
}
