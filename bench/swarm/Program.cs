using System.Diagnostics;
using System.Globalization;
using Orca.Swarm.Redis;
using Orca.SwarmBench;
using Orca.TestKit.Servers;

// Runs a leader on one processor, and simulated drones in three locations in this process, with a separate redis-server:
//   dotnet run -c Release --project bench/swarm -- 100,1000,3000 60      # numbers of drones, seconds of load for each
// With "pods" at the end, the drones have random names, lives, and connection times, as in Kubernetes. These compress less.
switch (args)
{
    case ["leader", var endpoint, var drones, var seconds]:
        return await LeaderSide.RunAsync(endpoint, Number(drones), Number(seconds));
    case [var sizes, var seconds, .. var rest] when rest is [] or ["pods"]:
        Console.WriteLine("| Drones | Intervals | Leader's CPU | Its CPU time in all | Its peak memory | Interval delay, median / maximum "
            + "| Time to start | Time to report | Totals | Run document | Read for a change |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|---|---|");
        foreach (var size in sizes.Split(','))
        {
            await MeasureAsync(size, seconds, arePods: rest is ["pods"]);
        }

        return 0;
    default:
        await Console.Error.WriteLineAsync(
            "usage: swarm <numbers of drones, such as 100,3000> <seconds, a multiple of drones / 100> [pods]");
        return 2;
}

static async Task MeasureAsync(string size, string seconds, bool arePods)
{
    await using var server = await RedisServer.StartAsync();
    await using var connection = Setting.Connect(server.Endpoint, "drones");
    var drones = new SimulatedDrones(new RedisSwarmStore(connection), Number(size), Number(seconds), arePods).RunAsync();
    var program = typeof(LeaderSide).Assembly.Location;
    string[] command = ["--cpu-list", "0", "dotnet", "exec", program, "leader", server.Endpoint, size, seconds];
    using var leader = Process.Start(new ProcessStartInfo("taskset", command) { RedirectStandardOutput = true })!;
    var row = (await leader.StandardOutput.ReadToEndAsync()).TrimEnd();
    await leader.WaitForExitAsync();
    if (row.Length == 0)
    {
        Console.WriteLine($"| {size} | no report |");
        return;
    }

    var (document, change) = await drones;
    Console.WriteLine($"{row} {document / 1000} kB | {change / 1e6:0.0} MB |");
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
