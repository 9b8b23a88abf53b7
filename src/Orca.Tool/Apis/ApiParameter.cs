using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace Orca.Tool.Apis;

/// <summary>A value that an operation needs.</summary>
/// <param name="Name">Its name in the document.</param>
/// <param name="Own">What the document says about it, or null.</param>
/// <param name="Before">The form of the path before it, which is that of its list.</param>
internal sealed record ApiParameter(string Name, IOpenApiParameter? Own, string Before)
{
    public IOpenApiSchema? Schema { get; init; } = Own?.Schema;

    public JsonNode? Example { get; init; } = Own?.Example ?? Own?.Examples?.Values.FirstOrDefault()?.Value;

    public bool IsInHeader => Own?.In == ParameterLocation.Header;

    /// <summary>Gets the word for what it selects, such as <c>pets</c>.</summary>
    public string Topic => LastWordOf(Before);

    /// <summary>Gets its name as a parameter of the test, such as <c>id-of-pets</c>. No option of Orca has such a name.</summary>
    public string Option => $"{Plain(Name, "value")}-of-{Plain(Topic, "api")}";

    public static string LastWordOf(string form) => form.Split('/').LastOrDefault(word => !word.Contains('{')) ?? "";

    /// <summary>Returns whether its name ends with that of a field, as <c>indexUid</c> does with <c>uid</c>.</summary>
    public bool EndsLike(string field) => Field.Stem(Name).EndsWith(Field.Stem(field), StringComparison.Ordinal);

    /// <summary>Returns the fields that it is sent as. An object has one for each property, or is one text.</summary>
    public IEnumerable<ApiParameter> Spread()
    {
        if (Own?.Content?.FirstOrDefault(type => ApiOperation.IsJson(type.Key)).Value is { } json)
        {
            return [this with { Example = (Example ?? json.Example ?? new Samples(isAnswer: false).Of(json.Schema))?.ToJsonString() }];
        }

        if (Samples.TypeOf(Schema) != JsonSchemaType.Object)
        {
            return [this];
        }

        var example = (Example ?? Samples.FindExample(Schema)) as JsonObject;
        var properties = Samples.ListSent(Schema).ConvertAll(one => new ApiParameter(one.Key, Own: null, Before)
        {
            Schema = one.Value,
            Example = example?[one.Key],
        });
        return Own?.Style == ParameterStyle.DeepObject ? properties.Select(one => one with { Name = $"{Name}[{one.Name}]" })
            : Own?.Explode == true && !IsInHeader ? properties
            : [this with { Example = string.Join(',', properties.Select(one => $"{one.Name},{Samples.FindGiven(one) ?? "1"}")) }];
    }

    private static string Plain(string name, string instead) =>
        string.Concat(name.Where(char.IsAsciiLetterOrDigit).Take(30)).ToLowerInvariant() is [_, ..] plain ? plain : instead;
}
