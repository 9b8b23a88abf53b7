using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Connectors;

/// <summary>Validates the Redis options. Messages include the invalid value, but never a password.</summary>
internal sealed class RedisOptionsRules(IEnumerable<HostConnection> shared, IConfiguration configuration) : IValidateOptions<RedisOptions>
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    public ValidateOptionsResult Validate(string? name, RedisOptions options)
    {
        // These get their address later.
        if (name == Watchers.WatchersRedis.OptionsName)
        {
            return ValidateOptionsResult.Skip;
        }

        List<string> failures = [.. OptionsCheck.FindUnknownKeys<RedisOptions>(configuration, RedisOptions.Section)];
        if (!shared.Any())
        {
            ValidateEndpoints(options, failures);
        }

        if (options.Database < 0)
        {
            failures.Add($"Orca:Redis:Database is {options.Database}; it must be 0 or more.");
        }

        if (!SwarmNames.Of(options.Tenant ?? "", "default").TryGet(out _, out var problems))
        {
            failures.Add($"Orca:Redis:Tenant is '{options.Tenant}'. {problems[0].Advice}");
        }

        foreach (var (option, value) in (ReadOnlySpan<(string, TimeSpan)>)[(nameof(options.ConnectTimeout), options.ConnectTimeout), (nameof(options.Timeout), options.Timeout)])
        {
            if (value < Shortest || value > Longest)
            {
                failures.Add($"Orca:Redis:{option} is {value}; it must be 100 ms to 1 min.");
            }
        }

        if (!options.Tls && (!string.IsNullOrWhiteSpace(options.TlsAuthority) || !string.IsNullOrWhiteSpace(options.TlsHost)))
        {
            failures.Add("Orca:Redis:TlsAuthority and TlsHost are for TLS: set Orca:Redis:Tls to true, or leave them out.");
        }

        if (!string.IsNullOrWhiteSpace(options.TlsAuthority) && !File.Exists(options.TlsAuthority))
        {
            failures.Add($"Orca:Redis:TlsAuthority is '{options.TlsAuthority}', but that file doesn't exist: set it to a PEM file with the certificate authorities to trust.");
        }

        return failures.Count > 0 ? ValidateOptionsResult.Fail(failures) : ValidateOptionsResult.Success;
    }

    private static void ValidateEndpoints(RedisOptions options, List<string> failures)
    {
        if (options.Endpoints.Count == 0)
        {
            failures.Add("Orca:Redis:Endpoints is empty: name at least one server, such as localhost:6379. On the command line, use --redis.");
        }

        foreach (var endpoint in options.Endpoints)
        {
            if (RedisClient.ParseEndpoint(endpoint) is null)
            {
                failures.Add($"Orca:Redis:Endpoints has '{endpoint}'; write host:port, such as localhost:6379.");
            }
        }
    }
}
