using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Creates the JSON schema of reports from the report's types. The descriptions come from their XML comments.</summary>
internal sealed partial class ReportSchema
{
    private readonly Dictionary<string, XElement> _comments = XDocument.Load(Path.ChangeExtension(typeof(RunReport).Assembly.Location, ".xml"))
        .Descendants("member").ToDictionary(member => (string)member.Attribute("name")!);

    private readonly SortedDictionary<string, JsonNode> _definitions = new(StringComparer.Ordinal);

    public static string Write()
    {
        var writer = new ReportSchema();
        var report = ReportJsonContext.Default.Options.GetJsonSchemaAsNode(typeof(RunReport), new() { TransformSchemaNode = writer.Describe }).AsObject();
        var schema = new JsonObject { ["$schema"] = "https://json-schema.org/draft/2020-12/schema", ["$id"] = "orca.report.schema.json", ["title"] = $"Orca run report, {RunReport.CurrentSchema}" };
        foreach (var (key, value) in report.ToList())
        {
            report.Remove(key);
            schema.Add(key, value);
        }

        schema["properties"]!["schema"]!["const"] = RunReport.CurrentSchema;
        schema["$defs"] = new JsonObject(writer._definitions.Select(definition => KeyValuePair.Create(definition.Key, (JsonNode?)definition.Value)));
        return schema.ToJsonString(new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }) + "\n";
    }

    private JsonNode Describe(JsonSchemaExporterContext context, JsonNode exported)
    {
        var type = Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type;
        var schema = type == typeof(TimeSpan) ? new JsonObject { ["type"] = "number" }
            : exported is JsonObject known ? known
            : context.PropertyInfo?.PropertyType.IsGenericType == true ? new JsonObject { ["type"] = "array" }
            : [];

        // Reports omit properties that are null.
        if (schema["type"] is JsonArray types)
        {
            schema["type"] = types.Select(name => name!.GetValue<string>()).First(name => name != "null");
        }

        if (schema["required"] is JsonArray required)
        {
            var always = context.TypeInfo.Properties.Where(property => !property.IsGetNullable).Select(property => property.Name).ToHashSet(StringComparer.Ordinal);
            schema["required"] = new JsonArray([.. required.Select(name => name!.GetValue<string>()).Where(always.Contains).Select(name => JsonValue.Create(name))]);
        }

        if (schema["enum"] is JsonArray names && names.Any(name => name is null))
        {
            schema["enum"] = new JsonArray([.. names.Where(name => name is not null).Select(name => name!.DeepClone())]);
        }

        if (type.Namespace == typeof(RunReport).Namespace && !type.IsArray && !context.Path.IsEmpty)
        {
            var name = JsonNamingPolicy.CamelCase.ConvertName(type.Name);
            if (!_definitions.ContainsKey(name))
            {
                _definitions.Add(name, WithDescription(schema, Comment($"T:{type.FullName}")?.Element("summary")));
            }

            schema = new() { ["$ref"] = $"#/$defs/{name}" };
        }

        return context.PropertyInfo?.AttributeProvider is not MemberInfo member
            ? context.Path.IsEmpty ? WithDescription(schema, Comment($"T:{type.FullName}")?.Element("summary")) : schema
            : WithDescription(schema, CommentOf(member), type == typeof(TimeSpan) ? " In milliseconds." : "");
    }

    /// <summary>Finds the comment of a property, or of the record's parameter that declares it.</summary>
    private XElement? CommentOf(MemberInfo member) =>
        Comment($"P:{member.DeclaringType!.FullName}.{member.Name}")?.Element("summary")
        ?? Comment($"T:{member.DeclaringType.FullName}")?.Elements("param").FirstOrDefault(parameter => (string?)parameter.Attribute("name") == member.Name);

    private XElement? Comment(string name) => _comments.GetValueOrDefault(name);

    private static JsonObject WithDescription(JsonObject schema, XElement? comment, string more = "")
    {
        if (comment is null)
        {
            return schema;
        }

        var text = Blanks().Replace(string.Concat(comment.Nodes().Select(TextOf)), " ").Trim();
        text = text.StartsWith("Gets ", StringComparison.Ordinal) ? char.ToUpperInvariant(text[5]) + text[6..] : text;
        schema.Remove("description");
        schema.Insert(0, "description", text + more);
        return schema;
    }

    private static string TextOf(XNode node) => node is not XElement element ? node.ToString()
        : element.Name == "c" ? $"'{element.Value}'"
        : (string?)element.Attribute("langword") ?? JsonNamingPolicy.CamelCase.ConvertName(((string?)element.Attribute("cref") ?? "").Split('.', ':')[^1]);

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
