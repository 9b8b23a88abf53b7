using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Dashboard;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Dashboard.Starting;
using Orca.Hosting.History;
using Orca.Hosting.Leaders;

namespace Orca.Hosting;

/// <summary>Adds Orca's dashboard to a web application.</summary>
public static class OrcaDashboardExtensions
{
    /// <summary>Adds the services of the dashboard. It takes feeds, the swarm's name, and the folder of reports from the configuration section <c>Orca</c>.</summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca:Dashboard</c>; validated when the host starts.</param>
    /// <returns>A builder to connect to a swarm with <c>UseRedis</c>, and to add sinks for the runs that the dashboard leads. Without a swarm, each run gets drones on this machine.</returns>
    public static OrcaLeaderBuilder AddOrcaDashboard(this IHostApplicationBuilder builder, Action<DashboardOptions>? configure = null)
    {
        var services = OrcaHostingExtensions.AddOrca(builder, configure: null);
        if (services.All(service => service.ServiceType != typeof(DashboardRole)))
        {
            services.AddOptions<DashboardOptions>().BindConfiguration(DashboardOptions.Section).ValidateOnStart();
            services.AddSingleton<IValidateOptions<DashboardOptions>, DashboardOptionsRules>();
            OrcaHostingExtensions.AddRunner(services);
            services.AddSingleton<DashboardRole>().AddSingleton<AccessGuard>().AddSingleton<StartChecker>().AddSingleton<TestFolder>();
            services.AddSingleton<RunEndpoints>().AddSingleton<HomeEndpoints>().AddSingleton<HistoryEndpoints>();
            services.AddSingleton<VisibleRuns>().AddSingleton<FormPreparer>().AddSingleton<StartChoices>().AddSingleton<FormFaults>();
            services.AddHostedService(static provider => provider.GetRequiredService<RunCatalog>());
            services.AddSingleton<RecentChanges>().AddHostedService(static provider => provider.GetRequiredService<RecentChanges>());
        }

        return new(configure is null ? services : services.Configure(configure));
    }

    /// <summary>Maps the pages and commands of the dashboard, once for an application. They need a token, unless you add <c>RequireAuthorization</c>.</summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path of the dashboard, such as <c>/load</c>.</param>
    /// <returns>A builder for all endpoints of the dashboard.</returns>
    /// <exception cref="InvalidOperationException"><see cref="AddOrcaDashboard"/> wasn't called.</exception>
    public static IEndpointConventionBuilder MapOrcaDashboard(this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string prefix = "/")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var guard = services.GetService<AccessGuard>() ?? throw new InvalidOperationException("Call builder.AddOrcaDashboard() before MapOrcaDashboard().");
        var group = endpoints.MapGroup(prefix);
        var routes = new GuardedRoutes(group, guard);
        services.GetRequiredService<HomeEndpoints>().Map(routes);
        services.GetRequiredService<HistoryEndpoints>().Map(routes);
        var runs = services.GetRequiredService<RunEndpoints>();
        runs.Map(routes);
        services.GetRequiredService<DashboardRole>().WaitForPages = runs.Feed.WaitForPollersAsync;

        // The application adds its authorization after this call.
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
            guard.LogSignIn(services.GetRequiredService<EndpointDataSource>(), services.GetRequiredService<ILogger<DashboardOptions>>()));
        return group;
    }
}
