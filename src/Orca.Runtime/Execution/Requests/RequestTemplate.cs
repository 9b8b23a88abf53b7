namespace Orca.Execution.Requests;

/// <summary>A request of the built-in test. Files and variables are resolved; only values that change with each request are open.</summary>
/// <param name="Name">The name of its step.</param>
/// <param name="Method">The HTTP method.</param>
/// <param name="Url">An absolute address, or a path that continues the target.</param>
/// <param name="Headers">The headers, with those of the body.</param>
/// <param name="Body">The body; empty for none.</param>
/// <param name="Version">1, 2, or 3 for HTTP/1.0, 2, or 3, or 0 for the plan's.</param>
internal sealed record RequestTemplate(string Name, string Method, RequestPart[] Url, HeaderTemplate[] Headers, RequestPart[] Body, int Version = 0)
{
    /// <summary>Gets whether a user sends it once, at its start.</summary>
    public bool IsLogin { get; init; }

    public bool IgnoresRedirects { get; init; }

    public bool IgnoresCookies { get; init; }

    /// <summary>Gets whether its response can report GraphQL errors.</summary>
    public bool IsGraphQl { get; init; }

    /// <summary>Gets the timeout that replaces the plan's, or null.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Gets the error statuses that don't fail it, or null.</summary>
    public int[]? Expected { get; init; }

    /// <summary>Gets what is done with its response, or null.</summary>
    public HandlerAction[]? Handler { get; init; }

    /// <summary>Gets whether another version will do. Default: no. With a policy, version 0 is HTTP/1.1.</summary>
    public HttpVersionPolicy? VersionPolicy { get; init; }

    /// <summary>Returns the HTTP version that replaces the plan's, or null.</summary>
    public (Version Number, HttpVersionPolicy Policy)? GetVersion() => (Version, VersionPolicy) switch
    {
        (0, null) => null,
        (0, { } policy) => (new Version(1, 1), policy),
        _ => (new Version(Version, 0), VersionPolicy ?? HttpVersionPolicy.RequestVersionExact),
    };

    /// <summary>Lists the headers for one server. A credential from the command line replaces the file's only for the target.</summary>
    public HeaderTemplate[] ListHeaders(bool isForTarget)
    {
        var given = Headers.Where(header => header.IsForTarget).Select(header => header.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return [.. Headers.Where(header => !given.Contains(header.Name) || header.IsForTarget == isForTarget)];
    }

    public IEnumerable<Formula> GetFormulas() => HandlerAction.Flatten(Handler).SelectMany(action => action.Value?.Flatten() ?? []);

    public IEnumerable<RequestPart> GetParts() => Url.Concat(Headers.SelectMany(header => header.Value)).Concat(Body)
        .SelectMany(part => (part.Fallback ?? []).Prepend(part));

    /// <summary>Returns the request with other parts in its address, in each header, and in its body.</summary>
    public RequestTemplate ChangeParts(Func<RequestPart[], IEnumerable<RequestPart>> change) => this with
    {
        Url = [.. change(Url)],
        Headers = [.. Headers.Select(header => header with { Value = [.. change(header.Value)] })],
        Body = [.. change(Body)],
    };

    /// <summary>Returns whether its handler reads something.</summary>
    public bool Reads(Operation source) => GetFormulas().Any(formula => formula.Operation == source);
}

/// <summary>A header. With <paramref name="IsBasic"/>, its value is <c>user:password</c>, which is sent as basic authentication.</summary>
internal sealed record HeaderTemplate(string Name, RequestPart[] Value, bool IsBasic = false)
{
    /// <summary>Gets whether it is a credential from the command line, which no other origin gets.</summary>
    public bool IsForTarget { get; init; }
}

/// <summary>A piece of an address, a header, or a body.</summary>
internal sealed record RequestPart(PartKind Kind, string Text = "")
{
    /// <summary>Gets the name of the private variable that the text came from, or null.</summary>
    public string? Secret { get; init; }

    /// <summary>Gets the index of the request whose response has the value, or null.</summary>
    public int? Request { get; init; }

    /// <summary>Gets the lowest random number, or the seconds to add to the time.</summary>
    public long From { get; init; }

    /// <summary>Gets the number above the highest random number.</summary>
    public long To { get; init; }

    /// <summary>Gets the names and indexes that lead to a JSON value.</summary>
    public JsonStep[]? Path { get; init; }

    public byte[]? Bytes { get; init; }

    /// <summary>Gets the months to add to the time.</summary>
    public int Months { get; init; }

    /// <summary>Gets the milliseconds to add to the time.</summary>
    public int Milliseconds { get; init; }

    /// <summary>Gets a number that the parts with the same value in a request have in common, or 0.</summary>
    public int Shared { get; init; }

    /// <summary>Gets how the value is encoded. A text is already encoded.</summary>
    public PartEncoding Encoding { get; init; }

    /// <summary>Gets a private text as it was before it was encoded, or null.</summary>
    public string? Unencoded { get; init; }

    /// <summary>Gets the texts that stand in for a captured value while the user has none, or null.</summary>
    public RequestPart[]? Fallback { get; init; }

    public static string Encode(string text, PartEncoding encoding) => encoding switch
    {
        PartEncoding.Percent => Uri.EscapeDataString(text),
        PartEncoding.Form => RequestValues.EncodeForm(text),
        PartEncoding.Field => RequestValues.EncodeField(text),
        PartEncoding.Json => RequestValues.EncodeJson(text),
        PartEncoding.Path => RequestValues.EncodePath(text),
        _ => text,
    };
}

/// <summary>A member's name, or else an item's index.</summary>
internal sealed record JsonStep(string? Name, int Index);

/// <summary>The kinds of parts. Drones get the numbers, so add new kinds at the end.</summary>
internal enum PartKind
{
    Text,
    Bytes,
    Guid,
    RandomInt,
    Timestamp,

    /// <summary>The time in UTC. The text is its format.</summary>
    DateTime,

    /// <summary>A header of an earlier response. The text is its name.</summary>
    ResponseHeader,
    ResponseBody,

    /// <summary>A value in the JSON of an earlier response. The text is its path as written.</summary>
    ResponseJson,

    /// <summary>A value that a handler has set for the user. The text is its name.</summary>
    Captured,

    /// <summary>As many random characters of the text as <see cref="RequestPart.To"/> says.</summary>
    RandomText,

    /// <summary>A random number whose limits are in millionths.</summary>
    RandomFloat,

    /// <summary>An <see cref="UploadFile"/>. The text is its path.</summary>
    File,

    /// <summary>A value from a <see cref="DataColumn"/>. The text is its name.</summary>
    Column,
}

/// <summary>The ways to encode a value. Drones get the numbers, so add new ones at the end.</summary>
internal enum PartEncoding
{
    None,
    Percent,
    Form,
    Field,
    Json,
    Path,
}
