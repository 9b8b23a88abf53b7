using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.OpenApi;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Makes the body of a write. Its free texts and its ID are unique, so that it neither meets nor replaces another row.</summary>
/// <param name="operation">The write.</param>
/// <param name="findId">Returns the value of a field that names a row, or null.</param>
internal sealed class RequestBodies(ApiOperation operation, Func<string, Value?> findId)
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
        NamedValue[] fields =
        [
            .. Samples.ListSent(media.Schema).Where(one => !IsDispensable(one.Key, one.Value, media.Schema))
                .Select(one => Choose(one.Key, one.Value, example as JsonObject)),
        ];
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

    private static Value? Convert(Value? text, IOpenApiSchema schema) =>
        text is not null && Samples.TypeOf(schema) == JsonSchemaType.Integer ? new Computed(Function.ToInteger, text) : text;

    // A made-up GUID refers to no row.
    private bool IsDispensable(string name, IOpenApiSchema schema, IOpenApiSchema? body) =>
        Samples.FormatOf(schema) == "uuid" && !Samples.IsRequired(Samples.Flatten(body), name) && findId(name) is null;

    private NamedValue Choose(string name, IOpenApiSchema schema, JsonObject? example) => new(
        name,
        Convert(findId(name), schema)
            ?? MakeUnique(name, schema)
            ?? ToValue(example?[name] ?? new Samples(isAnswer: false).Of(schema)));

    private Value? MakeUnique(string name, IOpenApiSchema schema)
    {
        var parts = Samples.Flatten(schema);
        var longest = parts.Min(part => part.MaxLength) ?? int.MaxValue;
        var start = "load".PadRight(Math.Clamp(parts.Max(part => part.MinLength) ?? 0, UniqueLength, 1_000) - 16, 'x');
        var made = (Samples.TypeOf(schema), Samples.FormatOf(schema)) switch
        {
            (JsonSchemaType.Integer, _) when Field.IsIdOf(operation.Topic, name) =>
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
