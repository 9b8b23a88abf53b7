using System.Collections.Concurrent;
using System.Globalization;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>The laws of figures and verdicts, seed after seed. A failing seed prints a small case as a load.cs; see README.md.</summary>
[CollectionDefinition(DisableParallelization = true)] // It takes all processors, for minutes in a long run.
public sealed class OracleTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Seeds_OneAfterAnother_BreakNoLaw()
    {
        // ORCA_SEED is one seed or a range, such as 17 or 1-500.
        var (start, count) = (Seeds.First(1), Seeds.Count(few: 100, many: 300));
        var range = (Environment.GetEnvironmentVariable("ORCA_SEED") ?? $"{start}-{start + count - 1}").Split('-');
        var (first, last) = (int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[^1], CultureInfo.InvariantCulture));
        ConcurrentBag<(int Seed, Violation Violation)> found = [];
        Parallel.For(first, last + 1, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, seed =>
        {
            foreach (var violation in Check(Draw(seed), seed).DistinctBy(violation => violation.Fault))
            {
                found.Add((seed, violation));
            }
        });

        var faults = found.OrderBy(one => one.Seed).GroupBy(one => (one.Violation.Law, one.Violation.Fault)).OrderBy(fault => fault.Key)
            .ToList();
        var lines = faults.Select(
            fault => $"{fault.Count()} seeds ({string.Join(", ", fault.Take(5).Select(one => one.Seed))}): {fault.First().Violation}");
        var cases = faults.Take(last - first < 100 ? 1 : 0).Select(fault => Explain(fault.First().Seed, fault.Key.Fault));
        var repeats = faults.Take(1).Select(fault => $"Repeat it with ORCA_SEED={fault.First().Seed}.");
        Assert.True(faults.Count == 0, string.Join('\n', lines.Concat(repeats).Concat(cases)));
    }

    [Theory]
    [InlineData(20309)] // The target refuses every second connection, which are all of one drone.
    [InlineData(22020)] // Short bursts overload the target, and its pauses let it catch up.
    [InlineData(22162)] // The test expects the timeouts of a frozen target.
    [InlineData(22205)] // A mean holds only without the interrupted iterations.
    [InlineData(22226)] // A request that nobody awaits outlasts a pause and the grace period.
    [InlineData(23083)] // Only iterations that began in the warm-up pass.
    [InlineData(23612)] // Another client's timeout ends a forgotten request as its user stops.
    [InlineData(5372264)] // A body that nobody awaits breaks off while the next iteration thinks.
    [InlineData(5373131)] // An overloaded target sends headers late, and no body ends.
    [InlineData(5373253)] // The grace period ends between the headers and the body of each request.
    [InlineData(7017944)] // Arrivals are interrupted in their logins on a narrow link.
    [InlineData(7220151)] // A call throws what a caught request has thrown, also where Task.WhenAll drops that.
    [InlineData(7977963)] // A dead target comes back.
    [InlineData(7978837)] // One drone has no ports, and another is cut off.
    [InlineData(7979128)] // One drone's requests fail quickly.
    [InlineData(8162373)] // A branch fails, and the other one is canceled.
    [InlineData(8167046)] // A threshold ends the run before a drone runs out of files.
    [InlineData(8963028)] // An iteration thinks after a timeout that it survives, and the next one throws.
    [InlineData(9001100)] // One drone is behind a firewall, and every seventh request fails, mostly on another.
    [InlineData(9003904)] // A backlog begins in the warm-up, a second before a pause.
    [InlineData(9005198)] // A threshold ends the run before the drones give up.
    [InlineData(9015364)] // Two branches throw for a 404 at once.
    [InlineData(9614547)] // A change of the load gives users to drones without unique rows.
    [InlineData(13807180)] // An overloaded target closes every other connection, which ends that request too.
    [InlineData(16016527)] // A dead target refuses a WebSocket and another client.
    [InlineData(16017583)] // The test expects timeouts, and the target freezes for good.
    [InlineData(16018256)] // An overloaded target closes each connection when its turn has come.
    [InlineData(30000948)] // Short bodies arrive long after their headers, and nobody awaits half of them.
    [InlineData(30001169)] // The run ends just before a forgotten request would time out.
    [InlineData(30001505)] // A teardown hangs on a drone that never connected.
    [InlineData(30002086)] // The test expects that no body ends, and none does.
    [InlineData(30002497)] // One scenario shares a client before the other one does.
    [InlineData(30004285)] // Two of four users can't log in, both on one drone.
    [Trait("Duration", "Slow")]
    public void Seed_OfARareCase_BreaksNoLaw(int seed) =>
        Assert.Empty(Check(DrawWithoutClient(seed), seed).Concat(Check(Draw(seed), seed)));

    [Fact]
    public void Script_ForSomeSeeds_PredictsEachKindOfVerdict()
    {
        if (!VerdictScript.CanRun)
        {
            Prerequisite.Missing("Node.js isn't installed, so the oracle doesn't check its verdicts against verdict.mjs.");
        }

        var reports = Enumerable.Range(1, 60).Select(seed => new OracleRun(Draw(seed)).Run()).ToList();

        Assert.Equal(reports.Select(report => report.Verdict), reports.Select(VerdictScript.Predict));
        Assert.Empty(((Verdict[])[Verdict.Passed, Verdict.Failed, Verdict.Invalid]).Except(reports.Select(report => report.Verdict)));
    }

    [Fact]
    public void Switches_OfEachLaw_MatchOnePlaceInTheSource()
    {
        var file = Repository.PathOf("tests", "Orca.Runtime.Tests", "Oracles", "switches.tsv");
        var switches = File.ReadLines(file).Select(line => line.Split('\t')).ToList();

        Assert.Equal(
            Enumerable.Range(0, 22).Concat([25, 26, 28]).Select(law => $"{law}"), switches.Select(fields => fields[0]).Distinct());
        Assert.All(switches, fields => Assert.Equal(2, File.ReadAllText(Repository.PathOf(fields[1])).Split(fields[2]).Length));
    }

    internal static Case Draw(int seed) => CaseGenerator.WithClient(DrawWithoutClient(seed));

    private static Case DrawWithoutClient(int seed) => (seed % 7) switch
    {
        3 => new HostsGenerator(seed).Draw(),
        6 when seed % 5 != 0 => new HostsGenerator(seed).DrawTwoTroubles(),
        _ => new CaseGenerator(seed).Draw(),
    };

    private static List<Violation> Check(Case drawn, int seed)
    {
        try
        {
            return FindViolations(drawn, seed);
        }
        catch (Exception e)
        {
            return [new(0, $"The run throws {e.GetType().Name}", $"{e}")];
        }
    }

    private static List<Violation> FindViolations(Case drawn, int seed)
    {
        var run = new OracleRun(drawn);
        var report = run.Run();
        var violations = Laws.Check(run, report);
        var relate = drawn.Links.IsEmpty ? Relations.All[seed % Relations.All.Length] : Relations.OneTroubleLess;
        var relation = report.StartTime is null ? null : relate(drawn, report);
        violations.AddRange(Relations.OtherClients(run, report));
        violations.AddRange(VerdictScript.Check(report));
        return relation is null ? violations : [.. violations, relation];
    }

    private static string Explain(int seed, string fault)
    {
        var small = Shrinker.Shrink(
            Draw(seed), smaller => Check(smaller, seed).Exists(violation => violation.Fault == fault));
        return $"\nSeed {seed}, made smaller: {Check(small, seed).Find(violation => violation.Fault == fault)}\n\n{CaseProgram.Write(small)}";
    }
}
