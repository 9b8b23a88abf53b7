using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Orca.Hosting;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Dashboard.Runs;

/// <summary>What the pages say about a run at one moment.</summary>
/// <param name="Report">The report. While the run continues, its verdict only chooses the color.</param>
/// <param name="State">The word for a run that continues, or null if it's over.</param>
/// <param name="Progress">The run as its follower saw it, or null.</param>
internal sealed record RunView(RunReport Report, string? State = null, RunProgress? Progress = null)
{
    private const int MostDronesNamed = 8;

    // All tabs share the view of a moment, and so its events.
    private static readonly ConditionalWeakTable<RunNews, RunView> Views = [];

    /// <summary>Gets the place of a run that waits behind another one, or null.</summary>
    public LinePlace? Place { get; private init; }

    public bool IsOver => State is null;

    public string Word => State ?? Report.Verdict.ToString().ToLowerInvariant();

    public ImmutableArray<LoadChange> Changes => Progress?.Document.AllChanges ?? [];

    /// <summary>Gets the plan with the starts of followers, as they were or are expected; null if the run is over.</summary>
    public RunPlan? Expected => Progress?.Plan is { HasFollowers: true } plan ? ScenarioOrder.Expect(plan, Changes) : Progress?.Plan;

    /// <summary>Gets the scenarios whose load can be changed now.</summary>
    public IEnumerable<Scenario> Changeable => Progress is { Report: not null, Document: { Phase: RunPhase.Running } }
        ? Progress.Plan.Scenarios.Where(scenario => !scenario.Load.Any(stage => stage is IterationsStage))
        : [];

    /// <summary>Gets the figures of the last interval, or null.</summary>
    public IntervalFigures? Latest => Report.Intervals.LastOrDefault()?.Total;

    /// <summary>Gets the p99 of the last interval, without think time, or null.</summary>
    public double? LatestP99 => (Latest?.Active ?? Latest?.Response)?.P99;

    public static RunView Unannounced(string id) => new RunView(new RunReport { RunId = id, Verdict = default, ExitCode = 0 }).Saying("waiting", Verdict.Aborted, new("Waiting for the run to be announced."));

    public static RunView Of(OrcaRun run) => Views.GetValue(run.Tracker.News, news =>
    {
        if (news.Result?.Report is { } report)
        {
            return new(report);
        }

        var view = news.Progress is { } progress ? Of(progress, news.Place) : Unannounced(run.Id);
        return news.Result is { } result ? view.EndedBy(result.Problems.FirstOrDefault() ?? new("The run ended without a report.")) : view;
    });

    private static RunView Of(RunProgress run, LinePlace? place)
    {
        var view = run.Report is null ? Waiting(run, place) : Judge(run, run.Report);
        view = run switch
        {
            { Outage: { } outage } => view.Saying("no news", Verdict.Aborted, new($"No news since {Figures.Clock(view.Report.RunTime)}.") { Effect = outage.What, Advice = "The dashboard keeps trying." }),
            { Document.Ended: { IsDone: false, ByThreshold: false } ended } => view.Saying("stopped", Verdict.Aborted, new(ended.Reason) { Effect = "The running iterations are ending." }),
            _ when view.IsPausedAt(view.Report.RunTime) => view.Saying("paused", Verdict.Invalid, new("The load is paused. The plan's time runs on.") { Effect = $"Until the pause, the run was {view.State}." }),
            _ => view,
        };
        return run.HasLeader ? view : view with { Report = view.Report with { Notes = view.Report.Notes.Add("The run has lost its leader. The load continues while another one takes over.") } };
    }

    public bool IsPausedAt(TimeSpan time) =>
        Changeable.Any() && Changeable.All(scenario =>
            Changes.LastOrDefault(change => change.AppliesTo(scenario) && change.From <= time)?.Load == ManualLoad.Pause);

    /// <summary>Returns the last view of a run that ends without a report.</summary>
    public RunView EndedBy(Problem problem) => new(Saying(null, Verdict.Aborted, new(problem.What) { Advice = problem.Advice }).Report);

    private RunView Saying(string? state, Verdict color, RunSentence sentence) => this with { State = state, Report = Report with { Verdict = color, Sentence = sentence } };

    private static RunView Waiting(RunProgress run, LinePlace? place)
    {
        place = run.Document.Phase == RunPhase.Announcing && place is { CanBeServed: true, IsHeldUp: true } ? place : null;
        var (document, needed) = (run.Document, run.Plan.Quorum.Min);
        var joined = run.Members.Count(member => member.State is not (MemberState.Declined or MemberState.Failed));
        var present = run.Members.Where(member => member.State != MemberState.Declined).Select(member => member.Location);
        var missing = LocationRules.FindMissing(run.Plan, present);
        var text = document.StartTime is not null ? $"The load starts on {Figures.Count(document.Active.Count(), "drone")}."
            : document.Phase != RunPhase.Announcing ? "The drones are setting up the test."
            : !missing.IsEmpty ? $"Waiting for a drone in {LocationRules.Name(missing)}."
            : joined < needed ? $"Waiting for {needed - joined} of {Figures.Count(needed, "drone")}."
            : $"{Figures.Count(joined, "drone")} joined. Waiting for more.";
        var doings = run.Members.OrderBy(member => member.Reason is null).ThenBy(member => member.Drone, StringComparer.Ordinal).Take(MostDronesNamed).Select(member => member.State switch
        {
            MemberState.Declined => $"{member.Drone} declined: {member.Reason}",
            MemberState.Failed => $"{member.Drone} failed: {member.Reason}",
            MemberState.Armed => $"{member.Drone} is ready.",
            _ => $"{member.Drone} {(document.Phase == RunPhase.Announcing ? "has joined" : "is setting up")}.",
        });
        var fetching = run.Fetching.Take(MostDronesNamed).Select(drone => $"{drone} is fetching {document.Lock.Root}.");
        string[] turn = place?.MinutesLeft is { } minutes
            ? [$"If the running tests end as planned, it starts in about {Figures.Count(minutes, "minute")}."]
            : [];
        var report = Unannounced(document.Run).Report with
        {
            Name = run.Plan.Name,
            Plan = JsonElement.Parse(PlanFile.WriteRedacted(run.Plan)),
            StartedBy = document.Terms?.StartedBy,
            Team = document.Terms?.Team,
            Request = document.Terms?.Request,
            Sentence = new(place?.ToString() ?? text) { Effect = string.Join(' ', turn.Concat(doings).Concat(fetching)) },
        };
        return new(report, "waiting", run) { Place = place };
    }

    // A threshold such as 'count > 1000' isn't broken while the run can still reach it.
    private static RunView Judge(RunProgress run, RunReport report)
    {
        var thresholds = run.Plan.Thresholds.Zip(report.Thresholds, (threshold, result) => result with
        {
            Undecided = !result.Passed
                && !(ThresholdJudge.IsBrokenEarly(threshold, result) && report.Reasons.Any(reason => reason.Threshold == result.Text)),
        }).ToImmutableArray();
        var reasons = report.Reasons.RemoveAll(reason => thresholds.Any(result => result.Undecided && result.Text == reason.Threshold));
        var view = new RunView(report with { Thresholds = thresholds, Reasons = reasons }, Progress: run);
        if (reasons is [var first, ..])
        {
            var sentence = reasons.Length == report.Reasons.Length ? report.Sentence : new(first.Text) { Advice = first.Advice };
            return view.Saying(first.Verdict == Verdict.Failed ? "failing" : "invalid", first.Verdict, sentence);
        }

        if (report.Totals.Finished == 0)
        {
            return view.Saying("starting", Verdict.Aborted, new(report.RunTime <= report.WarmUp ? $"The run warms up until {Figures.Clock(report.WarmUp)}." : "No iteration has finished yet."));
        }

        if (Stall.Describe(report) is { } stall)
        {
            return view.Saying("stalled", Verdict.Invalid, stall);
        }

        return view.Saying("passing", Verdict.Passed, report.Sentence is { Request: not null } && report.Reasons.IsEmpty ? report.Sentence : new(view.DescribePassing()));
    }

    private string DescribePassing()
    {
        var (rate, totals) = (Figures.Rate(Latest?.Rate ?? 0), Report.Totals);
        if (Report.Thresholds.Where(result => result is { Passed: true, Value: not null }).MinBy(result => result.Margin ?? 1) is not { } closest)
        {
            var p99 = Figures.Time((totals.Active ?? totals.Response)?.P99) + WorkText.Qualify(totals.Active);
            return $"{Figures.Percent((double)totals.Ok / totals.Finished)} of the iterations pass at {rate}, with a p99 of {p99} so far.";
        }

        var value = Figures.Value(closest);
        return Report.Thresholds.Length == 1 ? $"The threshold '{closest.Text}' is met at {rate}, with {value}." : $"No threshold is broken at {rate}. The closest is '{closest.Text}', with {value}.";
    }
}
