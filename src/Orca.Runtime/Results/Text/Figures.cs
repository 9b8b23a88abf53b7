using System.Globalization;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Results.Text;

/// <summary>Formats values for people: three significant digits, a suitable unit, and no culture.</summary>
internal static class Figures
{
    private const int LimitDigits = 6;

    /// <summary>The number of significant digits from which on a difference is an error of floating-point arithmetic.</summary>
    private const int MostDigits = 14;

    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    /// <summary>A time from milliseconds: <c>640 ns</c>, <c>45.2 µs</c>, <c>312 ms</c>, <c>1.25 s</c>, <c>2m 05s</c>.</summary>
    public static string Time(double milliseconds)
    {
        var size = Math.Abs(milliseconds);
        return size switch
        {
            0 => "0 ms",
            < 0.0009995 => Digits(milliseconds * 1e6) + " ns",
            < 0.9995 => Digits(milliseconds * 1e3) + " µs",
            < 999.5 => Digits(milliseconds) + " ms",
            < 119_950 => Digits(milliseconds / 1e3) + " s",
            _ => Clock(TimeSpan.FromMilliseconds(milliseconds)),
        };
    }

    public static string Time(double? milliseconds) => milliseconds is { } value ? Time(value) : "–";

    /// <summary>A run time: <c>5.2s</c>, <c>45s</c>, <c>2m 05s</c>, <c>1h 02m 05s</c>.</summary>
    public static string Clock(TimeSpan time)
    {
        if (time < TimeSpan.FromMinutes(1))
        {
            return time.TotalSeconds.ToString("0.#", Plain) + "s";
        }

        time = TimeSpan.FromSeconds(Math.Round(time.TotalSeconds));
        return time < TimeSpan.FromHours(1)
            ? string.Create(Plain, $"{time.Minutes}m {time.Seconds:00}s")
            : string.Create(Plain, $"{(int)time.TotalHours}h {time.Minutes:00}m {time.Seconds:00}s");
    }

    /// <summary>A count with thousands separators: <c>12,345</c>.</summary>
    public static string Count(long count) => count.ToString("N0", Plain);

    /// <summary>A count of something: <c>1 drone</c>, <c>12,345 drones</c>.</summary>
    public static string Count(long count, string one) => Count(Count(count), one);

    public static string Count(string number, string one) => number == "1" ? $"1 {one}" : $"{number} {one}s";

    /// <summary>A rate: <c>0.25/s</c>, <c>149.8/s</c>, <c>12,345/s</c>.</summary>
    public static string Rate(double perSecond) => Number(perSecond) + "/s";

    /// <summary>A rate in a <see cref="RateUnit"/>: <c>3,600/h</c>.</summary>
    public static string Rate(double perSecond, string? unit) => $"{Number(perSecond * RateUnit.SecondsOf(unit))}/{unit ?? "s"}";

    /// <summary>A plain number with at least three significant digits, and thousands separators.</summary>
    public static string Number(double value) => Math.Abs(value) switch
    {
        0 => "0",
        >= 1e15 => value.ToString("0.##e0", Plain),
        >= 9_999.5 => value.ToString("N0", Plain),
        >= 999.95 => value.ToString("#,0.#", Plain),
        >= 99.95 => value.ToString("0.#", Plain),
        >= 9.995 => value.ToString("0.##", Plain),
        >= 0.001 => value.ToString("0.###", Plain),
        _ => value.ToString("0.##e0", Plain),
    };

    /// <summary>A share from 0 to 1 in percent: <c>0.12%</c>. Only exact values appear as 0% or 100%.</summary>
    public static string Percent(double share) => (share * 100) switch
    {
        0 => "0%",
        > 0 and < 0.01 => "<0.01%",
        > 99.99 and < 100 => ">99.99%",
        var percent => percent.ToString(Math.Abs(percent) is < 10 or (> 99.9 and < 100) ? "0.##" : "0.#", Plain) + "%",
    };

    /// <summary>Bytes: <c>512 B</c>, <c>1.5 KiB</c>, <c>12.3 MiB</c>.</summary>
    public static string Bytes(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        var (size, unit) = ((double)bytes, 0);
        while (size >= 1023.5 && unit < units.Length - 1)
        {
            (size, unit) = (size / 1024, unit + 1);
        }

        return (unit == 0 ? bytes.ToString(Plain) : Digits(size)) + " " + units[unit];
    }

    /// <summary>Bytes in the decimal units of thresholds: <c>512 B</c>, <c>66.5 kB</c>, <c>1.2 MB</c>.</summary>
    public static string Size(double bytes) => bytes switch
    {
        < 999.5 => Digits(bytes) + " B",
        < 999_500 => Digits(bytes / 1e3) + " kB",
        < 999_500_000 => Digits(bytes / 1e6) + " MB",
        _ => Digits(bytes / 1e9) + " GB",
    };

    /// <summary>A threshold's value in its unit.</summary>
    public static string InUnit(double value, string unit) => unit switch
    {
        "ms" => Time(value),
        "%" => Percent(value / 100),
        "B" => Size(value),
        _ => Number(value) + unit,
    };

    /// <summary>A value and its limit, with as many digits as it takes to tell them apart: <c>0.1001%</c> and <c>0.1%</c>.</summary>
    public static (string Value, string Limit) Beside(double value, double limit, string unit)
    {
        var usual = InUnit(value, unit);
        if (usual != InUnit(limit, unit))
        {
            return (usual, Precise(limit, unit, LimitDigits));
        }

        var digits = 4;
        while (digits < MostDigits && Round(value, digits) == Round(limit, digits))
        {
            digits++;
        }

        digits = digits == MostDigits ? LimitDigits : digits;
        return (Precise(value, unit, digits), Precise(limit, unit, Math.Max(digits, LimitDigits)));
    }

    /// <summary>The value of a threshold, which looks like its limit only if it is the same.</summary>
    public static string Value(ThresholdResult threshold) => threshold.Value is null ? "–" : Beside(threshold).Value;

    public static string Limit(ThresholdResult threshold) => Beside(threshold).Limit;

    /// <summary>Windows of run time: <c>3s–5s, 8s–9s and 4 more</c>.</summary>
    public static string Windows(IReadOnlyList<RunWindow> windows, int most = 3)
    {
        var shown = string.Join(", ", windows.Take(most).Select(window => $"{Clock(window.From)}–{Clock(window.To)}"));
        return windows.Count > most ? $"{shown} and {windows.Count - most} more" : shown;
    }

    // A rate has the unit of its limit.
    private static (string Value, string Limit) Beside(ThresholdResult threshold)
    {
        var value = threshold.Value ?? threshold.Limit;
        if (threshold.Unit != "/s" || !ThresholdText.Parse(threshold.Text).TryGet(out var read, out _) || read.RateUnit is not { } unit)
        {
            return Beside(value, threshold.Limit, threshold.Unit);
        }

        var limit = (double)RateUnit.Count((decimal)threshold.Limit, unit);
        return Beside(value == threshold.Limit ? limit : value * RateUnit.SecondsOf(unit), limit, $"/{unit}");
    }

    private static string Precise(double value, string unit, int digits)
    {
        var size = Math.Abs(Round(value, digits));
        if (size is < 1e-9 or >= 1e15 || (unit == "ms" && size >= 120_000 && value % 1_000 == 0))
        {
            return InUnit(value, unit);
        }

        var (scale, name) = (unit, size) switch
        {
            ("B", < 1e3) => (1, " B"),
            ("B", < 1e6) => (1e-3, " kB"),
            ("B", _) => (1e-6, " MB"),
            (not "ms", _) => (1, unit),
            (_, < 0.001) => (1e6, " ns"),
            (_, < 1) => (1e3, " µs"),
            (_, < 1_000) => (1, " ms"),
            _ => (1e-3, " s"),
        };

        // The digits before the point are never rounded.
        var shown = Round(value * scale, Math.Max(digits, (int)Math.Log10(size * scale) + 1));
        return shown.ToString("#,0.######################", Plain) + name;
    }

    private static double Round(double value, int digits) => double.Parse(value.ToString($"e{digits - 1}", Plain), Plain);

    private static string Digits(double value) => Math.Abs(value) switch
    {
        >= 99.95 => value.ToString("0", Plain),
        >= 9.995 => value.ToString("0.#", Plain),
        _ => value.ToString("0.##", Plain),
    };
}
