using Orca.Pages.Html;
using Orca.Results.Text;

namespace Orca.Tool.Recordings.Words;

/// <summary>Writes the lines that tell what became of a recording.</summary>
internal static class Sentences
{
    private const int MostListed = 8;

    public static string Count(int count, string thing) => Figures.Count($"{count}", thing);

    public static string List(IEnumerable<string> items) => Phrases.List(items.Select(ShownText.Collapse).Distinct(), MostListed);

    /// <summary>Returns a line such as "Left out: this and that.", or none if there are no items.</summary>
    public static IEnumerable<string> Listing(string title, IEnumerable<string> items, string advice = "") =>
        List(items) is not "" and var list ? [$"{title}: {list}. {advice}".TrimEnd()] : [];
}
