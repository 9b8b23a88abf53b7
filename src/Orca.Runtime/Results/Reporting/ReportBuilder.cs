using System.Collections.Immutable;
using System.Text.Json;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Diagnosing;
using Orca.Results.Facts;
using Orca.Results.Findings;
using Orca.Results.Merging;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Reporting;

/// <summary>Creates the report of a finished run.</summary>
internal static class ReportBuilder
{
    /// <summary>Creates the report.</summary>
    /// <param name="run">The run.</param>
    /// <param name="thresholds">The results of the thresholds.</param>
    /// <param name="last">The intervals that closed at the end of the run, with their details for the sinks.</param>
    public static RunReport Build(RunOutcome run, ImmutableArray<ThresholdResult> thresholds, IReadOnlyList<RunInterval> last)
    {
        var (plan, ending) = (run.Plan, run.Ending);
        var loads = ending.Started ? [.. Enumerable.Range(0, plan.Scenarios.Length).Select(run.Judged.GetLoad)] : ImmutableArray<ScenarioCompleteness>.Empty;
        var judgement = new Judgement(run.With(thresholds));
        run = Blame.WithUndecided(run, judgement);
        var findings = FindingRules.Find(run, judgement);
        var reasons = findings.Where(finding => finding.IsReason).Select(finding => finding.ToReason()).ToImmutableArray();
        var notes = findings.Where(finding => finding is { Severity: Severity.Note, Mention: Mention.None });
        var roster = run.Started.Drones.ToDictionary(drone => new MemberKey(drone.Id, drone.Life));
        var report = new RunReport
        {
            RunId = run.Started.RunId,
            Name = plan.Name,
            Swarm = run.Started.Swarm,
            StartedBy = run.Started.StartedBy,
            Team = run.Started.Team,
            Request = run.Started.Request,
            StoppedBy = ending.StoppedBy,
            IsOnce = run.Started.IsOnce,
            Sentence = new FirstSentence(run, findings).Write(),
            Verdict = judgement.Verdict,
            ExitCode = judgement.ExitCode,
            Reasons = reasons,
            Facts = judgement.Facts,
            Remarks = [.. findings.Where(finding => !finding.IsReason).Select(finding => finding.ToReason())],
            Notes = [.. notes.Select(note => note.Describe()), .. run.Series.Limit.Notes],
            Announced = run.Started.Announced,
            StartTime = ending.Started ? run.Started.StartTime : null,
            EndTime = ending.EndTime,
            RunTime = ending.RunTime,
            WarmUp = plan.WarmUp,
            Interval = run.Started.Interval,
            RateUnit = plan.RateUnit,
            Plan = BuildPlan(plan),
            LoadChanges = run.Changes,
            Packages = run.Started.Packages,
            Tags = run.Started.StoredTags,
            Thresholds = SkippedThresholds.RemoveFrom(run),
            Totals = BuildMeasured(run.Judged, JudgedWork.SwarmName),
            TracesSent = plan.Traces is null ? null : run.Members.Sum(member => member.Newest?.Scenarios.Sum(one => one.Traces.Count)),
            Scenarios = [.. plan.Scenarios.Select((scenario, i) => BuildScenario(run, scenario, i))],
            Workload = WorkloadFigures.Build(run),
            Work = ending.Work,
            Intervals = [.. run.Series.Closed.SkipLast(last.Count), .. last],
            Drones = [.. run.Members.Select(member => BuildDrone(run, member, roster.GetValueOrDefault(member.Key)))],
            Locations = ending.Started && run.Locations.Count > 0 ? [.. run.Locations.Select(name => BuildLocation(run, name))] : null,
            Queues = ending.Started && !plan.Queues.IsEmpty ? [.. run.Judged.Queues.Select(queue => queue.ToStatistics())] : null,
            Events = [.. run.Events],
            Attachments = [.. run.Members.Where(member => member.Newest is not null).SelectMany(BuildAttachments)],
            Completeness = new()
            {
                Scenarios = loads,
                IntervalsMissing = run.Series.Missing,
                DronesUnfinished = ending.Started ? run.Unfinished : [],
            },
            Detail = ending.Started ? new(run.Totals.Measured, run.Totals.WarmUp) : null,
        };
        report = report with { RequestRate = FindRequestRate(run.Judged, report.Scenarios), Setup = BuildSetup(run, report) };
        var asRun = plan with { Scenarios = [.. run.Planned.Select(load => load.Scenario)] };
        return Patterns.Find(report, asRun, run.Comparison.AreOfSomeDrones) is [_, ..] patterns
            ? Ranking.YieldToDiagnosis(report with { Diagnosis = new() { Patterns = patterns } })
            : report;
    }

    // The rate of each scenario is that of its own time.
    private static double? FindRequestRate(JudgedWork judged, ImmutableArray<ScenarioReport> scenarios)
    {
        var whole = judged.GetSpan(JudgedWork.SwarmName);
        var sending = scenarios.Where(scenario => !scenario.Measured.Endpoints.IsEmpty).ToList();
        return whole <= TimeSpan.Zero || sending.TrueForAll(scenario => judged.GetSpan(scenario.Name) == whole)
            ? null
            : sending.Sum(scenario => scenario.Measured.Endpoints.Sum(endpoint => endpoint.Rate) * (judged.GetSpan(scenario.Name) / whole));
    }

    private static RunSetup BuildSetup(RunOutcome run, RunReport report) => new()
    {
        OrcaVersion = OrcaVersion.Package,
        Drones = report.Places,
        Processors = report.Drones.Where(drone => drone.Replaces is null).Sum(drone => drone.Processors),
        Requests = run.Started.RequestsHash,
        Endpoint = run.Started.Plan.Kind == TestKind.Url ? report.Scenarios[0].Measured.Steps.FirstOrDefault()?.Name : null,
        Clock = FindClock(run),
    };

    private static RequestClock? FindClock(RunOutcome run)
    {
        var clocks = from drone in run.Drones
                     where drone.Requests.Any(http => http.Requests > http.Broken)
                     select drone.Requests.Any(http => http.ByKernel > 0) ? RequestClock.Kernel : RequestClock.Usual;
        return clocks.Distinct().ToList() switch
        {
            [] => null,
            [var only] => only,
            _ => RequestClock.Mixed,
        };
    }

    private static JsonElement BuildPlan(RunPlan plan) => Parse(PlanFile.WriteRedacted(plan));

    private static ScenarioReport BuildScenario(RunOutcome run, Scenario scenario, int index) => new()
    {
        Name = scenario.Name,
        Test = scenario.Test,
        Period = WorkloadFigures.FindPeriod(run, index),
        RateUnit = Plans.RateUnit.Of(scenario.Load),
        Measured = WithTraceLinks(BuildMeasured(run.Judged, scenario.Name), run.Plan),
        WarmUp = scenario.WarmUpEnd(run.Plan.WarmUp) > TimeSpan.Zero
            ? WorkStatistics.Create(run.Totals.WarmUp[index], GetWarmUpSpan(run, index), withSteps: true)
            : null,
        Stages = new StageFigures(run, scenario).Build(),
        NamesOverCap = run.Members.Where(member => member.Newest is not null).Sum(member => run.Totals.FindScenario(member.Newest!, index)?.NamesOverCap ?? 0),
        Transcript = [.. run.Members.Where(member => member.Newest is not null).SelectMany(member => run.Totals.FindScenario(member.Newest!, index)?.Transcript ?? [])],
    };

    private static LocationReport BuildLocation(RunOutcome run, string name)
    {
        var part = run.In(name);
        var work = part.Judged.Swarm;
        return new()
        {
            Name = name,
            Drones = [.. part.Members.Select(member => member.Key.Drone).Distinct()],
            PlannedShare = part.Share,
            Share = (double)work.Started / Math.Max(1, run.Judged.Swarm.Started),
            Requests = work.Requests.Sum(http => http.Requests),
            FailedRequests = work.Requests.Sum(http => http.Failed),
            ConnectTime = part.Drones.Min(drone => drone.ConnectTime),
            Totals = BuildMeasured(part.Judged, JudgedWork.SwarmName),
            Scenarios =
            [
                .. run.Plan.Scenarios.Select(scenario => new ScenarioReport
                {
                    Name = scenario.Name,
                    Test = scenario.Test,
                    Measured = WithTraceLinks(BuildMeasured(part.Judged, scenario.Name), run.Plan),
                    Stages = new StageFigures(part, scenario).Build(),
                }),
            ],
        };
    }

    /// <summary>Gives the figures the rates and the known percentiles that thresholds get.</summary>
    private static WorkStatistics BuildMeasured(JudgedWork judged, string scenario)
    {
        var (span, rate) = (judged.GetSpan(scenario), judged.GetRate(scenario));
        var work = WorkStatistics.Create(judged.FindScenario(scenario)!, span, withSteps: scenario != JudgedWork.SwarmName);
        return work with
        {
            Rate = rate,
            Span = rate > 0 && work.Finished > 0 && rate != work.Rate ? TimeSpan.FromSeconds(Math.Min(work.Finished / rate, 1e9)) : span,
            Stuck = judged.GetStuckShare(scenario),
            KnownPercentile = Known(Counted.Iterations, ""),
            Steps = [.. work.Steps.Select(
                step => step with { Rate = Rate(Counted.Step, step.Name), KnownPercentile = Known(Counted.Step, step.Name) })],
            Endpoints =
            [
                .. work.Endpoints.Select(endpoint => endpoint with
                {
                    Rate = endpoint.Name == NameTable.OtherName ? endpoint.Rate : Rate(Counted.Endpoint, endpoint.Name),
                    KnownPercentile = Known(Counted.Endpoint, endpoint.Name),
                }),
            ],
            OtherClients = work.OtherClients?.Select(row => row with
            {
                Rate = OtherClientThresholds.GetRate(
                    judged, scenario, row.Http.Requests - OtherClientThresholds.CountUnanswered(row.Http)),
                KnownPercentile = Known(Counted.Endpoint, row.Name),
            }).ToImmutableArray(),
            Streams = work.Streams is null
                ? null
                : StreamStatistics.Create(judged.FindScenario(scenario)!, judged.FindWarmUp(scenario), span.TotalSeconds),
            Listeners = SilentListeners.Find(judged, scenario) is { } users ? new(users.Count, users.Counted) : null,
            Metrics = [.. work.Metrics.Select(metric => metric with { Rate = Rate(Counted.Metric, metric.Name) })],
        };

        double Rate(Counted kind, string name) => judged.GetRate(scenario, kind, name);

        double Known(Counted kind, string name) => 100 * (1 - judged.UnknownShare(scenario, kind, name));
    }

    private static WorkStatistics WithTraceLinks(WorkStatistics work, RunPlan plan)
    {
        if (plan.Traces?.Link is not { } link)
        {
            return work;
        }

        var shown = new TraceSettings { Link = Redaction.HideNamed(link) };
        return work with { Endpoints = [.. work.Endpoints.Select(one => one with { Slowest = [.. one.Slowest.Select(Link)] })] };

        SlowRequest Link(SlowRequest request) => request.TraceId is { } id ? request with { TraceLink = shown.LinkTo(id) } : request;
    }

    private static TimeSpan GetWarmUpSpan(RunOutcome run, int scenario) =>
        run.Planned[scenario].Times.Between(
            TimeSpan.Zero, TimeSpan.Min(run.Planned[scenario].Scenario.WarmUpEnd(run.Plan.WarmUp), run.Ending.RunTime));

    private static DroneReport BuildDrone(RunOutcome run, LedgerMember member, ReportedDrone? roster)
    {
        var report = new DroneReport
        {
            Id = member.Key.Drone,
            Life = member.Key.Life,
            Rank = roster?.Rank,
            Host = (roster ?? member.Standing?.Drone)?.Host,
            Location = member.Location,
            Slots = roster is null ? null : roster.Slots ?? SlotSet.ForRank(roster.Rank, run.Started.Drones.Length).ToString(),
            Lost = (roster is not null || member.Standing is not null) && run.HasLost(member),
            Replaces = member.Standing?.Replaces,
            JoinedAt = member.Standing is { Replaces: not null } late ? late.From : null,
            HandedOver = member.Standing is { HasHandedOver: true },
        };
        if (member.Newest is not { } newest)
        {
            return report;
        }

        long Sum(Func<ScenarioMeasurement, long> figure) => newest.Scenarios.Sum(scenario => figure(scenario.Measured) + figure(scenario.WarmUp));
        var lateness = new Histogram(run.Plan.Precision);
        foreach (var scenario in newest.Scenarios)
        {
            lateness.Add(scenario.Measured.Lateness);
        }

        var all = run.Totals.Measured.Sum(set => set.Started) + run.Totals.WarmUp.Sum(set => set.Started);
        var started = Sum(set => set.Started);
        var (health, work) = (newest.Health, run.Drones.First(drone => drone.Member.Key == member.Key));
        TimeStatistics? Times(Func<ScenarioMeasurement, Histogram> read) => TimeStatistics.CreateForInterval(
            newest.Scenarios.Select(scenario => read(scenario.Measured)).DefaultIfEmpty(new(run.Plan.Precision))
                .Aggregate((sum, more) => sum.Plus(more)));
        return report with
        {
            Epoch = newest.Header.Epoch,
            Share = all == 0 ? 0 : (double)started / all,
            MeasuredTo = newest.Header.RunTime,
            Finished = newest.Header.Final,
            Started = started,
            Ok = Sum(set => set.Passed),
            Failed = Sum(set => set.Failed),
            Dropped = Sum(set => set.Dropped),
            Missed = Sum(set => set.Missed),
            Interrupted = Sum(set => set.Interrupted),
            Response = Times(set => set.ResponseOk.Plus(set.ResponseFailed)),
            Active = newest.Scenarios.Any(scenario => scenario.Measured.Thinking is not null) ? Times(set => set.Active()) : null,
            Requests = work.Requests.Sum(http => http.Requests),
            FailedRequests = work.Requests.Sum(http => http.Failed),
            ConnectTime = work.ConnectTime,
            BytesPerSecond = work.BytesPerSecond,
            Processors = health.Processors,
            Cpu = health.ProcessorShare,
            MachineCpu = health.MachineShare,
            GcPause = health.GcPause,
            WorkingSet = health.WorkingSet,
            Lateness = TimeStatistics.Create(lateness),
            SchedulingDelay = TimeStatistics.Create(member.SchedulingDelay),
        };
    }

    private static IEnumerable<AttachmentReport> BuildAttachments(LedgerMember member) =>
        member.Newest!.Attachments.Select(attachment => new AttachmentReport(member.Key.Drone, attachment.Scenario, attachment.Name, ParseOrQuote(attachment.Json)));

    /// <summary>Parses JSON. If it isn't valid, returns the text as a JSON string.</summary>
    private static JsonElement ParseOrQuote(string json)
    {
        try
        {
            return Parse(json);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(json, ReportJsonContext.Default.String);
        }
    }

    private static JsonElement Parse(string json)
    {
        using var document = JsonDocument.Parse(json);
        return document.RootElement.Clone();
    }
}
