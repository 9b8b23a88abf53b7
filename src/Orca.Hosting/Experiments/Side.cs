using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;

namespace Orca.Hosting.Experiments;

/// <summary>One side of a comparison: a URL, a service that Orca starts, or the test of a checkout.</summary>
internal abstract class Side
{
    /// <summary>Gets the full path of the file that it starts, as far as that is known yet; or null.</summary>
    public virtual string? StartedFile => null;

    /// <summary>Gets whether each run meets a new process, which no earlier run can warm up.</summary>
    public virtual bool Restarts => false;

    /// <summary>Makes one run, and stores its report below a folder.</summary>
    public abstract Task<LoadTestResult> RunAsync(Turn turn, string folder);

    /// <summary>Adds what only this side knows to the result.</summary>
    public virtual RunComparison Annotate(RunComparison result) => result;
}

/// <summary>A target that is already running.</summary>
internal sealed class UrlSide(RunSpec spec, Func<RunSpec, string, Task<LoadTestResult>> run) : Side
{
    public override Task<LoadTestResult> RunAsync(Turn turn, string folder) => run(spec with { Rows = turn.Rows }, folder);
}

/// <summary>Both sides of a comparison, with the difference of their files if git knows it.</summary>
internal sealed record SidePair(Side Baseline, Side Candidate, TreeDifference? Difference = null)
{
    /// <summary>Returns a problem if both sides start the same file, with which any regression would pass.</summary>
    public Problem? Check() => Baseline.StartedFile is { } one && Candidate.StartedFile is { } other && Resolve(one) == Resolve(other)
        ? new($"Both builds would start {other}.")
        {
            Advice = "Run Orca inside your checkout, and use relative paths for the service and for its ArtifactsPath or OutputPath.",
        }
        : null;

    public RunComparison Explain(RunComparison result) => Baseline.Annotate(Candidate.Annotate(Difference?.Explain(result) ?? result));

    // Any folder on the way can be a link.
    private static string Resolve(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent || !Path.Exists(path))
        {
            return path;
        }

        var file = new FileInfo(Path.Combine(Resolve(parent), Path.GetFileName(path)));
        return file.LinkTarget is null ? file.FullName : Resolve(file.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
    }
}
