using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Orca.Tool.Apis;

/// <summary>Makes one value that fits a schema: from its example, its default, its enum, or else its type.</summary>
/// <param name="isAnswer">Whether it stands for a response, which has all properties. A request has only those that it must.</param>
internal sealed class Samples(bool isAnswer)
{
    private const int Deepest = 5;

    private static readonly Dictionary<string, string> Formats = new()
    {
        ["date"] = "2026-01-01",
        ["date-time"] = "2026-01-01T00:00:00Z",
        ["time"] = "12:00:00",
        ["email"] = "ada@example.com",
        ["uri"] = "https://example.com/",
        ["url"] = "https://example.com/",
        ["uuid"] = "00000000-0000-4000-8000-000000000001",
        ["ipv4"] = "192.0.2.1",
        ["byte"] = "dGVzdA==",
    };

    // Schemas can refer to each other, and so describe endless values.
    private int _left = 500;

    /// <summary>Returns the value that the document names for a parameter, as text, or null.</summary>
    public static string? FindGiven(ApiParameter parameter) => TextOf(parameter.Example ?? FindGiven(Flatten(parameter.Schema)));

#pragma warning disable CS0618 // Documents before 3.1 have no other example.
    public static JsonNode? FindExample(IOpenApiSchema? schema) => schema?.Example ?? schema?.Examples?.FirstOrDefault();
#pragma warning restore CS0618

    /// <summary>Returns the text of a value, or of the first one in a list. Null for anything else.</summary>
    public static string? TextOf(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.String => value.IsJsonNullSentinel() ? null : value.GetValue<string>(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.ToJsonString(),
        JsonValueKind.Array => TextOf(value.AsArray().FirstOrDefault()),
        _ => null,
    };

    /// <summary>Lists a schema with those that it is made of. Of alternatives, that is the first.</summary>
    public static List<IOpenApiSchema> Flatten(IOpenApiSchema? schema)
    {
        List<IOpenApiSchema> all = schema is null ? [] : [schema];
        for (var i = 0; i < all.Count && all.Count < 20; i++)
        {
            // A reference looks its target up again for each property.
            all[i] = (all[i] as OpenApiSchemaReference)?.RecursiveTarget ?? all[i];
            var alternatives = (all[i].OneOf ?? []).Concat(all[i].AnyOf ?? []).Where(one => one.Type != JsonSchemaType.Null);
            all.AddRange([.. all[i].AllOf ?? [], .. alternatives.Take(1)]);
        }

        return all;
    }

    public static JsonSchemaType TypeOf(IOpenApiSchema? schema) => TypeOf(Flatten(schema));

    public static string? FormatOf(IOpenApiSchema? schema) =>
        Flatten(schema).Select(part => part.Format).FirstOrDefault(one => one is not null);

    public static bool IsEnum(IOpenApiSchema? schema) => Flatten(schema).Exists(part => part.Enum?.Count > 0 || part.Const is not null);

    public static bool IsRequired(List<IOpenApiSchema> parts, string name) => parts.Exists(part => part.Required?.Contains(name) == true);

    /// <summary>Lists the properties that a request sends: the required ones or, without any, those that are no object or list.</summary>
    public static List<KeyValuePair<string, IOpenApiSchema>> ListSent(IOpenApiSchema? schema)
    {
        var parts = Flatten(schema);
        var writable = ListProperties(parts).Where(one => !Flatten(one.Value).Append(one.Value).Any(part => part.ReadOnly)).ToList();
        return writable.FindAll(property => IsRequired(parts, property.Key)) is [_, ..] required
            ? required
            : writable.FindAll(property => TypeOf(property.Value) is not (JsonSchemaType.Object or JsonSchemaType.Array)
                && !property.Key.Equals("id", StringComparison.OrdinalIgnoreCase));
    }

    public JsonNode? Of(IOpenApiSchema? schema, int depth = 0)
    {
        var parts = Flatten(schema);
        var type = TypeOf(parts);
        if (parts is [] || depth > Deepest || --_left < 0)
        {
            return null;
        }

        return FindGiven(parts) is { } given && !(isAnswer && given is not JsonValue) ? given.DeepClone() : type switch
        {
            JsonSchemaType.Object => new JsonObject((isAnswer ? ListProperties(parts) : ListSent(schema))
                .Select(property => KeyValuePair.Create(property.Key, Of(property.Value, depth + 1)))),
            JsonSchemaType.Array when Of(parts.Find(part => part.Items is not null)?.Items, depth + 1) is var item =>
                item is null ? new JsonArray() : new JsonArray(item),
            JsonSchemaType.Integer or JsonSchemaType.Number => Math.Min(
                Math.Max(1, parts.Max(part => NumberOf(part.Minimum) ?? (NumberOf(part.ExclusiveMinimum) + 1)) ?? 1),
                parts.Min(part => NumberOf(part.Maximum)) ?? long.MaxValue),
            JsonSchemaType.Boolean => false,
            _ => Formats.GetValueOrDefault(FormatOf(schema) ?? "")
                ?? "test".PadRight(Math.Clamp(parts.Max(part => part.MinLength) ?? 0, 0, 1_000), 't'),
        };
    }

    private static JsonNode? FindGiven(List<IOpenApiSchema> parts) => parts
        .SelectMany(part => (JsonNode?[])[part.Const, FindExample(part), part.Default, .. part.Enum ?? []])
        .FirstOrDefault(value => value is not null && !value.IsJsonNullSentinel());

    // ASP.NET Core gives a number the types integer and string.
    private static JsonSchemaType TypeOf(List<IOpenApiSchema> parts) => parts.Select(part => part switch
    {
        { Type: { } type } when (type & ~JsonSchemaType.Null) != 0 => ((JsonSchemaType[])
            [JsonSchemaType.Integer, JsonSchemaType.Number, JsonSchemaType.Boolean, JsonSchemaType.Object, JsonSchemaType.Array])
            .FirstOrDefault(one => type.HasFlag(one), JsonSchemaType.String),
        { Properties.Count: > 0 } => JsonSchemaType.Object,
        _ => (JsonSchemaType?)null,
    }).FirstOrDefault(type => type is not null) ?? JsonSchemaType.String;

    private static IEnumerable<KeyValuePair<string, IOpenApiSchema>> ListProperties(List<IOpenApiSchema> parts) =>
        parts.SelectMany(part => part.Properties?.AsEnumerable() ?? []).DistinctBy(property => property.Key).Take(100);

    private static long? NumberOf(string? text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) && Math.Abs(number) < 1e15 ? (long)Math.Ceiling(number) : null;
}
