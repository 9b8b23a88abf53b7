using Orca.Hosting.History;

namespace Orca.Dashboard.History;

/// <summary>The runs of one test that a request chooses: those of one load and target, optionally of one branch, and one page.</summary>
internal sealed class TestHistory
{
    public const int MostRuns = 250;

    /// <param name="runs">All runs of the test, the latest first. At least one.</param>
    /// <param name="load">The <see cref="FinishedRun.Load"/>. If no run has it, the latest run decides.</param>
    /// <param name="branch">The branch. If no run has it, all count.</param>
    /// <param name="skip">How many of the latest runs to leave out.</param>
    public TestHistory(List<FinishedRun> runs, string load, string branch, int skip)
    {
        Loads = GroupByLoad(runs);
        var chosen = Loads.Find(group => group.Latest.Load == load) ?? Loads[0];
        Latest = chosen.Latest;
        Branches = [.. chosen.Runs.Select(run => run.Branch).OfType<string>().Where(name => name.Length > 0).Distinct()];
        Branch = Branches.Find(name => name == branch);
        var matching = chosen.Runs.FindAll(run => Branch is null || run.Branch == Branch);
        Count = matching.Count;
        Skipped = Math.Clamp(skip, 0, Count - 1);
        Runs = [.. matching.Skip(Skipped).Take(MostRuns).Reverse()];
    }

    public List<RunGroup> Loads { get; }

    /// <summary>Gets the run that stands for the chosen load.</summary>
    public FinishedRun Latest { get; }

    public List<string> Branches { get; }

    public string? Branch { get; }

    /// <summary>Gets the number of runs on all pages.</summary>
    public int Count { get; }

    public int Skipped { get; }

    /// <summary>Gets the runs of the page, the oldest first.</summary>
    public List<FinishedRun> Runs { get; }

    /// <summary>Groups the runs of one test. A run whose load is unknown could belong to any group, so each has it.</summary>
    public static List<RunGroup> GroupByLoad(IEnumerable<FinishedRun> runs)
    {
        var byLoad = runs.ToLookup(run => run.Load);
        var unknown = byLoad[null];
        List<RunGroup> groups = [.. byLoad.Where(known => known.Key is not null)
            .Select(known => new RunGroup(known.First(), [.. known.Concat(unknown).OrderByDescending(run => run.Summary.Time)]))];
        return groups.Count > 0 ? groups : [new(unknown.First(), [.. unknown])];
    }
}

/// <summary>The runs of a test with one load and target, the latest first.</summary>
/// <param name="Latest">The latest run that is known to have them, if any is.</param>
/// <param name="Runs">The runs.</param>
internal sealed record RunGroup(FinishedRun Latest, List<FinishedRun> Runs);
