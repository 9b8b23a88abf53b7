using System.Globalization;

namespace Orca.Pages.Failures;

/// <summary>What one page may cost, so that it fails its iteration instead of the drone.</summary>
internal static class Limits
{
    public const int Megabyte = 1_000_000;
    public const int Megabytes = 10;
    public const int ParsedMegabytes = 50;
    public const int Depth = 1_000;
    public const int Attributes = 1_000;
    public const int Assets = 1_000;
    public const int Forwards = 20;
    public const int Polls = 100;
    public const int Requests = 100;
    public const int StreamedParts = 1_000;

    public static PageLimitException Exceeded(Uri page, int limit, string what, string advice = "Request it with user.Http instead.") =>
        new(string.Create(CultureInfo.InvariantCulture, $"{page.AbsolutePath} exceeds the limit of {limit:N0} {what}. {advice}"));
}
