using System.Net;
using System.Text;

namespace Orca.Execution.Logins;

/// <summary>Says why a request of a login file failed.</summary>
internal static class LoginRefusal
{
    /// <summary>Names the status, and an identity provider's error code (RFC 6749, section 5.2).</summary>
    public static HttpRequestException Create(string request, HttpStatusCode status, string body) =>
        new($"'{request}' returned {(int)status}{(FindCode(body) is { } code ? $" with {code}" : "")}.", null, status);

    // Only a code such as invalid_grant, because free text could repeat a password.
    private static string? FindCode(string body)
    {
        var code = IssuedToken.ReadText(IssuedToken.Parse(Encoding.UTF8.GetBytes(body)), "error");
        return code is { Length: <= 40 } && code.Contains('_') && code.All(letter => letter is '_' or (>= 'a' and <= 'z')) ? code : null;
    }
}
