using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Orca.Analysis.Comparing;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Released.Sites;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The shared service, the suite, the accepted rises, and the history of 2.7 keep their results.</summary>
public sealed class ReleasedServiceTests
{
    private const string Release = "2.7";

    // The host checks its rule, its key, and the run. The part 'released' lets it hand the run over.
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Host_ThatAuthorizes_StartsOneRunForItsTeam()
    {
        using var folder = ReleasedRecord.Copy(Release);
        string[] options = ["--feed", folder.At("feed"), "--Orca:Cache", folder.At("cache"), "--Orca:NuGetConfigRoot", folder.Path];
        var requests = 0;

        await ReleasedProgram.PassAsync(
            Release, "host/service.1.7.0.nupkg", app => app.MapGet("/", () => Interlocked.Increment(ref requests)), options: options);

        Assert.Equal(20, requests);
    }

    // The replica that takes the run over reads these.
    [Fact]
    public void Registers_OfARunThatWasHandedOver_KeepEveryField()
    {
        var terms = Workshop.Good(SwarmJson.ReadRun(ReadRegister("run"))).Terms!;

        Assert.Equal(("ada", true, TimeSpan.FromHours(2)), (terms.StartedBy, terms.HandsOver, terms.QueueTimeout));
        Assert.Equal(SwarmJson.Read<RunKey>(ReadRegister("key")), terms.Key);
        Faults.None(
        [
            .. FindLosses<RunDocument>("run"), .. FindLosses<RunEntry>("entry"), .. FindLosses<RunKey>("key"),
            .. FindLosses<RunDemand>("line"),
        ]);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Suite_WithPollsAndSharedValues_FinishesEachJob()
    {
        var site = new JobsSite();

        await ReleasedProgram.PassAsync(Release, "suite/jobs.1.7.0.nupkg", site.Map, options: ["-e", "staging", "-e", "soak"]);

        Assert.Equal((12, 36, 4, 1), site.Counts);
    }

    [Theory]
    [InlineData("host")]
    [InlineData("suite")]
    [InlineData("accepted")]
    [InlineData("history")]
    public void Reports_ReadAndWritten_KeepEveryFigure(string folder)
    {
        var files = ListReports(folder);

        Assert.NotEmpty(files);
        Faults.None(files.SelectMany(file =>
        {
            var stored = JsonNode.Parse(File.ReadAllText(file))!;
            stored["schema"] = null;
            return ReleasedRecord.FindLosses(stored, JsonNode.Parse(RunReportJson.Write(ReadReport(file))));
        }));
    }

    [Fact]
    public void AcceptedRises_OfTheRelease_AcceptTheSameRises()
    {
        var path = ReleasedRecord.PathOf("accepted/shelf.accepted.txt", Release);
        var stored = JsonNode.Parse(ReleasedRecord.Read("accepted/comparison.json", Release))!["work"]!.AsArray();

        // Unlike today's lines, these don't expire when they are merged.
        var accepted = Compare(Workshop.Good(AcceptedRises.Read(path, new("a1b2c3d", File.ReadAllLines(path)))));

        Assert.Equal((Finding.AcceptedWork, Finding.MoreWork), (accepted.Finding, Compare(null).Finding));
        Assert.Equal(stored.Select(row => (string?)row!["acceptedBy"]), accepted.Work!.Value.Select(row => row.AcceptedBy));
        Assert.Empty(accepted.Warnings);

        static RunComparison Compare(AcceptedRises? rises) =>
            ComparisonJudge.Judge(new([Read("baseline")], [Read("new")], new()), earlier: [], inTurn: true, new() { Accepted = rises });

        static RunReport Read(string side) => ReadReport(ListReports($"accepted/{side}").Single());
    }

    [Fact]
    public async Task History_OfTheStoredRuns_FindsTheSameChangeAtTheSameCommit()
    {
        using var folder = ReleasedRecord.Copy(Release);
        var stored = JsonNode.Parse(ReleasedRecord.Read("history.json", Release))!["histories"]!;

        var ended = await OrcaHere.RunAsync(folder.Path, "history", "shelf", "--out", "history", "--check", "--json");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);

        // The texts are for people, so their words may change.
        var change = stored[0]!["changes"]![0]!;
        (stored[0]!["sentence"], change["sentence"], change["details"]) = (null, null, null);
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(ended.Output)!["histories"]));
    }

    private static string[] ListReports(string folder) =>
        Directory.GetFiles(ReleasedRecord.PathOf(folder, Release), "report.json", SearchOption.AllDirectories);

    private static RunReport ReadReport(string file) => Workshop.Good(RunReportJson.Read(File.ReadAllText(file)));

    private static Register ReadRegister(string name) =>
        new(name, 1, File.ReadAllBytes(ReleasedRecord.PathOf($"host/{name}.json", Release)));

    private static IEnumerable<string> FindLosses<T>(string name)
        where T : class
    {
        var register = ReadRegister(name);
        return ReleasedRecord.FindLosses(JsonNode.Parse(register.Value.Span), JsonNode.Parse(SwarmJson.Write(SwarmJson.Read<T>(register))));
    }
}
