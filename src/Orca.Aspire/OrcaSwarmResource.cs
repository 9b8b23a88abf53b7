using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Orca.Aspire;

/// <summary>A process with drones, which wait at a Redis server for load tests.</summary>
public sealed class OrcaSwarmResource : ExecutableResource
{
    private static readonly TimeSpan DownloadTime = TimeSpan.FromMinutes(1);

    private readonly IResourceWithConnectionString _redis;

    internal OrcaSwarmResource(string name, string folder, IResourceWithConnectionString redis, int drones)
        : base(name, "dotnet", folder) => (_redis, Drones, Feed) = (redis, drones, Path.Combine(folder, "obj", "orca-packages"));

    /// <summary>The arguments of <c>dotnet</c> that run the <c>orca</c> command. If necessary, they download it.</summary>
    internal static string[] Tool { get; } =
        ["tool", "exec", $"Orca.Tool@{typeof(OrcaSwarmResource).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0]}", "--yes", "--"];

    internal int Drones { get; }

    /// <summary>The folder that load tests are pushed to, and that the drones install them from.</summary>
    internal string Feed { get; }

    /// <summary>Sets the environment of a process that takes part in the swarm.</summary>
    internal async Task SetEnvironmentAsync(EnvironmentCallbackContext context)
    {
        var redis = await GetRedisAsync(context.CancellationToken).ConfigureAwait(false);
        context.EnvironmentVariables["Orca__Swarm"] = Name;
        context.EnvironmentVariables["Orca__Redis__User"] = redis.User ?? "";
        context.EnvironmentVariables["Orca__Redis__Password"] = redis.Password ?? "";
        context.EnvironmentVariables["Orca__Redis__Tls"] = $"{redis.Ssl}";
    }

    /// <summary>Adds the option of the <c>orca</c> command that names the Redis servers.</summary>
    internal async Task AddRedisOptionAsync(CommandLineArgsCallbackContext context)
    {
        var redis = await GetRedisAsync(context.CancellationToken).ConfigureAwait(false);
        context.Args.Add("--redis");
        context.Args.Add(string.Join(',', redis.EndPoints.Select(EndPointCollection.ToString)));
    }

    /// <summary>Waits for the first log message of the drones. A second 'dotnet tool exec' fails while theirs unpacks the tool.</summary>
    internal async Task WaitForToolAsync(IServiceProvider services, CancellationToken ct)
    {
        using var limit = new CancellationTokenSource(DownloadTime, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        var log = services.GetRequiredService<ResourceLoggerService>().WatchAsync(this);
        Task logged = log.SelectMany(lines => lines)
            .AnyAsync(line => line.Content.Contains("Orca.Runs.Drones", StringComparison.Ordinal), either.Token).AsTask();
        await logged.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<ConfigurationOptions> GetRedisAsync(CancellationToken ct) =>
        ConfigurationOptions.Parse((await _redis.GetConnectionStringAsync(ct).ConfigureAwait(false))!);
}
