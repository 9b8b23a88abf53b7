using System.Net;

namespace Orca.Execution;

/// <summary>Reads what an address says about its server.</summary>
internal static class Origins
{
    public static readonly Uri NoTarget = new("http://target-not-set.invalid/");

    public static bool AreSame(Uri one, Uri other) =>
        one.Port == other.Port && one.IdnHost == other.IdnHost && (one.Scheme is "https" or "wss") == (other.Scheme is "https" or "wss");

    /// <summary>Returns the <c>user:password@</c> of an address, or null.</summary>
    public static NetworkCredential? CredentialsOf(Uri address) => address.OriginalString.Contains('@', StringComparison.Ordinal)
        && address.UserInfo is { Length: > 0 } text && text.Split(':', 2) is var parts
            ? new(Uri.UnescapeDataString(parts[0]), Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? ""))
            : null;
}
