using Microsoft.Extensions.Logging.Abstractions;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.SwarmBench;

/// <summary>What the leader and the simulated drones agree on.</summary>
internal static class Setting
{
    public const string RunId = "bench";

    public static string[] Locations { get; } = ["asia", "eu", "us"];

    public static SwarmNames Names { get; } =
        SwarmNames.Of("", "bench").TryGet(out var names, out _) ? names : throw new InvalidOperationException();

    /// <summary>Returns the time between two snapshots of a drone. As with real ones, the leader gets at most 100 a second.</summary>
    public static TimeSpan IntervalOf(int drones) => TimeSpan.FromSeconds(Math.Max(1, drones / 100.0));

    public static RedisConnection Connect(string endpoint, string name) =>
        new(new RedisOptions { Endpoints = { endpoint } }, name, TimeProvider.System, NullLogger.Instance, new Random(1));
}
