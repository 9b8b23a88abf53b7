namespace Orca;

/// <summary>Lists things in a sentence.</summary>
internal static class ListText
{
    /// <summary>Such as <c>a and b</c>, <c>a, b, and c</c>, or <c>a, b, c, and 4 more</c>.</summary>
    public static string Join(List<string> items, int most = int.MaxValue)
    {
        var shown = items.Count > most ? [.. items[..most], $"{items.Count - most} more"] : items;
        return shown.Count <= 2 ? string.Join(" and ", shown) : $"{string.Join(", ", shown[..^1])}, and {shown[^1]}";
    }
}
