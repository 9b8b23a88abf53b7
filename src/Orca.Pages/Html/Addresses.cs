using System.Globalization;
using System.Text;

namespace Orca.Pages.Html;

/// <summary>Resolves addresses as browsers do.</summary>
internal static class Addresses
{
    /// <summary>Returns an absolute address without its fragment, or null if it isn't one for HTTP.</summary>
    public static Uri? Resolve(Uri? from, string text, Encoding? encoding = null)
    {
        var parts = string.Concat(text.Trim().Split('\t', '\r', '\n')).Split('#')[0].Split('?', 2);
        if (parts is [""])
        {
            return from;
        }

        var path = parts[0].Replace('\\', '/');
        var isValid = from is null ? Uri.TryCreate(path, UriKind.Absolute, out var address) : Uri.TryCreate(from, path, out address);
        if (!isValid || address!.Scheme is not ("http" or "https"))
        {
            return null;
        }

        if (parts is not [_, var query])
        {
            return address;
        }

        var escaped = new StringBuilder();
        foreach (var code in Charset.Encode(query, encoding ?? Encoding.UTF8, "%26%23", "%3B"))
        {
            escaped.AppendByte(code, isEscaped: (char)code is <= ' ' or > '~' or '"' or '\'' or '<' or '>');
        }

        return address.WithQuery(escaped.ToString());
    }

    public static string FragmentOf(string? text) =>
        text?.IndexOf('#', StringComparison.Ordinal) is >= 0 and { } at ? text[at..].Trim() : "";

    /// <summary>Replaces the query by one that is already escaped, and keeps .NET from escaping it in another way.</summary>
    public static Uri WithQuery(this Uri address, string query)
    {
        var text = $"{address.AbsoluteUri.Split('?', '#')[0]}?{query}";
        var usual = new Uri(text);
        return usual.AbsoluteUri == text
            ? usual
            : new(text, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
    }

    /// <summary>Adds to the query, as a script does by joining texts.</summary>
    public static Uri AddQuery(this Uri address, string query) =>
        address.WithQuery((address.Query is ['?', .. var old] ? old + "&" : "") + query.Replace("'", "%27"));

    public static string Origin(this Uri address)
    {
        var host = address.HostNameType == UriHostNameType.IPv6 ? address.Host : address.IdnHost;
        return address.IsDefaultPort ? $"{address.Scheme}://{host}" : $"{address.Scheme}://{host}:{address.Port}";
    }

    public static bool HasOriginOf(this Uri address, Uri other) =>
        address.Port == other.Port && address.Scheme == other.Scheme && address.IdnHost == other.IdnHost;

    public static StringBuilder AppendByte(this StringBuilder text, byte code, bool isEscaped) =>
        isEscaped ? text.Append(CultureInfo.InvariantCulture, $"%{code:X2}") : text.Append((char)code);
}
