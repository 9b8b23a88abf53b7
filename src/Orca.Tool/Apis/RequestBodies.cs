using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.OpenApi;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Makes the body of a write. Its free texts and its ID are unique, so that it neither meets nor replaces another row.</summary>
internal sealed class RequestBodies(ApiOperation operation, ApiValues values)
{
    private const int UniqueLength = 20;

    public static IEnumerable<NamedValue> ListFields(CallBody? body) => body switch
    {
        { Kind: BodyKind.Json, Parts: [{ Value: Structure { Names: { } names } json }] } =>
            names.Zip(json.Items, (name, value) => new NamedValue(name.Key, value)),
        { Kind: BodyKind.Form or BodyKind.Multipart } => body.Parts,
        _ => [],
    };

    /// <summary>Returns the variable of a value that no other row has, or null.</summary>
    public static Variable? FindUnique(Value value) =>
        (value is Computed { Function: Function.ToInteger, Arguments: [var digits] } ? digits : value) is Variable { Source: null } unique
            ? unique
            : null;

    /// <summary>Returns null for another type than JSON or a form.</summary>
    public CallBody? Create(string type, OpenApiMediaType media)
    {
        var example = media.Example ?? media.Examples?.Values.FirstOrDefault()?.Value ?? Samples.FindExample(media.Schema);
        var isObject = Samples.TypeOf(media.Schema) == JsonSchemaType.Object;
        NamedValue[] fields = [.. Samples.ListSent(media.Schema).Select(one => Choose(one.Key, one.Value, example as JsonObject))];
        if (ApiOperation.IsJson(type))
        {
            var json = isObject
                ? new Structure([.. fields.Select(field => field.Value)], [.. fields.Select(field => (Value)field.Name)])
                : ToValue(example ?? new Samples(isAnswer: false).Of(media.Schema));
            return new(BodyKind.Json, type == "application/json" || type.Contains('*') ? null : type, new NamedValue("", json));
        }

        fields = [.. fields.Where(field => field.Value is not Structure).Select(field => field with { Value = AsText(field.Value) })];
        return type switch
        {
            "application/x-www-form-urlencoded" => new(BodyKind.Form, null, fields),
            "multipart/form-data" when fields is not [] => new(BodyKind.Multipart, null, fields),
            _ => null,
        };
    }

    private static bool Accepts(string? pattern, string text)
    {
        try
        {
            return pattern is null || Regex.IsMatch(text, pattern, RegexOptions.None, TimeSpan.FromMilliseconds(100));
        }
        catch (Exception e) when (e is ArgumentException or RegexMatchTimeoutException)
        {
            return false;
        }
    }

    private static Value AsText(Value value) => value switch
    {
        Constant constant => constant.Json,
        Computed { Function: Function.ToInteger, Arguments: [var text] } => text,
        _ => value,
    };

    private static Value ToValue(JsonNode? node, int depth = 0) => node?.GetValueKind() switch
    {
        _ when depth > 10 || node is null || node.IsJsonNullSentinel() => new Constant("null"),
        JsonValueKind.Object when node.AsObject() is var members =>
            new Structure([.. members.Select(one => ToValue(one.Value, depth + 1))], [.. members.Select(one => (Value)one.Key)]),
        JsonValueKind.Array => new Structure([.. node.AsArray().Select(item => ToValue(item, depth + 1))]),
        JsonValueKind.String => node.GetValue<string>(),
        JsonValueKind.Number => decimal.TryParse(node.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? new Constant(number.ToString(CultureInfo.InvariantCulture))
            : 1,
        _ => new Constant(node.ToJsonString()),
    };

    private NamedValue Choose(string name, IOpenApiSchema schema, JsonObject? example) => new(
        name,
        FindReference(name, schema) ?? MakeUnique(name, schema) ?? ToValue(example?[name] ?? new Samples(isAnswer: false).Of(schema)));

    // A field such as categoryId needs a row that exists.
    private Value? FindReference(string name, IOpenApiSchema schema)
    {
        var isOwnId = Field.Stem(name) is var stem && (stem == "id" || stem == $"{Field.Stem(operation.Topic)}id");
        var wanted = new ApiParameter(name, Own: null, Before: "?") { Schema = schema };
        var found = isOwnId || !stem.EndsWith("id", StringComparison.Ordinal) ? null
            : values.Fields.Where(field => field.Rate(wanted) >= 45).MaxBy(field => field.Rate(wanted))?.ReadFor(wanted);
        return found is not null && Samples.TypeOf(schema) == JsonSchemaType.Integer ? new Computed(Function.ToInteger, found) : found;
    }

    private Value? MakeUnique(string name, IOpenApiSchema schema)
    {
        var (parts, stem) = (Samples.Flatten(schema), Field.Stem(name));
        var longest = parts.Min(part => part.MaxLength) ?? int.MaxValue;
        var start = "load".PadRight(Math.Clamp(parts.Max(part => part.MinLength) ?? 0, UniqueLength, 1_000) - 16, 'x');
        var made = (Samples.TypeOf(schema), Samples.FormatOf(schema)) switch
        {
            (JsonSchemaType.Integer, _) when stem == "id" || stem == $"{Field.Stem(operation.Topic)}id" =>
                new Computed(Function.ToInteger, new Variable(name, new Computed(Function.UniqueLike, "1", "000000000"))),
            (not JsonSchemaType.String, _) => null,
            _ when Samples.IsEnum(schema) || !parts.TrueForAll(part => Accepts(part.Pattern, $"{start}12abcdefghijklmn")) => null,
            _ when Credentials.IsName(name) => new Computed(Function.Unique, "Aa-"),
            (_, "uuid") => new Computed(Function.NewGuid),
            (_, "email") => Value.Join(new Computed(Function.Unique, start), "@example.com"),
            (_, null) when longest >= UniqueLength => new Computed(Function.Unique, start),
            (_, null) when longest >= 8 => new Computed(Function.UniqueLike, "", new string('a', longest)),
            _ => (Value?)null,
        };
        return made is null or Computed { Function: Function.ToInteger } ? made : new Variable($"new {name}", made);
    }
}
