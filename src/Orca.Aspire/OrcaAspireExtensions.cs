using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca;
using Orca.Aspire;
using Orca.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds load tests to an app host, and runs them.</summary>
public static class OrcaAspireExtensions
{
    /// <summary>Adds a load test. It runs when you start it on the dashboard, or with <see cref="RunOrcaAsync"/>. Its target is the first service that it references.</summary>
    /// <typeparam name="TProject">The project, whose program calls <c>LoadTest.Create(args)</c>.</typeparam>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    public static IResourceBuilder<ProjectResource> AddOrcaRun<TProject>(this IDistributedApplicationBuilder builder, [ResourceName] string name)
        where TProject : IProjectMetadata, new() =>
        Configure(builder.AddProject<TProject>(name), new TProject().ProjectPath);

    /// <summary>Adds a load test that runs on a swarm.</summary>
    /// <typeparam name="TProject">The project. It must use <c>Orca.Sdk</c>, because the drones install it as a package.</typeparam>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="swarm">The swarm. The run needs all its drones.</param>
    public static IResourceBuilder<ExecutableResource> AddOrcaRun<TProject>(this IDistributedApplicationBuilder builder, [ResourceName] string name, IResourceBuilder<OrcaSwarmResource> swarm)
        where TProject : IProjectMetadata, new()
    {
        var project = new TProject().ProjectPath;

        // Other people may reach the Redis server too, so the drones load only the packages of this app host.
        swarm.WithArgs("--allow", Path.GetFileNameWithoutExtension(project));
        var run = builder
            .AddExecutable(name, "dotnet", Path.GetDirectoryName(project)!, [.. OrcaSwarmResource.Tool, "run", project, "--push", swarm.Resource.Feed, "--quorum", $"{swarm.Resource.Drones}"])
            .OnBeforeResourceStarted((_, starting, ct) => swarm.Resource.WaitForToolAsync(starting.Services, ct))
            .WithArgs(swarm.Resource.AddRedisOptionAsync)
            .WithEnvironment(swarm.Resource.SetEnvironmentAsync)
            .WithReferenceRelationship(swarm);
        return Configure(run, project);
    }

    /// <summary>Adds a swarm: drones on this machine, which wait at a Redis server for the load tests that you add with <c>AddOrcaRun</c>.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="redis">The Redis server, from <c>AddRedis</c> or <c>AddConnectionString</c>.</param>
    /// <param name="drones">How many drones to start, 1 to 100.</param>
    public static IResourceBuilder<OrcaSwarmResource> AddOrcaSwarm(this IDistributedApplicationBuilder builder, [ResourceName] string name, IResourceBuilder<IResourceWithConnectionString> redis, int drones)
    {
        var swarm = new OrcaSwarmResource(name, builder.AppHostDirectory, redis.Resource, drones);
        Directory.CreateDirectory(swarm.Feed);
        return builder.AddResource(swarm)
            .WithArgs([.. OrcaSwarmResource.Tool, "drone", "--drones", $"{drones}", "--feed", swarm.Feed])
            .WithArgs(swarm.AddRedisOptionAsync)
            .WithEnvironment(swarm.SetEnvironmentAsync)
            .WithReferenceRelationship(redis)
            .ExcludeFromManifest();
    }

    /// <summary>Makes a load test watch the projects that it references, so that its report says why they are slow.</summary>
    /// <typeparam name="T">The resource's type.</typeparam>
    /// <param name="run">A load test that <c>AddOrcaRun</c> added.</param>
    public static IResourceBuilder<T> WithDiagnosis<T>(this IResourceBuilder<T> run)
        where T : IResourceWithArgs => run.WithArgs(context =>
        {
            var notifications = context.ExecutionContext.Services.GetRequiredService<ResourceNotificationService>();
            var projects = context.Resource.Annotations.OfType<ResourceRelationshipAnnotation>()
                .Select(reference => reference.Resource).OfType<ProjectResource>().Distinct().ToList();
            if (projects is [])
            {
                throw new InvalidOperationException($"'{context.Resource.Name}' has no project to diagnose. Add one with WithReference.");
            }

            foreach (var project in projects)
            {
                context.Args.Add("--diagnose-process");
                context.Args.Add(NameProcess(project, notifications));
            }
        });

    /// <summary>Runs a load test that <c>AddOrcaRun</c> added, and throws a <see cref="LoadTestFailedException"/> if it doesn't pass. The message says why.</summary>
    /// <param name="app">The started app.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="cancellationToken">Cancels the waiting. The load ends with the app.</param>
    public static async Task<LoadTestResult> RunOrcaAsync(this DistributedApplication app, string name, CancellationToken cancellationToken = default)
    {
        var run = app.Services.GetServices<IHostedService>().OfType<OrcaRunMonitor>().FirstOrDefault(run => run.Name == name)
            ?? throw new ArgumentException($"The app has no load test '{name}'. Add it with AddOrcaRun.", nameof(name));
        var started = await app.ResourceCommands.ExecuteCommandAsync(name, KnownResourceCommands.StartCommand, cancellationToken).ConfigureAwait(false);
        if (!started.Success)
        {
            throw new InvalidOperationException($"Can't start the load test '{name}': {started.Message}");
        }

        await app.ResourceNotifications.WaitForResourceAsync(name, change => OrcaRunMonitor.HasVerdict(change.Snapshot), cancellationToken).ConfigureAwait(false);
        return run.Result!.EnsurePassed();
    }

    private static IResourceBuilder<T> Configure<T>(IResourceBuilder<T> run, string project)
        where T : IResourceWithArgs
    {
        run
            .WithArgs(context =>
            {
                if (FindTarget(context.Resource) is { } target)
                {
                    context.Args.Add("--target");
                    context.Args.Add(target);
                }
            })
            .WithIconName("TopSpeed")
            .WithExplicitStart()
            .ExcludeFromManifest();
        var reports = Path.Combine(Path.GetDirectoryName(project)!, "orca-reports");
        run.ApplicationBuilder.Services.AddSingleton<IHostedService>(services => ActivatorUtilities.CreateInstance<OrcaRunMonitor>(services, run.Resource, reports));
        return run.OnInitializeResource((_, _, _) =>
        {
            EnableCommands(run);
            return Task.CompletedTask;
        });
    }

    // Prefers https, as service discovery does.
    private static EndpointReference? FindTarget(IResource run) =>
        run.Annotations.OfType<ResourceRelationshipAnnotation>()
            .Select(reference => reference.Resource)
            .OfType<IResourceWithEndpoints>()
            .SelectMany(service => service.GetEndpoints().Where(endpoint => endpoint.IsHttp || endpoint.IsHttps).OrderByDescending(endpoint => endpoint.IsHttps))
            .FirstOrDefault();

    // The endpoint belongs to Aspire's proxy, and the process ID to 'dotnet run'. The project's own address leads to its process.
    private static string NameProcess(ProjectResource project, ResourceNotificationService notifications)
    {
        var urls = project.GetReplicaCount() == 1 && notifications.TryGetCurrentState(project.Name, out var state)
            ? state.Snapshot.EnvironmentVariables.FirstOrDefault(variable => variable.Name == "ASPNETCORE_URLS")?.Value
            : null;
        return Uri.TryCreate(urls?.Split(';')[0], UriKind.Absolute, out var address)
            ? address.AbsoluteUri
            : Path.GetFileNameWithoutExtension(project.GetProjectMetadata().ProjectPath);
    }

    // Aspire knows only its own states, and would offer to stop a run that has passed.
    private static void EnableCommands<T>(IResourceBuilder<T> run)
        where T : IResource
    {
        foreach (var command in run.Resource.Annotations.OfType<ResourceCommandAnnotation>().ToList())
        {
            run.WithCommand(command.Name, command.DisplayName, command.ExecuteCommand, new()
            {
                Description = command.DisplayDescription,
                IconName = command.IconName,
                IconVariant = command.IconVariant,
                IsHighlighted = command.IsHighlighted,
                UpdateState = context => command.UpdateState(OrcaRunMonitor.HasVerdict(context.ResourceSnapshot)
                    ? new() { ResourceSnapshot = context.ResourceSnapshot with { State = KnownResourceStates.Finished }, Services = context.Services }
                    : context),
            });
        }
    }
}
