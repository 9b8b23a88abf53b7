using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Watchers;

/// <summary>Connects a leader to the Redis of <see cref="OrcaOptions.DiagnoseRedis"/>, once for all its runs. Thread-safe.</summary>
internal sealed class WatchersRedis(
    IOptionsFactory<RedisOptions> factory, IConfiguration configuration, ILoggerFactory loggers, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>The name of the options that have only the configuration's settings, such as the password.</summary>
    public const string OptionsName = nameof(WatchersRedis);

    private RedisConnector? _connector;

    public Outcome<RedisConnector> Connect(OrcaOptions options)
    {
        try
        {
            var redis = factory.Create(OptionsName);
            redis.Tenant = options.Tenant ?? redis.Tenant;
            if (RedisAddress.Read(options.DiagnoseRedis!, redis) is { } fault)
            {
                return new Problem($"Orca:DiagnoseRedis {fault}");
            }

            return new RedisOptionsRules([], configuration).Validate(null, redis).Failures?.FirstOrDefault() is { } failure
                ? new Problem(failure)
                : LazyInitializer.EnsureInitialized(ref _connector, () => new(Options.Create(redis), loggers, clock));
        }
        catch (Exception e) when (OptionsCheck.GetProblems(e) is [var problem, ..])
        {
            return problem;
        }
    }

    public ValueTask DisposeAsync() => _connector?.DisposeAsync() ?? default;
}
