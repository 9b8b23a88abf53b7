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
                await rounds.AddAsync(name, await runAsync());
            }
        }

        return rounds;
    }

    /// <summary>Runs the subjects of each round at the same time. Together, they must leave their processor mostly idle.</summary>
    public static async Task<Rounds> RunTogetherAsync(int count, params (string Name, Func<Task<Reading>> RunAsync)[] subjects)
    {
        var rounds = new Rounds();
        for (var round = 0; round < count; round++)
        {
            foreach (var (subject, reading) in subjects.Zip(await Task.WhenAll(subjects.Select(subject => subject.RunAsync()))))
            {
                await rounds.AddAsync(subject.Name, reading);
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

    private Task AddAsync(string name, Reading reading)
    {
        _readings.TryAdd(name, []);
        _readings[name].Add(reading);
        return Console.Error.WriteLineAsync($"  round {_readings[name].Count}: {name} {reading.ToJson()}");
    }

    private static double Middle(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted.Length % 2 == 1 ? sorted[sorted.Length / 2] : (sorted[(sorted.Length / 2) - 1] + sorted[sorted.Length / 2]) / 2;
    }
}
