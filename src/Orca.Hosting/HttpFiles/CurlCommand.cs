using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Plans.FileFormat;
using static Orca.Hosting.HttpFiles.RequestParts;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads a curl command as the request that curl would send. Throws a <see cref="FormatException"/> for any other.</summary>
internal sealed partial class CurlCommand(HttpVariables variables, RequestConnection connection, int line)
{
    private static readonly Dictionary<char, string> LongNames = new()
    {
        ['A'] = "user-agent",
        ['b'] = "cookie",
        ['c'] = "cookie-jar",
        ['d'] = "data",
        ['D'] = "dump-header",
        ['e'] = "referer",
        ['E'] = "cert",
        ['f'] = "fail",
        ['F'] = "form",
        ['g'] = "globoff",
        ['G'] = "get",
        ['H'] = "header",
        ['i'] = "include",
        ['I'] = "head",
        ['k'] = "insecure",
        ['L'] = "location",
        ['m'] = "max-time",
        ['N'] = "no-buffer",
        ['o'] = "output",
        ['O'] = "remote-name",
        ['s'] = "silent",
        ['S'] = "show-error",
        ['T'] = "upload-file",
        ['u'] = "user",
        ['v'] = "verbose",
        ['w'] = "write-out",
        ['X'] = "request",
        ['0'] = "http1.0",
        ['#'] = "progress-bar",
    };

    private static readonly Dictionary<string, (int Number, HttpVersionPolicy Policy)> Versions = new()
    {
        ["http1.0"] = (1, HttpVersionPolicy.RequestVersionExact),
        ["http1.1"] = (0, HttpVersionPolicy.RequestVersionExact),
        ["http2"] = (2, HttpVersionPolicy.RequestVersionOrLower),
        ["http2-prior-knowledge"] = (2, HttpVersionPolicy.RequestVersionExact),
        ["http3"] = (3, HttpVersionPolicy.RequestVersionOrLower),
        ["http3-only"] = (3, HttpVersionPolicy.RequestVersionExact),
    };

    // Options that change no request.
    private static readonly string[] Switches =
    [
        "compressed", "fail", "fail-with-body", "include", "insecure", "no-buffer", "no-progress-meter",
        "progress-bar", "remote-name", "show-error", "silent", "verbose",
    ];

    private static readonly string[] Settings = ["connect-timeout", "dump-header", "output", "write-out"];

    private static readonly string[] AlwaysSent = ["Accept", "Accept-Encoding", "Host", "User-Agent"];

    private readonly List<HeaderTemplate> _headers = [];
    private readonly List<HeaderTemplate> _defaults = [];
    private readonly List<RequestPart> _cookies = [];
    private readonly HashSet<string> _removed = new(StringComparer.OrdinalIgnoreCase);
    private readonly CurlBody _body = new(variables, line);
    private RequestTemplate _request = new("", "", [], [], []) { IgnoresRedirects = true, IgnoresCookies = true };
    private string? _url;
    private string _impliedMethod = "";
    private string? _upload;
    private bool _isQuery;
    private bool _hasGlobs = true;
    private AuthScheme _scheme = AuthScheme.Basic;
    private string? _user;

    public static bool IsStart(string text) => Start().IsMatch(text);

    public RequestTemplate Read(string command)
    {
        var words = new Queue<string>(ShellWords.Split(command).Skip(1));
        while (words.TryDequeue(out var word))
        {
            ReadWord(word, words);
        }

        var url = ReadAddress(_url ?? throw new FormatException("This curl command has no address. Add one."));
        if (_user is not null)
        {
            LogIn(variables.Expand(_user, line));
        }

        if (_cookies is [_, .. var cookies])
        {
            _defaults.Add(new("Cookie", [.. cookies]));
        }

        // These settings don't work over HTTP/3.
        if (_request is { Version: 3, VersionPolicy: HttpVersionPolicy.RequestVersionOrLower }
            && connection is not { UnixSocket: null, Resolve: [] })
        {
            _request = _request with { Version = 2 };
        }

        var body = _body.Finish();
        if (_isQuery && body is not null && _upload is null)
        {
            url = [.. url, Text(Show(url).Contains('?') ? "&" : "?"), .. body.Select(AsText)];
            body = null;
        }

        if (body is not null && _body.ContentType is { } type)
        {
            SetDefault("Content-Type", type);
        }

        _removed.UnionWith(_defaults.Where(header => Show(header.Value).Length == 0).Select(header => header.Name));
        CheckRemoved();
        var defaults = _defaults.Where(header => RequestList.Find(_headers, header.Name) is null && !_removed.Contains(header.Name));
        return _request with
        {
            Method = new[] { _request.Method, _impliedMethod, body is null ? "GET" : "POST" }.First(method => method.Length > 0),
            Url = [.. url],
            Headers = [.. _headers.Select(_body.AddBoundary), .. defaults],
            Body = [.. body ?? []],
        };
    }

    private List<RequestPart> ReadAddress(string text)
    {
        var url = variables.Expand(_hasGlobs ? Glob().Replace(text, ReadGlob) : text, line);
        if (_upload is null || Folder().Match(Show(url)) is not { Success: true } folder)
        {
            return url;
        }

        // An upload to a folder gets the name of its file.
        var name = Uri.EscapeDataString(Path.GetFileName(variables.ExpandPath(_upload, line)));
        var slash = folder.Value.EndsWith('/') ? "" : "/";
        return [.. Slice(url, "path", 0, folder.Length), Text(slash + name), .. Slice(url, "query", folder.Length)];
    }

    // .NET would encode the braces anyway. This way, they can't become a placeholder.
    private static string ReadGlob(Match found) => found.Value switch
    {
        @"\{" => "%7B",
        @"\}" => "%7D",
        ['\\', var bracket] => $"{bracket}",
        [var mark] => throw new FormatException($"curl takes the '{mark}' in this address as a pattern for several requests. "
            + "Add -g to send it as it is, or write one command for each address."),
        var kept => kept,
    };

    private void CheckRemoved()
    {
        if (Array.Find(AlwaysSent, each => _removed.Contains(each) && RequestList.Find(_headers, each) is null) is { } name)
        {
            var advice = name is "User-Agent" or "Accept" ? $" To leave it out of all, add --set http.headers.{name}= to the run." : "";
            throw new FormatException($"Orca can't leave the header {name} out of one request, so remove that option.{advice}");
        }
    }

    private void ReadWord(string word, Queue<string> rest)
    {
        if (word is ['-', '-', .. var name])
        {
            ReadOption(name, word, Next);
            return;
        }

        if (word is not ['-', _, ..])
        {
            SetAddress(word);
            return;
        }

        // Short options can be joined, and the last can have its value attached: -sSXPOST.
        for (var at = 1; at < word.Length;)
        {
            var letter = word[at++];
            ReadOption(LongNames.GetValueOrDefault(letter, ""), $"-{letter}", () =>
            {
                (var attached, at) = (word[at..], word.Length);
                return attached.Length > 0 ? attached : Next();
            });
        }

        string Next() =>
            rest.TryDequeue(out var value) ? value : throw new FormatException("The last option of this command has no value.");
    }

    private void ReadOption(string name, string written, Func<string> take)
    {
        variables.CountItem();
        if (Settings.Contains(name))
        {
            take();
        }
        else if (!Switches.Contains(name) && !TryReadRequest(name, written, take) && !TryReadConnection(name, written, take))
        {
            throw new FormatException($"Orca doesn't support curl's option '{Redaction.ForDisplay(written.Split('=')[0])}'. Remove it.");
        }
    }

    private bool TryReadRequest(string name, string written, Func<string> take)
    {
        switch (name)
        {
            case "url":
                SetAddress(take());
                return true;
            case "request":
                var method = Show(variables.Expand(take(), line)).ToUpperInvariant();
                _request = HttpReader.IsToken(method) && method != "*"
                    ? _request with { Method = method }
                    : throw new FormatException($"'{written}' needs an HTTP method, such as POST.");
                return true;
            case "header":
                ReadHeader(take());
                return true;
            case "user-agent":
                SetDefault("User-Agent", take());
                return true;
            case "referer":
                SetDefault("Referer", take() is var referer && !referer.Contains(";auto", StringComparison.Ordinal)
                    ? referer
                    : throw new FormatException("Orca sets no Referer for a redirect. Remove ';auto'."));
                return true;
            case "oauth2-bearer":
                SetDefault("Authorization", $"Bearer {take()}");
                return true;
            case "cookie" or "cookie-jar":
                ReadCookie(take(), isJar: name == "cookie-jar");
                return true;
            case "data" or "data-ascii" or "data-raw" or "data-binary" or "data-urlencode" or "form" or "form-string":
                _body.Add(name, take());
                return true;
            case "json":
                _body.Add(name, take());
                SetDefault("Accept", "application/json");
                return true;
            case "upload-file":
                (_upload, _impliedMethod) = (take(), "PUT");
                _body.Add(name, _upload);
                return true;
            case "globoff":
                _hasGlobs = false;
                return true;
            case "get":
                _isQuery = true;
                return true;
            case "head":
                _impliedMethod = "HEAD";
                return true;
            default:
                return false;
        }
    }

    private bool TryReadConnection(string name, string written, Func<string> take)
    {
        switch (name)
        {
            case "user":
                _user = take();
                return true;
            case "basic" or "digest" or "ntlm" or "negotiate":
                _scheme = Enum.Parse<AuthScheme>(name, ignoreCase: true);
                return true;
            case "location":
                _request = _request with { IgnoresRedirects = false };
                return true;
            case "max-time":
                _request = _request with { Timeout = HttpDocument.ReadTimeout(take()) };
                return true;
            case "resolve":
                var entry = RequestConnection.ReadFixed(variables.Expand(take(), line));
                connection.Resolve.Add(ResolvedHost.Parse(entry) is null
                    ? throw new FormatException($"The value of '{written}' isn't valid. {ResolvedHost.Advice}")
                    : entry);
                return true;
            case "unix-socket":
                connection.UnixSocket = variables.ExpandPath(take(), line);
                return true;
            case "cacert":
                connection.Trust = FindFile(take());
                return true;
            case "cert":
                ReadCertificate(take());
                return true;
            case "key":
                connection.CertificateKey = FindFile(take());
                return true;
            case "pass":
                connection.CertificatePassword = RequestConnection.ReadFixed(variables.Expand(take(), line));
                return true;
            case "cert-type" or "key-type":
                if (take().ToUpperInvariant() is not ("PEM" or "P12"))
                {
                    throw new FormatException($"Orca reads a certificate or key as PEM or P12. Convert it, and change '{written}'.");
                }

                return true;
            case "capath":
                throw new FormatException("Orca reads no folder of certificates. Join them in one PEM file, and name it with --cacert.");
            case var _ when Versions.TryGetValue(name, out var version):
                _request = _request with { Version = version.Number, VersionPolicy = version.Policy };
                return true;
            default:
                return false;
        }
    }

    private string FindFile(string name) => RequestFiles.Find(variables.ExpandPath(name, line));

    private void ReadCertificate(string written)
    {
        var text = RequestConnection.ReadFixed(variables.Expand(written, line));
        var pair = BeforePassword().Split(text, 2);
        connection.Certificate = FindFile(pair[0].Replace(@"\:", ":", StringComparison.Ordinal));
        connection.CertificatePassword = pair is [_, [_, ..] password] ? password : connection.CertificatePassword;
    }

    private void SetAddress(string url) => _url = _url is null
        ? url
        : throw new FormatException(
            "This curl command has more than one address. Quote values with spaces, and put ### between commands.");

    // "Name:" leaves a header out, and "Name;" sends it empty.
    private void ReadHeader(string text)
    {
        if (text.TrimEnd() is [.. var removed, ':'] && HttpReader.IsToken(removed))
        {
            _removed.Add(removed);
            return;
        }

        var header = text is [.. var empty, ';'] && HttpReader.IsToken(empty) ? $"{empty}:" : text;
        _headers.Add(RequestList.ReadPlainHeader(header, value => variables.Expand(value, line)));
    }

    private void SetDefault(string name, string value)
    {
        _defaults.RemoveAll(header => header.Name == name);
        _defaults.Add(RequestList.ReadPlainHeader($"{name}: {value}", text => variables.Expand(text, line)));
    }

    private void LogIn(List<RequestPart> login)
    {
        if (!Show(login).Contains(':'))
        {
            throw new FormatException("curl would ask for this user's password. Write it as -u user:password.");
        }

        if (_scheme != AuthScheme.Basic)
        {
            var account = RequestConnection.ReadFixed(login).Split(':', 2);
            connection.LogIn(_scheme, account[0], account[1]);
            return;
        }

        _defaults.RemoveAll(header => header.Name == "Authorization");
        _defaults.Add(new("Authorization", [.. login], IsBasic: true));
    }

    // The user's cookies stand in for a file.
    private void ReadCookie(string text, bool isJar)
    {
        if (isJar || !(text.Contains('=') || text.Contains("{{", StringComparison.Ordinal)))
        {
            _request = _request with { IgnoresCookies = false };
            return;
        }

        var header = RequestList.ReadPlainHeader($"Cookie: {text}", value => variables.Expand(value, line));
        _cookies.AddRange([Text(";"), .. header.Value]);
    }

    [GeneratedRegex(@"^\s*curl(\.exe)?(\s|$)", RegexOptions.IgnoreCase)]
    private static partial Regex Start();

    // A colon that is neither escaped nor that of a drive.
    [GeneratedRegex(@"(?<!\\):(?!(?<=^[A-Za-z]:)[\\/])")]
    private static partial Regex BeforePassword();

    // A placeholder, [], an IPv6 address, an escaped mark, or the mark of a pattern.
    [GeneratedRegex(@"\{\{[^{}]*\}\}|\[\]|\[[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(%\w+)?\]|\\?[\[\]{}]")]
    private static partial Regex Glob();

    // An address up to its query, if it has no path or that ends with a slash. One that ends with an open value may have a name.
    [GeneratedRegex(@"^(?>(\w+://)?)([^/?#*]+|[^?#]*/)(?=[?#]|$)")]
    private static partial Regex Folder();
}
