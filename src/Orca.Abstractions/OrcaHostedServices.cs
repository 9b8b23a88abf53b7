using Microsoft.Extensions.DependencyInjection;

namespace Orca;

/// <summary>Runs a test's hosted services, such as the bus of MassTransit.</summary>
public static class OrcaHostedServices
{
    /// <summary>Makes Orca start each <c>IHostedService</c> before the test's setup, and stop it after the teardown.</summary>
    /// <param name="services">The services. The hosted ones can be added before or after this call.</param>
    /// <remarks>Each scenario has its own services on each drone. A <c>BackgroundService</c> that throws stops the run.</remarks>
    public static IServiceCollection StartHostedServices(this IServiceCollection services) =>
        services.AddKeyedSingleton(serviceKey: typeof(OrcaHostedServices), implementationInstance: new object());
}
