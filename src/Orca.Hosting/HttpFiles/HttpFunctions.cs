using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads the placeholders whose value changes with each request: random values and times.</summary>
internal static partial class HttpFunctions
{
    private const string Iso8601 = "yyyy-MM-ddTHH:mm:ss.fffZ";
    private const string Lowercase = "abcdefghijklmnopqrstuvwxyz";
    private const string Letters = Lowercase + "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private const string Digits = "0123456789";
    private const int MaxLength = 10_000;
    private const long MaxSeconds = 10_000_000_000;

    /// <summary>Reads a call, such as <c>$randomInt 1 100</c>, whose function is given in lowercase.</summary>
    public static List<RequestPart> Read(string call, string function, string[] arguments) => (function, arguments) switch
    {
        ("$guid" or "$uuid" or "$random.uuid", []) => [new(PartKind.Guid)],
        ("$random.integer", [var max]) => [ReadInteger(call, ["0", max])],
        ("$randomint" or "$random.integer", _) => [ReadInteger(call, arguments is [] ? ["0", "1000"] : arguments)],
        ("$random.float", _) => [ReadFloat(call, arguments is [] ? ["0", "1000"] : arguments)],
        ("$random.alphabetic", _) => [ReadText(call, Letters, arguments)],
        ("$random.alphanumeric", _) => [ReadText(call, $"{Letters}{Digits}_", arguments)],
        ("$random.hexadecimal", _) => [ReadText(call, $"{Digits}abcdef", arguments)],
        ("$random.email", []) => [new(PartKind.RandomText, Lowercase) { To = 16 }, new(PartKind.Text, "@example.com")],
        ("$timestamp", _) => [Shift(new(PartKind.Timestamp), call, arguments)],
        ("$isotimestamp", []) => [new(PartKind.DateTime, Iso8601)],
        ("$datetime", [var format, .. var offset]) => [Shift(new(PartKind.DateTime, ReadFormat(call, format)), call, offset)],
        ("$localdatetime", [var format, .. var offset]) => [Shift(ReadLocalTime(call, format), call, offset)],
        _ => throw HttpVariables.Refuse(
            call,
            "isn't supported. Use $guid, $randomInt, $random.alphabetic(8), $random.email, $timestamp, $datetime iso8601, "
            + "$processEnv NAME, or $dotenv NAME."),
    };

    private static RequestPart ReadInteger(string call, string[] range) =>
        range is [var min, var max]
            && ValueText.TryParse(min, out long from, out _) && ValueText.TryParse(max, out long to, out _) && from < to
            ? new(PartKind.RandomInt) { From = from, To = to }
            : throw HttpVariables.Refuse(call, "needs two whole numbers, the lower one first, such as {{$randomInt 1 100}}.");

    private static RequestPart ReadFloat(string call, string[] range) =>
        Array.ConvertAll(range, ReadMillionths) is [{ } from, { } to] && from < to
            ? new(PartKind.RandomFloat) { From = from, To = to }
            : throw HttpVariables.Refuse(call, "needs two numbers, the lower one first, such as {{$random.float(0.5, 10)}}.");

    private static long? ReadMillionths(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && Math.Abs(number) < 1e12m
            ? (long)(number * 1e6m)
            : null;

    private static RequestPart ReadText(string call, string characters, string[] arguments) =>
        arguments is [var text] && ValueText.TryParse(text, out int length, out _) && length is > 0 and <= MaxLength
            ? new(PartKind.RandomText, characters) { To = length }
            : throw HttpVariables.Refuse(call, "needs a length from 1 to 10,000, such as {{$random.alphabetic(8)}}.");

    private static RequestPart Shift(RequestPart time, string call, string[] offset)
    {
        if (offset is [])
        {
            return time;
        }

        var shifted =
            offset is [var number, var unit] && ValueText.TryParse(number, out int count, out _) ? Shift(time, count, unit) : null;
        return shifted is { From: > -MaxSeconds and < MaxSeconds }
            ? shifted
            : throw HttpVariables.Refuse(
                call, "has an offset that Orca can't read. Write a number and ms, s, m, h, d, w, M, or y, such as -3 h.");
    }

    private static RequestPart? Shift(RequestPart time, long count, string unit) => unit switch
    {
        "ms" => time with { Milliseconds = (int)count },
        "s" => time with { From = time.From + count },
        "m" => Shift(time, count * 60, "s"),
        "h" => Shift(time, count * 60, "m"),
        "d" => Shift(time, count * 24, "h"),
        "w" => Shift(time, count * 7, "d"),
        "M" when Math.Abs(count) <= 3600 => time with { Months = (int)count },
        "y" => Shift(time, count * 12, "M"),
        _ => null,
    };

    // All drones use the offset that this machine has now.
    private static RequestPart ReadLocalTime(string call, string format)
    {
        var now = TimeProvider.System.GetLocalNow();
        var zone = now.ToString("zzz", CultureInfo.InvariantCulture);
        var text = format.ToLowerInvariant() switch
        {
            "iso8601" => $"yyyy-MM-ddTHH:mm:ss'{zone}'",
            "rfc1123" => $"ddd, dd MMM yyyy HH:mm:ss '{zone.Replace(":", "", StringComparison.Ordinal)}'",
            _ => ReadFormat(call, format),
        };
        return new(PartKind.DateTime, text) { From = (long)now.Offset.TotalSeconds };
    }

    // Visual Studio writes formats as .NET does, and VS Code with YYYY, DD, and SSS.
    private static string ReadFormat(string call, string format) => format.ToLowerInvariant() switch
    {
        "iso8601" => Iso8601,
        "rfc1123" => "R",
        _ when CustomFormat().IsMatch(format) => format[1..^1].Replace('Y', 'y').Replace('D', 'd').Replace('S', 'f'),
        _ => throw HttpVariables.Refuse(
            call, "has a format that Orca can't read. Use iso8601, rfc1123, or one such as \"yyyy-MM-dd HH:mm:ss\"."),
    };

    [GeneratedRegex("""^["'](?=...)([yYMdDHhmsT :./,_-]|[fS]{3}(?![fS]))+["']$""")]
    private static partial Regex CustomFormat();
}
