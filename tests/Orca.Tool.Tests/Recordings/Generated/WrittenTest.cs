using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.TestKit;

namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>A load.cs that runs in this process, with another load. It has no console, and doesn't end the process.</summary>
internal sealed class WrittenTest : IDisposable
{
    public const int Iterations = 6;

    // The leader looks twice in each interval whether the iterations are done.
    private const string ShortInterval = ".Plan(plan => plan.Interval(TimeSpan.FromMilliseconds(200)))";

    private const string Usings =
        "using System; using System.Collections.Generic; using System.IO; using System.Linq; "
        + "using System.Net.Http; using System.Threading; using System.Threading.Tasks; using Orca;";

    private static readonly MetadataReference[] Libraries =
    [
        .. new[] { typeof(LoadTest), typeof(Problem), typeof(WebPage) }
            .Select(type => MetadataReference.CreateFromFile(type.Assembly.Location)),
    ];

    private readonly AssemblyLoadContext _context = new(name: null, isCollectible: true);
    private readonly Assembly _program;

    public WrittenTest(string file)
    {
        var source = File.ReadAllText(file).Replace("#:sdk", "//").Replace("\n#:package", "\n//")
            .Replace("test.Data(\"users.csv\")", "new DataFile(args[0])");
        source = Replace(source, "LoadTest.Create(args)", $"LoadTest.Create(\"visit\"){ShortInterval}");
        source = Replace(source, "Load.Iterations(1, users: 1)", $"Load.Iterations({Iterations}, users: {AppStore.Others.Length})");
        source = Replace(source, "await test.Scenario(", "Last.Result = await test.Scenario(");
        using var image = new MemoryStream();
        var compiled = TestCompiler.Parse("load", $"{Usings}\n{source}\nstatic class Last {{ public static LoadTestResult? Result; }}")
            .AddReferences(Libraries)
            .WithOptions(new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable))
            .Emit(image);
        var faults = compiled.Diagnostics.Where(found => found.Severity >= DiagnosticSeverity.Warning).ToList();
        Assert.True(faults is [], $"{string.Join('\n', faults)}\n{source}");
        image.Position = 0;
        _program = _context.LoadFromStream(image);
    }

    public void Dispose() => _context.Unload();

    public async Task<LoadTestResult> RunAsync(string accounts)
    {
        await Task.Run(() => _program.EntryPoint!.Invoke(null, [new[] { accounts }]));
        return (LoadTestResult)_program.GetType("Last")!.GetField("Result")!.GetValue(null)!;
    }

    private static string Replace(string source, string text, string with)
    {
        Assert.Contains(text, source);
        return source.Replace(text, with);
    }
}
