using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Orca.Tests.Architecture;

/// <summary>Compiles a document's example as a program, with the imports and variables that the documents take for granted.</summary>
internal static class ExampleCompiler
{
    // An example may consist of classes alone.
    private const string NoEntryPoint = "CS5001";

    private const string Given = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
        global using System.Net.Http; global using System.Net.Http.Json; global using System.Threading; global using System.Threading.Tasks;
        global using Microsoft.AspNetCore.Builder; global using Microsoft.Extensions.Hosting;
        global using Microsoft.AspNetCore.Http; global using Microsoft.Extensions.DependencyInjection;
        global using Orca; global using Orca.Hosting; global using Xunit; global using static Given;

        static class Given
        {
            public static LoadTest test;
            public static VirtualUser user;
            public static WebPage page;
            public static CancellationToken ct;
            public static WebApplicationBuilder builder;
            public static WebApplication app;
            public static HttpContext http;
            public static IOrcaRunner runner;
            public static OrcaRun run;
        }
        """;

    private static readonly CSharpCompilation Surroundings = CSharpCompilation.Create(
        "Example",
        [CSharpSyntaxTree.ParseText(Given)],
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(file => MetadataReference.CreateFromFile(file)));

    public static IEnumerable<Diagnostic> FindErrors(string code, params IEnumerable<string> helpers) =>
        Surroundings.AddSyntaxTrees(helpers.Select(helper => CSharpSyntaxTree.ParseText(helper)))
            .AddSyntaxTrees(CSharpSyntaxTree.ParseText(code.Replace("#:", "//", StringComparison.Ordinal)))
            .GetDiagnostics(TestContext.Current.CancellationToken)
            .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error && diagnostic.Id != NoEntryPoint);
}
