using Orca.Outputs.Views;
using Orca.Results.Text;

namespace Orca.Analysis.Experiments;

/// <summary>An old and a new text, as each output shows them. The page marks the changed words, and the others list them.</summary>
/// <param name="Title">What they are.</param>
/// <param name="Lines">One or two lines that begin with a minus or a plus. So none can end a code block of Markdown.</param>
internal sealed record TextDiff(string Title, string[] Lines)
{
    private const int MostListed = 3, LongestListed = 80;

    public string ToMarkdown() =>
        $"{MarkdownTable.WriteSentence(Title)} {ListChanges(MarkdownTable.WriteCode)}\n\n```diff\n{string.Join('\n', Lines)}\n```";

    public IEnumerable<string> ToLines(ConsoleColors ink, int width) =>
    [
        .. SummaryText.Wrap(" · ", $"{Title} {ListChanges(words => $"`{words}`")}", width),
        .. from line in Lines
           from part in SummaryText.Wrap($"   {line[..2]}", line[2..], width)
           select ink.Paint(part, line[0] == '-' ? Tone.Bad : Tone.Good),
    ];

    public void Write(Markup page)
    {
        var (old, now) = Compare();
        page.Add($"<div class=\"diff\"><p>{CodeSpans.ToHtml(Title)}</p>");
        foreach (var line in Lines)
        {
            var (parts, tag) = line[0] == '-' ? (old, "del") : (now, "ins");
            var marked = parts.Select(part => part.IsChanged ? $"<{tag}>{Markup.Escape(part.Text)}</{tag}>" : Markup.Escape(part.Text));
            page.Add($"<pre>{line[..2]}{new Trusted(string.Concat(marked))}</pre>");
        }

        page.Add($"</div>");
    }

    private (List<DiffPart> Old, List<DiffPart> New) Compare() => WordDiff.Compare(FindText('-'), FindText('+'));

    private string FindText(char sign) => Array.Find(Lines, line => line[0] == sign)?[2..] ?? "";

    private string? ListChanges(Func<string, string> quote)
    {
        var (old, now) = Compare();
        return Lines.Length < 2 ? null : Phrases.Join(List("Removed", old), List("Added", now));

        string? List(string verb, List<DiffPart> parts) => parts.FindAll(part => part.IsChanged) is [_, ..] changed
            ? $"{verb} {Phrases.List(changed.Select(part => quote(Column.Fit(part.Text, LongestListed))), MostListed)}."
            : null;
    }
}
