using System.Diagnostics;
using System.Globalization;
using Orca.Swarm.Redis;
using Orca.SwarmBench;
using Orca.TestKit.Servers;

// Runs a leader on one processor, and simulated drones in three locations in this process, with a separate redis-server:
//   dotnet run -c Release --project bench/swarm -- 100,1000,3000 60      # numbers of drones, seconds of load for each
switch (args)
{
    case ["leader", var endpoint, var drones, var seconds]:
        return await LeaderSide.RunAsync(endpoint, Number(drones), Number(seconds));
    case [var sizes, var seconds]:
        Console.WriteLine("| Drones | Intervals | Leader's CPU | Its CPU time in all | Its peak memory | Interval delay, median / maximum "
            + "| Time to start | Time to report | Totals | Run document |\n|---|---|---|---|---|---|---|---|---|---|");
        foreach (var size in sizes.Split(','))
        {
            await MeasureAsync(size, seconds);
        }

        return 0;
    default:
        await Console.Error.WriteLineAsync("usage: swarm <numbers of drones, such as 100,3000> <seconds, a multiple of drones / 100>");
        return 2;
}

static async Task MeasureAsync(string size, string seconds)
{
    await using var server = await RedisServer.StartAsync();
    await using var connection = Setting.Connect(server.Endpoint, "drones");
    var drones = new SimulatedDrones(new RedisSwarmStore(connection), Number(size), Number(seconds)).RunAsync();
    var program = typeof(LeaderSide).Assembly.Location;
    string[] command = ["--cpu-list", "0", "dotnet", "exec", program, "leader", server.Endpoint, size, seconds];
    using var leader = Process.Start(new ProcessStartInfo("taskset", command) { RedirectStandardOutput = true })!;
    var row = (await leader.StandardOutput.ReadToEndAsync()).TrimEnd();
    await leader.WaitForExitAsync();
    Console.WriteLine(row.Length > 0 ? $"{row} {await drones / 1000} kB |" : $"| {size} | no report |");
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
