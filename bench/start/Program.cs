using System.Diagnostics;
using System.Globalization;
using Orca.Bench;

// Arguments: the orca command, a built load.cs, and the number of rounds.
await using var target = new FirstRequest();
(string Name, string[] Command, List<double> Seconds)[] sides = [("orca run URL", [args[0], "run"], []), ("built load.cs", [args[1], "--target"], [])];
for (var round = 0; round <= int.Parse(args[2], CultureInfo.InvariantCulture); round++)
{
    foreach (var (name, command, seconds) in round % 2 == 0 ? sides : Enumerable.Reverse(sides))
    {
        target.Expect();
        using var process = Process.Start(new ProcessStartInfo(command[0], [command[1], $"{target.Url}", "--for", "1s"]) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        seconds.Add(target.After > TimeSpan.Zero ? target.After.TotalSeconds : throw new InvalidOperationException($"{name} sent no request: {output}"));
    }
}

foreach (var (name, _, seconds) in sides)
{
    // The first round only fills the file cache.
    var sorted = seconds.Skip(1).Order().ToList();
    Console.WriteLine($"{name,-14} median {sorted[sorted.Count / 2]:0.00} s ({sorted[0]:0.00} to {sorted[^1]:0.00})");
}
