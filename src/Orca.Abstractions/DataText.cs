namespace Orca;

/// <summary>Compares and quotes the text of data files.</summary>
internal static class DataText
{
    private const int MaxShown = 60;

    /// <summary>Makes <c>User Name</c>, <c>user_name</c>, and <c>userName</c> equal.</summary>
    public static string Fold(string name) => string.Concat(name.Where(c => !char.IsWhiteSpace(c) && c is not ('_' or '-' or '\uFEFF' or '\u200B'))).ToUpperInvariant();

    /// <summary>Makes a text fit into a message of one line.</summary>
    public static string Shorten(string text)
    {
        var starts = System.Globalization.StringInfo.ParseCombiningCharacters(text[..Math.Min(text.Length, MaxShown + 2)]);
        var shown = text.Length > MaxShown ? $"{text[..starts.Last(start => start <= MaxShown)]}…" : text;
        return string.Concat(shown.Select(c => char.IsControl(c) ? ' ' : c));
    }

    public static string List(IReadOnlyCollection<string> names) => string.Join(", ", names.Take(MaxShown).Select(Shorten)) + (names.Count > MaxShown ? ", …" : "");
}
