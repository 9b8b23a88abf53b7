using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Statistics;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>Compares the work that all runs of a comparison have counted inside their targets.</summary>
internal sealed class CountJudge
{
    private const double MoreBytes = 1.1, EquallyWarm = 0.75;

    private readonly Sides<RunReport> _runs;
    private readonly List<ComparedWork> _rows = [];

    /// <param name="runs">The runs, each with its counts.</param>
    /// <param name="inTurn">Whether they ran in turn on one machine. Only then bytes are judged.</param>
    public CountJudge(Sides<RunReport> runs, bool inTurn)
    {
        _runs = runs;
        Kinds = [.. CountKind.OfEndpoints.Where(IsVisible)];
        Gaps.AddRange(from run in runs.All from kind in Kinds select CountWording.In(run, FindGap(run, kind)));
        if (Kinds is [])
        {
            Gaps.Add(CountWording.In(runs.Candidate[0], runs.Candidate[0].Work!.Gaps.FirstOrDefault()?.Text ?? "No request was traced."));
        }

        foreach (var endpoint in runs.All.SelectMany(run => run.Work!.Endpoints).DistinctBy(one => (one.Scenario, one.Name, one.IsClick)))
        {
            AddCounts(endpoint);
        }

        Notes.AddRange(
            from run in runs.All
            from gap in run.Work!.Gaps
            where gap.Kind is { } kind && (!Kinds.Contains(kind) || FindGap(run, kind) is null)
            select gap.Text);
        AddBytes(inTurn);
    }

    /// <summary>Gets the kinds of counts that were compared.</summary>
    public List<WorkKind> Kinds { get; }

    /// <summary>Gets the rows, the gravest and largest changes first.</summary>
    public ImmutableArray<ComparedWork> Rows =>
    [
        .. _rows.OrderByDescending(row => row.Finding).ThenBy(row => row.Kind == WorkKind.Allocated)
            .ThenByDescending(row => row is { Finding: Finding.SameWork, IsUnproven: false } ? 0 : Math.Abs(row.Candidate - row.Baseline)),
    ];

    /// <summary>Gets why the counts can't show that there is no more work. Nulls stand for no reason.</summary>
    public List<string?> Gaps { get; } = [];

    /// <summary>Gets the names of the endpoints that only some runs have.</summary>
    public List<string> LeftOut { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Gets whether a count rose, but within chance.</summary>
    public bool HasDoubt => _rows.Exists(row => row.IsUnproven);

    // Only a service that has used no driver at all is taken to have no query.
    private static bool HasNoDatabase(RunReport run, WorkKind kind) => kind == WorkKind.Queries && run.Work!.UsesDatabase == false;

    private static string? FindGap(RunReport run, WorkKind kind) =>
        HasNoDatabase(run, kind) ? run.Work!.FindGapOfAll() : run.Work!.FindGap(kind);

    private static WorkCount? Read(RunReport run, EndpointWork? endpoint, WorkKind kind) => endpoint switch
    {
        not { Counted: > 0 } => null,
        _ when endpoint.Of(kind) is { Spread.IsEmpty: false } count => count,
        _ => HasNoDatabase(run, kind) ? ReportedCounts.Constant(0, endpoint.Counted) : null,
    };

    private static WorkCount? ReadStep(EndpointWork? endpoint, string name, WorkKind kind) =>
        endpoint?.Steps.FirstOrDefault(step => step.Name == name) is { } step && endpoint.Of(step, kind) is { Spread.IsEmpty: false } count
            ? count
            : null;

    private static Sides<WorkCount> WithoutNulls(Sides<WorkCount?> read) =>
        new([.. read.Baseline.OfType<WorkCount>()], [.. read.Candidate.OfType<WorkCount>()]);

    // Missing work can only lower a count. So a rise above a complete baseline is certain.
    private static ComparedWork Compare(WorkKind kind, string name, Sides<WorkCount> counts, (bool Baseline, bool Candidate) complete)
    {
        var (before, after) = (Sum(counts.Baseline), Sum(counts.Candidate));
        var finding = complete switch
        {
            (true, _) when after.IsAbove(before) => Finding.MoreWork,
            (true, true) => before.IsAbove(after) ? Finding.LessWork : Finding.SameWork,
            _ => Finding.NotComparable,
        };
        var isUnproven = finding == Finding.SameWork && after.SeemsAbove(before);
        return new(kind, name, before.Mean, after.Mean) { Finding = finding, IsUnproven = isUnproven };
    }

    private static EndpointWork? Find(RunReport run, EndpointWork like) =>
        run.Work!.Endpoints.FirstOrDefault(one => (one.Scenario, one.Name, one.IsClick) == (like.Scenario, like.Name, like.IsClick));

    private static bool HasSent(RunReport run, EndpointWork like) => !like.IsClick && run.Scenarios
        .Any(scenario => scenario.Name == like.Scenario && scenario.Measured.Endpoints.Any(endpoint => endpoint.Name == like.Name));

    private static CountSample Sum(WorkCount[] counts) =>
        CountSample.Sum([.. counts.Select(count => new CountSample(count.Mean, count.Spread.ToDictionary()))]);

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
        foreach (var kind in Kinds)
        {
            var counts = WithoutNulls(runs.Select(run => Read(run, Find(run, endpoint), kind)));
            if (counts.Runs == 0)
            {
                continue;
            }

            var complete = (IsComplete(runs.Baseline, gaps.Baseline, kind), IsComplete(runs.Candidate, gaps.Candidate, kind));
            Add(Compare(kind, name, counts, complete), counts.Select(count => count.Items), endpoint);
            foreach (var step in runs.All.Any(run => Find(run, endpoint)?.Steps.Length > 1) ? endpoint.Steps : [])
            {
                var own = WithoutNulls(runs.Select(run => ReadStep(Find(run, endpoint), step.Name, kind)));
                var row = own.Runs == 0 ? null : Compare(kind, $"Step '{step.Name}' of {name}", own, complete);
                if (row is { Finding: Finding.MoreWork } or { IsUnproven: true })
                {
                    // Without the items of the baseline, all would look new.
                    var hasItems = own.Baseline.All(count => count.Mean == 0 || !count.Items.IsEmpty);
                    Add(row, own.Select(count => hasItems ? count.Items : []), endpoint, step.Name);
                }
            }

            NoteMixedBuilds(counts.Baseline, "the baseline", name, kind);
            NoteMixedBuilds(counts.Candidate, "the new build", name, kind);
        }

        static bool IsComplete(RunReport[] side, string?[] gaps, WorkKind kind) =>
            side.All(run => FindGap(run, kind) is null) && gaps.All(gap => gap is null);
    }

    // A folder keeps the runs of earlier builds, and all of them count.
    private void NoteMixedBuilds(WorkCount[] runs, string side, string endpoint, WorkKind kind)
    {
        var (least, most) = (runs.MinBy(count => count.Mean)!, runs.MaxBy(count => count.Mean)!);
        if (Sum([most]).IsAbove(Sum([least])) && most.Mean >= least.Mean + 1)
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
            _rows[^1] = _rows[^1] with { Finding = Finding.NotJudged };
            Notes.AddRange(change == Finding.SameWork ? [] : [$"{_rows[^1].Text} {CountWording.WhyBytesAreNotJudged(inTurn)}"]);
        }
    }

    private void Add(ComparedWork row, Sides<ImmutableArray<WorkItem>> items, EndpointWork? endpoint, string? step = null)
    {
        if (row.Finding == Finding.MoreWork && FindLimit(row.Kind, endpoint, step) is { } limit)
        {
            row = row with { Finding = Finding.AcceptedWork, AcceptedBy = limit };
        }

        _rows.Add(CountWording.Describe(row, items));
        if (row.IsUnproven)
        {
            Notes.Add($"{_rows[^1].Text} {CountWording.WhyUnproven(row)}");
        }
    }

    /// <summary>Finds an upper limit on just this work that all runs of the new build hold.</summary>
    private string? FindLimit(WorkKind kind, EndpointWork? endpoint, string? step) => _runs.Candidate[0].Thresholds
        .Select(result => result.Text)
        .Where(text => _runs.Candidate.All(run => run.Thresholds.Any(result => result.Text == text && result.Passed)))
        .FirstOrDefault(text => ThresholdText.Parse(text).TryGet(out var limit, out _)
            && limit.Statistic.Work == kind && limit.Operator is "<" or "<=" or "==" && (endpoint is null || IsOn(endpoint, step, limit)));

    // A step that is the endpoint's only sender, and sends nothing else, is another name for it.
    private bool IsOn(EndpointWork endpoint, string? ownStep, Threshold limit)
    {
        var all = _runs.Candidate[0].Work!.Endpoints.Where(one => one.Scenario == endpoint.Scenario);
        var ofStep = all.Where(one => one.Steps.Any(step => step.Name == limit.Step)).ToList();
        return limit.IsAbout(endpoint.Scenario)
            && (limit.Step == endpoint.Name || (ownStep is not null && limit.Step == ownStep)
                || (ofStep is [{ Steps.Length: 1 } only] && only.Name == endpoint.Name));
    }
}
