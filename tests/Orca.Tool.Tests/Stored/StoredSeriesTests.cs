using System.Text.Json.Nodes;
using Orca.Analysis.Comparing;
using Orca.Results;
using Orca.Results.Counts;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Stored;

/// <summary>The accepted rises and the histories of 2.7 and 2.8 keep their results.</summary>
public sealed class StoredSeriesTests
{
    [Theory]
    [InlineData("2.7", false)]
    [InlineData("2.7", true)]
    [InlineData("2.8", false)]
    public void AcceptedRises_OfARelease_AcceptTheSameRises(string release, bool isMerged)
    {
        var stored = JsonNode.Parse(StoredRecord.Read("accepted/comparison.json", release))!["work"]!.AsArray();

        var accepted = Compare(release, ReadRises(release, isMerged));

        Assert.Equal((Finding.AcceptedWork, Finding.MoreWork), (accepted.Finding, Compare(release, null).Finding));
        Assert.Equal(stored.Select(row => (string?)row!["acceptedBy"]), accepted.Work!.Value.Select(row => row.AcceptedBy));
        Assert.Empty(accepted.Warnings.Except(Compare(release, null).Warnings));
    }

    [Fact]
    public void AcceptedRises_Of28ThatTheBaselineHas_HaveExpired() =>
        Assert.Equal(Finding.MoreWork, Compare("2.8", ReadRises("2.8", isMerged: true)).Finding);

    [Fact]
    public async Task History_OfTheStoredRuns_FindsTheSameChangeAtTheSameCommit()
    {
        using var folder = StoredRecord.Copy("2.7");
        var stored = JsonNode.Parse(StoredRecord.Read("history.json", "2.7"))!["histories"]!;

        var ended = await OrcaHere.RunAsync(folder.Path, "history", "shelf", "--out", "history", "--check", "--json");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);

        // The texts are for people, so their words may change.
        var change = stored[0]!["changes"]![0]!;
        (stored[0]!["sentence"], change["sentence"], change["details"]) = (null, null, null);
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)!["histories"]));
    }

    [Fact]
    public async Task History_WithOtherClients_FindsNoChange()
    {
        using var folder = StoredRecord.Copy("2.8");
        var stored = JsonNode.Parse(StoredRecord.Read("clients/history.json", "2.8"))!["histories"]!;

        var ended = await OrcaHere.RunAsync(folder.Path, "history", "clients", "--out", "clients/history", "--check", "--json");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        stored[0]!["sentence"] = null;
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)!["histories"]));
    }

    private static AcceptedRises ReadRises(string release, bool isMerged)
    {
        var path = StoredRecord.PathOf("accepted/shelf.accepted.txt", release);
        return Workshop.Good(AcceptedRises.Read(path, new("a1b2c3d", isMerged ? File.ReadAllLines(path) : [])));
    }

    private static RunComparison Compare(string release, AcceptedRises? rises)
    {
        return ComparisonJudge.Judge(new([Read("baseline")], [Read("new")], new()), earlier: [], inTurn: true, new() { Accepted = rises });

        RunReport Read(string side) => Workshop.Good(RunReportJson.Read(File.ReadAllText(
            Directory.GetFiles(StoredRecord.PathOf($"accepted/{side}", release), "report.json", SearchOption.AllDirectories).Single())));
    }
}
