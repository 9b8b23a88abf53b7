using System.Diagnostics;
using Orca.TestKit;
using Orca.Tests.Runs;

namespace Orca.Tests.Tool;

/// <summary>Where a program gets Orca.Diagnostics from. Its target is in the process of the tests.</summary>
[Collection(MachineAlone.Name)]
public sealed class DiagnosticsPackageTests : IDisposable
{
    private const string Source = """
        var result = await LoadTest.Create(args)
            .Scenario("get", Load.Iterations(5, 1).For(minutes: 1), async (user, ct) => await user.Http.GetStringAsync("/", ct))
            .RunAsync();
        var contexts = AppDomain.CurrentDomain.GetAssemblies()
            .Where(one => new[] { "Orca.Diagnostics", "Microsoft.Diagnostics", "Google.Protobuf" }.Any(one.FullName!.StartsWith))
            .Select(one => System.Runtime.Loader.AssemblyLoadContext.GetLoadContext(one)!.Name).Distinct();
        Console.WriteLine($"traces {result.Report?.Diagnosis?.Traces?.Arrived ?? 0}, contexts [{string.Join(", ", contexts)}]");
        """;

    private const string Diagnosed = "traces 5, contexts [Orca.Diagnostics]";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "traces 0, contexts []")]
    [InlineData("--diagnose", Diagnosed)]
    public async Task Program_WithThePackage_LoadsItOnlyWhenAskedAndApart(string option, string expected) =>
        Assert.EndsWith(expected, (await RunAsync(CompiledProgram.Create(_folder, Source), option)).Output.TrimEnd());

    [Fact]
    public async Task Tool_WithoutTheOption_LoadsNoneOfItsLibraries()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux lists the assemblies of another process.");
        await using var target = await RecordingTarget.StartAsync();
        string[] arguments = [OrcaProcess.Program, "run", target.Url, "--rate", "5", "--for", "5m", "--quiet"];
        using var orca = Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = _folder.Path })!;

        await Task.WhenAny(target.FirstRequest, orca.WaitForExitAsync(TestContext.Current.CancellationToken));
        var loaded = await File.ReadAllTextAsync($"/proc/{orca.Id}/maps", TestContext.Current.CancellationToken);
        orca.Kill();

        Assert.Contains("/Orca.Runtime.dll", loaded);
        Assert.DoesNotMatch(@"/(Orca\.Diagnostics|Microsoft\.Diagnostics\.|Google\.Protobuf)", loaded);
    }

    [Fact]
    public async Task Program_StartedByTheTool_UsesItsCopy()
    {
        CreateWithoutPackage();

        Assert.EndsWith(Diagnosed, (await RunAsync(OrcaProcess.Program, "run program --diagnose")).Output.TrimEnd());
        Assert.False(Directory.Exists(_folder.At("cache", "orca.diagnostics")));
    }

    [Fact]
    public async Task Program_NoFeedHasThePackage_SaysSoInOneLine()
    {
        _folder.Write("nuget.config", """<configuration><packageSources><clear /></packageSources></configuration>""");

        var ended = await RunAsync(CreateWithoutPackage(), "--diagnose");

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.StartsWith("A diagnosis needs the package Orca.Diagnostics 3.", Assert.Single(ended.Error.TrimEnd().Split('\n')));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Program_FeedHasThePackage_FetchesItOnce()
    {
        await MachineFeed.RequireAsync();
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string[] pack = ["dotnet", "pack", Repository.PathOf("src", "Orca.Diagnostics"), "--no-build", "-c", configuration, "-o", "feed"];
        var packed = await OrcaProcess.RunCommandAsync(pack, _folder.Path);
        Assert.True(packed.ExitCode == 0, packed.ToString());
        var program = CreateWithoutPackage();

        var first = await RunAsync(program, "--diagnose");
        TempFolder.Delete(_folder.At("feed"));
        _folder.Write("nuget.config", """<configuration><packageSources><clear /></packageSources></configuration>""");
        var second = await RunAsync(program, "--diagnose");

        Assert.All([first, second], ended => Assert.True(ended.Output.TrimEnd().EndsWith(Diagnosed), ended.ToString()));
    }

    private string CreateWithoutPackage()
    {
        var program = CompiledProgram.Create(_folder, Source);
        string[] patterns = ["Orca.Diagnostics.dll", "Microsoft.Diagnostics.*.dll", "Google.Protobuf.dll"];
        patterns.SelectMany(pattern => Directory.GetFiles(Path.GetDirectoryName(program)!, pattern)).ToList().ForEach(File.Delete);
        return program;
    }

    private async Task<OrcaProcess> RunAsync(string program, string line)
    {
        await using var target = await RecordingTarget.StartAsync();
        Directory.CreateDirectory(_folder.At("feed"));
        line += $" --target {target.Url} --quiet --feed feed --cache cache";
        return await OrcaProcess.RunProgramAsync(program, _folder.Path, line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }
}
