using System.Text.RegularExpressions;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Statistics;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>What counts suggest without proving it. None of this changes a verdict.</summary>
internal static partial class CountNotes
{
    private const int FewestRepeats = 10, MostOfAKind = 3;

    /// <summary>Lists the notes that need no baseline.</summary>
    public static IEnumerable<string> OfRun(TargetWork work) =>
    [
        .. ListLoops(work.Endpoints),
        .. ListEmptyQueries(work.Endpoints),
        .. ListBlocking(work.Endpoints, known: []),
        .. work.HasHook && work.FindGapOfAll() is null ? ListUnknown(work.Endpoints) : [],
        .. NoteRareEndpoints(work.Endpoints),
    ];

    /// <summary>Lists the changes that a comparison warns of.</summary>
    public static IEnumerable<string> ListWarnings(CountJudge judge, Sides<RunReport> runs)
    {
        var known = runs.Baseline.SelectMany(run => run.Work!.Endpoints).SelectMany(endpoint => endpoint.BlockingMethods ?? []);
        var compared = judge.Compared.FindAll(endpoint => endpoint.Runs.Runs > 0);
        return
        [
            .. compared.SelectMany(PlanChanges.ListRisks).Take(MostOfAKind),
            .. compared.Select(NoteCallsInSequence).OfType<string>().Take(MostOfAKind),
            .. judge.HasHook
                ? ListBlocking(runs.Candidate[^1].Work!.Endpoints, [.. known.Select(CountText.WithoutLine)])
                : compared.Select(NoteLargerResponse).OfType<string>().Take(MostOfAKind),
            .. ListLoops(runs.Candidate[^1].Work!.Endpoints.Except(compared.SelectMany(endpoint => endpoint.Runs.Candidate))),
            .. judge.Warnings,
            .. ListOtherBytes(judge, runs),
            .. judge.HasHook ? ListUnknown([.. compared.SelectMany(endpoint => endpoint.Runs.All)]) : [],
        ];
    }

    public static IEnumerable<string> ListEmptyQueries(IReadOnlyList<EndpointWork> endpoints) => (
        from endpoint in endpoints.Except(FindRare(endpoints))
        from item in endpoint.Rows?.Items ?? []
        where !ReturnsNoList().IsMatch(FindText(endpoint, item))
        group (Endpoint: endpoint.Name, Item: item) by (item.Name, item.Method) into same
        where same.All(use => use.Item.Each == 0)
        select $"A query of {Phrases.List(same.Select(use => use.Endpoint).Distinct())} never returned a row{In(same.First().Item)}: "
            + $"{CountText.Shorten(same.Key.Name)}. An empty list can hide an N+1 query.").Take(MostOfAKind);

    /// <summary>Says why a count of these endpoints is unknown. Returns null for no endpoint.</summary>
    public static string? NameUnknown(WorkKind kind, List<string> endpoints)
    {
        var what = CountLimits.NameOf(kind) + (CountLimits.IsSize(kind) ? " bytes" : "");
        return endpoints is []
            ? null
            : Phrases.Join($"Orca doesn't know the {what} of {Phrases.List(endpoints)}.", CountKind.Of(kind).WhenKnown);
    }

    public static IEnumerable<string> NoteRareEndpoints(IReadOnlyList<EndpointWork> endpoints) => FindRare(endpoints) is [_, ..] rare
        ? [$"{Phrases.List(rare.Select(endpoint => endpoint.Name).Distinct())} had too few requests to measure allocations."]
        : [];

    /// <summary>Finds endpoints such as a login, which lack allocations because only they had so few requests.</summary>
    private static List<EndpointWork> FindRare(IReadOnlyList<EndpointWork> endpoints)
    {
        var usual = endpoints.Where(endpoint => endpoint.Allocated is not null).Min(endpoint => (long?)endpoint.Requests);
        var rare = endpoints.Where(endpoint => endpoint is { Counted: > 0, Allocated: null, IsClick: false } && endpoint.Requests < usual);

        // Many of them are rather the paths of one route.
        return rare.DistinctBy(endpoint => endpoint.Name).Count() <= MostOfAKind ? [.. rare] : [];
    }

    private static string FindText(EndpointWork endpoint, WorkItem query) =>
        query.Text ?? endpoint.Queries?.Items.FirstOrDefault(item => item.Name == query.Name)?.Text ?? query.Name;

    // EF Core writes a constant limit for First and Single, and a parameter for Take.
    [GeneratedRegex(@"^(?:INSERT|UPDATE|DELETE)\b|^SELECT TOP\([?12]\)|\bLIMIT [?12];?$", RegexOptions.IgnoreCase)]
    private static partial Regex ReturnsNoList();

    private static IEnumerable<string> ListUnknown(IReadOnlyList<EndpointWork> endpoints) =>
        from kind in CountKind.Costs
        let unknown = endpoints.Except(kind == WorkKind.Allocated ? FindRare(endpoints) : [])
            .Where(endpoint => endpoint.Counted > 0 && endpoint.Of(kind) is null).Select(endpoint => endpoint.Name)
        let text = NameUnknown(kind, [.. unknown.Distinct()])
        where text is not null && kind != WorkKind.Sent
        select text;

    private static IEnumerable<string> ListLoops(IEnumerable<EndpointWork> endpoints) => (
        from endpoint in endpoints
        from item in endpoint.Steps.SelectMany(step => endpoint.Of(step, WorkKind.Queries)?.Items ?? [])
        where item.Each >= FewestRepeats
        group (Endpoint: endpoint.Name, Item: item) by (item.Name, item.Method) into same
        let most = same.MaxBy(use => use.Item.Each)
        select $"{most.Endpoint} repeats a query {CountText.Often(WorkKind.Queries, most.Item.Each)}{In(most.Item)}: "
            + $"{CountText.Shorten(same.Key.Name)}.").Take(MostOfAKind);

    private static IEnumerable<string> ListBlocking(IEnumerable<EndpointWork> endpoints, HashSet<string?> known) => (
        from endpoint in endpoints
        from method in endpoint.BlockingMethods ?? []
        where !known.Contains(CountText.WithoutLine(method))
        group endpoint.Name by method into same
        select $"For {Phrases.List(same)}, {same.Key} blocks a thread while it waits for a task.").Take(MostOfAKind);

    private static IEnumerable<string> ListOtherBytes(CountJudge judge, Sides<RunReport> runs)
    {
        var bytes = runs.Select(run => run.Work!.Allocated);
        var isExplained = judge.Rows.Any(row => row is { Kind: WorkKind.Allocated, Finding: Finding.MoreWork or Finding.AcceptedWork });
        if (judge.HasHook && !isExplained && bytes.Baseline.Max() is { } before && bytes.Candidate.Min() is { } after
            && CountKind.Of(WorkKind.Allocated).Bound!.IsReached(before, after))
        {
            yield return $"The whole service allocated {Figures.Size(after)} instead of {Figures.Size(before)} for each request, "
                + "which includes its first requests and its background work.";
        }
    }

    private static string? NoteCallsInSequence(ComparedEndpoint endpoint)
    {
        if (endpoint.Runs.Baseline[^1] is not { CallsAtOnce: > 1 } before
            || endpoint.Runs.Candidate[^1] is not { CallsAtOnce: 1, Calls.Mean: > 1 } after)
        {
            return null;
        }

        return $"{endpoint.Name} now makes its calls one after another{In(after.Calls.Items.FirstOrDefault())}. "
            + $"It made up to {before.CallsAtOnce} at once.";
    }

    private static string? NoteLargerResponse(ComparedEndpoint endpoint)
    {
        var sent = endpoint.Runs.Select(run => run.Sent?.Mean);
        return sent.Baseline.Max() is { } before && sent.Candidate.Min() is { } after
            && CountKind.Of(WorkKind.Sent).Bound!.IsReached(before, after)
                ? $"The response of {endpoint.Name} grew from {Figures.Size(before)} to {Figures.Size(after)}."
                : null;
    }

    private static string In(WorkItem? item) => item?.Method is { } method ? $", in {method}" : "";
}
