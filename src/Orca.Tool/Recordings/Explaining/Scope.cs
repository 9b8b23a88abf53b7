using AngleSharp.Dom;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>A part of a page, for <see cref="WebPage.Within"/>. With a stored text, it is the row that shows that text.</summary>
internal sealed record Scope(string Selector, StoredText? Text = null)
{
    /// <summary>Gets the selectors of rows on a page that isn't known.</summary>
    public static string[] UsualRows => ["a", "tr", "li", "article", ":has(> a)"];

    /// <summary>Gets the selector for the recorded page.</summary>
    public string Recorded => Text is null ? Selector : $"{Selector}:contains({Quote(Text.Text)})";

    public static string Quote(string text) => $"'{text.Replace(@"\", @"\\").Replace("'", @"\'").ReplaceLineEndings(" ")}'";

    /// <summary>Finds the row of a stored text around an element. A recording can have one such row, but a load test makes many.</summary>
    public static Scope? RowOf(IElement element, List<StoredText> texts)
    {
        var rows = from row in RowsAround(element)
                   from text in texts
                   where ShownText.Of(row.Element).HasWord(text.Text)
                   select new Scope(row.Selector, text);
        return rows.FirstOrDefault();
    }

    /// <summary>Returns the elements around one that can be the rows of a list, the nearest first.</summary>
    public static IEnumerable<(IElement Element, string Selector)> RowsAround(IElement element)
    {
        const int MostLevels = 5;
        return from around in element.AndAncestors().Take(MostLevels).TakeWhile(each => each.LocalName is not ("html" or "body" or "main"))
               let mark = MarkOf(around)
               let isRow = around.LocalName is "tr" or "li" or "article" or "a"
               where isRow || (mark is not null && IsPlain(around.LocalName))
               select (around, isRow ? around.LocalName : around.LocalName + mark);
    }

    /// <summary>Returns the parts of a page that have an element and a lasting name, the nearest first.</summary>
    public static IEnumerable<Scope> Around(IElement element) =>
        from around in element.AndAncestors()
        from selector in around.ClassList.Select(name => $".{name}").Prepend($"#{around.Id}")
        where IsPlain(selector[1..])
        select new Scope(selector);

    private static string? MarkOf(IElement row)
    {
        if (row.ClassList.FirstOrDefault(IsPlain) is { } style)
        {
            return $".{style}";
        }

        var names = row.Attributes.Select(attribute => attribute.Name).Where(IsPlain);
        return names.FirstOrDefault(name => name is "onclick" || name.Contains('-')) is { } name ? $"[{name}]" : null;
    }

    public static bool IsPlain(string name) => name is [not '-', ..] && name.All(c => char.IsAsciiLetter(c) || c is '-' or '_');
}
