using System.Text;
using System.Text.RegularExpressions;
using Orca.Execution.Http;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Plans.FileFormat;
using static Orca.Hosting.HttpFiles.RequestParts;

namespace Orca.Hosting.HttpFiles;

/// <summary>The requests of a URL or a .http file. The server of the first one is the target. Throws a <see cref="FormatException"/> for a request that can't be sent.</summary>
internal sealed partial class RequestList
{
    private const int MaxNameLength = 80;

    private readonly List<RequestTemplate> _requests = [];
    private readonly List<int> _withoutLogin = [];

    public IReadOnlyList<RequestTemplate> Requests => _requests;

    /// <summary>Gets the names of the requests that the user named.</summary>
    public List<string> Titles { get; } = [];

    /// <summary>Gets the scheme, host, and port that paths continue, or null if the first request has only a path.</summary>
    public string? Target { get; private set; }

    /// <summary>Gets the servers besides the target that the requests name.</summary>
    public HashSet<Uri> OtherServers { get; } = [];

    /// <summary>Gets the settings that the requests ask for, or null.</summary>
    public HttpSettings? Http { get; private set; }

    /// <summary>Gets the password of the client certificate, or null.</summary>
    public string? CertificatePassword { get; private set; }

    /// <summary>Gets or sets the columns of data files that the requests use, or null.</summary>
    public Dictionary<string, DataColumn>? Columns { get; set; }

    /// <inheritdoc cref="HttpVariables.Texts"/>
    public Dictionary<string, bool> Variables { get; init; } = [];

    /// <summary>Gets what Orca has chosen for the user, in sentences.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Reads <c>Name: value</c>, and encodes a login as the editors do.</summary>
    public static HeaderTemplate ReadHeader(string line, Func<string, IEnumerable<RequestPart>> expand)
    {
        var (name, value) = SplitHeader(line, expand);
        if (name.Equals("Authorization", StringComparison.OrdinalIgnoreCase) && Login().Match(Show(value)) is { Success: true } login)
        {
            return login.Groups["scheme"].Value.Equals("Basic", StringComparison.OrdinalIgnoreCase)
                ? new(name, [.. Slice(value, "user", login.Groups["user"].Index, login.Groups["user"].Length), new(PartKind.Text, ":"), .. Slice(value, "password", login.Length)], IsBasic: true)
                : throw new FormatException($"Orca can't sign in with {login.Groups["scheme"]} here. "
                    + "Use Basic or Bearer, --auth and --account, or an HTTP handler in a load.cs.");
        }

        return CheckHeader(name, value);
    }

    /// <summary>Reads <c>Name: value</c> as it is written.</summary>
    public static HeaderTemplate ReadPlainHeader(string line, Func<string, IEnumerable<RequestPart>> expand)
    {
        var (name, value) = SplitHeader(line, expand);
        return CheckHeader(name, value);
    }

    /// <summary>Returns the value of a header, or null.</summary>
    public static string? Find(IEnumerable<HeaderTemplate> headers, string name) =>
        headers.LastOrDefault(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } found ? Show(found.Value) : null;

    /// <summary>Adds a request. One without a name is named after its method and path.</summary>
    public void Add(RequestTemplate request, RequestConnection? connection = null)
    {
        if (request.Body.Any(part => part.Kind == PartKind.File) && request.Reads(Operation.SentBody))
        {
            throw new FormatException("A later request takes a value from this body, which is too large for that. Use a variable.");
        }

        // The length is that of the body as it is sent.
        request = request with { Headers = [.. request.Headers.Where(header => !header.Name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase))] };
        request = request.Url is [{ Request: not null } or { Kind: PartKind.Captured }, ..] ? request : Locate(request);
        var isForTarget = request.Url is [{ Kind: PartKind.Text, Text: ['/', ..] }, ..];
        if (isForTarget)
        {
            request = request with { Headers = request.ListHeaders(isForTarget: true) };
        }

        Http = connection?.AddTo(Http, isForTarget) ?? Http;
        CertificatePassword ??= connection?.CertificatePassword;
        var path = string.Concat(request.Url.Select(part => part is { Kind: PartKind.Text, Secret: null } ? part.Text : "{id}")).Split('?', '#')[0];
        var whole = PlainText.OneLine(request.Name.Length > 0 ? request.Name : $"{request.Method} {path}");

        // Reports mask the keys in a name. They wouldn't recognize half of one, and names must still differ without them.
        var name = string.Concat((whole.Length > MaxNameLength ? HideKeys(whole) : whole).EnumerateRunes().Take(MaxNameLength));
        var taken = _requests.Select(other => HideKeys(other.Name)).ToHashSet();
        var names = Enumerable.Range(2, _requests.Count).Select(number => $"{name} ({number})").Prepend(name);

        // A value that occurs once is shared with nothing.
        var uses = request.GetParts().ToLookup(part => part.Shared);
        request = request.ChangeParts(
            parts => Join(parts).Select(part => uses[part.Shared].Count() > 1 ? part : part with { Shared = 0 }));
        _requests.Add(request with { Name = names.First(free => !taken.Contains(HideKeys(free))), IsGraphQl = IsGraphQl(request, path) });
        if (request.Name.Length > 0)
        {
            Titles.Add(_requests[^1].Name);
        }

        if (connection?.Auth is null && Find(request.Headers, "Authorization") is null && request.Url is [{ Text: ['/', ..] }, ..])
        {
            _withoutLogin.Add(_requests.Count - 1);
        }

        // In Rider, only the requests that name a token get it. An empty header keeps it from the others.
        if (Http?.Auth?.Scheme == AuthScheme.OAuth2)
        {
            HeaderTemplate none = new("Authorization", [Text("")]);
            _withoutLogin.ForEach(i => _requests[i] = _requests[i] with { Headers = [.. _requests[i].Headers, none] });
            _withoutLogin.Clear();
        }
    }

    private static string HideKeys(string name) => Credentials.Hide(name, PathKeys.Find(name));

    private static bool IsGraphQl(RequestTemplate request, string path) => request.IsGraphQl || GraphQlResponse.IsAskedFor(
        $"{path}?{Show(request.Url)}", Show(request.Body.Where(part => part.Kind != PartKind.File).Select(AsText)));

    // Messages leave out the value, which may be a credential.
    private static (string Name, RequestPart[] Value) SplitHeader(string line, Func<string, IEnumerable<RequestPart>> expand)
    {
        if (line.Split(':', 2, StringSplitOptions.TrimEntries) is not [var name, var text] || !HttpReader.IsToken(name)
            || text.StartsWith("//", StringComparison.Ordinal))
        {
            throw new FormatException($"'{Redaction.ForDisplay(line.Trim().Split(' ', '=', ':')[0])} …' isn't a header. "
                + "Write it as 'Name: value'. In a file, put an empty line before a body, and ### before a request.");
        }

        return (name, [.. expand(text)]);
    }

    private static HeaderTemplate CheckHeader(string name, RequestPart[] value)
    {
        if (Show(value).Any(c => (char.IsControl(c) && c != '\t') || c is '\u2028' or '\u2029'))
        {
            throw new FormatException($"The header {name} has a line break or another control character. Encode the value.");
        }

        return name.Equals("Host", StringComparison.OrdinalIgnoreCase) && !Ascii.IsValid(Show(value))
            ? throw new FormatException("The header Host has a character outside ASCII. Write the name in Punycode, with xn--.")
            : new(name, value);
    }

    // In {{host}}{{location}}, a value from a response begins the path. A slash before it keeps it from changing the server.
    private static RequestPart[] SeparatePath(RequestPart[] url)
    {
        var at = Array.FindIndex(url, part => part.Kind != PartKind.Text);
        if (at < 0 || url[at] is not (({ Request: not null } or { Kind: PartKind.Captured }) and { Encoding: PartEncoding.None }))
        {
            return url;
        }

        var (before, server) = (Show(url[..at]), Origin().Match(Show(url)).Groups["server"]);
        var followsServer = before.Length > server.Index && before.Length < server.Index + server.Length && before[^1] is not ('.' or '-');
        return followsServer ? [.. url[..at], Text("/"), url[at] with { Encoding = PartEncoding.Path }, .. url[(at + 1)..]] : url;
    }

    // Takes the target and a login out of the address.
    private RequestTemplate Locate(RequestTemplate request)
    {
        if (Show(request.Url).StartsWith('/'))
        {
            if (Find(request.Headers, "Host") is not { Length: > 0 } host)
            {
                return request;
            }

            request = request with { Url = [new(PartKind.Text, host), .. request.Url], Headers = [.. request.Headers.Where(header => !header.Name.Equals("Host", StringComparison.OrdinalIgnoreCase))] };
        }

        request = request with { Url = SeparatePath(request.Url) };
        var text = Show(request.Url);
        var start = Origin().Match(text);
        if (Slice(request.Url, "server", 0, start.Length).FirstOrDefault(part => part.Kind == PartKind.Column) is { } column)
        {
            throw HttpVariables.Refuse(
                column.Text, "is a column of a data file, which can't name the server. If you mean a variable, rename it or the column.");
        }

        var (server, login) = (start.Groups["server"].Value, start.Groups["login"].Value);
        var scheme = start.Groups["scheme"].Success ? start.Groups["scheme"].Value : server.EndsWith(":443", StringComparison.Ordinal) ? "https" : "http";
        if (!Uri.TryCreate($"{scheme}://{server}", UriKind.Absolute, out var address) || address is not { Scheme: "http" or "https", AbsolutePath: "/" } || server.EndsWith(':')
            || Slice(request.Url, "server", 0, start.Length).Any(part => part.Kind != PartKind.Text))
        {
            var shown = Show(request.Url.Select(part => part.Secret is null ? part : part with { Text = Credentials.Hidden }));
            throw new FormatException($"'{Redaction.ForDisplayOfAddress(shown)}' isn't an HTTP address. Write it as https://localhost:5001/path, and escape special characters in a password.");
        }

        var origin = address.GetLeftPart(UriPartial.Authority);
        Target = _requests.Count == 0 ? origin : Target;
        if (origin != Target)
        {
            OtherServers.Add(address);
            request = request with { Headers = request.ListHeaders(isForTarget: false) };
        }

        return request with
        {
            Url = [new(PartKind.Text, origin == Target ? "/" : $"{origin}/"), .. Slice(request.Url, "path", start.Length + (text[start.Length..].StartsWith('/') ? 1 : 0))],
            Headers = login.Length == 0 || Find(request.Headers, "Authorization") is not null
                ? request.Headers
                : [.. request.Headers, new("Authorization", [new(PartKind.Text, Uri.UnescapeDataString(login.Contains(':') ? login : $"{login}:")) { Secret = "login" }], IsBasic: true)],
        };
    }

    [GeneratedRegex("^((?<scheme>[A-Za-z]+)://)?((?<login>[^/?#]*)@)?(?<server>[^/?#]*)")]
    private static partial Regex Origin();

    // Editors compute these headers from a user and a password.
    [GeneratedRegex(@"^(?<scheme>Basic|Digest|AWS|COGNITO) +(?<user>[^\s:=]+)(:| +)", RegexOptions.IgnoreCase)]
    private static partial Regex Login();
}
