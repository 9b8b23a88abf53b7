using System.Globalization;
using Orca.Plans;

namespace Orca.Tests.Oracles;

/// <summary>The figures of one scenario, from the plain list of what its users did. It shares no code with Orca.</summary>
internal sealed class Reference(Case run, Script script, IEnumerable<Visit> all)
{
    /// <summary>The step in which Orca reports a user's start.</summary>
    public const string Start = "(start user)";

    public List<Visit> Visits { get; } = [.. all.Where(visit => visit.Scenario == script.Name)];

    public List<Visit> Iterations => field ??= [.. Visits.Where(visit => visit.Kind == VisitKind.Iteration)];

    public List<Deed> Deeds => field ??= [.. Visits.SelectMany(visit => visit.Deeds)];

    public List<Visit> Finished => field ??= [.. Iterations.Where(visit => !visit.IsCut && IsMeasured(DueOf(visit)))];

    /// <summary>Gets the iterations that began in the warm-up and ended after it.</summary>
    public List<Visit> CarriedOver =>
        field ??= [.. Iterations.Where(visit => !visit.IsCut && !IsMeasured(DueOf(visit)) && IsMeasured(visit.Ended))];

    private ILookup<long, Visit> Stops => field ??= Visits.Where(visit => visit.Kind == VisitKind.Stop).ToLookup(stop => stop.User);

    private Dictionary<Deed, Visit> Owners =>
        field ??= Visits.SelectMany(visit => visit.Deeds.Select(deed => (deed, visit))).ToDictionary();

    private IEnumerable<Limit> Limits => run.Limits.Where(limit => limit.Scenario == script.Name);

    public double Span => LoadTime(0, script.End);

    public IEnumerable<(LoadStage Stage, double From, double To)> Stages =>
        from stage in script.Load.Index()
        let start = script.Load.Take(stage.Index).Sum(earlier => earlier.Duration.TotalSeconds)
        select (stage.Item, start, start + stage.Item.Duration.TotalSeconds);

    /// <summary>Gets whether no wait was canceled or timed out. A request that nobody awaits times out after a whole grace.</summary>
    public bool AllEnded => !Visits.Exists(visit => visit.IsCut) && !Deeds.Exists(
        deed => deed.HasTimedOut || (deed is { Act: Get { Handling: Handling.Forget }, Status: 0 } && deed.Time >= run.Grace));

    /// <summary>Gets whether it sent requests, and none got a complete response. That is invalid, whatever the test expects.</summary>
    public bool GotNoResponse => Deeds.Exists(deed => deed.Act is Get) && Deeds.TrueForAll(deed => deed.Status == 0);

    /// <summary>Gets whether a target that refuses every n-th connection has refused all of one drone's, as a firewall would.</summary>
    public bool IsDroneRefused => run.Drones > 1 && Visits.GroupBy(visit => visit.Drone).Any(drone =>
        drone.SelectMany(visit => visit.Deeds).Where(deed => deed.Act is Get).ToList() is [_, ..] requests
        && requests.TrueForAll(request => request.Line?.Status == 0));

    /// <summary>Gets the number of users, if it is the same throughout.</summary>
    public int? SteadyUsers => run.Changes.IsEmpty && script.Load is [UsersStage stage] && stage.From == stage.To ? stage.To : null;

    public bool IsMeasured(double at) => run.WarmUp == 0 || at >= run.WarmUp;

    /// <summary>Returns the measured time between two others, without planned pauses. A load that is set by hand fills those.</summary>
    public double LoadTime(double from, double to)
    {
        var changes = run.Changes.Where(change => change.Scenario == script.Name).ToList();
        var (byHandFrom, byHandTo) = changes is [{ Load: not "pause" } first, ..]
            ? (first.From.TotalSeconds, changes.ElementAtOrDefault(1)?.From.TotalSeconds ?? script.End)
            : (0, 0);
        return Stages.Sum(stage => stage.Stage is PauseStage
            ? Inside(Math.Max(stage.From, byHandFrom), Math.Min(stage.To, byHandTo))
            : Inside(stage.From, stage.To));

        double Inside(double start, double end) => Math.Max(0, Math.Min(end, to) - Math.Max(start, Math.Max(from, run.WarmUp)));
    }

    /// <summary>Returns the intended start. A new user of open load starts inside its first arrival.</summary>
    public double DueOf(Visit iteration) => script.IsOpen && script.LogsIn && StartBefore(iteration) is { Began: >= 0 } start
        ? start.Began
        : iteration.Began;

    public IEnumerable<Deed> Measured<TAct>(Func<TAct, bool> isIt) =>
        Deeds.Where(deed => deed.Act is TAct act && isIt(act) && IsMeasured(deed.Began));

    /// <summary>Returns the time of an iteration, or of one of its steps, in which the user only thought.</summary>
    public static double ThinkTime(Visit visit, Deed? step = null)
    {
        var inside = visit.Deeds.Where(deed => step is null || deed.Steps.Contains(step)).ToList();
        if (!inside.Exists(deed => deed.Act is Think))
        {
            return 0;
        }

        var borders = inside.SelectMany(deed => (double[])[deed.Began, deed.Ended]).Distinct().Order().ToList();
        return borders.Zip(borders.Skip(1)).Where(part => OnlyThinks(step, (part.First + part.Second) / 2))
            .Sum(part => part.Second - part.First);

        bool OnlyThinks(Deed? scope, double at)
        {
            var running = inside.Where(
                deed => deed.Step == scope && deed.Act is Think or Get or InStep && deed.Began < at && at < deed.Ended);
            return running.Any() && running.All(deed => deed.Act is Think || (deed.Act is InStep && OnlyThinks(deed, at)));
        }
    }

    /// <summary>Returns whether a request has no complete response, or an error status, and the test didn't expect that.</summary>
    public static bool HasFailed(Visit visit, Deed request) => (request.Status == 0 ? !request.IsCut : request.Status >= 400)
        && !visit.Deeds.TakeWhile(deed => deed != request).Append(request).Any(deed => deed.Act switch
        {
            Get { Handling: Handling.Expect } => request.Status >= 400,
            Allow { What: "no-response" } => request.Status == 0,
            Allow { What: "timeout" } => request.HasTimedOut,
            _ => false,
        });

    /// <summary>Returns the deeds that fail an iteration.</summary>
    public static IEnumerable<Deed> FailuresOf(Visit visit) => visit.Deeds.Where(deed => deed.Act switch
    {
        Get when HasFailed(visit, deed) => true,
        Get { Handling: not (Handling.Catch or Handling.Forget) } or Call => deed.Thrown is not null,
        _ => deed.HasFailed,
    });

    /// <summary>Returns those that count if it is canceled. Orca sees a failed request, but not what a parallel branch threw.</summary>
    public static IEnumerable<Deed> FailuresBeforeCut(Visit visit) =>
        FailuresOf(visit).Where(deed => deed.Thrown is null || (deed.Act is Get && HasFailed(visit, deed)));

    /// <summary>Returns whether a branch threw without a failed request, and Task.WhenAll kept that from its steps and Orca.</summary>
    public static bool IsHidden(Visit visit, Deed failure) => failure.Thrown is { } thrown
        && thrown != visit.Thrown && failure.Steps.All(step => step.Thrown != thrown)
        && (failure.Act is Call || (failure.Act is Get && !HasFailed(visit, failure)));

    /// <summary>Returns whether an iteration failed after the warm-up.</summary>
    public bool FailedInMeasuredTime(Visit visit) =>
        visit.Thrown is not null ? IsMeasured(visit.Ended) : FailuresOf(visit).Any(deed => IsMeasured(deed.Ended));

    /// <summary>Returns whether Orca can take a timeout for a cancellation by the user's stop, which needs up to half a second.</summary>
    public bool TimesOutAtStop(Deed request) => request.HasTimedOut
        && Stops[Owners[request].User].Any(stop => request.Ended >= stop.Began && request.Ended <= stop.Ended + 0.5);

    /// <summary>Returns whether a threshold counts this very failure.</summary>
    public bool IsCovered(Visit visit, Deed failure) => Limits.Any(limit => limit is { Statistic: "errors", Place: null })
        || IsCoveredInPlace(visit, failure);

    /// <summary>Returns whether an iteration ran to its end, and had only failed requests that a limit on their place allows.</summary>
    public bool HasWorked(Visit visit) =>
        visit.Thrown is null && FailuresOf(visit).All(deed => deed.Act is Get && IsCoveredInPlace(visit, deed));

    /// <summary>
    /// Returns the visits that Orca canceled, or that timed out, after a silence that leaves no doubt. Each comes with its start.
    /// </summary>
    public IEnumerable<(Visit Visit, double Since)> SurelyStuck()
    {
        // A closed connection ends a wait too. So do headers, even if the body is then given up.
        var waits = Deeds.Where(deed => deed.Act is Get or Call)
            .Max(deed => deed.IsCut || deed.HasTimedOut ? deed.Line?.Answered - deed.Began : deed.Time) ?? 0;
        var longest = waits * script.AllActs.Sum(
            act => act is Repeat repeat ? repeat.Times * act.WithParts.Count() : act is Get or Call ? 1 : 0);
        return Iterations.Where(visit => visit.IsCut || visit.HasTimedOut)
            .Select(visit =>
            (Visit: visit, Since: visit.Deeds.SelectMany(deed => (double[])[deed.Began, deed.Line?.Answered ?? deed.Began, deed.Ended])
                .Where(at => at < visit.Ended).Append(visit.Began).Max()))
            .Where(found => found.Visit.Ended - found.Since > Math.Max(1, 10 * longest) + 0.01)
            .Where(found => !found.Visit.Deeds.Exists(deed => deed.Act is Think && deed.Ended > found.Since));
    }

    /// <summary>Returns whether a deed belongs to an endpoint, to a step or one inside it, or to the scenario, for null.</summary>
    public static bool IsIn(Deed deed, string? place) =>
        place is null || PlaceOf(deed.Act) == place || deed.Steps.Any(step => NameOf(step) == place);

    public static string? PlaceOf(Act act) => act is Get get ? $"GET {get.Path}" : (act as InStep)?.Name;

    /// <summary>Returns the sorted times of a step, of an endpoint, or of the iterations, in milliseconds.</summary>
    public List<double> Times(string? place, bool onlyOk = false, bool onlyActive = false)
    {
        var times = place is null
            ? from visit in Finished
              where !onlyOk || (visit.Thrown is null && !FailuresOf(visit).Any())
              select visit.Ended - DueOf(visit) - (onlyActive ? ThinkTime(visit) : 0)
            : from visit in Iterations
              from deed in visit.Deeds
              where PlaceOf(deed.Act) == place && IsMeasured(deed.Began) && !deed.IsCut
              where !onlyOk || ((deed.Thrown is null || deed.Act is Get)
                  && !visit.Deeds.Exists(part => part.Act is Get && HasFailed(visit, part) && (part == deed || part.Steps.Contains(deed))))
              select deed.Time - (deed.Act is Get ? 0 : ThinkTime(visit, deed));
        return [.. times.Select(time => 1000 * time).Order()];
    }

    /// <summary>Returns a statistic of sorted times. A percentile is the first time that has its share at or below it.</summary>
    public static double Statistic(List<double> times, string name) => name switch
    {
        "count" => times.Count,
        "mean" => times.Average(),
        "min" => times[0],
        "max" => times[^1],
        _ => times[((int.Parse(name[1..], CultureInfo.InvariantCulture) * times.Count) - 1) / 100],
    };

    public static string? NameOf(Deed? step) => (step?.Act as InStep)?.Name;

    private Visit? StartBefore(Visit iteration)
    {
        var before = Visits.FindLastIndex(Visits.IndexOf(iteration), visit => visit != iteration && visit.User == iteration.User);
        return Visits[before].Kind == VisitKind.Start ? Visits[before] : null;
    }

    private bool IsCoveredInPlace(Visit visit, Deed failure) => Limits.Any(limit => limit.Statistic switch
    {
        "errors" when limit.Place is null => false,
        "errors" or "http.errors" when failure.Act is Get get && limit.Place == $"GET {get.Path}" => HasFailed(visit, failure),
        "errors" when failure.Thrown is not null => failure.Steps.Any(step => NameOf(step) == limit.Place),
        "errors" => failure.Act is Get && IsIn(failure, limit.Place),
        "http.errors" => failure.Act is Get && HasFailed(visit, failure) && IsIn(failure, limit.Place),
        _ => false,
    });
}
