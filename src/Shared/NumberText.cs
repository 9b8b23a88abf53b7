using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Reads numbers with either decimal mark, groups of digits, and exponents.</summary>
internal static partial class NumberText
{
    public const string Ambiguous = "can have a decimal mark or a thousands separator. Name the file's culture, such as Data(…).WithCulture(\"de-DE\").";

    private const string Sign = @"\A[-+\u2212]?(?=[.,]?[0-9])";
    private const string Digits = @"[0-9]*|[1-9][0-9]{0,2}([ _'\u2019\u00A0\u2009\u202F][0-9]{3})+";
    private const string Exponent = @"([eE][-+]?[0-9]+)?\z";

    /// <summary>Returns whether a text shows that the comma is the decimal mark, or null if it isn't a number.</summary>
    public static Evidence? Examine(ReadOnlySpan<char> text) => IsPlain(text)
        ? text.Contains('.') ? Evidence.No : Evidence.None
        : (WithPoint().IsMatch(text), WithComma().IsMatch(text)) switch
        {
            (true, true) => Evidence.None,
            (true, false) => Evidence.No,
            (false, true) => Evidence.Yes,
            _ => null,
        };

    /// <summary>Reads a number. Returns the fault, or null.</summary>
    public static string? Read<T>(string text, Evidence decimalComma, bool isWhole, out T value)
        where T : IParsable<T>
    {
        value = default!;
        var own = Examine(text);
        var hasTwoReadings = own == Evidence.None && text.AsSpan().ContainsAny('.', ',');
        if (hasTwoReadings && decimalComma == Evidence.Unclear)
        {
            return Ambiguous;
        }

        if (hasTwoReadings && decimalComma == Evidence.None && isWhole && text.Contains('.'))
        {
            return "can have a decimal mark or a thousands separator. Write a whole number without the point.";
        }

        // .NET knows more forms, such as NaN, but would skip a comma anywhere.
        var plain = own is null || IsPlain(text) ? text : ToInvariant(text, (hasTwoReadings ? decimalComma : own) == Evidence.Yes ? ',' : '.');
        if (!plain.Contains(',') && T.TryParse(plain, CultureInfo.InvariantCulture, out value!))
        {
            return null;
        }

        if (own is null)
        {
            return isWhole ? "isn't a whole number." : "isn't a number. Write it as 1234.5.";
        }

        return ReadAsDecimal(plain, isWhole, out value);
    }

    // Whole numbers and decimals don't read 1e3 or 3.0 by themselves.
    private static string? ReadAsDecimal<T>(string plain, bool isWhole, out T value)
        where T : IParsable<T>
    {
        value = default!;
        var fits = decimal.TryParse(plain, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        if (fits && isWhole && !decimal.IsInteger(number))
        {
            return "isn't a whole number.";
        }

        var text = number.ToString(isWhole ? "0" : null, CultureInfo.InvariantCulture);
        return fits && T.TryParse(text, CultureInfo.InvariantCulture, out value!) ? null : $"is out of range for {typeof(T).Name}.";
    }

    // Most numbers of a large file are like 12 or 19.99, and need no pattern.
    private static bool IsPlain(ReadOnlySpan<char> text) => text.IndexOfAnyExceptInRange('0', '9') switch
    {
        < 0 => !text.IsEmpty,
        0 => false,
        var end => text[end..] is ['.', .. { Length: not 3 } decimals] && !decimals.ContainsAnyExceptInRange('0', '9'),
    };

    private static string ToInvariant(string text, char mark) =>
        Groups().Replace(mark == ',' ? text.Replace('.', ' ').Replace(',', '.') : text, "").Replace('\u2212', '-');

    [GeneratedRegex(@"[\s,_'\u2019]")]
    private static partial Regex Groups();

    // The last kind of groups is India's: 12,34,567.
    [GeneratedRegex(Sign + "(" + Digits + @"|([1-9][0-9]{0,2}(,[0-9]{3})+|[1-9][0-9]?(,[0-9]{2})+,[0-9]{3})(?![eE]))(\.[0-9]*)?" + Exponent, RegexOptions.ExplicitCapture)]
    private static partial Regex WithPoint();

    [GeneratedRegex(Sign + "(" + Digits + @"|[1-9][0-9]{0,2}(\.[0-9]{3})+(?![eE]))(,[0-9]+)?" + Exponent, RegexOptions.ExplicitCapture)]
    private static partial Regex WithComma();
}
