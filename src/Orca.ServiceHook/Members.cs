using System.Collections.Concurrent;
using System.Reflection;

namespace Orca.ServiceHook;

/// <summary>Reads the objects of libraries that the hook can't reference.</summary>
internal static class Members
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<(Type Type, string Name), MemberInfo[]> Found = new();

    /// <summary>Returns the value of a property or a field, or null if there is none.</summary>
    public static object? Member(this object? owner, string name) =>
        owner is null ? null : Found.GetOrAdd((owner.GetType(), name), key => key.Type.GetMember(key.Name, Any)) switch
        {
            [PropertyInfo property, ..] => property.GetValue(owner),
            [FieldInfo field, ..] => field.GetValue(owner),
            _ => null,
        };
}
