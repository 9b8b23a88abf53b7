using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Findings;

/// <summary>Chooses the thresholds that advice suggests. Each is tried on the run, so it does what the advice says.</summary>
internal static class SuggestedThreshold
{
    private static readonly string[] LimitsOnFailures = ["< 1%", "< 0.1%", "< 0.01%", "== 0"];
    private static readonly int[] AllowedPercents = [1, 2, 5, 10, 20, 30, 50, 75];
    private static readonly string[] LimitsOnChecks = ["> 99%", "> 99.9%", "> 99.99%", ">= 100%"];

    /// <summary>Advises the mildest usual limit that the run breaks. Returns null if it breaks none.</summary>
    public static string? ToFail(RunOutcome run, string scenario, string statistic)
    {
        // --once leaves the test's thresholds out, so the test may have this one.
        var broken = (statistic == "checks" ? LimitsOnChecks : LimitsOnFailures).Select(limit => $"{scenario} {statistic} {limit}")
            .FirstOrDefault(text => !run.Plan.IsOnce && Try(run, text) is { Passed: false, Value: not null });
        return broken is null ? null : $"To fail such a run, add {Name(run, broken)}.";
    }

    /// <summary>Names the strictest round limit on a share of failures that the run keeps. Returns null if it keeps none.</summary>
    public static string? ToAllow(RunOutcome run, string scenario, string statistic) =>
        AllowedPercents.Select(percent => $"{scenario} {statistic} < {percent}%").Where(text => Try(run, text) is { Passed: true })
            .Select(text => Name(run, text)).FirstOrDefault();

    /// <summary>Returns a limit on a time that the run keeps with room to spare, or null if it has no such time.</summary>
    /// <param name="run">The run.</param>
    /// <param name="subject">The threshold up to its operator.</param>
    /// <param name="least">The lowest limit, in milliseconds.</param>
    public static string? WithRoom(RunOutcome run, string subject, int least)
    {
        if (Try(run, $"{subject} < 1s")?.Value is not { } time)
        {
            return null;
        }

        var limit = Math.Max(least, (long)Math.Ceiling(time / 10) * 20);
        return limit % 1000 == 0 ? $"{subject} < {limit / 1000}s" : $"{subject} < {limit}ms";
    }

    private static string Name(RunOutcome run, string text) =>
        run.Plan.Kind == TestKind.Code ? $"the threshold '{text}'" : $"--threshold \"{text}\"";

    private static ThresholdResult? Try(RunOutcome run, string text) =>
        ThresholdText.Parse(text).TryGet(out var threshold, out _) ? ThresholdJudge.Judge(threshold, run.Judged) : null;
}
