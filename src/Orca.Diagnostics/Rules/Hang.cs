using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Profiles;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The requests to one endpoint that never ended, other than in a queue, and where they waited. One is enough.</summary>
internal sealed record Hang(List<RequestPath> Requests, RequestPath Longest, Place Place, BusyThreads? Waiter)
{
    private const double LeastSeconds = 2, BeyondOthers = 5, PeersAt = 0.75, LeastThreads = 0.7;

    public bool WaitsForDatabaseLock { get; init; }

    public double Size => Requests.Sum(request => request.Weight * request.Time);

    /// <summary>Gets the requests with their time where it was spent, if that is known.</summary>
    public IEnumerable<RequestPath> Placed => Requests.Select(request => request.HasSpans || Waiter is null
        ? request
        : request with { Steps = [new(Place with { Kind = Waiter.IsQuerying ? StepKind.Query : StepKind.After }, request.Time)] });

    public static Hang? Find(List<RequestPath> requests, IReadOnlyList<ServiceView> services, double start)
    {
        // If nothing was answered, only the service's stacks can show that the requests got there.
        var isSilent = requests.TrueForAll(one => one.IsUnanswered);
        var hung = requests.Where(one => one is { IsUnanswered: true, Time: >= LeastSeconds } && one.End > start)
            .Where(one => isSilent || IsOvertaken(one));
        if (hung.GroupBy(one => one.Endpoint).MaxBy(same => same.Sum(one => one.Time))?.ToList() is not { } same)
        {
            return null;
        }

        // Only what waits through a capture within a hanging request, or began to wait with it, can be that request.
        var threads = services.SelectMany(service => service.Captures).Where(capture => same.Exists(one => one.Start < capture.From))
            .SelectMany(capture => capture.Threads).Where(busy => busy.Count >= LeastThreads);
        var awaits = from capture in services.SelectMany(service => service.Awaits)
                     from wait in capture.Waits
                     where wait.IsOpen && same.Exists(one => Math.Abs(capture.From + wait.Began - one.Start) < Instance.Jitter)
                     select new BusyThreads(ThreadActivity.Blocked, wait.Method, wait.Call, wait.Time) { IsQuerying = wait.IsQuerying };
        var waiter = awaits.Concat(threads).GroupBy(busy => busy.Method).MaxBy(method => method.Sum(busy => busy.Count))?.First();
        var longest = same.MaxBy(one => one.Time)!;
        var place = longest.Steps.MaxBy(step => step.Time)!.Place;
        return isSilent && waiter is null ? null : new(same, longest, place, waiter) { WaitsForDatabaseLock = IsLocked(waiter, services) };

        // In a queue, the requests that did end were slow too.
        bool IsOvertaken(RequestPath request)
        {
            var answered = requests.FindAll(other => !other.IsUnanswered && other.End > request.Start);
            var peers = answered.FindAll(other => other.Endpoint == request.Endpoint) is [_, ..] some ? some : answered;
            return peers is not [] && request.Time > BeyondOthers * peers.AtShare(PeersAt, one => one.Time, one => one.Weight).Time;
        }
    }

    public bool IsExplainedBy(Suspect cause) => cause.Kind != Kinds.Machine
        && cause.Pieces.Where(piece => piece.Request.Endpoint == Longest.Endpoint).Size() >= Excess.NotableShare * Size;

    public DiagnosisFinding ToFinding()
    {
        var where = Place.Kind == StepKind.Unknown ? "where Orca couldn't see it" : Where(Place);
        string?[] text =
        [
            $"{Count(Math.Round(Requests.Sum(request => request.Weight)), "request")} to {Longest.Endpoint} never ended.",
            $"The longest waited {Time(Longest.Time)} {(Waiter is null ? where : $"in {Code(Waiter.Method, Waiter.Call)}")}.",
            WaitsForDatabaseLock ? "It waited for SQLite's write lock." : null,
        ];
        return new Wording(text, []).ToFinding(Kinds.Wait, Requests.Min(request => request.Start), Requests.Max(request => request.End));
    }

    private static bool IsLocked(BusyThreads? waiter, IEnumerable<ServiceView> services) => waiter is not null && services
        .SelectMany(service => service.Captures).SelectMany(capture => capture.ListPaths())
        .Any(path => path.Frames[^1] == ProfileFrame.DatabaseLockWait && path.Own?.Place == waiter.Method);
}
