using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>What all outputs say about the target's work, in the same words.</summary>
internal static class CountText
{
    private const int LongestName = 100, MostLeads = 3;

    public static string Name(EndpointWork endpoint, RunReport report) =>
        (report.Scenarios.Length > 1 ? $"{endpoint.Scenario} / " : "") + endpoint.Name + (endpoint.IsClick ? " (click)" : "");

    public static string Value(WorkKind kind, double value) =>
        CountKind.Of(kind).Singular is null ? Figures.Size(value) : Figures.Number(value < 0.1 ? value : Math.Round(value, 2));

    /// <summary>Such as <c>41 queries</c>, <c>1 call</c>, or <c>66.5 kB</c>.</summary>
    public static string Amount(WorkKind kind, string value) =>
        CountKind.Of(kind).Singular is { } singular ? $"{value} {(value == "1" ? singular : CountLimits.NameOf(kind))}" : value;

    /// <summary>Such as <c>ran 41 queries</c>.</summary>
    public static string Did(WorkKind kind, string value) => $"{CountKind.Of(kind).Verb} {Amount(kind, value)}";

    /// <summary>Such as <c>once</c>, <c>20 times</c>, or <c>61 kB</c>.</summary>
    public static string Often(WorkKind kind, double each) => (kind, Value(kind, each)) switch
    {
        (WorkKind.Allocated, var size) => size,
        (_, "1") => "once",
        (_, var number) => $"{number} times",
    };

    public static string Shorten(string name) => PlainText.Cut(name, LongestName);

    /// <summary>Returns an item's method and its caller, or null.</summary>
    public static string? Place(WorkItem item) => item.CalledBy is null ? item.Method : $"{item.Method}, called by {item.CalledBy}";

    /// <summary>Returns a method without its line, which moves from build to build.</summary>
    public static string? WithoutLine(string? method) => method?.Split(" (")[0];

    /// <summary>Returns only the file and the line of a method, if it has them.</summary>
    public static string LineOf(string method) => method.Split(" (") is [_, var line] ? line.TrimEnd(')') : method;

    /// <summary>Keeps the few items that make up most of the work, the largest first.</summary>
    public static List<T> Largest<T>(IEnumerable<T> items, Func<T, double> size)
    {
        var ranked = items.Where(item => size(item) > 0).OrderByDescending(size).Take(MostLeads).ToList();
        return ranked.FindAll(item => size(item) >= size(ranked[0]) / 4);
    }

    /// <summary>Says which code does most of some work, or returns null if there is none.</summary>
    public static string? Lead(WorkKind kind, IEnumerable<WorkItem> items) =>
        Phrases.Join([.. Largest(items, item => item.Each).Select(item => Describe(kind, item))]);

    /// <summary>Says which code exceeds a limit. If the work that all requests do is within it, that is the occasional work.</summary>
    public static string? LeadOverLimit(WorkKind kind, IReadOnlyList<WorkItem> items, double excess)
    {
        var occasional = items.Where(item => item.Each < 1).ToList();
        if (excess <= 0 || occasional.Count == items.Count || occasional.Sum(item => item.Each) < excess * 0.99)
        {
            return Lead(kind, items);
        }

        return $"The excess comes from work that only some requests did. On average: {Lead(kind, occasional)} "
            + "If the first requests fill a cache, add a warmUp.";
    }

    /// <summary>Returns a line for each endpoint, and the gaps, for outputs without tables.</summary>
    public static IEnumerable<string> Lines(RunReport report) => report.Work is not { } work ? [] :
    [
        .. from endpoint in work.Endpoints
           let counts = from kind in CountKind.ListShown(work)
                        let amount = Amount(kind, endpoint.Of(kind) is { } count ? Value(kind, count.Mean) : "unknown")
                        select CountLimits.IsSize(kind) ? $"{amount} {CountLimits.NameOf(kind)}" : amount
           select $"{Name(endpoint, report)}: {string.Join(", ", counts)} for each request.",
        .. Notes(work),
    ];

    /// <summary>Returns the service's bytes, and why counts are missing.</summary>
    public static IEnumerable<string> Notes(TargetWork work) =>
    [
        .. work.Allocated is { } bytes ? [$"The service allocated {Figures.Size(bytes)} for each request, with tracing."] : (string[])[],
        .. work.Gaps.Select(gap => gap.Text).Distinct(),
        .. work.Endpoints.Select(endpoint => endpoint.Gap).OfType<string>().Take(MostLeads),
        .. new[] { NameUncounted(work.Uncounted ?? []), NameBackground(work.BackgroundQueries) }.OfType<string>(),
        .. work.Notes ?? [],
        .. CountNotes.OfRun(work),
    ];

    public static string? NameUncounted(IReadOnlyList<string> stores) =>
        stores is [] ? null : $"The service also uses {Phrases.List(stores)}, which Orca doesn't count.";

    private static string? NameBackground(long? queries) => queries is not > 0 ? null
        : $"The service also ran {Amount(WorkKind.Queries, Figures.Count(queries.Value))} outside any request, as a background job does. "
            + "No threshold includes those.";

    private static string Describe(WorkKind kind, WorkItem item)
    {
        var (name, often) = (Shorten(item.Name), Often(kind, item.Each));
        var what = kind switch
        {
            WorkKind.Allocated => $"{often} of {name}",
            _ => CountKind.Basic.Contains(kind) ? $"{name} {often}" : $"{Amount(kind, Value(kind, item.Each))} with {name}",
        };
        var who = item.CalledBy is null ? item.Method : $"{Place(item)},";
        return $"{(who is [_, ..] ? Phrases.Capitalize(who) : "It")} {CountKind.Of(kind).ItemVerb} {what}.";
    }
}
