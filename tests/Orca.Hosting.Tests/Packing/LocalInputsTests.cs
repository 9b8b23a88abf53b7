using System.IO.Compression;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Orca.Hosting.Packing;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Packing;

public sealed class LocalInputsTests : IDisposable
{
    private const string Usings = """
        using System; using System.IO; using System.Linq; using System.Threading.Tasks; using Orca;
        using Microsoft.Extensions.Configuration; using Microsoft.Extensions.Hosting;
        """;

    private static readonly string[] Variables = ["REGION", "Shop__Region", "HOME", "USER"];

    private readonly TempFolder _folder = new();

    public LocalInputsTests()
    {
        foreach (var file in (string[])["body.json", "appsettings.json", "payloads/a.json", "users.csv", "data/users.csv"])
        {
            _folder.Write(file, "");
        }
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("""Environment.GetEnvironmentVariable("REGION") ?? "test" """, "reads the environment variable REGION,")]
    [InlineData("""new[] { "REGION", "user" }.Select(Environment.GetEnvironmentVariable)""", "the environment variable REGION,")]
    [InlineData("""Environment.GetEnvironmentVariable("REGION", EnvironmentVariableTarget.Process)""", "the environment variable REGION,")]
    [InlineData("""Environment.ExpandEnvironmentVariables("/%REGION%/")""", "the environment variable REGION,")]
    [InlineData("""Environment.GetEnvironmentVariable("HOME")""", "the environment variable HOME,")]
    [InlineData("""new ConfigurationBuilder().AddEnvironmentVariables().Build()["shop:region"]""", "variable Shop__Region,")]
    [InlineData("""Environment.GetEnvironmentVariable($"KEY_{Environment.ProcessId}")""", "reads environment variables,")]
    [InlineData("""Host.CreateApplicationBuilder().Configuration["region"]""", "the file appsettings.json,", "variable REGION,")]
    [InlineData("""args.Contains("--once")""", "command line (args)")]
    [InlineData("(Func<string>)(() => args[0])", "command line (args)")]
    [InlineData("Environment.GetCommandLineArgs()", "command line (args)")]
    [InlineData("Console.ReadLine()", "standard input")]
    [InlineData("Console.In.ReadToEnd()", "standard input")]
    [InlineData("""new ConfigurationBuilder().AddUserSecrets("shop")""", "user secrets")]
    [InlineData("DateTime.Today", "time zone")]
    [InlineData("TimeProvider.System.GetLocalNow()", "time zone")]
    [InlineData("""File.ReadAllText("body.json")""", "names the file body.json,")]
    [InlineData("""File.ReadAllText(Path.Combine("payloads", "a.json"))""", "names the folder payloads,")]
    [InlineData("""Environment.GetEnvironmentVariable("NOT_SET_HERE")""")]
    [InlineData("""new[] { "REGION", "payloads", "home", "/", "" }""")]
    [InlineData("""(test.Data("users.csv"), File.ReadAllText("data/users.csv"), ".", "/", "")""")]
    [InlineData("""(test.Parameter("n", 1), DateTime.UtcNow, Console.BufferWidth switch { 1 => 2L, 2 => 3.5, 3 => 4, _ => 5 })""")]
    [Trait("Duration", "Slow")]
    public void List_ProgramInAnyForm_NamesWhatDronesDoNotGet(string input, params string[] expected)
    {
        var start = $"var test = LoadTest.Create(args); GC.KeepAlive({input});";
        string[] programs =
        [
            $"{start} await test.RunAsync();",
            $"{start} test.RunAsync().Wait();",
            $"class Load {{ static async Task Main(string[] args) {{ {start} await test.RunAsync(); }} }}".Replace("args", "argv"),
        ];

        Assert.All(programs, program => Assert.All([OptimizationLevel.Debug, OptimizationLevel.Release], level =>
        {
            using var assembly = Orca.Packages.AssemblyMetadata.Open(Compile(program, level))!;
            var code = new CodeUses();
            code.Add(assembly);

            var warnings = new LocalInputs(code, new HashSet<string> { "data/users.csv" }, [_folder.Path], Variables).List();

            Assert.Collection(warnings, [.. expected.Select(text => (Action<string>)(warning => Assert.Contains(text, warning)))]);
        }));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Find_PackageWithLibraries_ReadsAllManagedCode()
    {
        var library = """public static class Shop { public static string? Search => Environment.GetEnvironmentVariable("PATH"); }""";
        var program = $"""File.ReadAllText("users.csv"); File.ReadAllText(@"{_folder.At("body.json")}");""";
        using (var zip = ZipFile.Open(_folder.At("load.nupkg"), ZipArchiveMode.Create))
        {
            Add(zip, "load.dll", Compile(program, OptimizationLevel.Release));
            Add(zip, "Shop.dll", TestCompiler.Compile("Shop", library));
            Add(zip, "native.dll", [1, 2, 3]);
            Add(zip, "data/users.csv", []);
        }

        Assert.Collection(
            LocalInputs.Find(_folder.At("load.nupkg"), _folder.Path),
            warning => Assert.StartsWith($"The code names the file {_folder.At("body.json")}, which drones don't get.", warning),
            warning => Assert.StartsWith("The code reads the environment variable PATH,", warning, StringComparison.OrdinalIgnoreCase));

        static void Add(ZipArchive zip, string name, byte[] bytes)
        {
            using var entry = zip.CreateEntry($"lib/net10.0/{name}").Open();
            entry.Write(bytes);
        }
    }

    private static byte[] Compile(string program, OptimizationLevel level)
    {
        using var image = new MemoryStream();
        var result = TestCompiler.Parse("load", Usings + program)
            .AddReferences(MetadataReference.CreateFromFile(typeof(LoadTest).Assembly.Location))
            .AddReferences(MetadataReference.CreateFromFile(typeof(Problem).Assembly.Location))
            .WithOptions(new CSharpCompilationOptions(OutputKind.ConsoleApplication, optimizationLevel: level))
            .Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return image.ToArray();
    }
}
