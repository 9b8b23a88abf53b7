using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Symbols;

/// <summary>The portable PDB of one module. A PDB with another ID is of another build, and so is a file that was replaced.</summary>
/// <param name="provider">It owns the memory that its reader points into.</param>
internal sealed class SourceLines(MetadataReaderProvider provider)
{
    public static SourceLines? FromPdb(byte[]? file, Guid id) => file is null
        ? null
        : Try(() => Check(MetadataReaderProvider.FromPortablePdbImage(ImmutableCollectionsMarshal.AsImmutableArray(file)), id));

    public static SourceLines? FromAssembly(byte[]? file, Guid id) => file is null ? null : Try(() =>
    {
        using var assembly = new PEReader(ImmutableCollectionsMarshal.AsImmutableArray(file));
        return assembly.ReadDebugDirectory().Where(entry => entry.Type == DebugDirectoryEntryType.EmbeddedPortablePdb)
            .Select(entry => Check(assembly.ReadEmbeddedPortablePdbDebugDirectoryData(entry), id)).FirstOrDefault();
    });

    /// <summary>Returns a line as <c>Store.cs:41</c>, or null.</summary>
    /// <param name="token">The method's token.</param>
    /// <param name="offset">The position in its IL. Without it, only a method of one statement has a line.</param>
    public string? Find(int token, int? offset) => Try(() =>
    {
        // What the compiler adds, such as the suspension at an await, is hidden, and follows its statement.
        var reader = provider.GetMetadataReader();
        var points = reader.GetMethodDebugInformation(MetadataTokens.MethodDefinitionHandle(token)).GetSequencePoints()
            .Where(point => !point.IsHidden && (offset is null || point.Offset <= offset)).ToList();
        if (points is not [.., var last] || (offset is null && points.Exists(point => point.StartLine != last.StartLine)))
        {
            return null;
        }

        return $"{TargetText.Name(reader.GetString(reader.GetDocument(last.Document).Name).Split('/', '\\')[^1])}:{last.StartLine}";
    });

    private static SourceLines? Check(MetadataReaderProvider pdb, Guid id) =>
        pdb.GetMetadataReader().DebugMetadataHeader is { } header && new BlobContentId(header.Id).Guid == id ? new(pdb) : null;

    private static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is BadImageFormatException or ArgumentException or InvalidOperationException or OverflowException)
        {
            return null;
        }
    }
}
