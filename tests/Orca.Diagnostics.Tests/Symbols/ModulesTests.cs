using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;
using System.Text;
using Orca.Diagnostics.Symbols;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Symbols;

/// <summary>This assembly has its PDB beside it, and Orca's have theirs inside.</summary>
public sealed class ModulesTests : IDisposable
{
    private const string Dependencies = """
        {
          "targets": { "net": {
            "Web/1.0": { "runtime": { "Microsoft.eShopWeb.dll": {} } },
            "BCrypt.Net-Next/4.2": { "runtime": { "lib/net10.0/BCrypt-Net-Next.dll": {} } },
            "Meta/1.0": {}
          } },
          "libraries": { "Web/1.0": { "type": "project" }, "BCrypt.Net-Next/4.2": { "type": "package" }, "Meta/1.0": { "type": "package" } }
        }
        """;

    private static readonly Module Tests = Describe(typeof(ModulesTests));

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("Microsoft.eShopWeb.dll", true)]
    [InlineData("BCrypt-Net-Next.dll", false)]
    [InlineData("Unlisted.dll", false)]
    public void IsOwn_InOtherMounts_IsWhatTheDependenciesSay(string file, bool expected)
    {
        Write("Web.deps.json", Dependencies);

        Assert.Equal(expected, Open().IsOwn(new($"/app/{file}", Guid.NewGuid(), "")));
    }

    [Theory]
    [InlineData("/src/Web/obj/Release/Web.pdb", "/src/Core/obj/Release/Core.pdb", true)]
    [InlineData(@"C:\shop\Web\obj\Web.pdb", @"C:\shop\Core\obj\Core.pdb", true)]
    [InlineData("/src/Web/obj/Release/Web.pdb", @"D:\a\1\AutoMapper\obj\AutoMapper.pdb", false)]
    [InlineData("/_/src/Web/obj/Web.pdb", "/_/src/AutoMapper/obj/AutoMapper.pdb", false)]
    [InlineData("", "", false)]
    public void IsOwn_FilesAreOutOfReach_IsWhatWasBuiltWithTheProgram(string program, string other, bool expected)
    {
        var entry = new Module("/app/Web.dll", Guid.NewGuid(), program);

        Assert.True(Open(entry).IsOwn(entry));
        Assert.Equal(expected, Open(entry).IsOwn(new("/app/Other.dll", Guid.NewGuid(), other)));
    }

    // The file is constructed. bench/causes/lines gets one from the SDK.
    [Fact]
    public void IsOwn_SingleFile_IsWhatTheDependenciesInsideSay()
    {
        var (program, text) = (Write("Web", ""), Encoding.UTF8.GetBytes(Dependencies));
        var (start, list) = (sizeof(long) + Bundle.Marker.Length, sizeof(long) + Bundle.Marker.Length + text.Length);
        File.WriteAllBytes(program,
        [
            .. Long(list), .. Bundle.Marker, .. text, .. Long(6), 1, 0, 0, 0, 0, .. new byte[40],
            .. Long(start), .. Long(text.Length), .. Long(0), 3, 13, .. "Web.deps.json"u8,
        ]);

        var modules = new Modules(new([], Bundle.Open(program)), []);

        Assert.True(modules.IsOwn(new("/app/Microsoft.eShopWeb.dll", Guid.NewGuid(), "")));
        Assert.Null(Bundle.Open(Tests.Path));

        static byte[] Long(long number) => BitConverter.GetBytes(number);
    }

    [Fact]
    public void IsOwn_PlugInWithItsPdb_IsTrue()
    {
        File.Copy(Path.ChangeExtension(Tests.Path, ".pdb"), Write("PlugIn.pdb", ""), overwrite: true);

        Assert.True(Open().IsOwn(Tests with { Path = "/app/PlugIn.dll" }));
    }

    [Fact]
    public void FindLines_PdbBeside_GivesTheFileWithoutItsFolder()
    {
        var lines = new Modules(new([""]), []).FindLines(Tests)!;

        Assert.Equal($"ModulesTests.cs:{OneLine()}", lines.Find(((Delegate)OneLine).Method.MetadataToken, offset: 0));
        Assert.Equal($"ModulesTests.cs:{OneLine()}", lines.Find(((Delegate)OneLine).Method.MetadataToken, offset: null));
        Assert.Null(lines.Find(((Delegate)Describe).Method.MetadataToken, offset: null));
    }

    [Fact]
    public void FindLines_PdbInside_GivesTheFile() => Assert.Matches(
        @"^CallFrame\.cs:\d+$",
        new Modules(new([""]), []).FindLines(Describe(typeof(CallFrame)))!
            .Find(((Delegate)CallFrame.FindOwn).Method.MetadataToken, offset: 0));

    [Theory]
    [InlineData(typeof(ModulesTests))]
    [InlineData(typeof(CallFrame))]
    public void FindLines_FileIsOfAnotherBuild_GivesNone(Type type) =>
        Assert.Null(new Modules(new([""]), []).FindLines(Describe(type) with { PdbId = Guid.NewGuid() }));

    [Fact]
    public void Fuzz_DamagedFiles_ThrowNothing()
    {
        var pdb = File.ReadAllBytes(Path.ChangeExtension(Tests.Path, ".pdb"));
        Fuzz.Run(100, random =>
        {
            var damaged = pdb.ToArray();
            random.NextBytes(damaged.AsSpan(random.Next(random.Next(2) == 0 ? 400 : pdb.Length - 4), 4));
            Write("Web.deps.json", Fuzz.Mutate(random, Dependencies, "[]"));

            Assert.False(Open().IsOwn(new("/app/Unlisted.dll", Guid.NewGuid(), "")));
            Assert.Null(SourceLines.FromAssembly(damaged, Tests.PdbId));
            Assert.Matches(@"^(.*:\d+)?$", $"{SourceLines.FromPdb(damaged, Tests.PdbId)?.Find(random.Next(500), offset: 9)}");
        });
    }

    private static int OneLine() => ReadLine();

    private static int ReadLine([CallerLineNumber] int line = 0) => line;

    private static Module Describe(Type type)
    {
        using var reader = new PEReader(File.OpenRead(type.Assembly.Location));
        var pdb = reader.ReadCodeViewDebugDirectoryData(reader.ReadDebugDirectory()[0]);
        return new(type.Assembly.Location, pdb.Guid, pdb.Path);
    }

    private Modules Open(params Module[] entries) => new(new([_root.Path]), entries);

    private string Write(string name, string text)
    {
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(_root.Path, "app")).FullName, name);
        File.WriteAllBytes(path, Encoding.UTF8.GetBytes(text));
        return path;
    }
}
