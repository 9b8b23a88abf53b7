namespace Orca.Pages.Html;

/// <summary>Puts texts of a page into messages: short, and on one line.</summary>
internal static class Quotes
{
    private const int MostListed = 8;

    public static string Of(string text, int maxLength = 60)
    {
        text = ShownText.Collapse(text);
        if (text.Length <= maxLength)
        {
            return $"'{text}'";
        }

        // Between words, because a part of a secret is harder to hide.
        var end = text.LastIndexOf(' ', maxLength) is > 0 and var space ? space : maxLength;
        return $"'{text[..(char.IsLowSurrogate(text[end]) ? end - 1 : end)]}…'";
    }

    /// <summary>Lists texts, beginning with those that resemble the one that was wanted.</summary>
    public static string List(IEnumerable<string> texts, string wanted)
    {
        var all = texts.Where(text => text.Length > 0).Distinct().OrderByDescending(text => Resembles(text, wanted)).ToList();
        var shown = all.Take(MostListed).Select(text => Of(text, 40)).ToList();
        if (all.Count > MostListed)
        {
            shown.Add($"{all.Count - MostListed} more");
        }

        return shown.Count switch
        {
            0 => "none",
            <= 2 => string.Join(" and ", shown),
            _ => $"{string.Join(", ", shown[..^1])}, and {shown[^1]}",
        };
    }

    private static bool Resembles(string text, string wanted) =>
        text.Contains(wanted[..Math.Min(3, wanted.Length)], StringComparison.OrdinalIgnoreCase);
}
