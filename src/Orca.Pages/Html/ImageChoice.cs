using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca.Pages.Html;

/// <summary>Chooses among the sizes of an image, for a window of 1,280 pixels on an ordinary screen.</summary>
internal static partial class ImageChoice
{
    private const double Window = 1280;

    public static string? Of(string? srcset, string? sizes, string? src)
    {
        if (srcset is null)
        {
            return src;
        }

        var size = sizes?.Split(',').Select(each => each.Trim()).FirstOrDefault(each => Fits(each[..(each.LastIndexOf(')') + 1)]));
        var width = Pixels(size?[(size.LastIndexOf(')') + 1)..] ?? "");
        var candidates = Candidate().Matches(srcset).Take(100)
            .Select(match => (Address: match.Groups[1].Value, Size: match.Groups[2].Value.Trim())).ToList();
        if (!string.IsNullOrEmpty(src) && !candidates.Exists(each => each.Size.EndsWith('w')))
        {
            candidates.Add((src, "1x"));
        }

        var ordered = candidates.OrderBy(each => Density(each.Size)).ToList();
        return ordered.FirstOrDefault(each => Density(each.Size) >= 1, ordered.LastOrDefault()).Address;

        double Density(string text) => text.EndsWith('w') ? Number(text[..^1]) / width : Number(text.TrimEnd('x'));
    }

    /// <summary>Returns whether a media query holds. Only those about the width can.</summary>
    public static bool Fits(string media) => media.Split(" and ").All(part => part.Trim(' ', '(', ')').Split(':') switch
    {
        ["" or "all" or "screen"] => true,
        ["min-width", var length] => Pixels(length) <= Window,
        ["max-width", var length] => Pixels(length) >= Window,
        _ => false,
    });

    private static double Pixels(string length) => length switch
    {
        [.. var number, 'p', 'x'] => Number(number),
        [.. var number, 'e', 'm'] => Number(number.TrimEnd('r')) * 16,
        [.. var number, 'v', 'w'] => Number(number) * Window / 100,
        _ => Window,
    };

    private static double Number(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 1;

    [GeneratedRegex(@"([^\s,](?:\S*[^\s,])?)([^,]*)")]
    private static partial Regex Candidate();
}
