using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using Orca.Diagnostics.Model;
using Orca.Hosting.Services;

namespace Orca.Diagnostics.Symbols;

/// <summary>Finds the methods that changed lines belong to, from portable PDBs.</summary>
/// <remarks>A lambda is a separate method. The lines of an async method or an iterator belong to its <c>MoveNext</c>.</remarks>
internal static class ChangedMethods
{
    public static Outcome<ChangedMethod[]> Find(IEnumerable<string> assemblies, IEnumerable<ChangedFile> changes)
    {
        var byName = changes.Where(file => File.Exists(file.Path)).ToLookup(file => Path.GetFileName(file.Path));
        List<ChangedMethod> methods = [];
        var hasSymbols = false;
        foreach (var path in assemblies.Order(StringComparer.Ordinal))
        {
            using var assembly = new PEReader(File.OpenRead(path));
            using var pdb = OpenPdb(assembly, path);
            if (pdb is not null)
            {
                hasSymbols = true;
                methods.AddRange(FindInModule(assembly.GetMetadataReader(), pdb.GetMetadataReader(), byName));
            }
        }

        return hasSymbols ? methods.ToArray() : new Problem("The build has no PDB.") { Advice = "Set DebugType to portable." };
    }

    private static MetadataReaderProvider? OpenPdb(PEReader assembly, string path)
    {
        try
        {
            assembly.TryOpenAssociatedPortablePdb(path, file => File.Exists(file) ? File.OpenRead(file) : null, out var pdb, out _);
            return pdb;
        }
        catch (BadImageFormatException)
        {
            return null;
        }
    }

    private static IEnumerable<ChangedMethod> FindInModule(MetadataReader code, MetadataReader pdb, ILookup<string, ChangedFile> changes)
    {
        var files = (
            from handle in pdb.Documents
            let document = pdb.GetDocument(handle)
            from file in changes[pdb.GetString(document.Name).Split('/', '\\')[^1]]
            where HasChecksum(file.Path, pdb.GetBlobBytes(document.Hash))
            select KeyValuePair.Create(handle, file)).DistinctBy(pair => pair.Key).ToDictionary();
        if (files.Count == 0)
        {
            return [];
        }

        var bodies =
            from handle in code.MethodDefinitions
            let visible = pdb.GetMethodDebugInformation(handle).GetSequencePoints().Where(point => !point.IsHidden)
            from points in visible.GroupBy(point => point.Document)
            where files.ContainsKey(points.Key) && !IsSynthesized(code, code.GetMethodDefinition(handle))
            group new Body(handle, NameOf(code, code.GetMethodDefinition(handle)), [.. points]) by files[points.Key];
        var id = new BlobContentId(pdb.DebugMetadataHeader!.Id).Guid;
        var changed =
            from file in bodies
            from line in file.Key.Lines ?? [.. file.Select(body => body.First)]
            from body in FindOwners([.. file], line)
            let frame = body.Frame with { Line = $"{TargetText.Name(Path.GetFileName(file.Key.Path))}:{line}" }
            select new ChangedMethod(new(id, MetadataTokens.GetToken(body.Handle)), frame.Place, HasRun: false);
        return changed.DistinctBy(method => method.Id);
    }

    // A build can map its paths, so the content identifies a file.
    private static bool HasChecksum(string file, byte[] checksum)
    {
        var algorithm = checksum.Length == SHA256.HashSizeInBytes ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA1;
        return CryptographicOperations.HashData(algorithm, File.ReadAllBytes(file)).AsSpan().SequenceEqual(checksum);
    }

    // A statement spans the lambdas in it. So a line on which no statement starts belongs to the innermost method around it.
    private static IEnumerable<Body> FindOwners(List<Body> bodies, int line)
    {
        var around = bodies.FindAll(body => body.Contains(line));
        var starting = around.FindAll(body => body.Points.Any(point => point.StartLine == line));
        return starting.Count > 0 ? starting : around.OrderBy(body => body.Last - body.First).Take(1);
    }

    // The accessors of auto-properties and the members of records have lines, but no code of the user's.
    private static bool IsSynthesized(MetadataReader code, MethodDefinition method) =>
        !code.GetString(method.Name).StartsWith('<')
        && method.GetCustomAttributes().Select(attribute => code.GetCustomAttribute(attribute).Constructor)
            .Where(constructor => constructor.Kind == HandleKind.MemberReference)
            .Select(constructor => code.GetMemberReference((MemberReferenceHandle)constructor).Parent)
            .Any(type => type.Kind == HandleKind.TypeReference
                && code.GetString(code.GetTypeReference((TypeReferenceHandle)type).Name) == "CompilerGeneratedAttribute");

    private static CallFrame NameOf(MetadataReader code, MethodDefinition method) =>
        new(NameOf(code, code.GetTypeDefinition(method.GetDeclaringType())), code.GetString(method.Name)) { IsOwn = true };

    private static string NameOf(MetadataReader code, TypeDefinition type) => type.IsNested
        ? $"{NameOf(code, code.GetTypeDefinition(type.GetDeclaringType()))}+{code.GetString(type.Name)}"
        : code.GetString(type.Name);

    /// <summary>The statements that a method has in one file.</summary>
    private sealed record Body(MethodDefinitionHandle Handle, CallFrame Frame, SequencePoint[] Points)
    {
        public int First { get; } = Points.Min(point => point.StartLine);

        public int Last { get; } = Points.Max(point => point.EndLine);

        // A constructor includes the initializers of fields, with other members between them.
        public bool Contains(int line) => Frame.Method is ".ctor" or ".cctor"
            ? Points.Any(point => point.StartLine <= line && line <= point.EndLine)
            : First <= line && line <= Last;
    }
}
