using System.Text.Json.Nodes;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Released.Sites;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The tests of pages that were written, recorded, or rehearsed with a release do the same work with today's libraries.</summary>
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
        var site = new NotesSite();

        await ReleasedProgram.PassAsync("2.3", $"{folder}/{name}.1.3.0.nupkg", site.Map);

        Assert.Equal((notes, calls, 2), site.Counts);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Program_RehearsedByTheRelease_StoresAndAwaitsTheTasksOfOtherAccounts()
    {
        var site = new TasksSite();

        await ReleasedProgram.PassAsync("2.4", "rehearsed/tasks.1.4.0.nupkg", site.Map);

        Assert.Equal((4, 4, 2), site.Counts);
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
