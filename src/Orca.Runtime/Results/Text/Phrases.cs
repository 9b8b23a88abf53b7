using System.Collections.Immutable;

namespace Orca.Results.Text;

/// <summary>Parts of sentences that several findings and tables use.</summary>
internal static class Phrases
{
    public static string Part(long part, long whole, string one) =>
        $"{Figures.Count(part)} of {Figures.Count(whole, one)} ({Figures.Percent((double)part / whole)})";

    public static string Names(ImmutableArray<string> drones) => drones.Length switch
    {
        0 => "a drone",
        1 => $"drone {drones[0]}",
        <= 4 => "drones " + string.Join(", ", drones),
        _ => $"drones {string.Join(", ", drones.Take(3))} and {drones.Length - 3} more",
    };

    public static string All(long count, string one) => count == 1 ? $"the only {one}" : $"all {Figures.Count(count, one)}";

    public static string Capitalize(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    public static string? Join(params string?[] parts) =>
        string.Join(' ', parts.Where(part => !string.IsNullOrEmpty(part))) is { Length: > 0 } text ? text : null;

    public static string Rate(double perSecond, string? unit = null)
    {
        var count = perSecond * Plans.RateUnit.SecondsOf(unit);
        return $"{Figures.Number(Math.Round(count, count < 1 ? 2 : 1))}/{unit ?? "s"}";
    }

    /// <summary>Such as <c>a, b, and c</c>, or <c>a, b, c, and 4 more</c>.</summary>
    public static string List(IEnumerable<string> names, int most = 3) => ListText.Join([.. names], most);
}
