using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Orca.Tests.Reference;

/// <summary>Reads the comments that the compiler writes beside an assembly.</summary>
internal static partial class XmlComments
{
    private static readonly ConcurrentDictionary<string, XDocument> Files = new();

    /// <summary>Returns the summary of a type, a field, or a property as Markdown, without "Gets or sets".</summary>
    public static string Summary(MemberInfo member)
    {
        var name = member is Type type
            ? $"T:{type.FullName}"
            : $"{(member is FieldInfo ? 'F' : 'P')}:{member.DeclaringType!.FullName}.{member.Name}";
        var summary = Files.GetOrAdd(Path.ChangeExtension(member.Module.Assembly.Location, "xml"), Load)
            .Descendants("member").FirstOrDefault(comment => comment.Attribute("name")?.Value == name)?.Element("summary");
        Assert.True(summary is not null, $"{name} needs a summary for the manual.");

        var text = Accessors().Replace(Spaces().Replace(string.Concat(summary.Nodes().Select(ToMarkdown)), " ").Trim(), "");
        return char.ToUpperInvariant(text[0]) + text[1..];
    }

    public static string Summary(Enum value) => Summary(value.GetType().GetField($"{value}")!);

    private static XDocument Load(string file) => XDocument.Load(file, LoadOptions.PreserveWhitespace);

    private static string ToMarkdown(XNode node) =>
        node is XElement code ? $"`{code.FirstAttribute?.Value.Split('.')[^1] ?? code.Value}`" : ((XText)node).Value;

    [GeneratedRegex("^Gets (or sets )?")]
    private static partial Regex Accessors();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
