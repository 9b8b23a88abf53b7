using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Reads dates. With dots the day comes first, and with slashes the month, unless the date or its notation shows otherwise.</summary>
internal static partial class DateText
{
    private const int Months = 12;

    /// <summary>Returns what a text shows about the order of day and month.</summary>
    public static Notation Examine(string text)
    {
        if (IsIso(text) || YearLast().Match(text) is not { Success: true, Index: 0 } date)
        {
            return default;
        }

        var (first, second, hasDots) = Split(date);
        return (first > Months) == (second > Months) ? default
            : hasDots ? new() { DottedMonthFirst = second > Months ? Evidence.Yes : Evidence.No }
            : new() { DayFirst = first > Months ? Evidence.Yes : Evidence.No };
    }

    /// <summary>Reads a date, with or without a time. Returns the fault, or null.</summary>
    public static string? Read<T>(string text, Notation notation, out T value)
        where T : IParsable<T>
    {
        value = default!;
        if (IsIso(text) && TryParse(text, notation, out value))
        {
            return null;
        }

        if (YearLast().Match(text) is { Success: true } date)
        {
            var (first, second, hasDots) = Split(date);
            var unusual = hasDots ? notation.DottedMonthFirst : notation.DayFirst;
            if (unusual == Evidence.Unclear && first != second && Math.Max(first, second) <= Months)
            {
                return "can begin with the day or with the month. Write it as 2026-03-04, or name the file's culture, such as Data(…).WithCulture(\"en-GB\").";
            }

            var isDayFirst = first > Months || (second <= Months && hasDots != (unusual == Evidence.Yes));
            text = date.Result(isDayFirst ? "$`${second}/${first}/${year}$'" : "$`${first}/${second}/${year}$'");
        }
        else if (text.Length == 8 && text.All(char.IsAsciiDigit) && text[..2] is "19" or "20")
        {
            text = $"{text[..4]}-{text[4..6]}-{text[6..]}";
        }

        if (typeof(T) == typeof(DateOnly))
        {
            text = Midnight().Replace(text, "");
        }

        return !WithoutYear().IsMatch(text) && TryParse(text, notation, out value)
            ? null
            : $"isn't a date. Write it as {(typeof(T) == typeof(DateOnly) ? "2026-03-04" : "2026-03-04 15:30")}.";
    }

    // .NET takes a missing zone, day, or year from this machine, and converts a DateTime that has a zone to this machine's.
    private static bool TryParse<T>(string text, Notation notation, out T value)
        where T : IParsable<T>
    {
        var invariant = CultureInfo.InvariantCulture;
        if (notation.IsLocalTime)
        {
            return T.TryParse(text, invariant, out value!);
        }

        // A time without a date gets today's date in UTC, so that all machines read the same value.
        value = default!;
        if (!DateTimeOffset.TryParse(text, invariant, DateTimeStyles.AssumeUniversal, out var time))
        {
            return false;
        }

        switch (value)
        {
            case DateTimeOffset:
                value = (T)(object)time;
                return true;
            case DateTime when DateTime.TryParse(text, invariant, DateTimeStyles.AdjustToUniversal, out var read):
                value = (T)(object)(read.Kind == DateTimeKind.Utc ? time.UtcDateTime : time.DateTime);
                return true;
            case DateOnly when DateOnly.TryParse(text, invariant, out _):
                value = (T)(object)DateOnly.FromDateTime(time.DateTime);
                return true;
            default:
                return false;
        }
    }

    private static bool IsIso(string text) => text is [_, _, _, _, '-', _, _, '-', ..] && !text.AsSpan(0, 4).ContainsAnyExceptInRange('0', '9');

    private static (int First, int Second, bool HasDots) Split(Match date) => (
        int.Parse(date.Groups["first"].ValueSpan, CultureInfo.InvariantCulture),
        int.Parse(date.Groups["second"].ValueSpan, CultureInfo.InvariantCulture),
        date.Groups["mark"].ValueSpan is ".");

    // 26-03-04 can begin with the year, so dashes need a year of four digits.
    [GeneratedRegex(@"(?<![0-9./:-])(?<first>[0-3]?[0-9])(?<mark>[./-]) ?(?<second>[0-3]?[0-9])\k<mark> ?(?<year>[0-9]{4}|(?<!- ?)[0-9]{2})(?![0-9:]|\.[0-9])", RegexOptions.ExplicitCapture)]
    private static partial Regex YearLast();

    // Spreadsheets and databases add it to plain dates.
    [GeneratedRegex(@"[ T](0?0:00(:00(\.0+)?)?Z?|12:00(:00)?\sAM)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Midnight();

    // .NET would read 4.3 as April 3 of this year.
    [GeneratedRegex(@"\A[0-9]{1,2}[.,] ?[0-9]{1,2}\.?(\s|\z)", RegexOptions.ExplicitCapture)]
    private static partial Regex WithoutYear();
}
