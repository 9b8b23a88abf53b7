using System.Text.Json;
using Microsoft.OpenApi;
using Orca.Pages.Values;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>A value in a response, which a later request may need.</summary>
/// <param name="Source">The operation that answered.</param>
/// <param name="Keys">The names and indexes that lead to it.</param>
/// <param name="Text">The value in the rehearsal or, without one, a sample.</param>
/// <param name="IsNumber">Whether JSON has it as a number.</param>
internal sealed record Field(ApiOperation Source, object[] Keys, string Text, bool IsNumber)
{
    private const int Deepest = 5, MostFields = 300, LongestText = 100;

    private readonly Dictionary<string, Variable> _variables = [];

    public string Path => JsonPath.Write(Keys);

    /// <summary>Gets the names that lead to it from its item of a list, or else from the whole response.</summary>
    public string[] Names => field ??= [.. Keys.Reverse().TakeWhile(key => key is string).Reverse().Cast<string>()];

    /// <summary>Lists the short values of a response. Of a list, it takes the first item.</summary>
    public static List<Field> ListAll(ApiOperation source, string json)
    {
        return JsonPath.Parse(json) is { } root ? [.. List(root, []).Take(MostFields)] : [];

        IEnumerable<Field> List(JsonElement node, object[] keys) => node.ValueKind switch
        {
            _ when keys.Length > Deepest => [],
            JsonValueKind.Array => node.EnumerateArray().Take(1).SelectMany(item => List(item, [.. keys, 0])),
            JsonValueKind.Object => node.EnumerateObject().Where(member => !member.Name.Contains('\'', StringComparison.Ordinal))
                .SelectMany(member => List(member.Value, [.. keys, member.Name])),
            JsonValueKind.String or JsonValueKind.Number when JsonPath.TextOf(node) is { Length: > 0 and <= LongestText } text
                && keys is [.., var last] && !Credentials.IsName($"{last}") && ApiValues.IsUsable(text) =>
                [new(source, keys, text, node.ValueKind == JsonValueKind.Number)],
            _ => [],
        };
    }

    /// <summary>Returns a name in small letters and digits, without a plural's ending, so that <c>Pets</c> equals <c>pet</c>.</summary>
    public static string Stem(string name)
    {
        var plain = string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
        return plain is [_, _, .., 's'] ? plain[..^1] : plain;
    }

    /// <summary>Returns whether a name is <c>id</c> or, among <c>pets</c>, <c>petId</c>.</summary>
    public static bool IsIdOf(string topic, string name) => Stem(name) == "id" || RefersTo(topic, name);

    /// <summary>Returns whether a name is such as <c>petId</c> for <c>pets</c>, or <c>city_id</c> for <c>cities</c>.</summary>
    public static bool RefersTo(string topic, string name) =>
        Stem(name) is [_, .., 'i', 'd'] stem && $"{Stem(topic)}id" is var id && (stem == id || stem.Replace("yid", "ieid") == id);

    /// <summary>Returns the variable that a test reads it into for a parameter. A short name also gets the word before it.</summary>
    public Variable ReadFor(ApiParameter wanted)
    {
        var hint = wanted.Name.Length <= 2 || wanted.Name == "name" ? $"{Stem(wanted.Topic)} {wanted.Name}" : wanted.Name;
        _variables.TryAdd(hint, new(hint, new Extraction(Source.Number, ExtractionKind.Json, Path)));
        return _variables[hint];
    }

    /// <summary>Returns whether it is the ID that a name such as <c>ownerId</c> refers to.</summary>
    public bool IsReferredBy(string name) => Names switch
    {
        [var own] => IsIdOf(Source.Topic, own) && RefersTo(Source.Topic, name),
        [var parent, var own] => Stem(own) == "id" && RefersTo(parent, name),
        _ => false,
    };

    /// <summary>Rates how likely it is the value of a parameter, by paths, names, and types. Null if it can't be.</summary>
    public int? Rate(ApiParameter wanted)
    {
        var name = Stem(wanted.Name);
        var topic = Stem(wanted.Topic);
        var relation = Source.Form == wanted.Before ? 100 : IsAbout(topic) || IsAbout(name) || RefersTo(Source.Topic, name) ? 40 : 0;
        if (RateName(name, isRelated: relation > 0) is not { } likeness
            || !Fits(Samples.TypeOf(wanted.Schema), Samples.FormatOf(wanted.Schema)))
        {
            return null;
        }

        var isOwnId = Names is [var own] && IsIdOf(wanted.Topic, own) && name.EndsWith("id", StringComparison.Ordinal);
        var isOtherType = IsNumber && likeness < 40 && Samples.TypeOf(wanted.Schema) == JsonSchemaType.String;
        var isLoose = Text.AsSpan().ContainsAny(' ', '/', ':');
        return relation + (isOwnId && relation > 0 ? Math.Max(likeness, 40) : likeness)
            + (Keys.OfType<int>().Count() == 1 ? 10 : 0) - (isOtherType ? 25 : 0) - (isLoose ? 30 : 0);
    }

    private bool IsAbout(string word) =>
        word.Length > 1 && Source.Form.Split('/').TakeLast(2).Concat(Keys.OfType<string>().Take(1)).Any(one => Stem(one) == word);

    private bool Fits(JsonSchemaType type, string? format) => type switch
    {
        JsonSchemaType.Integer => long.TryParse(Text, out _),
        JsonSchemaType.Number => IsNumber,
        JsonSchemaType.String => format != "uuid" || Guid.TryParse(Text, out _),
        _ => false,
    };

    private int? RateName(string name, bool isRelated) => Array.ConvertAll(Names, Stem) switch
    {
        [var own] when own == name && (isRelated || name != "id") => 50,
        [.., var parent, var own] when parent + own == name => 45,
        [_, var own] when own == name && name != "id" => 35,
        [var parent, _] when parent == name => 35,
        _ when !isRelated => null,
        [[.., 'i', 'd'] own] when name.StartsWith(own, StringComparison.Ordinal) => 42,
        [{ Length: > 1 } own] when name.EndsWith(own, StringComparison.Ordinal) => 40,
        [var own] when own.EndsWith(name, StringComparison.Ordinal) => 25,
        ["id"] => 20,
        [] or [_] => 0,
        _ => null,
    };
}
