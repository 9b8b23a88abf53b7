using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Merging;

namespace Orca.Diagnostics.Counting;

/// <summary>Turns what was counted into the report's figures.</summary>
internal sealed class CountSummary
{
    private const int MaxItems = 20, MaxAllocations = 40;

    private readonly CountTally _tally;
    private readonly Completeness _completeness;
    private readonly EndedLoad _load;
    private readonly Dictionary<(string Instance, int Number), CodeSite> _sites = [];

    private CountSummary(CountTally tally, CountEvidence evidence, EndedLoad load)
    {
        _tally = tally;
        _completeness = new(tally, evidence);
        _load = load;
        foreach (var (name, instance) in evidence.Instances)
        {
            foreach (var (site, number) in instance.Sites.SelectMany(site => site.Numbers, (site, number) => (site, number)))
            {
                _sites[(name, number)] = site;
            }
        }

        tally.KeepOwnExceptionsOfClicks(thrown => thrown.Site == 0 || _sites.ContainsKey((thrown.Service, thrown.Site)));
    }

    private List<CountedInstance> Instances => _completeness.Instances;

    public static TargetWork Create(CountTally tally, CountEvidence evidence, IReadOnlyList<ServiceView> services, EndedLoad load) =>
        new CountSummary(tally, evidence, load).Create([.. services.Where(service => tally.Instances.Contains(service.Name))]);

    private static ImmutableArray<T>? NullIfEmpty<T>(IEnumerable<T> items) => items.ToImmutableArray() is [_, ..] all ? all : null;

    private TargetWork Create(List<ServiceView> services)
    {
        // Files that a proxy serves are no work of the service.
        List<EndpointWork> endpoints =
        [
            .. from pair in _tally.Endpoints
               where pair.Key.Name != EndpointTable.Assets || pair.Value.Counted > 0
               select Describe(pair.Key.Scenario, pair.Key.Name, pair.Key.IsClick, pair.Value),
        ];
        var gaps = _completeness.ListGaps();
        var (bytes, why) = AllocatedBytes.Find(services, _load);
        var isKnown = why is null && !gaps.Exists(gap => gap.Kind == WorkKind.Allocated) && endpoints.Exists(one => one.Counted > 0);
        double? each = isKnown ? Math.Round(bytes / endpoints.Sum(endpoint => endpoint.Requests)) : null;
        return new()
        {
            Endpoints = [.. endpoints.OrderBy(one => one.Scenario, StringComparer.Ordinal).ThenBy(one => one.Name, StringComparer.Ordinal)],
            Allocated = each,
            Allocations = each is null ? [] : [.. ListAllocations(each.Value)],
            OptimizedMethods = (int?)(SumIfKnown(instance => instance.OptimizedMethods) / Instances.Count),
            UsesDatabase = _completeness.UsesDatabase,
            Gaps = [.. gaps.Concat(why is null ? [] : [new(why, WorkKind.Allocated)]).Distinct()],
            Uncounted = NullIfEmpty(_completeness.ListUncountedStores()),
            BackgroundQueries = SumIfKnown(instance => instance.BackgroundQueries),
            Notes = NullIfEmpty(_completeness.ListDoubts()),
        };
    }

    private long? SumIfKnown(Func<CountedInstance, long?> read) =>
        Instances is [_, ..] && Instances.TrueForAll(instance => read(instance) is not null) ? Instances.Sum(read) : null;

    private EndpointWork Describe(string scenario, string name, bool isClick, EndpointTally tally)
    {
        var measured = _load.FindScenario(scenario);
        var sent = isClick ? measured?.CountOf(name) : measured?.Endpoints.GetValueOrDefault(name)?.Http.Requests;
        var requests = Math.Max(sent ?? 0, tally.Counted);
        var endpoint = new EndpointWork
        {
            Scenario = scenario,
            Name = name,
            IsClick = isClick,
            Requests = requests,
            Counted = tally.Counted,
            Gap = Completeness.FindGap(name, isClick, tally, requests),
            Steps = [.. tally.Steps.Select(step => Describe(step.Key, step.Value, tally))],
        };
        foreach (var (kind, count) in CountAll([.. tally.Steps.Values]))
        {
            endpoint = CountKind.Of(kind).Set!(endpoint, count);
        }

        return endpoint;
    }

    private StepWork Describe(string name, StepTally step, EndpointTally endpoint)
    {
        return new(name, step.Counted, Sum(WorkKind.Queries), Sum(WorkKind.Calls), Sum(WorkKind.Exceptions))
        {
            Counts = endpoint.Steps.Count > 1
                ? CountAll([step]).ToImmutableSortedDictionary(pair => CountLimits.NameOf(pair.Kind), pair => pair.Count)
                : null,
        };

        long? Sum(WorkKind kind) => endpoint.Counted > 0 && _completeness.Sees(kind) ? step[kind].Sum : null;
    }

    private IEnumerable<(WorkKind Kind, WorkCount Count)> CountAll(StepTally[] steps) =>
        from kind in CountKind.OfEndpoints
        where _completeness.Sees(kind) && steps.Any(step => step[kind].Requests > 0)
        select (kind, Count([.. steps.Select(step => step[kind])]));

    private WorkCount Count(KindTally[] steps) => new()
    {
        Mean = (double)steps.Sum(step => step.Sum) / steps.Sum(step => step.Requests),
        Spread = steps.SelectMany(step => step.Histogram)
            .AggregateBy(pair => pair.Key, 0L, (sum, pair) => sum + pair.Value).ToImmutableSortedDictionary(),
        Items = [.. ListItems(steps).OrderByDescending(item => item.Each).Take(MaxItems)],
    };

    // A method that has resumed after an await has lost its callers, so most of its stacks may not show one.
    private IEnumerable<WorkItem> ListItems(KindTally[] steps) =>
        from item in steps.SelectMany(step => step.Items)
        let site = _sites.GetValueOrDefault((item.Key.Instance, item.Key.Site))
        group (site?.CalledBy, Count: item.Value) by (item.Key.Name, site?.Method) into same
        let callers = same.Where(one => one.CalledBy is not null).AggregateBy(one => one.CalledBy!, 0L, (sum, one) => sum + one.Count)
        select new WorkItem(same.Key.Name, Math.Round((double)same.Sum(one => one.Count) / steps.Sum(step => step.Requests), 4))
        {
            Method = same.Key.Method,
            CalledBy = callers.OrderByDescending(caller => caller.Value).FirstOrDefault().Key,
        };

    // The counter decides, and the samples divide its bytes.
    private IEnumerable<WorkItem> ListAllocations(double each)
    {
        var samples = Instances.SelectMany(instance => instance.Allocations).Where(sample => sample.Bytes > 0).ToList();
        var all = samples.Sum(sample => sample.Bytes);
        return samples.GroupBy(sample => (sample.Type, sample.Method), sample => sample.Bytes)
            .Select(same => new WorkItem(same.Key.Type, Math.Round(each * same.Sum() / all))
            {
                Method = same.Key.Method is [] ? null : same.Key.Method,
            })
            .OrderByDescending(item => item.Each).Take(MaxAllocations);
    }
}
