using System.Diagnostics;
using System.Globalization;
using Orca.SwarmBench;
using Orca.TestKit.Servers;

// Runs a leader in one process and simulated drones in another, with a separate redis-server:
//   dotnet run -c Release --project bench/swarm -- 100,250,500,1000 40      # numbers of drones, seconds of load for each
switch (args)
{
    case ["drones", var endpoint, var count]:
        return await DroneSide.RunAsync(endpoint, int.Parse(count, CultureInfo.InvariantCulture));
    case ["leader", var endpoint, var drones, var seconds]:
        return await LeaderSide.RunAsync(endpoint, int.Parse(drones, CultureInfo.InvariantCulture), int.Parse(seconds, CultureInfo.InvariantCulture));
    case [var sizes, var seconds]:
        Console.WriteLine("| Drones | Intervals | Leader CPU | Redis CPU | To Redis, MB/s | From Redis, MB/s | Commands/s | Leader's CPU time in all | Leader's peak memory | Redis memory | Interval delay, median / maximum | Time to join and set up | Time to finish and report | Totals |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|---|---|---|---|---|");
        foreach (var size in sizes.Split(','))
        {
            await MeasureAsync(size, seconds);
        }

        return 0;
    default:
        await Console.Error.WriteLineAsync("usage: swarm <numbers of drones, such as 100,250,500,1000> <seconds of load>");
        return 2;
}

static async Task MeasureAsync(string size, string seconds)
{
    await using var server = await RedisServer.StartAsync();
    using var drones = Start("drones", server.Endpoint, size);
    await drones.StandardOutput.ReadLineAsync();
    using var leader = Start("leader", server.Endpoint, size, seconds);
    Console.WriteLine(await leader.StandardOutput.ReadToEndAsync() is { Length: > 0 } row ? row.TrimEnd() : $"| {size} | no report |");
    await leader.WaitForExitAsync();
    drones.StandardInput.Close();
    await drones.WaitForExitAsync();
}

static Process Start(params string[] arguments) => Process.Start(new ProcessStartInfo("dotnet", ["exec", typeof(DroneSide).Assembly.Location, .. arguments])
{
    RedirectStandardInput = true,
    RedirectStandardOutput = true,
    Environment = { ["DOTNET_gcServer"] = "0" },
})!;
