using Orca.Diagnostics.Model;
using Orca.Results;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The requests to one endpoint that never ended while others got through. Even one of them is a cause.</summary>
/// <param name="Requests">The requests, the longest first.</param>
/// <param name="Place">Where the longest one waited, as far as its spans tell.</param>
/// <param name="Waiter">The method in which it waited, or null.</param>
internal sealed record Hang(List<RequestPath> Requests, Place Place, BusyThreads? Waiter)
{
    // A request hangs after so many seconds, and so many times the typical time of those that began meanwhile.
    private const double LeastTime = 2, BeyondOthers = 5;

    // A method holds the request if it waits in this share of a capture.
    private const double MostOfCapture = 0.7;

    public double Size => Requests.Sum(request => request.Weight * request.Time);

    /// <summary>Gets the requests with their time where it was spent, if that is known.</summary>
    public IEnumerable<RequestPath> Placed => Requests.Select(request => request.HasSpans || Waiter is null
        ? request
        : request with { Steps = [new(new(Waiter.IsQuerying ? StepKind.Query : StepKind.After, Place.Service), request.Time)] });

    public static Hang? Find(List<RequestPath> requests, IReadOnlyList<ServiceView> services, double from)
    {
        var answered = requests.FindAll(request => !request.IsUnanswered);
        var hung = requests.FindAll(one => one is { IsUnanswered: true, Time: >= LeastTime } && one.End > from && IsAlone(one));
        if (hung is [])
        {
            return null;
        }

        List<RequestPath> same = [.. hung.Largest(one => one.Endpoint, one => one.Time).OrderByDescending(one => one.Time)];
        var place = same[0].Steps.MaxBy(step => step.Time)!.Place;
        return new(same, place, FindWaiter(same, [.. services.Where(place.IsIn)]));

        bool IsAlone(RequestPath request) => answered.FindAll(other => other.Start > request.Start && other.Start < request.End) is var others
            && (others is [] ? answered is not [] : BeyondOthers * others.Median(one => one.Time, one => one.Weight).Time < request.Time);
    }

    public DiagnosisFinding ToFinding()
    {
        var (longest, count) = (Requests[0], Requests.Sum(request => request.Weight));
        var where = (Waiter, Place.Kind) switch
        {
            ({ } waiter, _) => $" in {Code(waiter.Method, waiter.Call)}",
            (_, StepKind.Unknown) => ", and Orca didn't see where",
            _ => $" {Where(Place)}",
        };
        var text = $"{Count(Math.Round(count), "request")} to {longest.Endpoint} never ended. The longest waited {Time(longest.Time)}{where}.";
        return new Wording([text], [Waiter is { IsQuerying: true } ? "That is in the database's driver. Look for a lock in the database." : null])
            .ToFinding(Kinds.Wait, Requests.Min(request => request.Start), Requests.Max(request => request.End));
    }

    // Only what waits through a capture that lies within a hanging request can be that request.
    private static BusyThreads? FindWaiter(List<RequestPath> hung, List<ServiceView> services)
    {
        var threads = from capture in services.SelectMany(service => service.Captures)
                      where hung.Exists(request => request.Start < capture.From && capture.From < request.End)
                      from busy in capture.Threads
                      where busy.Count >= MostOfCapture
                      select busy;
        var awaits = from capture in services.SelectMany(service => service.Awaits)
                     from wait in capture.Waits
                     where wait.IsOpen && hung.Exists(request => Math.Abs(capture.From + wait.Began - request.Start) < Instance.Jitter)
                     select new BusyThreads(ThreadActivity.Blocked, wait.Method, wait.Call, 1) { IsQuerying = wait.IsQuerying };
        return Stacks.Busiest(awaits, captures: 1) ?? Stacks.Busiest(threads, captures: 1);
    }
}
