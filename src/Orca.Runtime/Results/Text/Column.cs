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
    public static int Measure(string text) => text.Length
        + text.Count(c => c is (>= '\u2e80' and <= '\ua4cf') or (>= '\uac00' and <= '\ud7a3') or (>= '\uff01' and <= '\uff60'));

    public static string Right(string text, int width) => Fit(text, width).PadLeft(width);

    /// <summary>Cuts text that is too long, and marks the cut.</summary>
    public static string Fit(string text, int width) => text.Length <= width ? text : string.Concat(text.AsSpan(0, Math.Max(width - 1, 0)), "…");

    /// <summary>Wraps text at spaces, and splits words that are too long.</summary>
    public static IEnumerable<string> Wrap(string text, int width)
    {
        var line = "";
        foreach (var word in OneLine(text).Split(' ', StringSplitOptions.RemoveEmptyEntries).SelectMany(word => word.Chunk(width)).Select(part => new string(part)))
        {
            if (line.Length > 0 && line.Length + 1 + word.Length > width)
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
}
