using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;

namespace Orca.Analysis.Trends;

/// <summary>Takes the final figures from a report. A value that is added here is stored and charted without another change.</summary>
internal static class ReportFigures
{
    /// <summary>The name of the subject that is the whole run.</summary>
    public const string AllScenarios = "all scenarios";

    /// <summary>Begin the names of an iteration's times, with and without think time.</summary>
    public const string Response = "response_", Active = "active_";

    /// <summary>Lists each subject once; none if the load never began.</summary>
    public static List<FinalFigures> List(RunReport report) => report.StartTime is null ? [] :
    [
        OfIterations(new(SubjectKind.Run, AllScenarios), report.Totals)
            .Add(NameOf(WorkKind.Allocated), report.Work?.Allocated, report.Work?.FindGap(WorkKind.Allocated) is not null),
        .. report.Scenarios.SelectMany(scenario => List(scenario, report.Work ?? new())),
        .. (report.Queues ?? []).Select(OfQueue),
        .. report.Thresholds.DistinctBy(threshold => threshold.Text).Select(OfThreshold),
    ];

    /// <summary>Adds whether a run failed. Its summary knows that, whichever version stored it.</summary>
    public static List<FinalFigures> WithVerdict(List<FinalFigures> figures, Verdict verdict) => figures.ConvertAll(subject =>
        subject.Kind == SubjectKind.Run
            ? subject with { Values = new(subject.Values) { [MetricChange.FailedRuns] = verdict == Verdict.Failed ? 1 : 0 } }
            : subject);

    private static string NameOf(WorkKind kind) => CountLimits.NameOf(kind) + (CountKind.Of(kind).Singular is null ? "_bytes" : "");

    private static IEnumerable<FinalFigures> List(ScenarioReport scenario, TargetWork target)
    {
        var work = scenario.Measured;
        target = target with { Endpoints = [.. target.Endpoints.Where(endpoint => endpoint.Scenario == scenario.Name)] };
        yield return OfIterations(new(SubjectKind.Scenario, scenario.Name, scenario.Name), work);
        foreach (var step in StepStatistics.InVisitOrder(work.Steps).Where(step => step.Service is not null))
        {
            yield return new FinalFigures(SubjectKind.Step, step.Name, scenario.Name)
                .AddCounts(step.Ok + step.Failed, step.Failed, step.Rate)
                .AddTimes(step.Service, step.KnownPercentile ?? 100)
                .AddStepWork(target);
        }

        foreach (var endpoint in work.EndpointsOfAllClients)
        {
            yield return new FinalFigures(SubjectKind.Endpoint, endpoint.Name, scenario.Name)
                .AddCounts(endpoint.Http.Requests, endpoint.Http.Failed, endpoint.Rate)
                .Add(MetricChange.Accepted, ShareOfAcceptedErrors(endpoint.Http))
                .AddTimes(endpoint.Times, endpoint.KnownPercentile ?? 100)
                .AddWork(target, target.Endpoints.FirstOrDefault(counted => !counted.IsClick && counted.Name == endpoint.Name));
        }

        foreach (var click in target.Endpoints.Where(counted => counted.IsClick))
        {
            yield return new FinalFigures(SubjectKind.Click, click.Name, scenario.Name).AddWork(target, click);
        }

        foreach (var channel in (work.Deliveries ?? []).Where(channel => channel.Sent + channel.Received > 0))
        {
            yield return new FinalFigures(SubjectKind.Channel, channel.Name, scenario.Name)
                .Add("sent", channel.Sent).Add("received", channel.Received).Add("lost", channel.Lost)
                .Add("duplicates", channel.Duplicates).Add("reordered", channel.Reordered)
                .AddTimes(channel.Delay);
        }
    }

    private static FinalFigures OfIterations(FinalFigures figures, WorkStatistics work) => figures
        .AddCounts(work.Finished, work.Failed, work.Rate)
        .Add(MetricChange.Unfinished, Math.Max(work.Stuck, (double)(work.Interrupted + work.Dropped) / (work.Started + work.Dropped)))
        .AddTimes(work.Active, work.KnownPercentile, Active)
        .AddTimes(work.Response, work.KnownPercentile, Response);

    // A failed request has its status as the kind of its error.
    private static double ShareOfAcceptedErrors(HttpStatistics http)
    {
        var errors = http.Statuses.Where(one => one.Status >= 400).ToList();
        var failed = http.Failures.Where(error => errors.Exists(one => $"{one.Status}" == error.Kind)).Sum(error => error.Count);
        return Math.Max(0.0, errors.Sum(one => one.Count) - failed) / http.Requests;
    }

    private static FinalFigures OfQueue(QueueStatistics queue)
    {
        var figures = new FinalFigures(SubjectKind.Queue, queue.Name);
        foreach (var row in QueueCount.All)
        {
            figures.Add(row.Name, row.Get(queue), row.MayLackUnknown && queue.Unknown > 0);
        }

        var known = 100.0 * queue.Delivered / Math.Max(1, queue.Delivered + queue.Lost + queue.Unknown);
        return figures.Add("peak_backlog", queue.PeakBacklog).AddTimes(queue.Delay, known);
    }

    private static FinalFigures OfThreshold(ThresholdResult threshold)
    {
        var result = threshold switch { { Passed: true } => "passed", { Undecided: true } => "undecided", _ => "failed" };
        return new FinalFigures(SubjectKind.Threshold, threshold.Text) { Unit = threshold.Unit, Result = result }
            .Add("value", threshold.Value, threshold.Unknown)
            .Add("limit", threshold.Limit);
    }

    private static FinalFigures AddTimes(this FinalFigures figures, TimeStatistics? times, double known = 100, string prefix = "")
    {
        return figures
            .Add($"{prefix}p50_ms", times?.P50, IsUnknown(50))
            .Add($"{prefix}p95_ms", times?.P95, IsUnknown(95))
            .Add($"{prefix}p99_ms", times?.P99, IsUnknown(99))
            .Add($"{prefix}max_ms", times?.Max, IsUnknown(100));

        bool IsUnknown(double percentile) => percentile > known + 1e-9;
    }

    private static FinalFigures AddWork(this FinalFigures figures, TargetWork target, EndpointWork? endpoint)
    {
        foreach (var kind in Enum.GetValues<WorkKind>())
        {
            figures.Add(NameOf(kind), endpoint?.Of(kind)?.Mean, (endpoint?.Gap ?? target.FindGap(kind)) is not null);
        }

        return figures;
    }

    /// <summary>Adds the mean work for each request that the step itself sent.</summary>
    private static FinalFigures AddStepWork(this FinalFigures figures, TargetWork target)
    {
        foreach (var kind in Enum.GetValues<WorkKind>())
        {
            var parts = (
                from endpoint in target.Endpoints
                from step in endpoint.Steps
                where step.Name == figures.Name
                let requests = endpoint.EstimateRequests(step)
                select new { Work = requests * endpoint.Of(step, kind)?.Mean, Requests = requests, endpoint.Gap }).ToList();
            var mean = parts.Sum(part => part.Work ?? 0) / parts.Where(part => part.Work is not null).Sum(part => part.Requests);
            var hasGap = target.FindGap(kind) is not null || parts.Exists(part => part.Gap is not null || part.Work is null);
            figures.Add(NameOf(kind), Math.Round(mean, 9), hasGap);
        }

        return figures;
    }
}
