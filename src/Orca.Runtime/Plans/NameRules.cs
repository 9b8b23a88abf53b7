namespace Orca.Plans;

/// <summary>Checks the names in a plan.</summary>
internal static class NameRules
{
    public const string NameAdvice = "Use 1 to 100 characters, without control characters such as line breaks.";

    public const string ScenarioAdvice = "Start with a letter or digit. Use only letters, digits, '-', '_', and '.', and at most 100 characters.";

    public const string StageAdvice =
        "Start with a letter, and use only letters, digits, '-', '_', and '.'. 'stage', 'during', and 'in' are reserved.";

    public const string LocationAdvice = "Use 1 to 100 characters, without '=', '%', '[', or control characters.";

    public const string AccountAdvice = @"Write a name such as ada, CORP\ada, or ada@CORP.EXAMPLE.";

    /// <summary>Checks the name of an account. For an empty one, also after a domain, the system would log in as the process.</summary>
    public static bool IsAccount(string text) => !text.Split('\\').Any(string.IsNullOrWhiteSpace) && !text.Any(char.IsControl);

    public static bool IsName(string text) =>
        text.Length <= PlanLimits.MaxNameLength && !string.IsNullOrWhiteSpace(text) && !text.Any(char.IsControl);

    /// <summary>Checks the name of a location. It can't have the signs of a share, or look like an index in a plan.</summary>
    public static bool IsLocation(string text) => IsName(text) && text.AsSpan().IndexOfAny("=%[") < 0;

    /// <summary>Checks the name of a stage. After <c>during</c>, it must not look like <c>stage 2</c>.</summary>
    public static bool IsStage(string text) =>
        IsScenario(text) && char.IsLetter(text[0]) && text.ToUpperInvariant() is not ("STAGE" or "DURING" or "IN");

    /// <summary>Checks a scenario name. Thresholds, paths, and keys contain it, so it can't have spaces, slashes, or quotes.</summary>
    public static bool IsScenario(string text) =>
        text.Length is > 0 and <= PlanLimits.MaxNameLength
        && char.IsLetterOrDigit(text[0])
        && text.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.');
}
