using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Isolation;
using Orca.Runs.Drones;
using Orca.Swarm;

namespace Orca.Hosting.Drones;

/// <summary>Runs the drones that options ask for: those of a host, or those of one run in memory.</summary>
internal sealed class DroneGroup(MemberLoops loops, ILoggerFactory loggers, TimeProvider clock)
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    /// <summary>Gets the location of each drone that options ask for.</summary>
    public static string?[] GetLocations(OrcaOptions options) =>
        [.. Enumerable.Repeat(ConfiguredRun.NullIfBlank(options.Location)?.Trim(), options.Drones)];

    public Task RunAsync(
        OrcaOptions options, IReadOnlyList<string?> locations, ISwarmConnector connector, LocalRun? run, CancellationToken ct)
    {
        var drones = DroneIds(options, locations.Count, connector).Zip(locations).ToDictionary();
        return Task.WhenAll(drones.Keys.Select(id => Task.Run(() => RunDroneAsync(id, CreateAsync, ct), CancellationToken.None)));

        async Task<DroneOptions> CreateAsync(string id)
        {
            var drone = CreateOptions(id, options, connector, run) with { Location = drones[id] };
            return connector.AcceptsOtherProcesses ? await DroneNames.ClaimAsync(drone, ct).ConfigureAwait(false) : drone;
        }
    }

    private static IEnumerable<string> DroneIds(OrcaOptions options, int count, ISwarmConnector connector)
    {
        var name = ConfiguredRun.NullIfBlank(options.Name);
        return name is not null && count == 1 && connector.AcceptsOtherProcesses
            ? [name]
            : Enumerable.Range(1, count).Select(number => $"{name ?? (connector.AcceptsOtherProcesses ? $"{Environment.MachineName}-{Environment.ProcessId}" : "drone")}-{number}");
    }

    // If a drone's loop fails, the drone restarts.
    private async Task RunDroneAsync(string id, Func<string, Task<DroneOptions>> create, CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            loops.Start(id);
            try
            {
                await new Drone(await create(id).ConfigureAwait(false)).RunAsync(ct).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (ct.IsCancellationRequested)
            {
                // It was stopped before it had a name.
            }
            catch (Exception e) when (!ct.IsCancellationRequested)
            {
                HostingLog.DroneFailed(loggers.CreateLogger<DroneService>(), id, e);
                loops.Fail(id, e.Message);
                await Task.Delay(RestartDelay, clock, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        loops.End(id);
    }

    private DroneOptions CreateOptions(string id, OrcaOptions options, ISwarmConnector connector, LocalRun? run) => new()
    {
        Drone = id,
        Host = Environment.MachineName,
        SharesConsole = !connector.AcceptsOtherProcesses && (run?.Console ?? options.Console) != ConsoleOutput.None,
        Names = connector.GetNames(options.Swarm),
        Store = connector.Store,
        Chunks = connector.Chunks,
        Workers = DroneWorkers.Create(options, connector.AcceptsOtherProcesses, clock, loggers, run),
        Policy = ((connector.AcceptsOtherProcesses && !options.AcceptFromLeader) || options.AllowedPackages.Count > 0 ? new DronePolicy([.. options.AllowedPackages]) : DronePolicy.Any) with
        {
            AcceptsFromLeader = options.AcceptFromLeader || !connector.AcceptsOtherProcesses,
            LendsAccount = options.LendAccount || !connector.AcceptsOtherProcesses,
            AllowedTargets = new([.. options.AllowedTargets]),
            GuardedSecrets = connector.AcceptsOtherProcesses ? [.. options.Secrets.Keys] : [],
        },
        WroteFiles = run?.WroteFiles is { } take ? folder => take(id, folder) : null,
        Clock = clock,
        Life = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4)),
        Logger = loggers.CreateLogger<Drone>(),
    };
}

/// <summary>The one run that drones in memory serve.</summary>
/// <param name="Tests">The tests that are compiled into this process, or null.</param>
/// <param name="Isolation">Where its tests run, or null if <paramref name="NeedsProcess"/> decides.</param>
/// <param name="Console">What its leader writes to standard output.</param>
/// <param name="NeedsProcess">Tells, once the run is announced, whether its test needs more than this process has.</param>
internal sealed record LocalRun(
    IReadOnlyDictionary<string, TestRegistration>? Tests, TestIsolation? Isolation, ConsoleOutput Console, Func<bool> NeedsProcess)
{
    /// <summary>
    /// Gets whether a person runs a test package with a command. It then gets a process as on a drone, but with that person's console
    /// and environment.
    /// </summary>
    public bool IsOfAuthor { get; init; }

    /// <summary>Gets what takes the name of a drone, and the folder with the files that its test has written.</summary>
    public Action<string, string>? WroteFiles { get; init; }
}
