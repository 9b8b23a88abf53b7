using System.Text.RegularExpressions;

namespace Orca.Pages.Values;

/// <summary>Recognizes the suffix with which a test makes a text unique.</summary>
internal static partial class UniqueSuffix
{
    [GeneratedRegex(@"[0-9]{2}[0-9a-z]{14}\b")]
    public static partial Regex Pattern();
}
