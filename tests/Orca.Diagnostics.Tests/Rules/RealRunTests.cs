using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Rules;

/// <summary>Replays what Orca observed in real runs of SlowShop, Clinic, and Depot.</summary>
[Trait("Duration", "Slow")]
public sealed class RealRunTests
{
    private static readonly List<RealRun> Runs = RealRun.ReadAll(Repository.PathOf("tests/Orca.Diagnostics.Tests/Rules/Runs"));

    [Fact]
    public async Task Diagnose_StoredRuns_KeepTheirScoreAndBlameNoHealthyService()
    {
        var results = Runs.AsParallel().AsOrdered().Select(run => (Run: run, Result: run.Judge(Diagnose(run.Stored)))).ToList();

        Assert.DoesNotContain(results, one => one.Result == "blamed");
        var groups = results.GroupBy(one => $"{(one.Run.IsForTuning ? "tuning" : "scoring")} half, {(one.Run.WasBusy ? "busy" : "idle")}");
        await Verify(string.Join('\n', groups.OrderBy(group => group.Key, StringComparer.Ordinal).SelectMany(group => group
            .Where(one => one.Result != "right").Select(one => $"  {one.Run.Name}: {one.Result}")
            .Prepend($"{group.Key}: {group.Count(one => one.Result == "right")} of {group.Count()} right"))));
    }

    [Fact]
    public void Diagnose_ConnectionsAreNeverClosed_NamesTheirPlaceAndOnlyThere()
    {
        var cause = Assert.Single(Diagnose(Find("Depot-postgres-unclosed-5.1")).Causes);

        Assert.Matches(@"aren't returned.*opened by GET /unclosed, which queries in Faults.ForgetAsync \(Faults.cs:35\)", cause.Text);
        var others = Runs.AsParallel().Where(run => !run.Name.Contains("unclosed", StringComparison.Ordinal));
        Assert.All(others.SelectMany(run => Diagnose(run.Stored).Causes), other => Assert.DoesNotContain("aren't returned", other.Text));
    }

    [Fact]
    public void Diagnose_ThreadsBlockOnCalls_NamesNoSideEffect() =>
        Assert.Equal("threads", Assert.Single(Diagnose(Find("Depot-postgres-result-120.1")).Causes).Kind);

    [Fact]
    public void Write_StoredRun_GivesTheSameDiagnosis()
    {
        using var folder = new TempFolder();
        var (run, path) = (Find("SlowShop-lock.1"), Path.Combine(folder.Path, "run"));

        StoredRun.Write(path, run.Seen, run.Figures);

        Assert.Equal(Diagnose(run).Causes.Select(cause => cause.Text), Diagnose(RealRun.Read(path)).Causes.Select(cause => cause.Text));
    }

    [Theory]
    [InlineData("lock")]
    [InlineData("threads")]
    [InlineData("database-pool")]
    [InlineData("http-pool")]
    [InlineData("many-queries")]
    [InlineData("slow-query")]
    [InlineData("downstream")]
    [InlineData("wait")]
    public void Diagnose_ThreeReplicas_NamesThoseWithTheFault(string kind)
    {
        var (faulty, healthy) = (Find($"SlowShop-{kind}.1"), Find("SlowShop-healthy.5"));

        var one = Diagnose(Combine(faulty.Figures, (healthy, "Shop"), (faulty, "Shop"), (healthy, "Shop"))).Causes[0];
        var all = Diagnose(Combine(faulty.Figures, (faulty, "Shop"), (faulty, "Shop"), (faulty, "Shop"))).Causes[0];

        Assert.Equal((kind, kind), (one.Kind, all.Kind));
        Assert.Contains("That happened on 1 of 3 instances: Shop on pod-1.", one.Text);
        Assert.EndsWith("That happened on all 3 instances of Shop.", all.Text);
    }

    [Fact]
    public void Diagnose_OneReplicaGetsMostRequests_SaysSo()
    {
        var (faulty, healthy) = (Find("SlowShop-lock.1"), Find("SlowShop-healthy.5"));
        var few = healthy.Seen.Requests.Where((_, index) => index % 20 == 0);

        // Without spans, as after a crash, a request belongs to no replica.
        var refused = healthy.Seen.Requests.Select(request => request with { Steps = [new(new(StepKind.Unknown, ""), request.Time)] });
        var spared = healthy with { Seen = healthy.Seen with { Requests = [.. few, .. refused] } };

        var cause = Diagnose(Combine(faulty.Figures, (faulty, "Shop"), (spared, "Shop"))).Causes[0];

        Assert.Matches(@"1 of 2 instances: Shop on pod-0\. Shop on pod-0 got 9\d% of the requests\.$", cause.Text);
    }

    [Fact]
    public void Diagnose_OneServiceHasAHeavyQueryAndAnotherComputes_NamesBoth()
    {
        var (query, computing) = (Find("Depot-postgres-scan-beyond.1"), Find("Depot-sqlite-hash-beyond.1"));

        var causes = Diagnose(Combine(query.Figures, (query, "Bills"), (computing, "Accounts"))).Causes;

        Assert.Contains(causes, cause => cause.Kind == "slow-query" && cause.Text.Contains("invoices", StringComparison.Ordinal));
        Assert.Contains(causes, cause => cause.Kind == "cpu" && cause.Text.StartsWith("Accounts spent", StringComparison.Ordinal));
    }

    private static StoredRun Find(string name) => Runs.Single(run => run.Name == name).Stored;

    private static Diagnosis Diagnose(StoredRun run) => Diagnoser.Diagnose(run.Seen, run.Figures);

    // Makes one run of several, each with its service as an instance.
    private static StoredRun Combine(RunFigures figures, params (StoredRun Run, string Service)[] parts)
    {
        var named = parts.Select((part, index) => (part.Run.Seen, part.Service, Name: $"{part.Service} on pod-{index}")).ToList();
        var services = named.Select(one => one.Seen.Services[0] with { Name = one.Name, Service = one.Service });
        var requests = named.SelectMany(part => part.Seen.Requests.Select(request => request with
        {
            TraceId = part.Name + request.TraceId,
            Steps = [.. request.Steps.Select(step => Move(step, part.Name))],
            HeldIn = request.HeldIn is null ? null : Move(request.HeldIn, part.Name),
        }));
        return parts[0].Run with { Seen = new([.. services], [.. requests.OrderBy(request => request.Start)]), Figures = figures };

        static PathStep Move(PathStep step, string name) =>
            step.Place.Service is [] ? step : step with { Place = step.Place with { Service = name } };
    }
}
