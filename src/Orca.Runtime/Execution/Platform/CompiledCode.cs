using System.Reflection;
using System.Reflection.Metadata;

namespace Orca.Execution.Platform;

/// <summary>Reads what a test's code can do, without running it.</summary>
internal static class CompiledCode
{
    /// <summary>Returns the type of each member with one of these names that an assembly uses. A generic type's name is null.</summary>
    public static unsafe List<string?> FindUses(Assembly assembly, params string[] members)
    {
        if (!assembly.TryGetRawMetadata(out var bytes, out var length))
        {
            return [];
        }

        var metadata = new MetadataReader(bytes, length);
        return [.. metadata.MemberReferences.Select(metadata.GetMemberReference)
            .Where(member => Array.Exists(members, name => metadata.StringComparer.Equals(member.Name, name)))
            .Select(member => member.Parent.Kind == HandleKind.TypeReference
                ? metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name)
                : null)];
    }
}
