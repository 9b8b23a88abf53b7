using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the queries for the target's metrics, and checks thresholds such as <c>target.cpu.mean &lt; 80%</c>.</summary>
internal static class TargetMetricReader
{
    /// <summary>The metrics that come from the watched process, unless the plan has a query with that name.</summary>
    public const string Cpu = "cpu", Memory = "memory";

    public static ImmutableSortedDictionary<string, string> Read(PlanSection root)
    {
        var queries = ImmutableSortedDictionary<string, string>.Empty;
        if (root.Section("targetMetrics") is not { Node.Members.Count: > 0 } section)
        {
            return queries;
        }

        if (section.Node.Members.Count is > PlanLimits.MaxTargetMetrics and var count)
        {
            root.Reject("targetMetrics", $"{count} metrics are more than the maximum of {PlanLimits.MaxTargetMetrics}", "Remove some.");
            return queries;
        }

        queries = queries.WithComparers(StringComparer.Ordinal);
        foreach (var (name, value) in section.Node.Members)
        {
            if (!NameRules.IsScenario(name))
            {
                section.Reject(name, $"'{Redaction.ForDisplay(name)}' isn't a valid name for a metric", NameRules.ScenarioAdvice);
            }
            else if (value is not { Kind: JsonValueKind.String, Text.Length: <= PlanLimits.MaxTextLength } || value.Text.IsWhiteSpace())
            {
                section.Reject(name, "This isn't a PromQL query", "Write a text of up to 16,384 characters, such as \"sum(pg_up)\".");
            }
            else
            {
                queries = queries.Add(name, value.Text);
            }
        }

        return queries;
    }

    /// <summary>Returns whether a threshold is on the CPU or the memory of the process that Orca watches.</summary>
    public static bool IsOfProcess(Threshold threshold, RunPlan plan) =>
        threshold.Statistic.IsOfTarget && !plan.TargetMetrics.ContainsKey(threshold.Statistic.Name!);

    /// <summary>Returns what is wrong and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan)
    {
        var (text, name) = ($"'{Redaction.ForDisplay(threshold.Text)}'", threshold.Statistic.Name);
        return threshold switch
        {
            { Statistic.IsOfTarget: false } => null,
            { Location: not null } => ($"{text} names a location, but the target is the same for all", "Remove the location."),
            _ when !IsOfProcess(threshold, plan) => null,
            { InPercent: false } when name == Cpu => ($"{text} has no share as its limit", "Write one such as 80%."),
            { IsSize: false } when name == Memory => ($"{text} has no size as its limit", "Write one such as 500MB."),
            _ when name is Cpu or Memory => null,
            _ => ($"The plan has no target metric '{Redaction.ForDisplay(name!)}'",
                $"{NearestName.Advice(name!, [.. plan.TargetMetrics.Keys.Union([Cpu, Memory])])} Or give its query in 'targetMetrics'."),
        };
    }

    /// <summary>Returns why a run can't judge one of its plan's thresholds, or null. A plan can't say where Orca asks.</summary>
    public static Problem? Check(RunPlan plan, bool watchesProcess, bool hasPrometheus)
    {
        var unfit = plan.Thresholds.FirstOrDefault(
            threshold => threshold.Statistic.IsOfTarget && !(IsOfProcess(threshold, plan) ? watchesProcess : hasPrometheus));
        if (unfit is null)
        {
            return null;
        }

        var subject = $"The threshold '{Redaction.ForDisplay(unfit.Text)}'";
        return IsOfProcess(unfit, plan)
            ? new($"{subject} limits the target's process, which this run doesn't watch.")
            {
                Advice = $"Add --diagnose or --service, or give the target metric '{unfit.Statistic.Name}' a PromQL query.",
            }
            : new($"{subject} needs Prometheus, but this run has no address for it.")
            {
                Advice = "Add --prometheus URL, or set Orca:Prometheus:Url of the host.",
            };
    }
}
