using Orca.Pages.Html;

namespace Orca.Tool.Recordings.Words;

/// <summary>Writes the lines that tell what became of a recording.</summary>
internal static class Sentences
{
    private const int MostListed = 8;

    public static string Count(int count, string thing) => $"{count} {thing}{(count == 1 ? "" : "s")}";

    public static string List(IEnumerable<string> items)
    {
        List<string> all = [.. items.Select(ShownText.Collapse).Distinct()];
        all = all.Count > MostListed ? [.. all[..MostListed], $"{all.Count - MostListed} more"] : all;
        return all.Count <= 2 ? string.Join(" and ", all) : $"{string.Join(", ", all[..^1])}, and {all[^1]}";
    }

    /// <summary>Returns a line such as "Left out: this and that.", or none if there are no items.</summary>
    public static IEnumerable<string> Listing(string title, IEnumerable<string> items, string advice = "") =>
        List(items) is not "" and var list ? [$"{title}: {list}. {advice}".TrimEnd()] : [];
}
