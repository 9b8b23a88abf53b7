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
    private const int MaxItems = 20, MaxAllocations = 40, MaxPlans = 50;

    private readonly CountTally _tally;
    private readonly Completeness _completeness;
    private readonly EndedLoad _load;
    private readonly ItemNames _names;

    private CountSummary(CountTally tally, CountEvidence evidence, EndedLoad load)
    {
        _tally = tally;
        _completeness = new(tally, evidence);
        _load = load;
        _names = new(evidence);
        tally.KeepOwnExceptionsOfClicks(thrown => thrown.Site == 0 || _names.FindSite(ItemKey.Of(thrown)) is not null);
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
        var gaps = _completeness.Gaps;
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
            HasHook = _tally.HasHook,
            Uncounted = NullIfEmpty(_completeness.ListUncountedStores()),
            UnknownMigrations = _completeness.Instances.Select(instance => instance.UnknownMigrations).OfType<string[]>().FirstOrDefault(),
            BackgroundQueries = SumIfKnown(instance => instance.BackgroundQueries),
            Notes = NullIfEmpty(_completeness.ListDoubts()),
        };
    }

    private long? SumIfKnown(Func<CountedInstance, long?> read) =>
        Instances is [_, ..] && Instances.TrueForAll(instance => read(instance) is not null) ? Instances.Sum(read) : null;

    private EndpointWork Describe(string scenario, string name, bool isClick, EndpointTally tally)
    {
        var measured = _load.FindScenario(scenario);
        var http = isClick ? null : measured?.Endpoints.GetValueOrDefault(name)?.Http;
        var sent = isClick ? measured?.CountOf(name) : http?.Requests;
        var requests = Math.Max(sent ?? 0, tally.Counted);
        StepTally[] steps = [.. tally.Steps.Values];
        var endpoint = new EndpointWork
        {
            Scenario = scenario,
            Name = name,
            IsClick = isClick,
            Requests = requests,
            Counted = tally.Counted,
            Gap = Completeness.FindGap(name, isClick, tally, requests),
            Steps = [.. tally.Steps.Select(step => Describe(scenario, step.Key, step.Value, tally))],
            Plans = NullIfEmpty(_names.ListPlans(steps).Take(MaxPlans)),
            BlockingMethods = NullIfEmpty(_names.ListBlockingMethods(steps).Take(MaxItems)),
            CallsAtOnce = tally.CallsAtOnce > 0 ? tally.CallsAtOnce : null,
        };
        foreach (var (kind, count) in CountAll(steps, http))
        {
            endpoint = CountKind.Of(kind).Set(endpoint, count);
        }

        return endpoint;
    }

    private StepWork Describe(string scenario, string name, StepTally step, EndpointTally endpoint)
    {
        var sums = new StepWork(name, step.Counted, Sum(WorkKind.Queries), Sum(WorkKind.Calls), Sum(WorkKind.Exceptions));
        if (endpoint.Steps.Count == 1)
        {
            return sums;
        }

        var hasOneEndpoint = _tally.Endpoints.Count(other => other.Key.Scenario == scenario && other.Value.Steps.ContainsKey(name)) == 1;
        var counts = CountAll([step], hasOneEndpoint ? _load.FindScenario(scenario)?.Steps.GetValueOrDefault(name)?.Http : null);
        return sums with { Counts = counts.ToImmutableSortedDictionary(pair => CountLimits.NameOf(pair.Key), pair => pair.Value) };

        long? Sum(WorkKind kind) => endpoint.Counted > 0 && _completeness.Sees(kind) ? step[kind].Sum : null;
    }

    private Dictionary<WorkKind, WorkCount> CountAll(StepTally[] steps, HttpMeasurement? http)
    {
        var counts = Enum.GetValues<WorkKind>().Where(kind => _completeness.Knows(kind, steps)).ToDictionary(
            kind => kind, kind => kind == WorkKind.Scans ? CountScans(steps) : Count(kind, [.. steps.Select(step => step[kind])]));
        if (http is { Requests: > 0 })
        {
            counts[WorkKind.Sent] = new() { Mean = (double)http.BytesReceived / http.Requests };
        }

        return counts;
    }

    private WorkCount Count(WorkKind kind, KindTally[] steps)
    {
        var mean = (double)steps.Sum(step => step.Sum) / steps.Sum(step => step.Requests);
        var items = kind == WorkKind.Allocated ? ItemNames.DivideByLine(mean, [.. _names.List(steps)]) : _names.List(steps);
        return new()
        {
            Mean = mean,
            Spread = steps.SelectMany(step => step.Histogram)
                .AggregateBy(pair => pair.Key, 0L, (sum, pair) => sum + pair.Value).ToImmutableSortedDictionary(),
            Items = [.. items.Take(MaxItems).Select(item => kind == WorkKind.Queries ? item : item with { Text = null })],
        };
    }

    private WorkCount CountScans(StepTally[] steps)
    {
        var scanning = _names.ListPlans(steps).Where(plan => plan.Scans > 0).OrderByDescending(plan => plan.Scans).ToList();
        return new()
        {
            Mean = scanning.Sum(plan => plan.Scans),
            Items = [.. scanning.Take(MaxItems).Select(plan => plan.Query with { Each = plan.Scans, Text = null })],
        };
    }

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
