using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;

namespace Orca;

/// <summary>Reads numbers, durations, dates, and switches as people write them, for options, parameters, plans, and data files.</summary>
/// <remarks>A fault continues a sentence that begins with the value and its place: "'--for 5'" + " has no unit. Write …".</remarks>
internal static class ValueText
{
    private const int RateDecimals = 6;

    /// <summary>Reads a value that a person wrote on this machine, so a time is in this machine's zone.</summary>
    public static bool TryParse<T>(string text, [MaybeNullWhen(false)] out T value, [NotNullWhen(false)] out string? fault)
        where T : IParsable<T> =>
        TryParse(text, new() { IsLocalTime = true }, out value, out fault);

    /// <summary>Reads a value in the notation of its file. By default, it is the same on every machine.</summary>
    public static bool TryParse<T>(string text, Notation notation, [MaybeNullWhen(false)] out T value, [NotNullWhen(false)] out string? fault)
        where T : IParsable<T>
    {
        value = default!;
        fault = value switch
        {
            bool => ReadSwitch(text.Trim(), out value),
            TimeSpan => ReadDuration(text.Trim(), notation, out value),
            DateOnly or DateTime or DateTimeOffset => DateText.Read(text.Trim(), notation, out value),
            decimal or double or float or Half => NumberText.Read(text.Trim(), notation.DecimalComma, isWhole: false, out value),
            int or uint or long or ulong or short or ushort or byte or sbyte or Int128 or UInt128 or BigInteger => NumberText.Read(text.Trim(), notation.DecimalComma, isWhole: true, out value),
            _ => T.TryParse(text, CultureInfo.InvariantCulture, out value!) ? null : $"isn't a valid {typeof(T).Name}.",
        };
        return fault is null;
    }

    /// <summary>Reads a rate, such as <c>50</c>, <c>50/s</c>, <c>100/min</c>, or <c>1/5s</c>, rounded to millionths per second.</summary>
    public static bool TryParseRate(string text, out decimal perSecond, [NotNullWhen(false)] out string? fault)
    {
        (perSecond, fault) = (0, "isn't a rate. Write it as 50, 50/s, or 100/min.");
        var (number, unit) = text.Split('/') is [var before, var after] ? (before, after.Trim()) : (text, "s");
        if (!TryParse(number, out decimal count, out _) || count is < 0 or > 1e18m
            || !DurationText.TryParse(unit is [>= 'A', ..] ? $"1{unit}" : unit, out var time) || time == TimeSpan.Zero)
        {
            return false;
        }

        perSecond = decimal.Round(count * TimeSpan.TicksPerSecond / time.Ticks, RateDecimals);
        fault = perSecond == 0 && count > 0 ? "is too low. The lowest rate is 0.000001/s." : null;
        return fault is null;
    }

    /// <summary>Writes a value so that it is read back the same.</summary>
    public static string Format<T>(T value) => value switch
    {
        bool on => on ? "true" : "false",
        TimeSpan time => DurationText.Format(time),
        DateOnly or DateTime or DateTimeOffset or TimeOnly => string.Create(CultureInfo.InvariantCulture, $"{value:O}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{value}"),
    };

    private static string? ReadSwitch<T>(string text, out T value)
    {
        bool? on = text.ToLowerInvariant() switch
        {
            "true" or "t" or "yes" or "y" or "on" or "1" => true,
            "false" or "f" or "no" or "n" or "off" or "0" => false,
            _ => null,
        };
        value = (T)(object)(on == true);
        return on is null ? "isn't a switch. Write true or false." : null;
    }

    private static string? ReadDuration<T>(string text, Notation notation, out T value)
    {
        var (isNegative, size) = text is ['-', .. var rest] ? (true, rest) : (false, text);
        var isRead = DurationText.TryParse(size, out var time, notation.DecimalComma) || size is "0" or "0:00" or "00:00";
        value = (T)(object)(isNegative ? -time : time);
        return isRead ? null
            : TryParse(size, out decimal _, out _) ? $"has no unit. {DurationText.Advice}"
            : size.Split(':') is [[.., >= '0' and <= '9'], [>= '0' and <= '9', ..]] ? $"can begin with hours or with minutes. {DurationText.Advice}"
            : DurationText.TryParse(size, out _) ? NumberText.Ambiguous
            : $"isn't a duration. {DurationText.Advice}";
    }
}

/// <summary>How a file writes the values that have two readings, such as <c>1,250</c> and <c>04/03/2026</c>.</summary>
/// <param name="DecimalComma">Whether the comma is the decimal mark.</param>
/// <param name="DayFirst">Whether dates with slashes or dashes begin with the day.</param>
/// <param name="DottedMonthFirst">Whether dates with dots begin with the month.</param>
internal readonly record struct Notation(Evidence DecimalComma, Evidence DayFirst = default, Evidence DottedMonthFirst = default)
{
    /// <summary>Gets the notation in which only values with one reading can be read.</summary>
    public static Notation Unknown => new(Evidence.Unclear, Evidence.Unclear, Evidence.Unclear);

    /// <summary>Gets whether times are read in this machine's time zone instead of UTC.</summary>
    public bool IsLocalTime { get; init; }

    public static Notation operator |(Notation a, Notation b) => new(a.DecimalComma | b.DecimalComma, a.DayFirst | b.DayFirst, a.DottedMonthFirst | b.DottedMonthFirst);
}

/// <summary>What values show about a notation. Without evidence, the answer is no.</summary>
[Flags]
internal enum Evidence
{
    None = 0,
    Yes = 1,
    No = 2,
    Unclear = Yes | No,
}
