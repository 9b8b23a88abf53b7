using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Orca.Plans;

/// <summary>Notes the non-public members of the objects that are written as JSON, so that a value can be compared with its copy.</summary>
internal sealed class HiddenState
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private HashSet<(FieldInfo Field, string? Value)> _original = [];
    private HashSet<(FieldInfo Field, string? Value)> _noted = [];

    /// <summary>Makes the serializer report each object of a type.</summary>
    public void Watch(JsonTypeInfo declared)
    {
        if (declared.Kind == JsonTypeInfoKind.Object && ListFields(declared.Type) is [_, ..] fields)
        {
            declared.OnSerializing += value => _noted.UnionWith(fields.Select(field => (field, Describe(field.GetValue(value)))));
        }
    }

    /// <summary>Takes what was noted so far as the original, and what follows as its copy.</summary>
    public void BeginCopy() => (_original, _noted) = (_noted, []);

    /// <summary>Returns a member whose value the copy lacks, or null.</summary>
    /// <remarks>An object that was declared as <see cref="object"/> has no copy to compare: its reader chooses a type.</remarks>
    public string? FindLost()
    {
        var copied = _noted.Select(one => one.Field).ToHashSet();
        var lost = _original.Except(_noted).Select(one => one.Field)
            .FirstOrDefault(field => copied.Contains(field) && !(MayBeCache(field) && _noted.Contains((field, null))));
        return lost is null ? null : $"{lost.DeclaringType!.Name}.{NameOf(lost)}";
    }

    // It would be filled at its first use.
    private static bool MayBeCache(FieldInfo field) =>
        field is { IsPrivate: true, IsInitOnly: false, FieldType.IsValueType: false, Name: not ['<', ..] }
        && field.FieldType != typeof(string);

    // The private fields of .NET's own types are caches, or copies of what is public.
    private static List<FieldInfo> ListFields(Type? type) => type is null || type.Namespace?.Split('.')[0] is "System" or "Microsoft"
        ? []
        : [.. type.GetFields(Own).Where(IsHidden), .. ListFields(type.BaseType)];

    private static bool IsHidden(FieldInfo field)
    {
        var properties = field.DeclaringType!.GetProperties(Own);
        var property = Array.Find(properties, one => one.Name.Equals(NameOf(field), StringComparison.OrdinalIgnoreCase));
        var isIgnored = field.IsDefined(typeof(JsonIgnoreAttribute)) || property?.IsDefined(typeof(JsonIgnoreAttribute)) == true;
        return !field.IsPublic && property?.GetMethod?.IsPublic != true && !isIgnored && !field.FieldType.IsAssignableTo(typeof(Delegate));
    }

    // The compiler names the field of a property or a parameter such as <Id>k__BackingField.
    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<', '_').Split('>')[0];

    // It doesn't look into other objects, which can be cyclic, or be locks.
    private static string? Describe(object? value) => value switch
    {
        null => null,
        string or ValueType => Convert.ToString(value, CultureInfo.InvariantCulture),
        ICollection items => $"{items.Count}",
        IEnumerable => $"{Array.Find(value.GetType().GetProperties(), property => property.Name == "Count")?.GetValue(value)}",
        _ => "",
    };
}
