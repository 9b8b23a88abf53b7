namespace Orca.Compare;

/// <summary>Contains the readings of interleaved rounds. Each subject runs once in every round.</summary>
internal sealed class Rounds
{
    private readonly Dictionary<string, List<Reading>> _readings = new(StringComparer.Ordinal);

    public static async Task<Rounds> RunAsync(int count, params (string Name, Func<Task<Reading>> RunAsync)[] subjects)
    {
        var rounds = new Rounds();
        for (var round = 0; round < count; round++)
        {
            foreach (var (name, runAsync) in subjects)
            {
                if (!rounds._readings.TryGetValue(name, out var readings))
                {
                    rounds._readings[name] = readings = [];
                }

                readings.Add(await runAsync());
                await Console.Error.WriteLineAsync($"  round {round + 1}: {name} {readings[^1].ToJson()}");
            }
        }

        return rounds;
    }

    public bool Has(string name) => _readings.ContainsKey(name);

    public double Median(string name, Func<Reading, double> figure) => Middle(_readings[name].Select(figure));

    public double Worst(string name, Func<Reading, double> figure) => _readings[name].Max(figure);

    /// <summary>Gets the median of the ratios within each round.</summary>
    public double Ratio(string name, string yardstick, Func<Reading, double> figure) =>
        Middle(_readings[name].Zip(_readings[yardstick], (own, other) => figure(own) / figure(other)));

    /// <summary>Gets a figure of the subject <c>orca</c>, with its ratio to another subject if that ran.</summary>
    public Figure Beside(string row, string what, string unit, string other) =>
        new($"{row}.{what}", Median("orca", r => r[what]), unit, other, Has(other) ? Ratio("orca", other, r => r[what]) : null);

    private static double Middle(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted.Length % 2 == 1 ? sorted[sorted.Length / 2] : (sorted[(sorted.Length / 2) - 1] + sorted[sorted.Length / 2]) / 2;
    }
}
