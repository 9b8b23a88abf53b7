using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Counting;

/// <summary>Turns what was counted into the report's figures, and says what is missing.</summary>
internal sealed class WorkSummary
{
    private const int MaxItems = 20, MaxAllocations = 40;

    private readonly SeenWork _seen;
    private readonly RunReport _report;
    private readonly List<CountedInstance> _instances;
    private readonly Dictionary<(string Instance, int Number), CodeSite> _sites = [];
    private readonly List<WorkGap> _unknown;

    private WorkSummary(SeenWork seen, RunReport report)
    {
        (_seen, _report) = (seen, report);
        _instances = [.. seen.Tally.Instances.Select(seen.Instances.GetValueOrDefault).OfType<CountedInstance>()];
        _unknown = [.. FindUnknownKinds()];
        foreach (var (name, instance) in seen.Instances)
        {
            foreach (var (site, number) in instance.Sites.SelectMany(site => site.Numbers, (site, number) => (site, number)))
            {
                _sites[(name, number)] = site;
            }
        }

        seen.Tally.KeepOwnExceptionsOfClicks(thrown => thrown.Site == 0 || _sites.ContainsKey((thrown.Service, thrown.Site)));
    }

    private bool? UsesDatabase => _instances switch
    {
        _ when _seen.Tally.Seen.Contains(WorkKind.Queries) || _instances.Exists(one => one.UsesDatabase == true) => true,
        [_, ..] when _instances.TrueForAll(one => one.UsesDatabase == false) => false,
        _ => null,
    };

    public static TargetWork Create(SeenWork seen, IReadOnlyList<ServiceView> services, RunReport report) =>
        new WorkSummary(seen, report).Create([.. services.Where(service => seen.Tally.Instances.Contains(service.Name))]);

    private TargetWork Create(List<ServiceView> services)
    {
        // Files that a proxy serves are no work of the service.
        List<EndpointWork> endpoints =
        [
            .. from pair in _seen.Tally.Endpoints
               where pair.Key.Name != EndpointTable.Assets || pair.Value.Counted > 0
               select Describe(pair.Key.Scenario, pair.Key.Name, pair.Key.IsClick, pair.Value),
        ];
        List<WorkGap> gaps = [.. FindLosses().Take(1).Select(text => new WorkGap(text)), .. _unknown];
        gaps.AddRange(_instances.SelectMany(instance => instance.Gaps));
        var (bytes, why) = AllocatedBytes.Find(services, _report);
        var isKnown = why is null && !gaps.Exists(gap => gap.Kind == WorkKind.Allocated) && endpoints.Exists(one => one.Counted > 0);
        double? each = isKnown ? Math.Round(bytes / endpoints.Sum(endpoint => endpoint.Requests)) : null;
        return new()
        {
            Endpoints = [.. endpoints.OrderBy(one => one.Scenario, StringComparer.Ordinal).ThenBy(one => one.Name, StringComparer.Ordinal)],
            Allocated = each,
            Allocations = each is null ? [] : [.. ListAllocations(each.Value)],
            OptimizedMethods = _instances is [_, ..] && _instances.TrueForAll(one => one.OptimizedMethods is not null)
                ? (int)_instances.Average(one => one.OptimizedMethods!.Value)
                : null,
            UsesDatabase = UsesDatabase,
            Gaps = [.. gaps.Concat(why is null ? [] : [new(why, WorkKind.Allocated)]).Distinct()],
        };
    }

    private IEnumerable<string> FindLosses()
    {
        if (_seen.Loss is { } loss)
        {
            yield return loss;
        }

        foreach (var name in _seen.Tally.Instances.Except(_seen.Instances.Keys))
        {
            yield return $"{name} wasn't counted to the end. It must keep running, and its watcher needs Orca 2.5 or later.";
        }

        // An endpoint that nobody saw can belong to another server. One that was seen in part shows that requests get lost.
        var partly = _seen.Tally.Endpoints.Values.Where(endpoint => endpoint.Counted > 0).ToList();
        if (partly.Sum(endpoint => endpoint.Unseen) is > 0 and var unseen)
        {
            yield return $"No watched process saw {Figures.Count(unseen)} of "
                + $"{Figures.Count(unseen + partly.Sum(endpoint => endpoint.Counted), "traced request")}. "
                + "Watch every replica, and let no other tool listen to its spans.";
        }

        if (_seen.Untried is { } untried && partly.Exists(endpoint => endpoint.Calls.HasUnwatched))
        {
            yield return $"{untried} Its service may have answered calls. If not, name the services with '--diagnose-process'.";
        }

        if (_seen.Tally.Endpoints.Count == 0)
        {
            yield return "No request was traced after the warm-up. Only requests to the plan's target are.";
        }
    }

    private IEnumerable<WorkGap> FindUnknownKinds()
    {
        if (_seen.Tally.Instances.Count == 0)
        {
            yield break;
        }

        if (!_seen.Tally.Seen.Contains(WorkKind.Queries))
        {
            var text = UsesDatabase == true
                ? "Orca saw no query, although the service has used a database. Its driver may report none."
                : "Orca saw no query, so the service has no database, or a driver that reports none.";
            yield return new(text, WorkKind.Queries);
        }

        if (!_seen.Tally.Seen.Contains(WorkKind.Calls) && !_instances.Exists(instance => instance.SeesCalls))
        {
            yield return new("Orca saw no call, so the service makes none, or doesn't report them.", WorkKind.Calls);
        }

        if (!_seen.Tally.Seen.Contains(WorkKind.Exceptions) && !_instances.Exists(instance => instance.SeesExceptions))
        {
            yield return _instances.SelectMany(instance => instance.Gaps).FirstOrDefault(gap => gap.Kind == WorkKind.Exceptions)
                ?? new("Orca couldn't see the service's exceptions.", WorkKind.Exceptions);
        }
    }

    private EndpointWork Describe(string scenario, string name, bool isClick, EndpointTally tally)
    {
        var measured = _report.Scenarios.FirstOrDefault(one => one.Name == scenario)?.Measured;
        var sent = isClick
            ? measured?.Steps.Where(step => step.Name == name).Sum(step => step.Ok + step.Failed)
            : measured?.Endpoints.FirstOrDefault(endpoint => endpoint.Name == name)?.Http.Requests;
        var (counted, requests) = (tally.Counted, Math.Max(sent ?? 0, tally.Counted));
        StepTally[] steps = [.. tally.Steps.Values];
        return new()
        {
            Scenario = scenario,
            Name = name,
            IsClick = isClick,
            Requests = requests,
            Counted = counted,
            Gap = FindGap(name, isClick, tally, requests),
            Queries = Count(WorkKind.Queries, steps),
            Calls = Count(WorkKind.Calls, steps),
            Exceptions = Count(WorkKind.Exceptions, steps),
            Steps =
            [
                .. tally.Steps.Select(step => new StepWork(
                    step.Key,
                    step.Value.Counted,
                    Sum(step.Value, WorkKind.Queries),
                    Sum(step.Value, WorkKind.Calls),
                    Sum(step.Value, WorkKind.Exceptions))
                {
                    Counts = steps.Length > 1 && step.Value.Counted > 0 ? CountAlone(step.Value) : null,
                }),
            ],
        };

        long? Sum(StepTally step, WorkKind kind) => counted == 0 || _unknown.Exists(gap => gap.Kind == kind) ? null : step.Sums[(int)kind];

        StepCounts CountAlone(StepTally step) =>
            new(Count(WorkKind.Queries, [step]), Count(WorkKind.Calls, [step]), Count(WorkKind.Exceptions, [step]));

        WorkCount? Count(WorkKind kind, StepTally[] of) => of.Any(step => Sum(step, kind) is null) ? null : new()
        {
            Mean = (double)of.Sum(step => step.Sums[(int)kind]) / of.Sum(step => step.Counted),
            Spread = of.SelectMany(step => step.Spreads[(int)kind])
                .AggregateBy(pair => pair.Key, 0L, (sum, pair) => sum + pair.Value).ToImmutableSortedDictionary(),
            Items = [.. ListItems(of, kind).OrderByDescending(item => item.Each).Take(MaxItems)],
        };
    }

    private static string? FindGap(string name, bool isClick, EndpointTally tally, long requests) => tally switch
    {
        { Counted: 0, Unseen: > 0 } when isClick => $"No watched process saw the clicks of '{name}'. They are traced from .NET 9 on.",
        { Counted: 0, Unseen: > 0 } =>
            $"No watched process saw the requests to {name}. Another server may answer them, or a proxy may drop the header traceparent.",
        { Calls.PartlyWatched: { } route } =>
            $"A watched process answered only some of the calls from {name} to {route}. Watch every replica of that service.",
        { Cut: > 0 } => $"{Figures.Count(tally.Cut, "request")} to {name} had more spans than Orca can keep.",
        _ when tally.Counted < Math.Clamp(requests, 1, EndpointWork.FewestCounted) =>
            $"Only {Figures.Count(tally.Counted)} of {Figures.Count(requests, "request")} to {name} could be counted.",
        _ => null,
    };

    // A method that has resumed after an await has lost its callers, so most of its stacks may not show one.
    private IEnumerable<WorkItem> ListItems(StepTally[] steps, WorkKind kind) =>
        from item in steps.SelectMany(step => step.Items)
        where item.Key.Kind == kind
        let site = _sites.GetValueOrDefault((item.Key.Instance, item.Key.Site))
        group (site?.CalledBy, Count: item.Value) by (item.Key.Name, site?.Method) into same
        let callers = same.Where(one => one.CalledBy is not null).AggregateBy(one => one.CalledBy!, 0L, (sum, one) => sum + one.Count)
        select new WorkItem(same.Key.Name, Math.Round((double)same.Sum(one => one.Count) / steps.Sum(step => step.Counted), 4))
        {
            Method = same.Key.Method,
            CalledBy = callers.OrderByDescending(caller => caller.Value).FirstOrDefault().Key,
        };

    // The counter decides, and the samples divide its bytes.
    private IEnumerable<WorkItem> ListAllocations(double each)
    {
        var samples = _instances.SelectMany(instance => instance.Allocations).Where(sample => sample.Bytes > 0).ToList();
        var all = samples.Sum(sample => sample.Bytes);
        return samples.GroupBy(sample => (sample.Type, sample.Method), sample => sample.Bytes)
            .Select(same => new WorkItem(same.Key.Type, Math.Round(each * same.Sum() / all))
            {
                Method = same.Key.Method is [] ? null : same.Key.Method,
            })
            .OrderByDescending(item => item.Each).Take(MaxAllocations);
    }
}
