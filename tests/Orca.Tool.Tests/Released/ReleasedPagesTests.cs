using System.IO.Compression;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The tests of pages that were written or recorded with 2.3 do the same work with today's libraries.</summary>
public sealed class ReleasedPagesTests : IDisposable
{
    private readonly TempFolder _folder = ReleasedRecord.Copy("2.3");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("pages", "notes", 6, 0)]
    [InlineData("recorded", "visit", 4, 120)]
    [Trait("Duration", "Slow")]
    public async Task Program_BuiltByTheRelease_StoresItsNotesAndSendsItsCalls(string folder, string name, int notes, int calls)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        await using var target = builder.Build();
        var site = new NotesSite();
        site.Map(target);
        await target.StartAsync(TestContext.Current.CancellationToken);
        ZipFile.ExtractToDirectory(_folder.At(folder, $"{name}.1.3.0.nupkg"), _folder.At("program"));
        var program = _folder.At("program", "lib", "net10.0");
        foreach (var library in Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll"))
        {
            File.Copy(library, Path.Combine(program, Path.GetFileName(library)));
        }

        var ended = await OrcaProcess.RunProgramAsync(
            Path.Combine(program, $"{name}.dll"), _folder.Path, ["--target", target.Urls.Single(), "--drones", "2"]);

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal((notes, calls, 2), site.Counts);
    }

    [Fact]
    public async Task Report_OfAFailedRunOnTwoDrones_KeepsEveryFigureAndItsVerdict()
    {
        var stored = JsonNode.Parse(ReleasedRecord.Read("recorded/report.json", "2.3"))!.AsObject();

        var ended = await OrcaHere.RunAsync(_folder.Path, "report", "recorded", "--json", "--exit-code");

        stored.Remove("schema");
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(ended.Output)));
        Assert.Equal((ExitCode.Failed, true), (ended.ExitCode, File.Exists(_folder.At("recorded", "report.html"))));
        Assert.Equal("threshold-failed", Workshop.Good(RunReportJson.Read(ended.Output)).Sentence?.Code);
    }
}
