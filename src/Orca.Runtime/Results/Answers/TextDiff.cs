using Orca.Results.Console;
using Orca.Results.Files;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Answers;

/// <summary>An old and a new text, as each output shows them.</summary>
/// <param name="Title">What they are.</param>
/// <param name="Lines">Single lines that begin with a minus or a plus. So none can end a code block of Markdown.</param>
internal sealed record TextDiff(string Title, string[] Lines)
{
    /// <summary>How many stand between an answer's sentence and its notes. The others are folded.</summary>
    public const int MostUnfolded = 3;

    public string ToMarkdown() => $"{MarkdownTable.Escape(Title)}\n\n```diff\n{string.Join('\n', Lines)}\n```";

    public IEnumerable<string> ToLines(ConsoleColors ink, int width) =>
    [
        .. Column.Wrap(Title, width - 3).Select(line => $"   {line}"),
        .. from line in Lines
           from part in Column.Wrap(line[2..], width - 5).Index()
           select "   " + ink.Paint($"{(part.Index == 0 ? line[0] : ' ')} {part.Item}", line[0] == '-' ? Tone.Bad : Tone.Good),
    ];

    public void Write(Markup page)
    {
        page.Add($"<div class=\"diff\"><p>{Title}</p>");
        foreach (var line in Lines)
        {
            page.Add($"<code class=\"{(line[0] == '-' ? "removed" : "added")}\">{line}</code>");
        }

        page.Add($"</div>");
    }
}
