using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Hosting.Drones;
using Orca.Hosting.History;
using Orca.Hosting.Leaders;
using Orca.Hosting.Registration;
using Orca.Hosting.Telemetry;
using Orca.Hosting.Watchers;
using Orca.Swarm.Redis;

namespace Orca.Hosting;

/// <summary>Adds Orca to a generic host, with methods such as <c>AddOrcaRunner</c> and <c>AddOrcaDrone</c>.</summary>
/// <remarks>
/// Calling a method twice changes nothing but the options. Clock, sinks, health checks, and connection are services that a host can
/// replace. The meter and the activity source are named <c>Orca</c>. Health checks: <c>orca-ready</c> (tag <c>ready</c>), <c>orca-live</c> (tag <c>live</c>).
/// </remarks>
public static class OrcaHostingExtensions
{
    /// <summary>Adds a leader: the host runs one plan on the drones of its swarm, then stops with the run's exit code.</summary>
    /// <remarks>It needs <c>UseRedis</c>, or <c>UseInMemory</c> and drones in the same host.</remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca</c>; validated when the host starts.</param>
    /// <returns>A builder to choose the swarm's medium and to add sinks. The service <see cref="OrcaRun"/> is the run itself.</returns>
    public static OrcaLeaderBuilder AddOrcaLeader(this IHostApplicationBuilder builder, Action<OrcaOptions>? configure = null)
    {
        var services = AddOrca(builder, configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<OrcaOptions>, LeaderOptionsRules>());
        services.TryAddSingleton(static provider =>
        {
            var isValid = provider.GetRequiredService<OptionsCheck>().Problems.Count == 0;
            var id = isValid ? provider.GetRequiredService<IOptions<OrcaOptions>>().Value.RunId : null;
            return RunLauncher.CreateRun(id, provider.GetRequiredService<TimeProvider>());
        });
        services.TryAddSingleton<RunLauncher>();
        services.TryAddSingleton(provider => new SinkFactory(services, provider));
        services.AddHostedService<LeaderService>();
        return new(services);
    }

    /// <summary>Adds <see cref="IOrcaRunner"/>, with which the host starts any number of runs, and keeps running.</summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca</c>; validated when a run starts.</param>
    /// <returns>A builder to add sinks, and to call <c>UseRedis</c>. Without Redis, each run gets drones on this machine.</returns>
    public static OrcaLeaderBuilder AddOrcaRunner(this IHostApplicationBuilder builder, Action<OrcaOptions>? configure = null)
    {
        // Without health checks, because the application is healthy even if Orca's Redis is down.
        var services = AddRunner(AddShutdownTime(AddServices(builder, configure)));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<OrcaOptions>, RunnerOptionsRules>());
        services.TryAddSingleton<IOrcaRunner>(static provider => provider.GetRequiredService<OrcaRunner>());
        return new(services) { HasScopes = true };
    }

    /// <summary>Adds drones: the host takes part in the runs of its swarm, one after the other, until it is stopped.</summary>
    /// <remarks>It needs <c>UseRedis</c>, or <c>UseInMemory</c> and a leader in the same host.</remarks>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca</c>; validated when the host starts.</param>
    /// <returns>A builder to choose the swarm's medium.</returns>
    public static OrcaBuilder AddOrcaDrone(this IHostApplicationBuilder builder, Action<OrcaOptions>? configure = null)
    {
        var services = AddOrca(builder, configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<OrcaOptions>, DroneOptionsRules>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<OrcaOptions>, AcceptFromLeaderRules>());
        services.AddHostedService<DroneService>();
        return new(services);
    }

    /// <summary>Adds a watcher: during a diagnosis, it watches <see cref="OrcaOptions.WatchedProcesses"/> for the leader.</summary>
    /// <param name="builder">The host's builder. The host needs the package Orca.Diagnostics, or a feed that has it.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca</c>; validated when the host starts.</param>
    /// <returns>A builder on which to call <c>UseRedis</c>. Without that, the watcher doesn't start.</returns>
    public static OrcaBuilder AddOrcaWatcher(this IHostApplicationBuilder builder, Action<OrcaOptions>? configure = null)
    {
        var services = AddChecks(AddServices(builder, configure));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<OrcaOptions>, WatcherOptionsRules>());
        services.AddHostedService<WatcherService>();
        return new(services);
    }

    /// <summary>Adds a leader and its drones, in memory unless you choose another medium: the host runs one plan, then stops.</summary>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca</c>; validated when the host starts.</param>
    /// <returns>A builder to add sinks. The service <see cref="OrcaRun"/> is the run itself.</returns>
    public static OrcaLeaderBuilder AddOrcaSwarm(this IHostApplicationBuilder builder, Action<OrcaOptions>? configure = null)
    {
        builder.AddOrcaDrone(configure).Services.TryAddSingleton<ISwarmConnector, InMemoryConnector>();
        return builder.AddOrcaLeader();
    }

    /// <summary>Runs a host to the end of its run, or until it is stopped, and disposes it. Problems are written to standard error.</summary>
    /// <param name="host">A host with a leader, with drones, or with both.</param>
    /// <param name="ct">Cancelled to stop the host; a run is drained first.</param>
    /// <returns>The result of the run, with the exit code for the process. It is <see cref="ExitCode.BadInput"/> if options are invalid, and <see cref="ExitCode.Passed"/> for a host with only drones.</returns>
    public static async Task<LoadTestResult> RunOrcaAsync(this IHost host, CancellationToken ct = default)
    {
        ArgumentNullException.ThrowIfNull(host);
        var result = await RunAsync(host, ct).ConfigureAwait(false);
        result.WriteProblems();
        return result;
    }

    private static async Task<LoadTestResult> RunAsync(IHost host, CancellationToken ct)
    {
        var run = host.Services.GetService<OrcaRun>();
        run?.SetsExitCode = false;
        var problems = OptionsCheck.FindAll(host.Services);
        if (problems.Count > 0)
        {
            if (host is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync().ConfigureAwait(false);
            }

            host.Dispose();
            return new(ExitCode.BadInput, null, [.. problems]);
        }

        await host.RunAsync(ct).ConfigureAwait(false);
        return run is null ? new(ExitCode.Passed, null, []) : await run.Completion.ConfigureAwait(false);
    }

    internal static IServiceCollection AddOrca(IHostApplicationBuilder builder, Action<OrcaOptions>? configure) =>
        AddShutdownTime(AddChecks(AddServices(builder, configure)));

    internal static IServiceCollection AddRunner(IServiceCollection services)
    {
        services.TryAddSingleton<ISwarmConnector, InMemoryConnector>();
        services.TryAddSingleton<RunLauncher>();
        services.TryAddSingleton(provider => new SinkFactory(services, provider));
        if (services.All(service => service.ServiceType != typeof(OrcaRunner)))
        {
            services.AddSingleton<OrcaRunner>().AddSingleton<RunGate>().AddSingleton<LedRuns>().AddSingleton<RunBoard>();
            services.AddSingleton<TeamLoads>();
            services.AddSingleton<SwarmWatch>().AddSingleton<RunFinder>().AddSingleton<ReportHistory>().AddSingleton<RunCatalog>();
            services.AddHostedService(static provider => provider.GetRequiredService<LedRuns>());
            services.AddHostedService(static provider => provider.GetRequiredService<SwarmWatch>());
            services.AddSingleton<RunRemover>().AddHostedService(static provider => provider.GetRequiredService<RunRemover>());
            services.AddHostedService<ReportRetention>();
        }

        return services;
    }

    internal static IServiceCollection AddChecks(IServiceCollection services)
    {
        if (services.All(service => service.ServiceType != typeof(LiveCheck)))
        {
            services.AddSingleton<LiveCheck>().AddHealthChecks()
                .AddCheck<ReadyCheck>(ReadyCheck.Name, tags: ["ready"])
                .AddCheck<LiveCheck>(LiveCheck.Name, tags: ["live"]);
        }

        return services;
    }

    private static IServiceCollection AddShutdownTime(IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<HostOptions>, ShutdownTime>());
        return services;
    }

    private static IServiceCollection AddServices(IHostApplicationBuilder builder, Action<OrcaOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        if (services.All(service => service.ServiceType != typeof(MemberLoops)))
        {
            services.AddOptions<OrcaOptions>().BindValues(OrcaOptions.Section);
            services.AddSingleton<OptionsCheck>();
            services.AddSingleton<IValidateOptions<OrcaOptions>, OrcaOptionsRules>();
            services.AddHostedService(provider => ActivatorUtilities.CreateInstance<UnusedKeysService>(provider, services));
            services.TryAddSingleton(TimeProvider.System);
            services.AddSingleton<MemberLoops>();
            services.AddSingleton<DroneGroup>();
            services.AddSingleton<DiagnosticsPackage>();
            services.AddSingleton<WatchersRedis>().AddOptions<RedisOptions>(WatchersRedis.OptionsName).BindValues(RedisOptions.Section);
            services.AddMetrics();
            services.AddSingleton<OrcaTelemetry>();
        }

        return configure is null ? services : services.Configure(configure);
    }

    // A stopped run needs time for its last iterations and the teardown of its tests.
    private sealed class ShutdownTime : IPostConfigureOptions<HostOptions>
    {
        private static readonly TimeSpan Least = TimeSpan.FromMinutes(5);

        public void PostConfigure(string? name, HostOptions options)
        {
            if (options.ShutdownTimeout < Least && options.ShutdownTimeout != Timeout.InfiniteTimeSpan)
            {
                options.ShutdownTimeout = Least;
            }
        }
    }
}

/// <summary>Healthy while this host is connected to its swarm.</summary>
internal sealed class ReadyCheck(IEnumerable<ISwarmConnector> connectors) : IHealthCheck
{
    public const string Name = "orca-ready";

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var problem = connectors.Select(connector => connector.ConnectionProblem).FirstOrDefault(found => found is not null);
        return Task.FromResult(problem is null ? HealthCheckResult.Healthy("Connected to the swarm.") : HealthCheckResult.Unhealthy(problem.ToString()));
    }
}

/// <summary>Healthy unless a leader or drone of this host has failed.</summary>
internal sealed class LiveCheck(MemberLoops loops) : IHealthCheck
{
    public const string Name = "orca-live";

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var failed = loops.Failed;
        return Task.FromResult(failed.Count == 0
            ? HealthCheckResult.Healthy($"Running: {string.Join(", ", loops.Running)}.")
            : HealthCheckResult.Unhealthy(string.Join("; ", failed.Select(loop => $"{loop.Key} failed: {loop.Value}"))));
    }
}
