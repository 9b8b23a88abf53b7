namespace Orca.Hosting.History;

/// <summary>One page of the runs of a variant, optionally of one branch.</summary>
internal sealed class TestHistory
{
    public const int MostRuns = 250;

    /// <param name="variant">The variant.</param>
    /// <param name="branch">The branch. If no run has it, the page has all runs, and those of the main branch are compared.</param>
    /// <param name="skip">How many of the latest runs to leave out.</param>
    /// <param name="most">The size of the page.</param>
    public TestHistory(TestVariant variant, string? branch = null, int skip = 0, int most = MostRuns)
    {
        Variant = variant;
        Branches = [.. variant.Runs.Select(run => run.Branch).OfType<string>().Distinct()];
        Branch = Branches.Find(name => name == branch);
        var matching = variant.Runs.FindAll(run => Branch is null || run.Branch == Branch);
        Count = matching.Count;
        Skipped = Math.Clamp(skip, 0, Count - 1);
        Runs = [.. matching.Skip(Skipped).Take(most).Reverse()];
        ComparedBranch = FindMainBranch(matching.Skip(Skipped).Where(run => run.Load is not null));
        Compared = [.. matching.Skip(Skipped).Where(run => run.Flaw is null && run.Branch == ComparedBranch).Take(most).Reverse()];
    }

    public TestVariant Variant { get; }

    public List<string> Branches { get; }

    public string? Branch { get; }

    /// <summary>Gets the number of runs on all pages.</summary>
    public int Count { get; }

    public int Skipped { get; }

    /// <summary>Gets the runs of the page, the oldest first.</summary>
    public List<FinishedRun> Runs { get; }

    public string? ComparedBranch { get; }

    /// <summary>Gets the runs in which to look for changes, the oldest first: the valid ones of one branch.</summary>
    public List<FinishedRun> Compared { get; }

    /// <summary>Returns main or master, or else the commonest branch of the latest runs. Null stands for runs without one.</summary>
    public static string? FindMainBranch(IEnumerable<FinishedRun> latestFirst)
    {
        var branches = latestFirst.Take(MostRuns).Select(run => run.Branch).ToList();
        return branches.Find(name => name is "main" or "master" or "origin/main" or "origin/master")
            ?? branches.GroupBy(name => name).MaxBy(same => same.Count())?.Key;
    }
}
