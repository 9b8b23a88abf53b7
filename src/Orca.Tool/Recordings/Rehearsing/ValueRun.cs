using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orca.Execution.Requests;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Computes the values of a script as its C# does, and keeps its variables.</summary>
internal sealed class ValueRun(VirtualUser user, Player player)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly Dictionary<Function, Func<VirtualUser, string[], object>> OfTexts = new()
    {
        [Function.Target] = (user, _) => user.Context.Target!.AbsoluteUri,
        [Function.Cookie] = (user, texts) => user.ReadCookie(texts[0], texts.ElementAtOrDefault(1) ?? ""),
        [Function.Unique] = (user, texts) => user.Unique(texts[0]),
        [Function.UniqueLike] = (user, texts) => user.Unique(texts[0], texts[1]),
        [Function.NewGuid] = (_, _) => $"{Guid.NewGuid()}",
        [Function.NewGuidDigits] = (_, _) => $"{Guid.NewGuid():N}",
        [Function.NewHex] = (_, texts) => RandomNumberGenerator.GetHexString(int.Parse(texts[0], Invariant), lowercase: true),
        [Function.NewPkce] = (user, _) => user.NewPkce(),
        [Function.UnixSeconds] = (user, _) => user.Context.Clock.GetUtcNow().ToUnixTimeSeconds().ToString(Invariant),
        [Function.UnixMilliseconds] = (user, _) => user.Context.Clock.GetUtcNow().ToUnixTimeMilliseconds().ToString(Invariant),
        [Function.IsoSeconds] = (user, _) => $"{user.Context.Clock.GetUtcNow():s}",
        [Function.IsoMilliseconds] = (user, _) => $"{user.Context.Clock.GetUtcNow():O}"[..23],
        [Function.Suffix] = (_, texts) => texts[0][^int.Parse(texts[1], Invariant)..],
        [Function.ToSlug] = (_, texts) => texts[0].ToLowerInvariant().Replace(' ', '-'),
        [Function.ToHtml] = (_, texts) => WebUtility.HtmlEncode(texts[0]),
        [Function.ToBase64] = (_, texts) => Convert.ToBase64String(Encoding.UTF8.GetBytes(texts[0])),
        [Function.ToBytes] = (_, texts) => Encoding.UTF8.GetBytes(texts[0]),
        [Function.ToInteger] = (_, texts) => long.Parse(texts[0], Invariant),
        [Function.FromJson] = (_, texts) => JsonElement.Parse(texts[0]),
    };

    private readonly Dictionary<Variable, object> _variables =
        new() { [Variable.Name] = player.Name, [Variable.Password] = player.Password };

    /// <summary>Gets or sets the open tab.</summary>
    public WebPage? Page { get; set; }

    public void Set(Variable variable, string text) => _variables[variable] = text;

    public byte[] Bytes(Value value) => (byte[])Get(value);

    public string Text(Value value) => value is Constant constant ? constant.Json : Convert.ToString(Get(value), Invariant)!;

    public string? TextAt(Value[] values, int index) => index < values.Length ? Text(values[index]) : null;

    public WebPage Within(WebPage page, Value? selector) => selector is null ? page : page.Within(Text(selector));

    public object Get(Value value) => value switch
    {
        Literal literal => literal.Text,
        Constant constant => JsonElement.Parse(constant.Json),
        Variable variable => _variables.TryGetValue(variable, out var known) ? known : _variables[variable] = Get(variable.Definition!),
        Secret secret => OneUser.FindSecret(secret.Name)!,
        Encoded(var text, PartEncoding.Json) => RequestValues.EncodeJson(Text(text)),
        Encoded encoded => Uri.EscapeDataString(Text(encoded.Text)),
        Structure { Names: { } names } structure => names.Select(Text).Zip(structure.Items.Select(Get)).ToDictionary(),
        Structure structure => structure.Items.Select(Get).ToArray(),
        Computed computed => Compute(computed.Function, computed.Arguments),
        Joined joined => string.Concat(joined.Texts.Select(Text)),
        _ => throw new NotSupportedException($"A recording has no {value.GetType().Name}."),
    };

    public string Read(Extraction place, WebPage reply)
    {
        var (first, second) = (Text(place.Arguments[0]), TextAt(place.Arguments, 1));
        return place.Kind switch
        {
            ExtractionKind.Header => reply.Header(first),
            ExtractionKind.Query => reply.Query(first),
            ExtractionKind.Json => reply.Json(first, second),
            ExtractionKind.Attribute => Within(reply, place.Within).Read(first, second),
            ExtractionKind.MatchInPath => reply.Match(first, reply.Address.AbsolutePath),
            ExtractionKind.MatchInHeader => reply.Match(first, reply.Header(second!)),
            _ => Within(reply, place.Within).Match(first),
        };
    }

    private object Compute(Function function, Value[] arguments) => function switch
    {
        Function.Recorded => Get(arguments[1]),
        Function.OpenPage => Page!.Address.AbsoluteUri,
        Function.DataFile => File.ReadAllBytes(Path.Join(player.DataFolder, Text(arguments[0]))),
        Function.Verifier => (((string, string))Get(arguments[0])).Item1,
        Function.Challenge => (((string, string))Get(arguments[0])).Item2,
        Function.ToJson => JsonSerializer.Serialize(Get(arguments[0])),
        _ => OfTexts[function](user, [.. arguments.Select(Text)]),
    };
}
