using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orca.Results;

namespace Orca.Hosting;

/// <summary>Configures the drones of a host.</summary>
public class OrcaBuilder
{
    internal OrcaBuilder(IServiceCollection services) => Services = services;

    /// <summary>Gets the host's services.</summary>
    public IServiceCollection Services { get; }
}

/// <summary>Configures the leader of a host.</summary>
public sealed class OrcaLeaderBuilder : OrcaBuilder
{
    internal OrcaLeaderBuilder(IServiceCollection services)
        : base(services)
    {
    }

    /// <summary>Gets whether a sink's constructor gets its services from a scope that ends with the run.</summary>
    internal bool HasScopes { get; init; }

    /// <summary>Adds a sink in addition to the console and the report's files. Adding the same type twice changes nothing.</summary>
    /// <typeparam name="TSink">The sink. Its constructor gets the host's services.</typeparam>
    /// <remarks>In a runner, the constructor can take scoped services, such as a <c>DbContext</c>. They last as long as the run.</remarks>
    /// <returns>This builder.</returns>
    public OrcaLeaderBuilder AddSink<TSink>()
        where TSink : class, IRunSink
    {
        if (HasScopes)
        {
            Services.AddSingleton(new ScopedSink(typeof(TSink)));
            return this;
        }

        Services.TryAddEnumerable(ServiceDescriptor.Singleton<IRunSink, TSink>());
        return this;
    }

    /// <summary>Adds a sink in addition to the console and the report's files. Adding the same type twice changes nothing.</summary>
    /// <typeparam name="TSink">The sink's type.</typeparam>
    /// <param name="create">Creates the sink from the host's services.</param>
    /// <returns>This builder.</returns>
    public OrcaLeaderBuilder AddSink<TSink>(Func<IServiceProvider, TSink> create)
        where TSink : class, IRunSink
    {
        Services.TryAddEnumerable(ServiceDescriptor.Singleton<IRunSink, TSink>(create));
        return this;
    }
}

/// <summary>A sink of a runner. It isn't registered as a singleton, which couldn't take scoped services.</summary>
internal sealed record ScopedSink(Type Type);
