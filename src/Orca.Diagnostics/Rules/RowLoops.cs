using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>
/// A query lasts until its last row is read, which includes the body of a loop over its rows.
/// If stacks and awaits show that requests spent that time outside the driver, it counts as the service's own code.
/// </summary>
internal static class RowLoops
{
    private const double LeastSeconds = 0.05, MostShareInDriver = 0.25, LeastShareOutside = 0.5;

    public static List<RequestPath> Separate(List<RequestPath> requests, IReadOnlyList<ServiceView> services)
    {
        var loops = (from request in requests
                     from step in request.Steps
                     where step.Rows > 0
                     group (request, step.Rows) by step.Place into query
                     where services.Any(service => query.Key.IsIn(service) && IsLoop([.. query], service))
                     select query.Key).ToHashSet();
        return requests.ConvertAll(request => request with
        {
            Steps = [.. request.Steps.SelectMany(Split).GroupBy(one => one.Place, (_, all) => all.First() with { Time = all.Sum(Time) })],
            HeldIn = request.Steps.Where(step => step.Place == request.HeldIn?.Place && loops.Contains(step.Place))
                .SelectMany(Split).MaxBy(Time) ?? request.HeldIn,
        });

        static double Time(PathStep step) => step.Time;

        PathStep[] Split(PathStep step) => loops.Contains(step.Place)
            ? [new(step.Place, step.Time - step.Rows, step.Count), new(step.Place with { Kind = StepKind.After }, step.Rows)]
            : [step];
    }

    private static bool IsLoop(List<(RequestPath Request, double Rows)> readings, ServiceView service)
    {
        // A capture of awaits has only the requests that began in it.
        var inStacks = service.Captures.Sum(capture => Within(capture.From, capture.To, double.MinValue));
        var inAwaits = service.Awaits.Sum(capture => Within(capture.From, capture.To, capture.From));
        return Math.Min(inStacks, inAwaits) >= LeastSeconds && Share(true) < MostShareInDriver && Share(false) >= LeastShareOutside;

        // The seconds of reading that lie in a period, wherever they are in their requests.
        double Within(double from, double to, double since) => readings
            .Select(one => (one.Rows, one.Request.Weight, Start: one.Request.Start + one.Request.BeforeServer, one.Request.End))
            .Where(one => one.Start >= since)
            .Sum(one => one.Weight * Math.Max(0, one.Rows - Math.Max(0, from - one.Start) - Math.Max(0, one.End - to)));

        double Share(bool isQuerying)
        {
            var threads = service.Captures.Sum(capture =>
                (capture.To - capture.From) * capture.Threads.Where(busy => busy.IsQuerying == isQuerying).Sum(busy => busy.Count));
            var awaits = service.Awaits.SelectMany(capture => capture.Waits).Where(wait => wait.IsQuerying == isQuerying);
            return (threads / inStacks) + (awaits.Sum(wait => wait.Time) / inAwaits);
        }
    }
}
