using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Plans;

namespace Orca.Hosting.HttpFiles;

/// <summary>Resolves the <c>{{placeholders}}</c> of a .http file, one request after the other.</summary>
/// <remarks>Parameters win over the values of handlers, then follow data files, the file's variables, and the environment.</remarks>
internal sealed partial class HttpVariables(HttpEnvironment environment, IReadOnlyDictionary<string, string> parameters, RequestData data)
{
    private const int MaxDepth = 20;
    private const int MaxPlaceholders = 10_000;
    private const int MaxItems = 50_000;

    private readonly Dictionary<(string Variable, string Value, int Piece), int> _shared = [];
    private readonly HashSet<string> _resolving = [];
    private readonly List<(HttpBlock Block, HttpLine Variable)> _doubtful = [];
    private HttpBlock _block = null!;
    private EarlierRequests _earlier = null!;
    private int _placeholders;
    private int _items;
    private long _size;
    private long _roomForFiles = RequestFiles.MaxSize;

    /// <summary>Gets the names of the variables that were used.</summary>
    public HashSet<string> Used { get; } = [];

    /// <summary>Gets the used variables that have a text, each with whether that is secret.</summary>
    public Dictionary<string, bool> Texts { get; } = [];

    public IEnumerable<string> DefaultHeaders => environment.DefaultHeaders;

    public static FormatException Refuse(string placeholder, string why) => new($"'{{{{{Redaction.ForDisplay(placeholder)}}}}}' {why}");

    /// <summary>Begins the next request.</summary>
    public HttpVariables For(HttpBlock block, EarlierRequests earlier)
    {
        (_block, _earlier) = (block, earlier);
        _shared.Clear();
        var read = HandlerAction.Flatten(block.Handler).SelectMany(action => action.Value?.Flatten() ?? []);
        read.Where(formula => formula.Operation == Operation.Captured).ToList().ForEach(formula => earlier.FindSetters(formula.Text));
        return this;
    }

    /// <summary>Resolves a text. A placeholder that can't be resolved becomes a problem of the request.</summary>
    public List<RequestPart> Expand(string text, int line)
    {
        Count(text.Length);
        List<RequestPart> parts = [];
        foreach (var (i, piece) in Placeholder().Split(text).Index())
        {
            _block.Try(line, () => parts.AddRange(i % 2 == 1 ? Resolve(piece.Trim(), line, 1) : ReadText(piece)));
        }

        return parts;
    }

    /// <summary>Returns an entry of Rider's <c>Security.Auth</c>.</summary>
    public RiderAuth FindAuth(string id, int line, int depth = 0) => new(environment, id, text => ExpandValue(text, id, line, depth));

    /// <summary>Resolves the name of a file, and returns its path.</summary>
    public string ExpandPath(string text, int line)
    {
        CountItem();
        var parts = ExpandValue(text, "", line, 0);
        return parts.TrueForAll(part => part.Kind == PartKind.Text)
            ? _block.Document.Locate(RequestParts.Show(parts))
            : throw new FormatException("The name of a file can't change during the run.");
    }

    /// <summary>Reads a file that is sent as it is.</summary>
    public RequestPart ReadBody(string name, int line)
    {
        var part = RequestFiles.ReadBody(ExpandPath(name, line), _roomForFiles);
        _roomForFiles -= part.Bytes?.Length ?? 0;
        return _roomForFiles >= 0 ? part : throw new FormatException(RequestFiles.TooLarge);
    }

    /// <summary>Reads a file that is changed before it is sent.</summary>
    public byte[] ReadFile(string name, int line)
    {
        var bytes = RequestFiles.ReadBytes(ExpandPath(name, line));
        Count(bytes.Length);
        return bytes;
    }

    /// <summary>Counts a header, an option, or a file. Each takes far more memory than its text.</summary>
    public void CountItem()
    {
        if (++_items > MaxItems)
        {
            throw new FormatException("The file has more than 50,000 headers, options, and included files. Split it.");
        }
    }

    /// <summary>Notes a definition that may be a line of a body. It is a variable if a request uses it.</summary>
    public void Doubt(HttpLine variable) => _doubtful.Add((_block, variable));

    /// <summary>Rejects the doubtful definitions that no request uses. Call it after the last request.</summary>
    /// <param name="isPartial">Whether some requests weren't read.</param>
    public void CheckUseOfDoubtful(bool isPartial)
    {
        if (isPartial && _doubtful.Count > 0)
        {
            var documents = _doubtful.Select(doubtful => doubtful.Block.Document).Distinct();
            var lines = documents.SelectMany(document => document.Requests.SelectMany(block => block.Lines)
                .Concat(document.Variables.SelectMany(values => values)));
            Used.UnionWith(
                lines.SelectMany(line => Placeholder().Scan(line.Text)).Select(found => found.Groups[1].Value.Trim(' ', '%')));
        }

        foreach (var (block, variable) in _doubtful.Where(doubtful => !Used.Contains(doubtful.Variable.Text)))
        {
            BodyReader.RefuseVariable(block, variable);
        }
    }

    // A few variables that use each other can grow without bounds.
    private void Count(int size)
    {
        if ((_size += size) > RequestFiles.MaxSize)
        {
            throw new FormatException(RequestFiles.TooLarge);
        }
    }

    private static List<RequestPart> ReadText(string text) => text switch
    {
        "" => [],
        _ when text.Contains("{{", StringComparison.Ordinal) =>
            throw new FormatException("A '{{' has no matching '}}'. Close it, or send the text from a file with '< ./file'."),
        _ => [new(PartKind.Text, text)],
    };

    // A variable has one value in a request, so each function in it is called once.
    private List<RequestPart> ExpandValue(string text, string variable, int line, int depth)
    {
        Count(text.Length);
        List<RequestPart> parts = [];
        foreach (var (i, piece) in Placeholder().Split(text).Index())
        {
            var resolved = i % 2 == 1 ? Resolve(piece.Trim(), line, depth + 1) : ReadText(piece);
            if (i % 2 == 1 && piece.TrimStart().StartsWith('$') && resolved is [{ Kind: not PartKind.Text, Shared: 0 } value, ..])
            {
                _shared.TryAdd((variable, text, i), _shared.Count + 1);
                resolved[0] = value with { Shared = _shared[(variable, text, i)] };
            }

            parts.AddRange(resolved);
        }

        return parts;
    }

    private List<RequestPart> Resolve(string name, int line, int depth)
    {
        if (depth > MaxDepth)
        {
            throw Refuse(name, $"refers to itself, or is nested more than {MaxDepth} deep. Give it a value.");
        }

        if (++_placeholders > MaxPlaceholders)
        {
            throw new FormatException("The file uses more than 10,000 placeholders. Split it.");
        }

        var plain = name.TrimStart('%');
        var parts = plain switch
        {
            ['$', ..] => ResolveFunction(plain, line, depth),
            _ when _earlier.Resolve(plain) is { } part => [part],
            _ => _resolving.Contains(plain) ? ResolveHidden(plain, line, depth) : ResolveVariable(plain, line, depth),
        };
        return name.Take(Math.Min(name.Length - plain.Length, MaxDepth))
            .Aggregate(parts, (encoded, _) => RequestParts.Encode(encoded, PartEncoding.Percent));
    }

    // Inside its own definition, a name means the environment's value.
    private List<RequestPart> ResolveHidden(string name, int line, int depth) => environment.Find(name) is { } hidden
        ? ExpandVariable(name, hidden, line, depth)
        : throw Refuse(name, $"refers to itself. {AdviseEnvironment(name) ?? "Give it a value, here or in an environment."}");

    private List<RequestPart> ResolveVariable(string name, int line, int depth)
    {
        _resolving.Add(name);
        try
        {
            return ChooseValue(name, line, depth);
        }
        finally
        {
            _resolving.Remove(name);
        }
    }

    private List<RequestPart> ChooseValue(string name, int line, int depth)
    {
        Used.Add(name);
        if (parameters.TryGetValue(name, out var given) || _block.Constants.TryGetValue(name, out given))
        {
            return ExpandVariable(name, new(PartKind.Text, given) { Secret = environment.IsPrivate(name) ? name : null }, line, depth);
        }

        if (_block.Prompts.Contains(name))
        {
            throw Refuse(name, $"is asked for by '@prompt'. Pass it with --param {name}=VALUE.");
        }

        var isCertain = _earlier.FindSetters(name);
        var value = isCertain == true ? null : FindDefinition(name, line);
        if (isCertain is null)
        {
            return value is null
                ? throw Refuse(name, $"isn't defined. {AdviseEnvironment(name) ?? Advise(name)}{environment.Unreadable}")
                : ExpandVariable(name, value, line, depth);
        }

        var fallback = value is null ? null : ExpandVariable(name, value, line, depth);
        var isFixed = fallback?.TrueForAll(part => part.Kind is PartKind.Text or PartKind.Column) == true;
        return [new(PartKind.Captured, name) { Fallback = isFixed ? [.. fallback!] : null }];
    }

    // A variable can be defined again further down, and be used above its only definition.
    private RequestPart? FindDefinition(string name, int line)
    {
        if (data.Has(name))
        {
            return new(PartKind.Column, name);
        }

        var values = _block.Document.Variables[name];
        return values.LastOrDefault(value => value.Number < line, values.FirstOrDefault()).Text is { } text
            ? new(PartKind.Text, text)
            : environment.Find(name);
    }

    private List<RequestPart> ExpandVariable(string name, RequestPart value, int line, int depth)
    {
        var isSecret = value.Secret is not null || Credentials.IsName(name);
        if (value.Kind == PartKind.Text)
        {
            Texts.TryAdd(name, isSecret);
        }

        var parts = value.Kind == PartKind.Column ? [value] : ExpandValue(value.Text, name, line, depth);
        return isSecret ? [.. RequestParts.Join([.. parts]).Select(Hide)] : parts;

        RequestPart Hide(RequestPart part) =>
            part is { Kind: PartKind.Text, Secret: null, Text: not ("Bearer " or "Basic " or "/" or ":" or " ") }
                ? part with { Secret = name }
                : part;
    }

    private string? AdviseEnvironment(string name) =>
        environment.Miss(name) is [_, ..] known ? $"Choose an environment that has it: -e {string.Join(", -e ", known)}." : null;

    private string Advise(string name)
    {
        if (_block.Document.Requests.Any(block => block.Sets.ContainsKey(name)))
        {
            return "A handler sets it only after this request. Move its request up, or pass a value with --param.";
        }

        if (data.Names is { } files)
        {
            return $"Name a column of {files} after this variable, or write a line such as '@name = value'.";
        }

        var names = _block.Document.Variables.Select(variable => variable.Key);
        return name.Length <= PlanLimits.MaxNameLength && NearestName.Find(name, names) is { } near
            ? $"Did you mean '{near}'?"
            : "Define it in a line such as '@name = value', or with --param. If another file sets it, name that with --login.";
    }

    private List<RequestPart> ResolveFunction(string call, int line, int depth)
    {
        string[] words = [.. Word().Scan(call).Select(word => word.Value)];
        return (words[0].ToLowerInvariant(), words[1..]) switch
        {
            ("$processenv", [var name]) => [ReadPrivate(name, Environment.GetEnvironmentVariable, "the environment")],
            ("$dotenv", [var name]) => [ReadPrivate(name, environment.FindInDotEnv, "the file .env")],
            (['$', 'e', 'n', 'v', '.', _, ..], []) => [ReadPrivate(words[0][5..], Environment.GetEnvironmentVariable, "the environment")],
            ("$shared", [var name]) =>
                ExpandVariable(name, environment.FindShared(name) ?? throw Refuse(call, "isn't defined. Add it to $shared."), line, depth),
            ("$auth.token", [var id]) =>
            [
                FindAuth(id.Trim('"', '\''), line, depth).FindMock()
                    ?? throw Refuse(call, "works only in a header. Write 'Authorization: Bearer' directly before it."),
            ],
            var (function, arguments) => HttpFunctions.Read(call, function, arguments),
        };

        // In %name, a variable holds the name.
        RequestPart ReadPrivate(string written, Func<string, string?> find, string place)
        {
            var name = written is ['%', .. var variable] ? RequestParts.Show(Resolve(variable, line, depth + 1)) : written;
            var value = find(name) ?? throw Refuse(call, $"has no value. Set {name} in {place}.");
            Count(value.Length);
            return new(PartKind.Text, value) { Secret = name };
        }
    }

    [GeneratedRegex(@"\{\{([^{}\r\n]*)\}\}")]
    public static partial Regex Placeholder();

    [GeneratedRegex("""("[^"]*"|'[^']*'|[^\s(),]+)""")]
    private static partial Regex Word();
}
