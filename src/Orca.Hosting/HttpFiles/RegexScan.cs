using System.Text.RegularExpressions;

namespace Orca.Hosting.HttpFiles;

internal static class RegexScan
{
    /// <summary>Returns one match after the other. <see cref="Regex.Matches(string)"/> keeps all, with hundreds of bytes each.</summary>
    public static IEnumerable<Match> Scan(this Regex pattern, string text)
    {
        for (var match = pattern.Match(text); match.Success; match = match.NextMatch())
        {
            yield return match;
        }
    }
}
