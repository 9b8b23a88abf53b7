using System.Text.RegularExpressions;
using AngleSharp.Dom;
using Orca.Blazor.Rendering;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Node = Orca.Blazor.Rendering.Node;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>One thing that the person did, and what the page showed from then until the next.</summary>
internal sealed partial class Act(ActKind kind, DateTimeOffset time, Node target, string before)
{
    private const int MostWords = 6;

    private readonly List<(DateTimeOffset Time, string Text)> _shown = [];

    public ActKind Kind { get; set; } = kind;

    public DateTimeOffset Time { get; } = time;

    public Node Target { get; set; } = target;

    public string Before => before;

    /// <summary>Gets or sets how a test finds the target, or null if it can't.</summary>
    public Aim? Aim { get; set; }

    public string? Key { get; set; }

    /// <summary>Gets or sets what was filled in. For a click, it is the only field in the target, without a value.</summary>
    public CircuitFill? Fill { get; set; }

    /// <summary>Gets or sets the only field in the target of a click.</summary>
    public Node? Field { get; set; }

    /// <summary>Gets or sets the last of its events, with the element that has handled it.</summary>
    public (string Name, Node Node) Last { get; set; } = ("", target);

    /// <summary>Gets the pages that it has loaded.</summary>
    public List<VisitStep> Loads { get; } = [];

    /// <summary>Gets the validation messages at its beginning.</summary>
    public List<Node> OldErrors { get; init; } = [];

    /// <summary>Gets those at its end.</summary>
    public List<Node> Errors { get; private set; } = [];

    /// <summary>Gets the page at its end.</summary>
    public PageSource? Page { get; private set; }

    public Renders? Renders { get; private set; }

    /// <summary>Gets when the best of its new texts has appeared.</summary>
    public DateTimeOffset Done { get; private set; } = time;

    public void Show(DateTimeOffset at, string text)
    {
        if (_shown is [] || _shown[^1].Text != text)
        {
            _shown.Add((at, text));
        }
    }

    /// <summary>Finds the new texts. The one that came last is the best sign that the work is done.</summary>
    public void End(Node top, PageSource page, List<string> typed)
    {
        (Page, Errors) = (page, Shown.Errors(top));
        if (_shown is not [.., var (_, after)])
        {
            return;
        }

        var found = from element in page.Tree.Document.All
                    where element.ChildNodes.OfType<IText>().Any(text => !string.IsNullOrWhiteSpace(text.Data)) && !IsData(element)
                    from text in LastingParts(ShownText.Of(element), typed)
                    where after.Contains(text) && !before.Contains(text)
                    let since = _shown.FindLastIndex(each => !each.Text.Contains(text)) + 1
                    orderby since descending
                    select (Text: text, _shown[since].Time);
        var texts = found.Take(10).ToList();
        (Renders, Done) = (new(before, after, texts.ConvertAll(each => each.Text)), texts is [var best, ..] ? best.Time : Time);
        _shown.Clear();
    }

    // Another user has other rows, but the same buttons in them.
    private static bool IsData(IElement element) => element.AndAncestors().Select(each => each.LocalName)
        .FirstOrDefault(tag => tag is "button" or "td" or "li" or "option") is not (null or "button");

    private static IEnumerable<string> LastingParts(string text, List<string> typed) =>
        from part in Varying().Split(typed.Aggregate(text, (rest, own) => rest.Replace(own, "\n")))
        let words = string.Join(' ', part.Split(' ', StringSplitOptions.RemoveEmptyEntries).Take(MostWords)).Trim(' ', ':', ',', '-', '(')
        where words.Count(char.IsLetter) >= 3 && !words.Split(' ').Any(Shapes.IsRandom)
        select words;

    // Numbers, mail addresses, months, and days.
    [GeneratedRegex(@"\n|[^ \n]*[\d@][^ \n]*|\b(Jan(uary)?|Feb(ruary)?|Mar(ch)?|Apr(il)?|May|June?|July?|Aug(ust)?|Sep(tember)?|Oct(ober)?"
        + @"|(Nov|Dec)(ember)?|(Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex Varying();
}

internal enum ActKind
{
    Load,
    Fill,
    Click,
    Link,
    Press,
    Submit,
}
