using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>
/// A query lasts until its last row is read, which includes the body of a loop over its rows.
/// If stacks and awaits show that requests spent that time outside the driver, it counts as the service's own code.
/// </summary>
internal static class RowLoops
{
    // Captures have to cover so many seconds of reading. At most this share of it is in the driver, and at least this outside.
    private const double LeastSeconds = 0.05, MostInside = 0.25, LeastOutside = 0.5;

    public static List<RequestPath> Separate(List<RequestPath> requests, IReadOnlyList<ServiceView> services)
    {
        var queries = from request in requests
                      from step in request.Steps
                      where step.Rows > 0
                      group new Reading(request, step.Rows) by step.Place into query
                      where services.Any(service => query.Key.IsIn(service) && IsLoop([.. query], service))
                      select query.Key;
        var loops = queries.ToHashSet();
        return loops.Count == 0 ? requests : requests.ConvertAll(request => Separate(request, loops));
    }

    private static RequestPath Separate(RequestPath request, HashSet<Place> loops)
    {
        PathStep[] Split(PathStep step) => loops.Contains(step.Place)
            ? [new(step.Place, step.Time - step.Rows, step.Count), new(step.Place with { Kind = StepKind.After }, step.Rows)]
            : [step];

        var places = request.Steps.SelectMany(Split).GroupBy(step => step.Place);
        var held = request.HeldIn is { } longest ? request.Steps.FirstOrDefault(step => step.Place == longest.Place) : null;
        return request with
        {
            Steps = [.. places.Select(same => same.First() with { Time = same.Sum(step => step.Time) })],
            HeldIn = held is not null && loops.Contains(held.Place) ? Split(held).MaxBy(step => step.Time) : request.HeldIn,
        };
    }

    private static bool IsLoop(List<Reading> readings, ServiceView service)
    {
        // A capture of awaits has only the requests that began in it.
        var inStacks = service.Captures.Sum(capture => readings.Sum(reading => reading.LeastIn(capture.From, capture.To)));
        var inAwaits = service.Awaits.Sum(capture =>
            readings.Where(reading => reading.Start >= capture.From).Sum(reading => reading.LeastIn(capture.From, capture.To)));
        return Math.Min(inStacks, inAwaits) >= LeastSeconds && Share(isQuerying: true) < MostInside && Share(isQuerying: false) >= LeastOutside;

        double Share(bool isQuerying)
        {
            var threads = service.Captures.Sum(capture =>
                (capture.To - capture.From) * capture.Threads.Where(busy => busy.IsQuerying == isQuerying).Sum(busy => busy.Count));
            var awaits = service.Awaits.SelectMany(capture => capture.Waits).Where(wait => wait.IsQuerying == isQuerying);
            return (threads / inStacks) + (awaits.Sum(wait => wait.Time) / inAwaits);
        }
    }

    /// <summary>A request, and the seconds for which it had the rows of one query open.</summary>
    private sealed record Reading(RequestPath Request, double Rows)
    {
        public double Start { get; } = Request.Start + Request.BeforeServer;

        /// <summary>Returns the seconds that lie in a period, wherever they are in the request.</summary>
        public double LeastIn(double from, double to) =>
            Request.Weight * Math.Max(0, Rows - Math.Max(0, from - Start) - Math.Max(0, Request.End - to));
    }
}
