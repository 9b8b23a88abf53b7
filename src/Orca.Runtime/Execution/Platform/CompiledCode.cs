using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;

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

    /// <summary>Returns the string literals of an assembly.</summary>
    public static unsafe List<string> ListTexts(Assembly assembly)
    {
        List<string> texts = [];
        if (assembly.TryGetRawMetadata(out var bytes, out var length))
        {
            var metadata = new MetadataReader(bytes, length);
            for (var text = metadata.GetNextHandle(default(UserStringHandle)); !text.IsNil; text = metadata.GetNextHandle(text))
            {
                texts.Add(metadata.GetUserString(text));
            }
        }

        return texts;
    }
}
