using System.Text.RegularExpressions;

namespace Orca.Execution.Http;

/// <summary>Guesses from addresses whether a redirect has led to a log-in page. Orca.Pages compiles this file too.</summary>
internal static partial class LoginAddresses
{
    /// <summary>Returns whether the path has a word such as <c>login</c>, <c>sign-out</c>, or <c>sso</c>.</summary>
    public static bool IsOfSession(Uri address) => SessionPath().IsMatch(address.AbsolutePath);

    /// <param name="requested">The address that the user wanted.</param>
    /// <param name="reached">The address after the redirects.</param>
    /// <param name="isPathEnough">False for a form, which may lead to the log-in on purpose. The query must then lead back.</param>
    public static bool WasSentToLogin(Uri requested, Uri reached, bool isPathEnough)
    {
        var leadsBack = Uri.UnescapeDataString(reached.Query).Contains("=" + requested.AbsolutePath, StringComparison.Ordinal);
        return requested.AbsolutePath != reached.AbsolutePath && !IsOfSession(requested)
            && (leadsBack || (isPathEnough && IsOfSession(reached)));
    }

    [GeneratedRegex(@"(\b|_)((log|sign)[-_]?(in|on|out|off)|auth|authorize|sso)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SessionPath();
}
