using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Registration;

/// <summary>Warns of the keys that have no effect in this host. They aren't errors, so that roles can share a configuration.</summary>
internal sealed class UnusedKeysService(
    IServiceCollection services,
    IOptions<OrcaOptions> configured,
    IConfiguration configuration,
    OptionsCheck check,
    ILogger<OrcaOptions> logger) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (check.Problems.Count == 0 && string.Join(' ', FindUnused()) is { Length: > 0 } sentences)
        {
            HostingLog.UnusedKeys(logger, PlainText.OneLine(sentences));
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private string[] FindUnused()
    {
        // A command sets further options by itself, and names its unused arguments as they were written.
        var options = configured.Value;
        var section = options.IsOfCommand ? ConfiguredValues.FromEnvironment() : configuration.GetSection(OrcaOptions.Section);
        if (options.IsOfCommand && !section.Exists())
        {
            return [];
        }

        var given = options.IsOfCommand ? ConfiguredValues.Bind(section, new OrcaOptions()) : options;
        var keys = GivenKeys.Of(given).Concat(OrcaOptionsRules.Subsections.SelectMany(part => GivenKeys.Of(section, part)));
        return
        [
            .. GivenKeys.FindMisshapen<OrcaOptions>(section),
            .. GivenKeys.FindMisshapen<RedisOptions>(section.GetSection("Redis")),
            .. GivenKeys.FindMisshapen<PrometheusOptions>(section.GetSection(nameof(OrcaOptions.Prometheus))),
            .. KeyUses.FindUnused(keys, new(services, options)),
        ];
    }
}
