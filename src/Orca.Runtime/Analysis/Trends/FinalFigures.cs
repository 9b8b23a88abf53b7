namespace Orca.Analysis.Trends;

/// <summary>The figures of one subject, such as a step, for a whole run without its warm-up.</summary>
/// <remarks>Stores keep these properties and the names of the values, so none of them may change.</remarks>
/// <param name="Kind">One of <see cref="SubjectKind"/>. A later version can store others.</param>
/// <param name="Name">The subject's name, or a threshold's text.</param>
/// <param name="Scenario">The scenario, or null if the subject belongs to the whole run.</param>
internal sealed record FinalFigures(string Kind, string Name, string? Scenario = null)
{
    /// <summary>Gets the measured values. A name ends with its unit: <c>_ms</c>, <c>_bytes</c>, <c>_share</c>, or <c>rate</c>.</summary>
    public Dictionary<string, double> Values { get; init; } = [];

    /// <summary>Gets or sets the names of the values that could be higher, because work or counts are missing; or null.</summary>
    public List<string>? Uncertain { get; set; }

    /// <summary>Gets the unit of a threshold.</summary>
    public string? Unit { get; init; }

    /// <summary>Gets the result of a threshold: <c>passed</c>, <c>failed</c>, or <c>undecided</c>.</summary>
    public string? Result { get; init; }

    public double? Find(string name) => Values.TryGetValue(name, out var value) ? value : null;

    public bool IsUncertain(string name) => Uncertain?.Contains(name) == true;

    /// <summary>Adds a value, unless it wasn't measured.</summary>
    public FinalFigures Add(string name, double? value, bool isUncertain = false)
    {
        if (value is not { } number || !double.IsFinite(number))
        {
            return this;
        }

        Values[name] = number;
        if (isUncertain)
        {
            (Uncertain ??= []).Add(name);
        }

        return this;
    }

    public FinalFigures AddCounts(double? count, double? failed, double? rate) =>
        Add("count", count).Add("failed", failed).Add("failed_share", failed / count).Add("rate", rate);
}

internal static class SubjectKind
{
    public const string Threshold = "threshold";
    public const string Step = "step";
    public const string Endpoint = "endpoint";
    public const string Click = "click";
    public const string Channel = "channel";
    public const string Queue = "queue";
    public const string Scenario = "scenario";
    public const string Run = "run";
}
