namespace Orca.Analysis.Trends;

/// <summary>Derives labels and units from the names of <see cref="FinalFigures"/>, so that a new figure needs no code here.</summary>
internal static class FigureNames
{
    private static readonly string[] Kinds =
    [
        SubjectKind.Threshold, SubjectKind.Step, SubjectKind.Endpoint, SubjectKind.Click,
        SubjectKind.Channel, SubjectKind.Queue, SubjectKind.Scenario, SubjectKind.Run,
    ];

    /// <summary>Returns the place of a kind of subject on a page.</summary>
    public static int GetRank(string kind) => Array.IndexOf(Kinds, kind) is >= 0 and var rank ? rank : Kinds.Length;

    public static string GetHeading(string kind) =>
        kind == SubjectKind.Run ? "Whole run" : $"{char.ToUpperInvariant(kind.FirstOrDefault(' '))}{string.Concat(kind.Skip(1))}s";

    public static bool HasSeveralScenarios(IEnumerable<FinalFigures> subjects) =>
        subjects.Select(subject => subject.Scenario).OfType<string>().Distinct().Skip(1).Any();

    public static string GetTitle(FinalFigures subject, bool withScenario) =>
        withScenario && subject is { Scenario: not null, Kind: not SubjectKind.Scenario }
            ? $"{subject.Scenario} / {subject.Name}"
            : subject.Name;

    /// <summary>Returns the name without the kind of time, such as <c>p95_ms</c> for <c>active_p95_ms</c>.</summary>
    public static string GetStatistic(string name) =>
        name.Replace(ReportFigures.Active, "", StringComparison.Ordinal).Replace(ReportFigures.Response, "", StringComparison.Ordinal);

    public static string GetLabel(string name) => name.Split('_') switch
    {
        ["active", var statistic, "ms"] => $"{statistic} without think time",
        ["response", var statistic, "ms"] => $"{statistic} of whole iterations",
        [.. var words, "ms"] => string.Join(' ', words),
        [.. var words, "share"] => $"{string.Join(' ', words)} %",
        var words => string.Join(' ', words),
    };

    /// <summary>Returns the unit, as thresholds name it.</summary>
    public static string GetUnit(FinalFigures subject, string name) =>
        subject.Unit ?? name.Split('_')[^1] switch { "ms" => "ms", "bytes" => "B", "share" => "%", "rate" => "/s", _ => "" };

    /// <summary>Returns a value in the unit of <see cref="GetUnit"/>, or null.</summary>
    public static double? GetValue(FinalFigures? subject, string name) =>
        subject?.Find(name) * (name.EndsWith("_share", StringComparison.Ordinal) ? 100 : 1);
}
