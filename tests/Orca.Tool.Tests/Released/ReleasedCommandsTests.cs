using System.IO.Compression;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The command lines of Orca 2.8 work, for the tool and for a program.</summary>
/// <remarks>These tests see only what a shell sees, whatever parses the arguments.</remarks>
public sealed class ReleasedCommandsTests : IDisposable
{
    // The step of the changelog for a test that checks an error status.
    private const string Expect404 = "--set http.expect=404";

    private const string Version = "1.8.0";

    // Ends a command before it does anything. It comes last, so that a parser finds any other fault first.
    private const string Unknown = "--no-such-option";

    private readonly TempFolder _folder = ReleasedRecord.Copy();

    public ReleasedCommandsTests()
    {
        foreach (var file in (string[])["orca.json", "orca.lock.json", "report.json"])
        {
            File.Copy(StoredRecord.PathOf(file, "2.8"), _folder.At(file));
        }
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tool_EachOptionOfEachCommand_IsKnown()
    {
        Assert.False(IsOnlyUnknown(await RunToolAsync($"runs --gone {Unknown}")));

        await Assert.AllAsync(File.ReadLines(_folder.At("commands.txt")), async line =>
        {
            var ended = await RunToolAsync($"{line} {Unknown}");

            Assert.True(IsOnlyUnknown(ended), ended.ToString());
            Assert.Equal(0, (await RunToolAsync($"{line} --help")).ExitCode);
        });
    }

    [Theory]
    [InlineData("--version", ".")]
    [InlineData("-h", "drones")]
    [InlineData("-?", "drones")]
    [InlineData("validate orca.json -f feed --cache cache -q 2 -p catalog=big --set name=renamed --json", "renamed")]
    [InlineData("lock orca.json --feed feed --cache cache", "orca.lock.json")]
    public async Task Tool_OnStoredFiles_Succeeds(string line, string expected) => Assert.Contains(expected, Succeeded(await RunToolAsync(line)));

    [Fact]
    public async Task Tool_OnStoredPackageAndReport_ShowsTheirContents()
    {
        Assert.Contains("program", Succeeded(await RunToolAsync($"list load@{Version} --feed feed --cache cache")));
        Assert.Contains("All 9 thresholds passed", Succeeded(await RunToolAsync("report . --rebuild --exit-code")));
        Assert.Contains("173.927924", Succeeded(await RunToolAsync("report . --json")));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Tool_PackageThatChecksFor404_PassesAfterItsUpgradeStep()
    {
        await using var target = await StartTargetAsync();

        var line = $"run load@{Version} -f feed --cache cache -t {target.Urls.Single()} -d 2 -q 2 --set seed=7 {Expect404} -o out --quiet";
        Succeeded(await OrcaProcess.RunAsync(_folder.Path, line.Split(' ')));

        AssertReport(iterations: 20);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Tool_PackageBesideAFileOfItsName_RunsAndPointsToTheFile()
    {
        await using var target = await StartTargetAsync();
        _folder.Write("load.cs", "");

        var ended = await RunToolAsync(
            $"run load -f feed --cache cache -t {target.Urls.Single()} -d 2 -q 2 --set seed=7 {Expect404} -o out --quiet");

        Succeeded(ended);
        Assert.Contains("Write 'load.cs' for the file", ended.Error);
        AssertReport(iterations: 20);
    }

    [Fact]
    public async Task Tool_MissingPackageBesideAFolderOfItsName_PointsToTheFolder()
    {
        _folder.Write("Acme.Missing/README.md", "");

        var ended = await RunToolAsync("run Acme.Missing -f feed --cache cache");

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains("Write './Acme.Missing' for the folder", ended.Error);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Program_BuiltByTheRelease_ObeysItsOptionsOnTheseLibraries()
    {
        await using var target = await StartTargetAsync();
        var address = target.Urls.Single();
        ZipFile.ExtractToDirectory(_folder.At("feed", $"load.{Version}.nupkg"), _folder.At("program"));
        foreach (var library in Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll"))
        {
            File.Copy(library, _folder.At("program", "lib", "net10.0", Path.GetFileName(library)));
        }

        Assert.DoesNotContain("scenario / step",
            Succeeded(await RunProgramAsync($"--target {address} --visits=6 --drones 2 --set seed=7 {Expect404} --out out --quiet")));
        AssertReport(iterations: 6);
        Assert.Contains("home", Succeeded(await RunProgramAsync($"--target={address} --once {Expect404}")));
        Assert.Contains("--visits", Succeeded(await RunProgramAsync("--help")));

        // With --write-plan, the program neither connects to Redis nor opens a browser.
        Succeeded(await RunProgramAsync($"--open --redis {new Uri(address).Authority} --quorum 3 --write-plan written.json"));
        Assert.Equal(3, (int)JsonNode.Parse(File.ReadAllText(_folder.At("written.json")))!["quorum"]!["min"]!);
    }

    private static bool IsOnlyUnknown(OrcaProcess ended) => ended.ExitCode == 2 && ended.Error.Trim().Split('\n') is [var only] && only.Contains(Unknown);

    private static string Succeeded(OrcaProcess ended)
    {
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }

    private static async Task<WebApplication> StartTargetAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        var target = builder.Build();
        target.MapGet("/", () => "Hello");
        await target.StartAsync(Ct);
        return target;
    }

    private void AssertReport(long iterations)
    {
        var report = Workshop.Good(RunReportJson.Read(File.ReadAllText(Directory.GetFiles(_folder.At("out"), "report.json", SearchOption.AllDirectories)[0])));
        Assert.Equal((Verdict.Passed, iterations, 2), (report.Verdict, report.Totals.Ok, report.Drones.Length));
        Assert.Equal(7, (int)JsonNode.Parse(RunReportJson.Write(report))!["plan"]!["seed"]!);
    }

    private Task<OrcaProcess> RunToolAsync(string line) => OrcaHere.RunAsync(_folder.Path, line.Split(' '));

    private Task<OrcaProcess> RunProgramAsync(string line) => OrcaProcess.RunProgramAsync(_folder.At("program", "lib", "net10.0", "load.dll"), _folder.Path, line.Split(' '));
}
