using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Swarm.Redis;
using StackExchange.Redis;

namespace Orca.Hosting;

/// <summary>Connects a leader and its drones, with <c>UseRedis</c> or <c>UseInMemory</c>. The last choice counts.</summary>
public static class OrcaMediumExtensions
{
    /// <summary>Connects the swarm over Redis.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="builder">A builder of a leader, of drones, or of both.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca:Redis</c>; validated when the host starts.</param>
    /// <returns>The builder.</returns>
    public static TBuilder UseRedis<TBuilder>(this TBuilder builder, Action<RedisOptions>? configure = null)
        where TBuilder : OrcaBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        if (services.All(service => service.ImplementationType != typeof(RedisOptionsRules)))
        {
            services.AddOptions<RedisOptions>().BindValues(RedisOptions.Section);
            services.AddSingleton<IValidateOptions<RedisOptions>, RedisOptionsRules>();
        }

        if (configure is not null)
        {
            services.Configure(configure);
        }

        services.Replace(ServiceDescriptor.Singleton<ISwarmConnector, RedisConnector>());
        return builder;
    }

    /// <summary>Connects the swarm over the host's own Redis connection, which Orca never disposes. Only the options for database and tenant apply.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="builder">A builder of a leader, of drones, or of both.</param>
    /// <param name="connection">Gets the connection from the host's services. Called once.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca:Redis</c>.</param>
    /// <returns>The builder.</returns>
    public static TBuilder UseRedis<TBuilder>(
        this TBuilder builder, Func<IServiceProvider, IConnectionMultiplexer> connection, Action<RedisOptions>? configure = null)
        where TBuilder : OrcaBuilder
    {
        ArgumentNullException.ThrowIfNull(connection);
        builder.UseRedis(configure);
        builder.Services.Replace(ServiceDescriptor.Singleton(services => new HostConnection(() => connection(services))));
        return builder;
    }

    /// <summary>Connects the leader and drones of one host in memory, without a server.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="builder">A builder of a leader, of drones, or of both.</param>
    /// <returns>The builder.</returns>
    public static TBuilder UseInMemory<TBuilder>(this TBuilder builder)
        where TBuilder : OrcaBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.Replace(ServiceDescriptor.Singleton<ISwarmConnector, InMemoryConnector>());
        return builder;
    }
}
