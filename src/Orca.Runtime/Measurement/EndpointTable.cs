using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Orca.Measurement;

/// <summary>Gives numbers to the endpoints of a scenario, such as <c>GET /posts/{id}</c>. Thread-safe.</summary>
/// <remarks>An endpoint's name follows from the address and the plan, so that all drones agree. Only a new name allocates.</remarks>
internal sealed class EndpointTable(Func<string, string> mask)
{
    public const int Cap = 200;

    /// <summary>The one endpoint of all style sheets, scripts, and images that pages load.</summary>
    public const string Assets = "(assets)";

    private const string Id = "{id}";

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");
    private static readonly SearchValues<char> Number = SearchValues.Create("0123456789-.,:");
    private static readonly SearchValues<char> Hexadecimal = SearchValues.Create("0123456789abcdefABCDEF-");

    private readonly NameTable _names = new(mask, Cap);

    /// <summary>Gets or sets the templates that name paths. Set them before the first request.</summary>
    public RouteTable? Routes { get; set; }

    public string NameOf(int number) => _names.NameOf(number);

    /// <summary>Returns the number of an endpoint that the test has named.</summary>
    public int NumberOf(string name) => _names.NumberOf(name);

    /// <summary>Returns the number of a request's endpoint. Its name has the host, unless that is the target's.</summary>
    public int NumberOf(string method, Uri address, Uri? target)
    {
        var name = new DefaultInterpolatedStringHandler(0, 0, CultureInfo.InvariantCulture, stackalloc char[128]);
        Write(ref name, method, address, target, Routes);
        var number = _names.NumberOf(name.Text);
        name.Clear();
        return number;
    }

    /// <summary>Returns the name of an endpoint, with its host unless that is the target's.</summary>
    public static string Name(string method, Uri address, Uri? target = null, RouteTable? routes = null)
    {
        var name = new DefaultInterpolatedStringHandler(0, 0, CultureInfo.InvariantCulture);
        Write(ref name, method, address, target, routes);
        return name.ToStringAndClear();
    }

    private static void Write(ref DefaultInterpolatedStringHandler name, string method, Uri address, Uri? target, RouteTable? routes)
    {
        name.AppendLiteral(method);
        name.AppendLiteral(" ");
        if (target is null || !Hosts.AreSame(address, target))
        {
            name.AppendLiteral(address.Host);
            if (!address.IsDefaultPort)
            {
                name.AppendLiteral(":");
                name.AppendFormatted(address.Port);
            }
        }

        // The handler needs this text too, and the address keeps it.
        var path = address.PathAndQuery.AsSpan();
        path = (path.IndexOf('?') is >= 0 and var query ? path[..query] : path).TrimStart('/');
        if (routes?.Find(path) is { } template)
        {
            name.AppendLiteral(template);
            return;
        }

        foreach (var segment in path.Split('/'))
        {
            name.AppendLiteral("/");
            AppendSegment(ref name, path[segment]);
        }
    }

    private static void AppendSegment(ref DefaultInterpolatedStringHandler name, ReadOnlySpan<char> segment)
    {
        segment = PathKeys.WithoutParameters(segment);
        var stem = PathKeys.WithoutExtension(segment);
        if (IsId(stem))
        {
            name.AppendLiteral(Id);
        }
        else
        {
            AppendWords(ref name, stem);
        }

        name.AppendFormatted(segment[stem.Length..]);
    }

    private static void AppendWords(ref DefaultInterpolatedStringHandler name, ReadOnlySpan<char> words)
    {
        while (words.IndexOfAny(PathKeys.Separators) is >= 0 and var separator)
        {
            name.AppendFormatted(words[..(separator + 1)]);
            words = words[(separator + 1)..];
            if (words.TrimEnd(')') is var rest && IsId(rest))
            {
                name.AppendLiteral(Id);
                words = words[rest.Length..];
            }
        }

        name.AppendFormatted(words);
    }

    private static bool IsId(ReadOnlySpan<char> text) =>
        (text.ContainsAny(Digits) && (!text.ContainsAnyExcept(Number) || (text.Length >= 4 && !text.ContainsAnyExcept(Hexadecimal))))
        || PathKeys.IsRandom(text);
}
