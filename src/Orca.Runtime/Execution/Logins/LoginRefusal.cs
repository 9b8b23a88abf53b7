using System.Net;
using System.Text;
using System.Text.Json;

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
        var json = IssuedToken.Parse(Encoding.UTF8.GetBytes(body));
        if (json.ValueKind != JsonValueKind.Object || !json.TryGetProperty("error", out var error))
        {
            return null;
        }

        var code = error.ToString();
        return code.Length <= 40 && code.Contains('_') && code.All(letter => letter is '_' or (>= 'a' and <= 'z')) ? code : null;
    }
}
