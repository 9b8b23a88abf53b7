namespace Orca.Plans;

/// <summary>Writes several environments as one text, such as <c>staging,soak</c>. Later ones override earlier ones.</summary>
internal static class EnvironmentNames
{
    public const char Separator = ',';

    public static string Join(IEnumerable<string> names) => string.Join(Separator, names);

    /// <summary>Splits the text, unless an environment has all of it as its name.</summary>
    public static string[] Split(string text, Func<string, bool> exists) =>
        exists(text) ? [text] : text.Split(Separator, StringSplitOptions.TrimEntries);
}
