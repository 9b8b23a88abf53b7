namespace Orca.Measurement;

/// <summary>The users of a test that has a start. Each counts once, however often it tries.</summary>
internal sealed class StartMeasurement : IMeasured<StartMeasurement>
{
    public long Tried;

    public long Started;

    /// <summary>What a failed start took from feeds, such as <c>row 4 of users.csv</c>.</summary>
    public string? Rows;

    public static FigureList<StartMeasurement> Figures { get; } = new FigureList<StartMeasurement>()
        .Count(2, static users => ref users.Tried)
        .Count(3, static users => ref users.Started)
        .Parts(4, static users => users.Errors)
        .Text(5, static users => ref users.Rows);

    /// <summary>The errors of first attempts, by kind.</summary>
    public Dictionary<string, ErrorCount> Errors { get; init; } = new(StringComparer.Ordinal);

    public static StartMeasurement Create(int precision) => new();
}
