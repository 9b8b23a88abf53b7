using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Limits;

/// <summary>Builds <c>load.cs.txt</c> once, as a program with the assemblies and the runtime settings of the tool.</summary>
public sealed class HogProgram : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Lazy<string> _path;

    public HogProgram() => _path = new(Build);

    public string Path => _path.Value;

    public void Dispose() => _folder.Dispose();

    private string Build()
    {
        var assemblies = Directory.GetFiles(System.IO.Path.GetDirectoryName(OrcaProcess.Program)!, "*.dll");
        foreach (var assembly in assemblies)
        {
            File.Copy(assembly, _folder.At(System.IO.Path.GetFileName(assembly)));
        }

        File.Copy(System.IO.Path.ChangeExtension(OrcaProcess.Program, "runtimeconfig.json"), _folder.At("load.runtimeconfig.json"));
        var source = File.ReadAllText(Repository.PathOf("tests", "Orca.Integration.Tests", "Limits", "load.cs.txt"));
        var result = TestCompiler.Parse("load", source)
            .WithOptions(new CSharpCompilationOptions(OutputKind.ConsoleApplication))
            .AddReferences(MetadataReference.CreateFromFile(_folder.At("Orca.Hosting.dll")))
            .AddReferences(MetadataReference.CreateFromFile(_folder.At("Orca.Runtime.dll")))
            .Emit(_folder.At("load.dll"));
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        GeneratorLimitTests.OpenToAll(_folder.Path);
        return _folder.At("load.dll");
    }
}
