using System.IO.Compression;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Orca.Profile;

/// <summary>Writes methods as the .mibc file that Crossgen2 reads: an assembly whose IL lists them by name and signature.</summary>
/// <remarks>A stale file only costs time: Crossgen2 skips a method that is gone, and the JIT compiles a new one.</remarks>
internal sealed class MibcWriter : IDisposable
{
    private readonly DefaultAssemblyResolver _resolver = new();
    private readonly AssemblyDefinition _profile;
    private readonly TypeReference _canon;
    private readonly ILProcessor _index;

    /// <param name="folders">The folders with the assemblies that ran.</param>
    public MibcWriter(string[] folders)
    {
        Array.ForEach(folders, _resolver.AddSearchDirectory);
        var parameters = new ModuleParameters { Kind = ModuleKind.Dll, AssemblyResolver = _resolver };
        _profile = AssemblyDefinition.CreateAssembly(new("profile", new(1, 0)), "profile", parameters);
        var canon = new AssemblyNameReference("System.Private.Canon", new(0, 0, 0, 0));
        Module.AssemblyReferences.Add(AssemblyNameReference.Parse(typeof(object).Assembly.FullName));
        Module.AssemblyReferences.Add(canon);
        _canon = new("System", "__Canon", Module, canon);
        _index = AddMethod("AssemblyDictionary");
    }

    private ModuleDefinition Module => _profile.MainModule;

    public void Write(string file, IEnumerable<RecordedMethod> methods)
    {
        // A group is named after the assemblies that its methods need, the declaring one first.
        foreach (var group in methods.GroupBy(method => string.Concat(method.ListAssemblies().Select(name => $"{name};"))))
        {
            var list = AddMethod($"Assemblies_{group.Key}");
            _index.Emit(OpCodes.Ldstr, group.Key);
            _index.Emit(OpCodes.Ldtoken, list.Body.Method);
            _index.Emit(OpCodes.Pop);
            foreach (var method in group)
            {
                list.Emit(OpCodes.Ldtoken, Import(method));
                list.Emit(OpCodes.Ldstr, "ExclusiveWeight");
                list.Emit(OpCodes.Ldc_R8, 1.0);
                list.Emit(OpCodes.Pop);
            }
        }

        using var assembly = new MemoryStream();
        _profile.Write(assembly);
        using var archive = new ZipArchive(File.Create(file), ZipArchiveMode.Create);
        using var entry = archive.CreateEntry($"{Path.GetFileName(file)}.dll", CompressionLevel.SmallestSize).Open();
        assembly.WriteTo(entry);
    }

    public void Dispose()
    {
        _profile.Dispose();
        _resolver.Dispose();
    }

    private ILProcessor AddMethod(string name)
    {
        var method = new MethodDefinition(name, MethodAttributes.Public | MethodAttributes.Static, Module.TypeSystem.Void);
        Module.Types[0].Methods.Add(method);
        return method.Body.GetILProcessor();
    }

    private IMetadataTokenProvider Find(string assembly, int token) => _resolver.Resolve(new(assembly, null)).MainModule.LookupToken(token);

    private MethodReference Import(RecordedMethod recorded)
    {
        var method = Module.ImportReference((MethodReference)Find(recorded.Type.Assembly, recorded.Token));
        method.DeclaringType = Import(recorded.Type);
        var generic = new GenericInstanceMethod(method);
        Array.ForEach(recorded.Arguments, argument => generic.GenericArguments.Add(Import(argument)));
        return recorded.Arguments.Length > 0 ? generic : method;
    }

    private TypeReference Import(RecordedType recorded)
    {
        if (recorded.Assembly == RecordedType.Array)
        {
            return new ArrayType(Import(recorded.Arguments[0]), recorded.Token);
        }

        var found = (TypeReference)Find(recorded.Assembly, recorded.Token);
        var type = found.FullName == _canon.FullName ? _canon : Module.ImportReference(found);
        var generic = new GenericInstanceType(type);
        Array.ForEach(recorded.Arguments, argument => generic.GenericArguments.Add(Import(argument)));
        return recorded.Arguments.Length > 0 ? generic : type;
    }
}
