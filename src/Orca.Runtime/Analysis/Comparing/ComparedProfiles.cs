using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Profiles;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Says why a new build is worse, from the diagnoses of both sides. It never changes the finding.</summary>
internal static class ComparedProfiles
{
    private const int MostMethods = 3;

    // A method has grown if it took longer in this share of all pairs of a new and an old run.
    private const double SureShare = 0.9;
    private const double ShareOfLargest = 0.3;

    /// <summary>Adds the new side's cause, and the methods whose time grew, to a comparison that has failed.</summary>
    public static RunComparison Explain(RunComparison comparison)
    {
        if (comparison.ExitCode != ExitCode.Failed)
        {
            return comparison;
        }

        var grown = Pair(comparison).SelectMany(sides => FindGrowth(sides, comparison.Tolerance)).ToList();
        var largest = grown.Max(method => (double?)method.Growth);
        GrownMethod[] named =
            [.. grown.Where(one => one.Growth >= ShareOfLargest * largest).OrderByDescending(one => one.Growth).Take(MostMethods)];
        var causes = comparison.Candidate.Select(run => run.Diagnosis?.Causes.FirstOrDefault(cause => cause.Kind != "machine"))
            .OfType<DiagnosisFinding>().GroupBy(cause => cause.Kind).MaxBy(same => same.Count())?.ToList();
        var label = $"Cause in {causes?.Count} of {Figures.Count(comparison.Candidate.Length, "new run")}";
        var lead = causes is null ? [] : DiagnosisText.Leads(new() { Causes = [causes[^1] with { Evidence = [] }] }, label);
        string[] texts = [.. named.Select(method => method.Text), .. lead];
        return comparison with
        {
            Cause = causes?[^1],
            Grown = named is [] ? null : named,
            Causes = texts,
            Notes = [.. texts, .. comparison.Notes],
        };
    }

    /// <summary>Writes a graph of the difference for each service that both sides have sampled.</summary>
    public static void WriteGraphs(RunComparison comparison, Markup page)
    {
        var pairs = Pair(comparison);
        foreach (var (baseline, candidate) in pairs)
        {
            var note = $"Each box is a method of the new build, as wide as its time for each {candidate[0].Per}. "
                + "Boxes with a plus grew, and those with a minus shrank. Samples vary, so equal builds differ a little too.";
            page.Add($"<section><h2>What changed in {candidate[0].Service}</h2>");
            FlamePart.Write("The new build against the baseline", note, Mean(candidate), Mean(baseline), page);
            page.Add($"</section>");
        }

        // Lines move from build to build, so only the file remains.
        List<CallPath> Mean(List<ServiceProfile> runs)
        {
            var paths = runs.SelectMany(run => CallTree.Paths(run.Calls)).Select(path => path with
            {
                Frames = [.. path.Frames.Select(frame => frame with { Line = frame.Line?.Split(':')[0] })],
                Time = path.Time / runs.Count,
            });
            return [.. CallTree.Paths(CallTree.Sum(paths, CallTree.MaxBytes / (2 * pairs.Count)))];
        }
    }

    // If each side has one service, their names can differ.
    private static List<(List<ServiceProfile> Baseline, List<ServiceProfile> Candidate)> Pair(RunComparison comparison)
    {
        var (baseline, candidate) = (List(comparison.Baseline), List(comparison.Candidate));
        return
        [
            .. from after in candidate
               from before in baseline
               where before[0].Per == after[0].Per && (before[0].Service == after[0].Service || baseline.Count + candidate.Count == 2)
               select (before, after),
        ];

        static List<List<ServiceProfile>> List(IEnumerable<RunReport> runs) =>
        [
            .. runs.SelectMany(run => run.Diagnosis?.Profiles ?? []).Where(profile => profile.Per != "second")
                .GroupBy(profile => (profile.Service, profile.Per), (_, same) => same.ToList()),
        ];
    }

    // A method's time includes that of the libraries it calls, so that the application's changed method is the one that grows.
    private static IEnumerable<GrownMethod> FindGrowth(
        (List<ServiceProfile> Baseline, List<ServiceProfile> Candidate) sides, Tolerance tolerance)
    {
        var (baseline, candidate) = (sides.Baseline.ConvertAll(ByMethod), sides.Candidate.ConvertAll(ByMethod));
        var least = tolerance.Share * baseline.Average(run => run.Sum(Sum));
        foreach (var method in candidate.SelectMany(run => run.Select(same => same.Key)).Distinct())
        {
            var (before, after) = (baseline.ConvertAll(run => Sum(run[method])), candidate.ConvertAll(run => Sum(run[method])));
            var longer = after.Sum(time => before.Count(other => time > other));
            if (longer >= SureShare * before.Count * after.Count && after.Average() - before.Average() >= least)
            {
                var path = HotPath.Of(candidate.SelectMany(run => run[method]))!;
                var where = path.Describe() is { } inside ? $" Most of that is {inside}." : "";
                var text = $"{path.Own?.Place ?? $"Code in {method.Name}"} {ProfileTables.Name(method.Spent)} for "
                    + $"{Figures.Time(after.Average())} in each {sides.Candidate[0].Per}, up from {Figures.Time(before.Average())}.{where}";
                yield return new(sides.Candidate[0].Service, method.Name, before.Average(), after.Average(), text);
            }
        }

        static double Sum(IEnumerable<CallPath> paths) => paths.Sum(path => path.Time);

        static ILookup<(string Name, Spent Spent), CallPath> ByMethod(ServiceProfile run) => CallTree.Paths(run.Calls)
            .Select(path => path.Fold()).ToLookup(path => (path.Own?.Name ?? path.Frames[0].Package ?? path.Frames[0].Name, path.Spent));
    }
}
