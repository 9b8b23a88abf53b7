using System.Diagnostics;
using System.Globalization;
using Orca.Bench;

// Arguments: the address of Redis, and the number of rounds. The script 'run' prepares the current folder.
await using var target = new FirstRequest();
string[] swarm = ["orca", "run", "swarm/load.cs", "--redis", args[0], "--set", "joinTimeout=20s", "--target"];
Side[] sides =
[
    new("dotnet run load.cs, after an edit", ["dotnet", "run", "local/load.cs", "--", "--target"], Edits: "local/load.cs"),
    new("On a swarm, after an edit", swarm, Edits: "swarm/load.cs"),
    new("On a swarm, unchanged", swarm),
    new("orca run URL", ["orca", "run"]),
    new("A built load.cs", ["built/program/load", "--target"]),
];

// The first two rounds restore the packages, and fill the caches.
for (var round = -2; round < int.Parse(args[1], CultureInfo.InvariantCulture); round++)
{
    foreach (var side in sides)
    {
        if (side.Edits is { } file)
        {
            await File.AppendAllTextAsync(file, $"Console.WriteLine(\"Round {round}\");\n");
        }

        var seconds = await MeasureAsync(side);
        side.Seconds.AddRange(round < 0 ? [] : [seconds]);
    }
}

Console.WriteLine("| Command | Seconds (range) | × the first (range) |\n|---|---|---|");
foreach (var side in sides)
{
    var ratios = side.Seconds.Zip(sides[0].Seconds, (own, local) => own / local);
    Console.WriteLine($"| {side.Name} | {Spread(side.Seconds)} | {Spread(ratios)} |");
}

async Task<double> MeasureAsync(Side side)
{
    var start = new ProcessStartInfo(side.Command[0], [.. side.Command[1..], $"{target.Url}", "--rate", "10", "--for", "1s"])
    {
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };
    target.Expect();
    using var process = Process.Start(start)!;
    var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
    await process.WaitForExitAsync();
    return target.After > TimeSpan.Zero
        ? target.After.TotalSeconds
        : throw new InvalidOperationException($"{side.Name} sent no request: {string.Concat(output)}");
}

static string Spread(IEnumerable<double> values)
{
    var sorted = values.Order().ToList();
    return string.Create(CultureInfo.InvariantCulture, $"{sorted[sorted.Count / 2]:0.00} ({sorted[0]:0.00} to {sorted[^1]:0.00})");
}

/// <summary>A command that ends with the option for the target, and the file that changes before each run of it.</summary>
internal sealed record Side(string Name, string[] Command, string? Edits = null)
{
    public List<double> Seconds { get; } = [];
}
