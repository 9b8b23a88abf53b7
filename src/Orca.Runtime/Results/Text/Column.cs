namespace Orca.Results.Text;

/// <summary>Fits text into columns.</summary>
internal static class Column
{
    /// <summary>The maximum line width.</summary>
    public const int LineWidth = 100;

    /// <summary>The minimum line width. Narrower terminals wrap the lines.</summary>
    public const int LeastWidth = 40;

    public static string Left(string text, int width)
    {
        text = Fit(text, width);
        return text + new string(' ', Math.Max(0, width - Measure(text)));
    }

    /// <summary>Counts the cells that a terminal needs: two for each character of Chinese, Japanese, and Korean.</summary>
    public static int Measure(string text) => text.Sum(CountCells);

    public static string Right(string text, int width) => Fit(text, width).PadLeft(width);

    /// <summary>Cuts text that is too long, and marks the cut.</summary>
    public static string Fit(string text, int width) => Measure(text) <= width ? text : $"{Head(text, width - 1)}…";

    /// <summary>Cuts the middle out of text that is too long, and marks the cut.</summary>
    public static string FitEnds(string text, int width) =>
        Measure(text) <= width ? text : $"{Head(text, width / 2)}…{Tail(text, (width - 1) / 2)}";

    /// <summary>Wraps text at spaces, and splits words that are too long.</summary>
    public static IEnumerable<string> Wrap(string text, int width)
    {
        var line = "";
        foreach (var word in OneLine(text).Split(' ', StringSplitOptions.RemoveEmptyEntries).SelectMany(word => Split(word, width)))
        {
            if (line.Length > 0 && Measure(line) + 1 + Measure(word) > width)
            {
                yield return line;
                line = "";
            }

            line = line.Length == 0 ? word : $"{line} {word}";
        }

        if (line.Length > 0)
        {
            yield return line;
        }
    }

    /// <summary>Replaces line breaks and control characters with spaces.</summary>
    public static string OneLine(string text) => PlainText.OneLine(text);

    private static int CountCells(char c) =>
        c is (>= '\u2e80' and <= '\ua4cf') or (>= '\uac00' and <= '\ud7a3') or (>= '\uff01' and <= '\uff60') ? 2 : 1;

    private static int CountFitting(IEnumerable<char> text, int width) => text.TakeWhile(c => (width -= CountCells(c)) >= 0).Count();

    private static string Head(string text, int width)
    {
        var head = text[..CountFitting(text, width)];
        return head is [.., var last] && char.IsHighSurrogate(last) ? head[..^1] : head;
    }

    private static string Tail(string text, int width)
    {
        var tail = text[^CountFitting(text.Reverse(), width)..];
        return tail is [var first, ..] && char.IsLowSurrogate(first) ? tail[1..] : tail;
    }

    private static IEnumerable<string> Split(string word, int width)
    {
        // Two cells hold any character.
        width = Math.Max(width, 2);
        for (var start = 0; start < word.Length;)
        {
            var part = Head(word.Substring(start, Math.Min(width, word.Length - start)), width);
            yield return part;
            start += part.Length;
        }
    }
}
