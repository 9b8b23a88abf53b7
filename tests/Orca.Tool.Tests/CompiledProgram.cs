using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>Compiles a load.cs without MSBuild, into the project 'program' that looks as if it was just built. It has no client for Elasticsearch or OpenTelemetry, and no dashboard.</summary>
internal static class CompiledProgram
{
    private const string Usings =
        "using System; using System.Collections.Generic; using System.IO; using System.Linq; "
        + "using System.Net.Http; using System.Threading; using System.Threading.Tasks; using Orca;";

    public static string Create(TempFolder folder, string source)
    {
        folder.Write("program/load.csproj", """<Project Sdk="Orca.Sdk" />""");
        var settings = File.ReadAllText(Path.ChangeExtension(typeof(CompiledProgram).Assembly.Location, ".runtimeconfig.json"));
        var output = Path.GetDirectoryName(folder.Write("program/bin/Debug/load.runtimeconfig.json", settings))!;
        foreach (var library in new DirectoryInfo(AppContext.BaseDirectory).GetFiles("*.dll").Where(file => !file.Name.Contains("Elastic") && !file.Name.Contains("Dashboard") && !file.Name.Contains("OpenTelemetry") && !file.Name.Contains("CodeAnalysis")))
        {
            library.CopyTo(Path.Combine(output, library.Name));
        }

        var program = Path.Combine(output, "load.dll");
        using var image = File.Create(program);
        var result = TestCompiler.Parse("load", $"{Usings}\n{source.Replace("#:sdk", "//").Replace("\n#:package", "\n//")}")
            .AddReferences(MetadataReference.CreateFromFile(typeof(LoadTest).Assembly.Location), MetadataReference.CreateFromFile(typeof(Problem).Assembly.Location))
            .AddReferences(MetadataReference.CreateFromFile(typeof(WebPage).Assembly.Location))
            .WithOptions(new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable))
            .Emit(image);
        Assert.DoesNotContain(result.Diagnostics, found => found.Severity >= DiagnosticSeverity.Warning);
        return program;
    }
}
