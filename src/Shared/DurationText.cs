using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Reads and writes durations in plans and options, such as <c>250ms</c>, <c>30s</c>, <c>1m30s</c>, <c>1.5h</c>, or <c>hh:mm:ss</c>.</summary>
internal static partial class DurationText
{
    public const string Advice = "Write a duration as 250ms, 30s, 1m30s, 2h or hh:mm:ss.";

    private const int MaxLength = 64;

    private const string Number = "[0-9]([0-9.,]{0,24}[0-9])?";

    // Each unit appears at most once, larger units first.
    private const string WithUnits =
        "((?<d>" + Number + @")\s*(d|days?)\s*)?((?<h>" + Number + @")\s*(h|hrs?|hours?)\s*)?((?<m>" + Number + @")\s*(m|mins?|minutes?)\s*)?"
        + "((?<s>" + Number + @")\s*(s|secs?|seconds?)\s*)?((?<ms>" + Number + @")\s*(ms|msecs?|milliseconds?)\s*)?"
        + "((?<us>" + Number + @")\s*([u\u00B5\u03BC]s|microseconds?)\s*)?((?<ns>" + Number + @")\s*(ns|nanoseconds?))?";

    private const string Minutes = ":(?<m>[0-5]?[0-9])";
    private const string Seconds = ":(?<s>[0-5]?[0-9]([.][0-9]{1,13})?)";

    // With days, as TimeSpan writes them: 1.00:00:00 and 1:0:00:00.
    private const string Clock =
        "(?<h>[0-9]{1,4})" + Minutes + Seconds + @"|(?<d>[0-9]{1,8})(\.|:(?=.*:.*:))(?<h>[01]?[0-9]|2[0-3])" + Minutes + "(" + Seconds + ")?";

    private static readonly (string Name, decimal Ticks)[] Units =
    [
        ("d", TimeSpan.TicksPerDay), ("h", TimeSpan.TicksPerHour), ("m", TimeSpan.TicksPerMinute), ("s", TimeSpan.TicksPerSecond),
        ("ms", TimeSpan.TicksPerMillisecond), ("us", TimeSpan.TicksPerMicrosecond), ("ns", 1m / TimeSpan.NanosecondsPerTick),
    ];

    /// <summary>Reads a duration, rounded to 100 ns. Returns false if the text is invalid or negative, or if rounding would leave nothing.</summary>
    public static bool TryParse(string? text, out TimeSpan duration, Evidence decimalComma = Evidence.None)
    {
        duration = default;
        if (text is null || text.Length > MaxLength)
        {
            return false;
        }

        // The seconds of a clock have no thousands.
        (text, decimalComma) = text.Contains(':') ? (text.Replace(',', '.'), Evidence.No) : (text, decimalComma);
        var match = Pattern().Match(text.Trim().ToLowerInvariant());
        var ticks = 0m;
        foreach (var (name, size) in Units)
        {
            var count = 0m;
            if (match.Groups[name] is { Success: true } number && (NumberText.Read(number.Value, decimalComma, isWhole: false, out count) is not null || count > long.MaxValue / size))
            {
                return false;
            }

            ticks += count * size;
        }

        var isValid = match.Success && ticks is 0 or (> 0.5m and <= long.MaxValue);
        duration = isValid ? new TimeSpan((long)decimal.Round(ticks)) : default;
        return isValid;
    }

    public static string Format(TimeSpan duration)
    {
        // TryParse rejects negative durations, but messages can show them.
        var ticks = Math.Abs((decimal)duration.Ticks);
        var text = new StringBuilder(duration.Ticks < 0 ? "-" : "");
        if (ticks is > 0 and < TimeSpan.TicksPerSecond && ticks % TimeSpan.TicksPerMillisecond == 0)
        {
            return text.Append(CultureInfo.InvariantCulture, $"{ticks / TimeSpan.TicksPerMillisecond:0}ms").ToString();
        }

        foreach (var (name, size) in Units[1..3])
        {
            if (ticks >= size)
            {
                text.Append(CultureInfo.InvariantCulture, $"{decimal.Floor(ticks / size):0}{name}");
                ticks %= size;
            }
        }

        return ticks == 0 && text.Length > 0 && duration.Ticks != 0
            ? text.ToString()
            : text.Append(CultureInfo.InvariantCulture, $"{ticks / TimeSpan.TicksPerSecond:0.#######}s").ToString();
    }

    [GeneratedRegex(@"\A(?!\z)(" + WithUnits + "|" + Clock + @")\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
