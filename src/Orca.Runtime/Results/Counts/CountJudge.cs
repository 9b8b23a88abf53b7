using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results.Statistics;

namespace Orca.Results.Counts;

/// <summary>Compares the work that all runs of a comparison have counted inside their targets.</summary>
internal sealed class CountJudge
{
    private const double MoreBytes = 1.1, EquallyWarm = 0.75;

    private readonly Sides<RunReport> _runs;
    private readonly Acceptance _acceptance;
    private readonly List<ComparedWork> _rows = [];

    /// <param name="runs">The runs, each with its counts.</param>
    /// <param name="inTurn">Whether they ran in turn on one machine. Only then bytes are judged.</param>
    /// <param name="terms">What is accepted, and what is left out.</param>
    public CountJudge(Sides<RunReport> runs, bool inTurn, CountTerms terms)
    {
        _runs = runs;
        _acceptance = new(runs.Candidate, terms.Accepted);
        Kinds = [.. CountKind.Basic.Where(IsVisible)];
        if (terms.AllowsUnknownQueries && CountTerms.FindQueryGap(runs.All) is not null)
        {
            Kinds.Remove(WorkKind.Queries);
            Warnings.Add("Queries aren't compared, because Orca can't count them all.");
        }

        Gaps.AddRange(from run in runs.All from kind in Kinds select CountWording.In(run, FindGap(run, kind)));
        if (Kinds is [])
        {
            Gaps.Add(CountWording.In(runs.Candidate[0], runs.Candidate[0].Work!.Gaps.FirstOrDefault()?.Text ?? "No request was traced."));
        }

        var reached = runs.All.SelectMany(run => run.Work!.Endpoints).Where(one => !terms.Unreached.Contains((one.Scenario, one.Name)));
        foreach (var endpoint in reached.DistinctBy(one => (one.Scenario, one.Name, one.IsClick)))
        {
            AddCounts(endpoint);
        }

        Notes.AddRange(
            from run in runs.All
            from gap in run.Work!.Gaps
            where gap.Kind is { } kind && (!Kinds.Contains(kind) || FindGap(run, kind) is null)
            select gap.Text);
        if (!HasHook)
        {
            AddBytes(inTurn);
        }
    }

    /// <summary>Gets the basic kinds of counts that were compared.</summary>
    public List<WorkKind> Kinds { get; }

    /// <summary>Gets the rows, the gravest and largest changes first.</summary>
    public ImmutableArray<ComparedWork> Rows =>
    [
        .. _rows.OrderByDescending(row => row.Finding).ThenBy(row => CountKind.Costs.IndexOf(row.Kind))
            .ThenByDescending(row => row is { Finding: Finding.SameWork, IsUnproven: false } ? 0 : Math.Abs(row.Candidate - row.Baseline)),
    ];

    /// <summary>Gets why the counts can't show that there is no more work. Nulls stand for no reason.</summary>
    public List<string?> Gaps { get; } = [];

    /// <summary>Gets the names of the endpoints that only some runs have.</summary>
    public List<string> LeftOut { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Gets the rises that fail nothing, but belong in the first sentence.</summary>
    public List<string> Warnings { get; } = [];

    public List<ComparedEndpoint> Compared { get; } = [];

    public bool HasHook => _runs.All.All(run => run.Work!.HasHook);

    /// <summary>Gets whether a count rose, but within chance.</summary>
    public bool HasDoubt => _rows.Exists(row => row.IsUnproven);

    // Only a service that has used no driver at all is taken to have no query.
    private static bool HasNoDatabase(RunReport run, WorkKind kind) => kind == WorkKind.Queries && run.Work!.UsesDatabase == false;

    private static string? FindGap(RunReport run, WorkKind kind) =>
        HasNoDatabase(run, kind) || CountKind.Costs.Contains(kind) ? run.Work!.FindGapOfAll() : run.Work!.FindGap(kind);

    private static WorkCount? Read(RunReport run, EndpointWork? endpoint, WorkKind kind) => endpoint switch
    {
        not { Counted: > 0 } => null,
        _ when endpoint.Of(kind) is { } count => count,
        _ => HasNoDatabase(run, kind) ? ReportedCounts.Constant(0, endpoint.Counted) : null,
    };

    private static WorkCount? ReadStep(EndpointWork endpoint, string name, WorkKind kind) =>
        endpoint.Steps.FirstOrDefault(step => step.Name == name) is { } step && endpoint.Of(step, kind) is { } count
        && (step.Counts is not null || !count.Spread.IsEmpty)
            ? count
            : null;

    // Missing work can only lower a count. So a rise above a complete baseline is certain.
    private static ComparedWork Compare(WorkKind kind, string name, Sides<WorkCount> counts, (bool Baseline, bool Candidate) complete)
    {
        var before = CountSample.Of(counts.Baseline);
        var after = CountSample.Of(counts.Candidate);
        var bound = CountKind.Of(kind).Bound;
        var finding = complete switch
        {
            (true, _) when HasRisen(before, after) => Finding.MoreWork,
            (true, true) => HasRisen(after, before) ? Finding.LessWork : Finding.SameWork,
            _ => Finding.NotComparable,
        };
        var isUnproven = finding == Finding.SameWork && (bound?.IsReached(before.Mean, after.Mean) ?? after.SeemsAbove(before));
        return new(kind, name, before.Mean, after.Mean) { Finding = finding, IsUnproven = isUnproven };

        bool HasRisen(CountSample from, CountSample to) => bound?.IsProven(from, to) ?? to.IsAbove(from);
    }

    private static EndpointWork? Find(RunReport run, EndpointWork like) =>
        run.Work!.Endpoints.FirstOrDefault(one => (one.Scenario, one.Name, one.IsClick) == (like.Scenario, like.Name, like.IsClick));

    private static bool HasSent(RunReport run, EndpointWork like) => !like.IsClick && run.Scenarios
        .Any(scenario => scenario.Name == like.Scenario && scenario.Measured.Endpoints.Any(endpoint => endpoint.Name == like.Name));

    // What no run can see, such as exceptions over OTLP, is only named. The queries of an unknown driver must not be left out.
    private bool IsVisible(WorkKind kind) => _runs.All.Any(run => (kind == WorkKind.Queries && run.Work!.UsesDatabase == true)
        || run.Work!.Endpoints.Any(endpoint => endpoint.Of(kind) is not null));

    private void AddCounts(EndpointWork endpoint)
    {
        var name = CountText.Name(endpoint, _runs.Candidate[0]);
        var runs = _runs.Where(run => Find(run, endpoint) is not null || HasSent(run, endpoint));
        if (runs.Runs == 0)
        {
            LeftOut.Add(name);
            if (runs.Candidate.Length > 0 && endpoint.Queries is { Mean: > 1 } queries)
            {
                var amount = CountText.Amount(WorkKind.Queries, CountText.Value(WorkKind.Queries, queries.Mean));
                Notes.Add($"{name} is new, and runs {amount}. To limit that, give it a threshold.");
            }

            return;
        }

        var gaps = runs.Select(run => CountWording.In(run, Find(run, endpoint) is { } own ? own.Gap : $"No request to {name} was traced."));
        Gaps.AddRange(gaps.All);
        var endpoints = runs.Select(run => Find(run, endpoint)).WithoutNulls();
        Compared.Add(new(name, endpoints));
        var first = _rows.Count;
        foreach (var kind in Kinds.Concat(HasHook ? CountKind.Costs.Remove(WorkKind.Scans) : []))
        {
            AddKind(kind, runs, Compared[^1]);
        }

        if (HasHook && PlanChanges.Compare(Compared[^1]) is { } scans)
        {
            scans = _acceptance.Apply(scans, endpoint, step: null);
            _rows.Add(scans.AcceptedBy is null ? scans : scans with { Text = $"{scans.Text} '{scans.AcceptedBy}' accepts that." });
        }

        for (var index = first; index < _rows.Count; index++)
        {
            _rows[index] = SplitQueries.Excuse(_rows[index], _rows[first..], endpoints);
        }
    }

    private void AddKind(WorkKind kind, Sides<RunReport> runs, ComparedEndpoint compared)
    {
        var endpoint = compared.Runs.All[0];
        var counts = runs.Select(run => Read(run, Find(run, endpoint), kind)).WithoutNulls();
        if (counts.Runs == 0)
        {
            return;
        }

        var complete = (runs.Baseline.All(IsComplete), runs.Candidate.All(IsComplete));
        Add(Compare(kind, compared.Name, counts, complete), counts.Select(count => count.Items), endpoint);
        foreach (var step in compared.Runs.All.Any(run => run.Steps.Length > 1) ? endpoint.Steps : [])
        {
            var own = compared.Runs.Select(run => ReadStep(run, step.Name, kind)).WithoutNulls();
            var row = own.Runs == 0 ? null : Compare(kind, $"Step '{step.Name}' of {compared.Name}", own, complete);
            if (row is { Finding: Finding.MoreWork } or { IsUnproven: true })
            {
                // Without the items of the baseline, all would look new.
                var hasItems = kind == WorkKind.Allocated || own.Baseline.All(count => count.Mean == 0 || !count.Items.IsEmpty);
                Add(row with { StepOf = compared.Name }, own.Select(count => hasItems ? count.Items : []), endpoint, step.Name);
            }
        }

        NoteMixedBuilds(counts.Baseline, "the baseline", compared.Name, kind);
        NoteMixedBuilds(counts.Candidate, "the new build", compared.Name, kind);

        bool IsComplete(RunReport run) => FindGap(run, kind) is null && Find(run, endpoint) is { Gap: null };
    }

    // A folder keeps the runs of earlier builds, and all of them count.
    private void NoteMixedBuilds(WorkCount[] runs, string side, string endpoint, WorkKind kind)
    {
        var (least, most) = (runs.MinBy(count => count.Mean)!, runs.MaxBy(count => count.Mean)!);
        if (Kinds.Contains(kind) && CountSample.Of(most).IsAbove(CountSample.Of(least)) && most.Mean >= least.Mean + 1)
        {
            Notes.Add($"The runs of {side} disagree: {endpoint} has {CountText.Amount(kind, CountText.Value(kind, least.Mean))} in one, "
                + $"and {CountText.Value(kind, most.Mean)} in another. If they are of different builds, delete the old runs.");
        }
    }

    // The JIT removes allocations as it optimizes, at times even half of them.
    private void AddBytes(bool inTurn)
    {
        var works = _runs.Select(run => run.Work!);
        if (works.All.Any(work => work.Allocated is null || work.FindGap(WorkKind.Allocated) is not null))
        {
            return;
        }

        var (bytes, optimized) = (works.Select(work => work.Allocated!.Value), works.Select(work => work.OptimizedMethods));
        var change = bytes switch
        {
            _ when bytes.Candidate.Min() >= MoreBytes * bytes.Baseline.Max() => Finding.MoreWork,
            _ when bytes.Baseline.Min() >= MoreBytes * bytes.Candidate.Max() => Finding.LessWork,
            _ => Finding.SameWork,
        };

        // A rise holds for every pair of runs, so one pair in which the new side isn't the colder one proves it.
        var isJudged = inTurn
            && (change == Finding.LessWork || optimized.Candidate.Max() >= EquallyWarm * optimized.Baseline.Min())
            && (change == Finding.MoreWork || optimized.Baseline.Max() >= EquallyWarm * optimized.Candidate.Min());
        var row = new ComparedWork(WorkKind.Allocated, "The service", bytes.Baseline.Average(), bytes.Candidate.Average());
        Add(row with { Finding = change }, works.Select(work => work.Allocations), endpoint: null);
        if (!isJudged)
        {
            _rows[^1] = _rows[^1] with { Finding = Finding.NotJudged, ToAccept = null };
            var list = change == Finding.MoreWork ? Warnings : Notes;
            list.AddRange(change == Finding.SameWork ? [] : [$"{_rows[^1].Text} {CountWording.WhyBytesAreNotJudged(inTurn)}"]);
        }
    }

    private void Add(ComparedWork row, Sides<ImmutableArray<WorkItem>> items, EndpointWork? endpoint, string? step = null)
    {
        row = _acceptance.Apply(row, endpoint, step);
        var query = endpoint is null ? null : AllocationCause.FindChangedQuery(row, Compared[^1]);
        _rows.Add(query is null ? CountWording.Describe(row, items) : AllocationCause.Describe(row, query));
        if (row.IsUnproven)
        {
            Notes.Add($"{_rows[^1].Text} {CountWording.WhyUnproven(row)}");
        }
    }
}

/// <summary>An endpoint that both sides have, with its counts in each run.</summary>
internal sealed record ComparedEndpoint(string Name, Sides<EndpointWork> Runs);
