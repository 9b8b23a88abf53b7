using System.Drawing;
using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>The "value sanitization" of the HTML standard: what each type of field makes of a text.</summary>
internal static partial class FieldValue
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly char[] Spaces = [' ', '\t', '\f'];

    public static string Clean(Control control, string value) => control.Type switch
    {
        "hidden" or "submit" => value,
        "textarea" => value.Replace("\r\n", "\n").Replace('\r', '\n'),
        "email" when control.Has("multiple") => string.Join(',', OneLine(value).Split(',').Select(each => each.Trim(Spaces))),
        "email" or "url" => OneLine(value).Trim(Spaces),
        "number" => Number().IsMatch(value) ? value : "",
        "range" => InRange(control, value),
        "color" => AsColor(value.Trim().ToLowerInvariant()),
        "date" => IsDate(value) ? value : "",
        "month" => IsDate(value + "-01") ? value : "",
        "week" => IsWeek(value) ? value : "",
        "time" => Time().IsMatch(value) ? value : "",
        "datetime-local" => AsDateAndTime(value),
        _ => OneLine(value),
    };

    public static string Example(string type) => type switch
    {
        "date" => "2030-12-31",
        "month" => "2030-12",
        "week" => "2030-W52",
        "time" => "23:59",
        "datetime-local" => "2030-12-31T23:59",
        _ => "1.5",
    };

    public static bool HasDirection(string type) => type
        is not ("select" or "checkbox" or "radio" or "number" or "range" or "color"
            or "date" or "month" or "week" or "time" or "datetime-local");

    public static string DirectionOf(Control control) =>
        control.Element.AndAncestors().Select(element => element.GetAttribute("dir")).FirstOrDefault(dir => dir is "ltr" or "rtl") ?? "ltr";

    private static string OneLine(string value) => string.Concat(value.Split('\r', '\n'));

    private static bool IsDate(string value) => DateOnly.TryParseExact(value, "yyyy-MM-dd", Invariant, DateTimeStyles.None, out _);

    private static bool IsWeek(string value) => value.Split("-W") is [var year, { Length: 2 } week] && IsDate(year + "-01-01")
        && int.TryParse(week, NumberStyles.None, Invariant, out var number)
        && number >= 1 && number <= ISOWeek.GetWeeksInYear(int.Parse(year, Invariant));

    private static string AsDateAndTime(string value)
    {
        if (value.Split('T', ' ') is not [var date, var time] || !IsDate(date) || !Time().IsMatch(time))
        {
            return "";
        }

        var parsed = TimeOnly.Parse(time, Invariant);
        return $"{date}T{parsed.ToString(parsed is { Second: 0, Millisecond: 0 } ? "HH:mm" : "HH:mm:ss.FFF", Invariant)}";
    }

    private static string AsColor(string value) => value switch
    {
        ['#', var r, var g, var b] => AsColor($"#{r}{r}{g}{g}{b}{b}"),
        ['#', .. { Length: 6 } digits] when digits.All(char.IsAsciiHexDigit) => value,
        _ => $"#{Color.FromName(value).ToArgb() & 0xFFFFFF:x6}",
    };

    private static string InRange(Control control, string text)
    {
        var min = Parse(control["min"]) ?? 0;
        var max = Math.Max(min, Parse(control["max"]) ?? 100);
        var value = Math.Clamp(Parse(text) ?? (min + max) / 2, min, max);
        if (control["step"] != "any")
        {
            var step = Parse(control["step"]) is > 1e-12m and { } given ? given : 1;
            var origin = Parse(control["min"]) ?? Parse(control["value"]) ?? 0;
            var nearest = origin + (Math.Round((value - origin) / step, MidpointRounding.AwayFromZero) * step);
            value = new[] { nearest, nearest - step, nearest + step, value }.First(each => each >= min && each <= max);
        }

        return value.ToString("0.############", Invariant);
    }

    private static decimal? Parse(string? text) =>
        decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) && Number().IsMatch(text) && Math.Abs(number) < 1e15m
            ? number
            : null;

    [GeneratedRegex(@"^-?([0-9]+(\.[0-9]+)?|\.[0-9]+)([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^([01][0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9](\.[0-9]{1,3})?)?\z")]
    private static partial Regex Time();
}
