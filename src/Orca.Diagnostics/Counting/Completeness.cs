using Orca.Diagnostics.Model;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;
using Orca.ServiceHook;

namespace Orca.Diagnostics.Counting;

/// <summary>Decides whether counts are complete. Sources only give evidence, and thresholds and comparisons only read its gaps.</summary>
internal sealed class Completeness(CountTally tally, CountEvidence evidence)
{
    // Fewer can be those of connection pools and caches.
    private const int FewestNewTimers = 10, MostLateEndpoints = 3;

    /// <summary>Gets the instances that had a part in a request, and were counted to the end.</summary>
    public List<CountedInstance> Instances { get; } =
        [.. tally.Instances.Select(evidence.Instances.GetValueOrDefault).OfType<CountedInstance>()];

    public bool? UsesDatabase => Instances switch
    {
        _ when tally.Seen.Contains(WorkKind.Queries) || Instances.Exists(one => one.UsesDatabase == true) => true,
        [_, ..] when Instances.TrueForAll(one => one.UsesDatabase == false) => false,
        _ => null,
    };

    private List<WorkGap> UnknownKinds => field ??= [.. FindUnknownKinds()];

    /// <summary>Returns why the counts of one endpoint are incomplete, or null.</summary>
    public static string? FindGap(string name, bool isClick, EndpointTally tally, long requests) => tally switch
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

    /// <summary>Returns whether a count of zero means that there was no such work.</summary>
    public bool Sees(WorkKind kind) => !UnknownKinds.Exists(gap => gap.Kind == kind);

    /// <summary>Returns whether a count of some steps is known.</summary>
    public bool Knows(WorkKind kind, StepTally[] steps) => kind switch
    {
        WorkKind.Rows => SeesAllCommands(steps) && !steps.Any(step => step.HasUnknownRows),
        WorkKind.Scans => SeesAllCommands(steps) && steps.SelectMany(step => step.Commands.Items.Keys).All(HasPlan),
        WorkKind.Allocated => steps.Sum(step => step[kind].Requests) >= EndpointWork.FewestCounted,
        _ => Sees(kind) && steps.Any(step => step[kind].Requests > 0),
    };

    /// <summary>Gets why counts of all endpoints are incomplete.</summary>
    public List<WorkGap> Gaps => field ??=
        [.. FindLosses().Take(1).Select(text => new WorkGap(text)), .. UnknownKinds, .. Instances.SelectMany(instance => instance.Gaps)];

    public IEnumerable<string> ListUncountedStores() =>
        OtherStores.FindUncounted([.. Instances.SelectMany(instance => instance.Stores)], tally.Databases);

    /// <summary>Lists signs of work that outlasts its request. They leave no gap, because such work has no end to wait for.</summary>
    public IEnumerable<string> ListDoubts()
    {
        foreach (var (key, endpoint) in tally.Endpoints.Where(pair => pair.Value.LateQueries > 0).Take(MostLateEndpoints))
        {
            yield return $"Of the queries of {key.Name}, {Figures.Count(endpoint.LateQueries)} began over a second after the response, "
                + "such as from a timer. They count toward the request that started them, but only for 12 s, or until the load ends.";
        }

        if (Instances.Sum(instance => (long)instance.NewTimers) is >= FewestNewTimers and var timers)
        {
            yield return $"After the load, the service had {Figures.Count(timers)} more timers than before. "
                + "If requests start delayed work, Orca hasn't counted all of it.";
        }
    }

    private bool SeesAllCommands(StepTally[] steps) =>
        steps.Any(step => step.Commands.Requests > 0) && !steps.Any(step => step.HasOtherQueries)
        && (UsesDatabase == false || !Gaps.Exists(gap => gap.Kind == WorkKind.Queries));

    // Only the scans of queries count.
    private bool HasPlan(ItemKey command)
    {
        var statement = evidence.FindStatement(command.Instance, command.Statement);
        return statement?.Plan is not null || HookProtocol.IsWrite(statement?.Text ?? command.Name);
    }

    private IEnumerable<string> FindLosses()
    {
        if (evidence.Loss is { } loss)
        {
            yield return loss;
        }

        foreach (var name in tally.Instances.Except(evidence.Instances.Keys))
        {
            yield return $"{name} wasn't counted to the end. It must keep running, and so must its watcher.";
        }

        // An endpoint that nobody saw can belong to another server. One that was seen in part shows that requests get lost.
        var partly = tally.Endpoints.Values.Where(endpoint => endpoint.Counted > 0).ToList();
        if (partly.Sum(endpoint => endpoint.Unseen) is > 0 and var unseen)
        {
            yield return $"No watched process saw {Figures.Count(unseen)} of "
                + $"{Figures.Count(unseen + partly.Sum(endpoint => endpoint.Counted), "traced request")}. "
                + "Watch every replica, and let no other tool listen to its spans.";
        }

        if (evidence.Untried is { } untried && partly.Exists(endpoint => endpoint.Calls.HasUnwatched))
        {
            yield return $"{untried} Its service may have answered calls. If not, name the services with '--diagnose-process'.";
        }

        if (tally.HasHook && Instances is [_, ..] && Instances.TrueForAll(instance => instance.BlockingSites is null))
        {
            yield return "The service didn't load Orca's startup hook. Set StartupHookSupport to true in its project.";
        }

        if (tally.Endpoints.Count == 0)
        {
            yield return "No request was traced after the warm-up. Orca traces only requests to the plan's target.";
        }
    }

    private IEnumerable<WorkGap> FindUnknownKinds()
    {
        if (tally.Instances.Count == 0)
        {
            yield break;
        }

        if (!tally.Seen.Contains(WorkKind.Queries))
        {
            var text = UsesDatabase == true
                ? "Orca saw no query, although the service has used a database. Its driver may report none."
                : "Orca saw no query, so the service has no database, or a driver that reports none.";
            yield return new(text, WorkKind.Queries);
        }

        if (!tally.Seen.Contains(WorkKind.Calls) && !Instances.Exists(instance => instance.SeesCalls))
        {
            yield return new("Orca saw no call, so the service makes none, or doesn't report them.", WorkKind.Calls);
        }

        if (!tally.Seen.Contains(WorkKind.Exceptions) && !Instances.Exists(instance => instance.SeesExceptions))
        {
            yield return Instances.SelectMany(instance => instance.Gaps).FirstOrDefault(gap => gap.Kind == WorkKind.Exceptions)
                ?? new("Orca couldn't see the service's exceptions.", WorkKind.Exceptions);
        }
    }
}
