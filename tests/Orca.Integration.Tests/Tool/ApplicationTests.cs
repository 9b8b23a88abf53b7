using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>A test that the tool runs is the application of its process, as on a drone. tests/long/libraries has real libraries.</summary>
public sealed class ApplicationTests : IDisposable
{
    private const string Plan = """{ "scenarios": { "sample": { "load": [ { "users": 1, "for": "1s" } ] } } }""";

    private readonly Workshop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Run_CodeSearchesTheApplication_FindsTheTest()
    {
        _shop.Add(TestPackage.Library("AngleSharp"));
        var test = Checking(
            """
            user.Check("entry", Assembly.GetEntryAssembly() == GetType().Assembly);
            user.Check("isolated", AssemblyLoadContext.GetLoadContext(GetType().Assembly) != AssemblyLoadContext.Default);
            var deps = ((string)AppContext.GetData("APP_CONTEXT_DEPS_FILES")).Split(';')[0];
            user.Check("dependencies", File.ReadAllText(deps).Contains("AngleSharp/1.0.0"));
            user.Check("converter", TypeDescriptor.GetConverter(typeof(Sku)) is SkuConverter);
            user.Check("namesake", AssemblyLoadContext.Default.LoadFromAssemblyName(new("AngleSharp")) == Assembly.Load("AngleSharp"));
            user.Check("generated", new System.Xml.Serialization.XmlSerializer(typeof(System.Collections.Generic.List<Sku>)) != null);
            user.Check("base", Path.Combine(AppContext.BaseDirectory, "AngleSharp.dll") == Assembly.Load("AngleSharp").Location);
            """,
            "[TypeConverter(typeof(SkuConverter))] public class Sku; public class SkuConverter : TypeConverter;");

        await AssertChecksAsync(test.Depends("AngleSharp", "1.0.0"), "entry isolated dependencies converter namesake generated base");
        Assert.Empty(Workshop.GetRunFolders(_shop.Cache));
    }

    [Fact]
    public async Task Run_LaterCopyOfAnAssemblyOfDotNet_ServesTheWholeProcess()
    {
        _shop.Add(TestPackage.Library("System.Formats.Tar", "99.0.0"));
        var test = Checking("""
            var own = Assembly.Load("System.Formats.Tar");
            user.Check("later", own.GetName().Version.Major == 99);
            user.Check("common", AssemblyLoadContext.GetLoadContext(own) == AssemblyLoadContext.Default);
            """);

        await AssertChecksAsync(test.Depends("System.Formats.Tar", "99.0.0"), "later common");
    }

    [Theory]
    [InlineData("appsettings.json", "")]
    [InlineData("words.txt", "words.txt")]
    [InlineData("forms/order.json", "forms/order.json")]
    public async Task Run_FileIsPacked_IsFoundWhateverTheCurrentFolderHas(string file, string named)
    {
        File.WriteAllText(Path.Combine(_shop.Folder, "appsettings.json"), "here");
        File.WriteAllText(Path.Combine(_shop.Folder, "words.txt"), "here");
        var path = named.Length > 0 ? $"\"{named}\"" : "string.Format(\"app{0}.json\", \"settings\")";

        await AssertChecksAsync(Checking($"user.Check(File.ReadAllText({path}), true);").File($"lib/net10.0/{file}", "packed"), "packed");
    }

    [Fact]
    public async Task Run_OnTheAuthorsMachine_HasTheirVariablesAndConsole()
    {
        var test = Checking("""
            for (var line = 1; line <= 600; line++)
                Console.WriteLine($"line {line} of {Environment.GetEnvironmentVariable("SHOP__WORD")}");
            Console.Error.Write("no end");
            user.Context.Logger.LogInformation("logged");
            user.Check("ran", true);
            """);

        var ended = await AssertChecksAsync(test, "ran");

        Assert.Contains("\nline 600 of tea\n", ended.Output);
        Assert.Contains("no end", ended.Error);
        Assert.Contains("logged", ended.Error);
    }

    private static TestPackage Checking(string body, string types = "") => new TestPackage("Acme.Tests").File("orca.json", Plan).Source($$"""
        namespace Acme;
        using System.ComponentModel; using System.IO; using System.Reflection; using System.Runtime.Loader;
        public sealed class SampleLoadTest : ILoadTest {
            public ValueTask RunAsync(VirtualUser user, CancellationToken ct) { {{body}} return default; } }
        {{types}}
        """);

    private async Task<OrcaProcess> AssertChecksAsync(TestPackage package, string passed)
    {
        _shop.Add(package);
        var ended = await OrcaProcess.RunAsync(
            _shop.Folder, ("SHOP__WORD", "tea"), "run", package.Id, "--once", "--feed", _shop.Feed, "--cache", _shop.Cache);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.Output + ended.Error);
        var checks = ended.Output.Split('\n').Where(line => line.StartsWith("  ✓ ", StringComparison.Ordinal));
        Assert.Equal(passed.Split(' '), checks.Select(line => line[4..]));
        return ended;
    }
}
