using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Text;

namespace Orca.Results.Stored;

/// <summary>Upgrades a stored report to the current revision, so that no other code needs to know its age.</summary>
/// <remarks>It only computes figures from those that the report has. What a release didn't measure stays missing.</remarks>
internal static class ReportUpgrade
{
    /// <summary>Upgrades a whole report, or the first properties of one.</summary>
    public static RunReport Apply(RunReport report)
    {
        if (report.Revision >= RunReport.CurrentRevision)
        {
            return report;
        }

        // Releases before 3.0 wrote no revision, so each step recognizes them by what they lack.
        report = report with
        {
            Revision = RunReport.CurrentRevision,
            RequestRate = report.RequestRate ?? FindRequestRate(report),
            Scenarios = [.. report.Scenarios.Select(Upgrade)],
            Diagnosis = report.Diagnosis is { } diagnosis ? diagnosis with { Causes = [.. diagnosis.Causes.Select(Upgrade)] } : null,
            Work = report.Work is { } work ? work with { Endpoints = [.. work.Endpoints.Select(Upgrade)] } : null,
        };
        return report.Sentence.Text.Length == 0 ? UpgradeFirstRelease(report) : report;
    }

    // Before 2.1, there were no endpoints, whose rates add up to this one.
    private static double? FindRequestRate(RunReport report)
    {
        var requests = RequestText.OfSteps(report).Sum(http => http.Requests);
        var hasEndpoints = report.Scenarios.Any(scenario => !scenario.Measured.Endpoints.IsEmpty);
        return hasEndpoints || requests == 0 || report.Totals.Span <= TimeSpan.Zero ? null : requests / report.Totals.Span.TotalSeconds;
    }

    private static ScenarioReport Upgrade(ScenarioReport scenario) =>
        ChangeWork(scenario with { Measured = AddKnownPercentiles(scenario.Measured) }, Upgrade);

    // Before 2.2, only the scenario had one.
    private static WorkStatistics AddKnownPercentiles(WorkStatistics work) =>
        work with { Steps = [.. work.Steps.Select(step => step with { KnownPercentile = step.KnownPercentile ?? work.KnownPercentile })] };

    private static WorkStatistics Upgrade(WorkStatistics work) =>
        work with { Steps = [.. work.Steps.Select(Upgrade)], Endpoints = [.. work.Endpoints.Select(Upgrade)] };

    // Before 2.1, failed requests were only listed.
    private static StepStatistics Upgrade(StepStatistics step) =>
        step.Http is { Failed: 0 } http ? step with { Http = http with { Failed = http.Failures.Sum(error => error.Count) } } : step;

    // Before 2.3, a response that the test didn't read had no total time. It ends at the headers.
    private static EndpointStatistics Upgrade(EndpointStatistics endpoint) =>
        endpoint with { Http = endpoint.Http with { Total = endpoint.Http.Total ?? endpoint.Http.FirstByte } };

    // Before 2.3, only the first word told.
    private static DiagnosisFinding Upgrade(DiagnosisFinding cause) => cause with
    {
        StartsWithName = cause.StartsWithName
            ?? cause.Text.Split(' ')[0] is not ("The" or "A" or "An" or "One" or "Each" or "All" or "Requests" or "Calls" or "Garbage"
                or "Slow"),
    };

    // In 2.5, the steps that shared an endpoint had only sums.
    private static EndpointWork Upgrade(EndpointWork endpoint) => endpoint.Steps.Length < 2 ? endpoint : endpoint with
    {
        Steps = [.. endpoint.Steps.Select(step => step is { Counts: null, Counted: > 0 } ? AddCounts(step, endpoint) : step)],
    };

    private static StepWork AddCounts(StepWork step, EndpointWork endpoint)
    {
        var counts = ImmutableSortedDictionary.CreateBuilder<string, WorkCount>();
        Add(WorkKind.Queries, step.Queries, endpoint.Queries);
        Add(WorkKind.Calls, step.Calls, endpoint.Calls);
        Add(WorkKind.Exceptions, step.Exceptions, endpoint.Exceptions);
        return step with { Counts = counts.ToImmutable() };

        void Add(WorkKind kind, long? sum, WorkCount? ofEndpoint)
        {
            if (sum is null)
            {
                return;
            }

            // If enough requests to the endpoint had just the step's mean, they are taken to be the step's.
            var count = new WorkCount { Mean = (double)sum / step.Counted };
            var isConstant = double.IsInteger(count.Mean) && ofEndpoint?.Spread.GetValueOrDefault((int)count.Mean) >= step.Counted;
            counts[CountLimits.NameOf(kind)] =
                isConstant ? count with { Spread = count.Spread.Add((int)count.Mean, step.Counted) } : count;
        }
    }

    // Only 1.0 wrote no sentence.
    private static RunReport UpgradeFirstRelease(RunReport report) => report with
    {
        Sentence = new(report.Reasons.FirstOrDefault()?.Text ?? Describe(report.Totals)),
        Reasons = [.. report.Reasons.Select(reason => reason with { Threshold = FindThreshold(report, reason) })],
        Scenarios = [.. report.Scenarios.Select(scenario => ChangeWork(scenario, CompleteRequests))],
        Intervals = [.. report.Intervals.Select(one => Complete(one, Math.Max(one.Seconds, report.Interval.TotalSeconds)))],
    };

    private static string Describe(WorkStatistics totals) =>
        $"{Figures.Count(totals.Ok)} of {Figures.Count(totals.Finished, "iteration")} passed at {Figures.Rate(totals.Rate)}.";

    private static string? FindThreshold(RunReport report, VerdictReason reason) => report.Thresholds
        .FirstOrDefault(threshold => reason.Text.StartsWith($"Threshold '{threshold.Text}'", StringComparison.Ordinal))?.Text;

    private static WorkStatistics CompleteRequests(WorkStatistics work) =>
        work with { Steps = [.. work.Steps.Select(step => step with { Http = Complete(step.Http) })] };

    // 1.0 counted the received bytes only once, and listed no status among the errors.
    private static HttpStatistics? Complete(HttpStatistics? http) => http is null ? null : http with
    {
        BytesDecompressed = http.BytesReceived,
        Failed = Math.Min(http.Requests, http.Failed + http.Statuses.Where(status => status.Status >= 400).Sum(status => status.Count)),
    };

    private static RunInterval Complete(RunInterval interval, double seconds) => interval with
    {
        Total = Complete(interval.Total, seconds),
        Scenarios = [.. interval.Scenarios.Select(figures => Complete(figures, seconds))],
        WarmUp = [.. interval.WarmUp.Select(figures => Complete(figures, seconds))],
    };

    private static IntervalFigures Complete(IntervalFigures figures, double seconds) => figures with
    {
        Response = WithCount(figures.Response, figures.Ok + figures.Failed),
        Service = WithCount(figures.Service, figures.Ok + figures.Failed),
        Http = Complete(figures.Http),
        Steps = [.. figures.Steps.Select(step => Complete(step, seconds))],
    };

    private static StepStatistics Complete(StepStatistics step, double seconds) =>
        step with { Rate = (step.Ok + step.Failed) / seconds, Service = WithCount(step.Service, step.Ok + step.Failed) };

    private static TimeStatistics? WithCount(TimeStatistics? times, long count) => times is null ? null : times with { Count = count };

    private static ScenarioReport ChangeWork(ScenarioReport scenario, Func<WorkStatistics, WorkStatistics> change) =>
        scenario with { Measured = change(scenario.Measured), WarmUp = scenario.WarmUp is { } warmUp ? change(warmUp) : null };
}
